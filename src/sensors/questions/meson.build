questions_deps = [import_dep]
questions_lib = static_library('questions',
  'answering.c', 'logbook.c', 'station.c', 'track_files.c',
  include_directories: visible, dependencies: questions_deps, override_options: seldom_run)
questions_dep = declare_dependency(link_with: questions_lib, include_directories: visible, dependencies: questions_deps)
