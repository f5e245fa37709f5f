taxii_lib = static_library('taxii', 'taxii.c', 'taxii_head.c', 'taxii_routes.c',
  include_directories: visible, dependencies: http_dep, c_args: version_argument, override_options: seldom_run)
taxii_dep = declare_dependency(link_with: taxii_lib, include_directories: visible, dependencies: http_dep)
