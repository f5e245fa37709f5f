import_deps = [reader_dep, library_dep, publish_dep, client_dep, confine_dep, sqlite]
import_lib = static_library('import',
  'feed_server.c', 'importer.c', 'input.c', 'layout_notes.c', 'pipe.c', 'secrets.c',
  'store/past.c', 'store/past_firsts.c',
  'submit/deliver.c', 'submit/spellings.c', 'submit/votes.c',
  'weigh/account.c', 'weigh/model.c', 'weigh/offline.c', 'weigh/readings.c', 'weigh/tally.c',
  include_directories: visible, dependencies: import_deps, c_args: version_argument, override_options: seldom_run)
import_dep = declare_dependency(link_with: import_lib, include_directories: visible, dependencies: import_deps)
