health_lib = static_library('health', 'member_health.c', 'remedies.c', 'troubles.c',
  include_directories: visible, dependencies: client_dep)
health_dep = declare_dependency(link_with: health_lib, include_directories: visible, dependencies: client_dep)
