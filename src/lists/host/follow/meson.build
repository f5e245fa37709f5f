follow_deps = [verifier_dep, publish_dep, client_dep, confine_dep, libuv, microhttpd]
follow_lib = static_library('follow',
  'copy.c', 'fetcher.c', 'fetching.c', 'follower.c', 'head.c', 'journal.c', 'mirror.c', 'outlets.c', 'source.c', 'turns.c',
  'vitals.c', 'overlay.c', 'own_copy.c', 'own_feed.c', 'memory.c', 'canvass.c',
  'host_allowed.c', 'host_clock.c', 'kept.c', 'lifted.c', 'lineage.c', 'override_copy.c', 'owner_files.c', 'resolver.c', 'stored.c',
  include_directories: visible, dependencies: follow_deps, override_options: seldom_run)
follow_dep = declare_dependency(link_with: follow_lib, include_directories: visible, dependencies: follow_deps)
