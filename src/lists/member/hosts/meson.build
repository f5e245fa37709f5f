hosts_needs = [http_dep, sightings_dep]
hosts_lib = static_library('hosts',
  'allow_upkeep.c', 'allowed.c', 'applied.c', 'bans.c', 'best.c', 'enrolment.c', 'followers.c', 'host_records.c', 'hosts.c',
  'invitation.c', 'list_file.c', 'own_lists.c', 'routes.c', 'service.c', 'sources.c', 'stances.c', 'unblocks.c',
  include_directories: visible, dependencies: hosts_needs, c_args: version_argument, override_options: seldom_run)
hosts_dep = declare_dependency(link_with: hosts_lib, include_directories: visible, dependencies: hosts_needs)
