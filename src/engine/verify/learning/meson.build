# Stations that learn, and backtests on raw readings. The room `library` links these too.
learning_sources = files('column.c', 'examples.c', 'forest.c', 'dataset.c', 'learner.c', 'linear.c', 'replay.c', 'station.c',
  'station_store.c', 'trend.c', 'trial.c', 'truths.c')
# A square root is one instruction, and every processor rounds alike.
learning_arguments = ['-fno-math-errno', '-ffp-contract=off']
learning_lib = static_library('learning', learning_sources, c_args: learning_arguments, include_directories: visible,
  dependencies: arrays_dep)
learning_dep = declare_dependency(link_with: learning_lib, include_directories: visible, dependencies: arrays_dep)
