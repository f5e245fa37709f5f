lab_lib = static_library('lab', 'check.c', 'choosers.c', 'common_sources.c', 'evidence.c', 'first_asker.c', 'group.c',
  'list_attacks.c', 'list_run.c', 'list_sieges.c', 'list_table.c', 'list_world.c', 'models.c', 'opponents.c', 'opponents_table.c',
  'pools.c', 'sensors.c', 'stations.c', 'verdicts.c', 'wager.c',
  include_directories: visible)
lab_dep = declare_dependency(link_with: lab_lib, include_directories: visible,
  dependencies: [machine_dep, conformal_dep, oracle_dep, verifier_dep, compiler.find_library('m', required: false)])
