enforce_deps = [publish_dep, confine_dep, home_dep, libuv, mnl, microhttpd, sqlite]
enforce_lib = static_library('enforce',
  'blocked.c', 'bouncer_answer.c', 'bouncer_keys.c', 'bouncer_query.c', 'bouncers.c', 'decisions.c',
  'firewall.c', 'firewall_child.c', 'firewall_order.c', 'nft_batch.c', 'nft_sets.c', 'nft_survey.c', 'spares.c',
  'wall.c',
  include_directories: visible, dependencies: enforce_deps, override_options: seldom_run)
enforce_dep = declare_dependency(link_with: enforce_lib, include_directories: visible, dependencies: enforce_deps)
