partition_lib = static_library('partition', 'clocks.c', 'monitor.c', 'outage.c', include_directories: wing_includes)
partition_dep = declare_dependency(link_with: partition_lib, include_directories: wing_includes,
  dependencies: [base_dep, quorum_dep])
