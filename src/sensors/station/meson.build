station_deps = [readings_dep, session_dep, sqlite, jansson]
station_lib = static_library('station', 'state_file.c', 'uplink.c', 'duty.c', include_directories: visible, dependencies: station_deps)
station_dep = declare_dependency(link_with: station_lib, include_directories: visible, dependencies: station_deps)
