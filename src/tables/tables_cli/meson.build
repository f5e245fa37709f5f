tables_cli_deps = [cli_dep, import_dep]
tables_cli_lib = static_library('tables_cli',
  'engine.c', 'guide_options.c',
  'confined/broker.c', 'confined/confined.c', 'confined/forwarded.c', 'confined/inside.c', 'confined/relay.c',
  include_directories: visible, dependencies: tables_cli_deps, c_args: version_argument, override_options: file_by_file + seldom_run)
tables_cli_dep = declare_dependency(link_with: tables_cli_lib, include_directories: visible, dependencies: tables_cli_deps)
