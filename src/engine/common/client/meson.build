client_deps = [home_dep, text_dep, curl, threads]
client_lib = static_library('client', 'cleartext.c', 'connection.c', 'fields.c', 'resolve.c', 'spool.c', 'submission.c',
  include_directories: visible, dependencies: client_deps)
client_dep = declare_dependency(link_with: client_lib, include_directories: visible, dependencies: client_deps)
