cli_deps = [client_dep, subject_dep, health_dep, verifier_dep, jansson, maths]
cli_lib = static_library('cli',
  'command.c', 'options.c', 'sibling.c', 'typo.c',
  'client/client.c', 'client/evidence.c', 'client/find_question.c', 'client/local.c', 'client/markings.c',
  'client/pinned.c', 'client/rules.c', 'client/settings_line.c', 'client/succession.c', 'client/trusting.c',
  'terminal/named_files.c', 'terminal/output.c', 'terminal/pager.c', 'terminal/progress.c', 'terminal/screen.c',
  include_directories: visible, dependencies: cli_deps, c_args: version_argument, override_options: file_by_file + seldom_run)
cli_dep = declare_dependency(link_with: cli_lib, include_directories: visible, dependencies: cli_deps)
