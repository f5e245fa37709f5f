partition_lib = static_library('partition', 'clocks.c', 'monitor.c', 'outage.c', include_directories: visible)
partition_dep = declare_dependency(link_with: partition_lib, include_directories: visible,
  dependencies: [base_dep, quorum_dep])
