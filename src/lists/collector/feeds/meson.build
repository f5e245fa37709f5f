feeds_deps = [formats_dep, import_dep]
feeds_lib = static_library('feeds',
  'allowed.c', 'allowed_ranges.c', 'allowed_typed.c', 'convert.c',
  'feed/feed_events.c', 'feed/feed_list.c', 'feed/feed_misp.c', 'feed/feed_pace.c', 'feed/feed_run.c',
  'feed/feed_set.c', 'feed/feed_sweep.c', 'feed/feed_taxii.c', 'feed/set_download.c', 'feed/set_result.c',
  'feed/set_words.c',
  'store/list_copies.c', 'store/mirror.c', 'store/served.c',
  'submit/destination.c', 'submit/dossiers.c', 'submit/dossiers_topic.c', 'submit/held.c', 'submit/own_page.c',
  'submit/source.c', 'submit/telling.c',
  'weigh/claims.c', 'weigh/merge.c', 'weigh/merge_input.c',
  include_directories: visible, dependencies: feeds_deps, c_args: version_argument, override_options: seldom_run)
feeds_dep = declare_dependency(link_with: feeds_lib, include_directories: visible, dependencies: feeds_deps)
