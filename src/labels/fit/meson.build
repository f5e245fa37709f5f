fit_deps = [belief_dep, conformal_dep, quorum_dep, text_dep, verifier_dep, compiler.find_library('m', required: false)]
fit_lib = static_library('fit', 'judges.c', 'lineup.c', 'odds_trial.c', 'regression.c', 'review.c', 'trial.c',
  include_directories: visible, dependencies: fit_deps)
fit_dep = declare_dependency(link_with: fit_lib, include_directories: visible, dependencies: fit_deps)
