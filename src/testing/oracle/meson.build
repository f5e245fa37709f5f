oracle_lib = static_library('oracle', 'ground.c', 'list_oracle.c', 'track_oracle.c', include_directories: visible)
oracle_dep = declare_dependency(link_with: oracle_lib, include_directories: visible, dependencies: machine_dep)
