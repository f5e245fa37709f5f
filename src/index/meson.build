index_needs = [api_dep, exchange_dep, sqlite]
index_lib = static_library('index',
  'catalog.c', 'collection.c', 'dedup.c', 'follow.c', 'index.c', 'mentions.c', 'publisher.c', 'ranking.c', 'recall.c',
  'remember.c', 'sidecar.c', 'timeline.c',
  include_directories: source_root, dependencies: index_needs)
index_dep = declare_dependency(link_with: index_lib, include_directories: source_root, dependencies: index_needs)
