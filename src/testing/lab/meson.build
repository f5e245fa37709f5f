lab_lib = static_library('lab', 'asking.c', 'check.c', 'choosers.c', 'common_sources.c', 'crowd.c', 'csv.c', 'dawid_skene.c', 'estimators.c', 'evidence.c', 'family.c', 'first_asker.c', 'group.c', 'list_attacks.c', 'list_run.c', 'list_sieges.c', 'list_table.c', 'list_world.c', 'loaded.c', 'models.c', 'opponents.c', 'opponents_table.c', 'page.c', 'precision.c', 'run.c', 'sensors.c', 'stations.c', 'svg.c', 'sweep.c', 'table.c', 'tally.c', 'verdicts.c', 'wager.c', 'attacks/attacks.c', 'attacks/bias.c',
  'attacks/asker.c', 'attacks/canary.c', 'attacks/challenge.c', 'attacks/copycat.c', 'attacks/drip.c', 'attacks/flood.c', 'attacks/gross_lie.c',
  'attacks/inner_product.c', 'attacks/idle.c', 'attacks/late.c', 'attacks/little.c', 'attacks/mimic.c', 'attacks/omission.c', 'attacks/on_off.c',
  'attacks/sign_flip.c', 'attacks/slander.c', 'attacks/sleeper.c', 'attacks/split.c', 'attacks/timing.c',
  include_directories: wing_includes)
lab_dep = declare_dependency(link_with: lab_lib, include_directories: wing_includes,
  dependencies: [machine_dep, conformal_dep, oracle_dep, verifier_dep, compiler.find_library('m', required: false)])
