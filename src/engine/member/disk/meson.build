disk_needs = [base_dep, sqlite, threads]
disk_lib = static_library('disk', 'gather.c', include_directories: visible, dependencies: disk_needs)
disk_dep = declare_dependency(link_with: disk_lib, include_directories: visible, dependencies: disk_needs)
