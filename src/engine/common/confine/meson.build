confine_deps = [base_dep, seccomp]
confine_lib = static_library('confine', 'channel.c', 'child.c', 'sandbox.c', 'syscalls.c',
  include_directories: visible, dependencies: confine_deps)
confine_dep = declare_dependency(link_with: confine_lib, include_directories: visible, dependencies: confine_deps)
