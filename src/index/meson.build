index_needs = [api_dep, disk_dep, exchange_dep, sqlite]
index_lib = static_library('index',
  'catalog.c', 'collection.c', 'dedup.c', 'edition.c', 'ended.c', 'follow.c', 'index.c', 'inserts.c', 'mentions.c', 'moves.c', 'page_sums.c',
  'priority.c', 'pruning.c', 'publisher.c', 'recall.c', 'recap.c', 'remember.c', 'search.c', 'series.c', 'sidecar.c', 'store.c', 'timeline.c',
  include_directories: source_root, dependencies: index_needs)
index_dep = declare_dependency(link_with: index_lib, include_directories: source_root, dependencies: index_needs)
