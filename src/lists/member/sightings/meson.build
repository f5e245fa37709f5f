sightings_needs = [index_dep, publish_dep]
sightings_lib = static_library('sightings',
  'allow_fleet.c',
  'ban_survey.c', 'benefit.c', 'blocking.c', 'fleet_blocking.c',
  'fleet.c', 'hosts_telling.c', 'lifts.c', 'unbans.c',
  'own_allowlist.c', 'own_answer.c', 'own_list.c', 'own_lists.c', 'sightings.c', 'source_book.c',
  'own_ends.c', 'own_memory.c', 'own_objections.c', 'own_overrides.c',
  include_directories: visible, dependencies: sightings_needs, override_options: seldom_run)
sightings_dep = declare_dependency(link_with: sightings_lib, include_directories: visible,
  dependencies: sightings_needs)
