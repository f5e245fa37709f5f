oracle_lib = static_library('oracle', 'ground.c', 'list_oracle.c', 'track_oracle.c', include_directories: wing_includes)
oracle_dep = declare_dependency(link_with: oracle_lib, include_directories: wing_includes, dependencies: machine_dep)
