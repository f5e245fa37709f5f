index_needs = [api_dep, arrays_dep, disk_dep, home_dep, library_dep, publish_dep, sqlite]
index_lib = static_library('index',
  'answer_search.c', 'assets.c', 'catalog.c', 'check_file.c', 'jury_search.c', 'chunk.c', 'collection.c', 'dedup.c', 'edition.c', 'docket_search.c', 'ended.c', 'follow.c', 'gathered.c', 'index.c', 'mentions.c',
  'moves.c', 'page_sums.c', 'priority.c', 'pruning.c', 'publisher.c', 'recall.c', 'recap.c', 'refusals.c', 'remember.c', 'runs.c', 'search.c',
  'list_changes.c', 'sealed.c', 'series.c', 'shelf.c', 'sidecar.c', 'sieve.c', 'store.c', 'timeline.c', 'trimming.c',
  include_directories: visible, dependencies: index_needs, override_options: seldom_run)
index_dep = declare_dependency(link_with: index_lib, include_directories: visible, dependencies: index_needs)
