conformal_deps = [belief_dep, compiler.find_library('m', required: false)]
conformal_lib = static_library('conformal', 'conformal.c', 'doubts.c', 'guess.c', 'lottery.c', 'opinion_pool.c',
  'shift.c', 'spot_check.c', 'urn.c', 'withholding.c',
  include_directories: visible, dependencies: conformal_deps)
conformal_dep = declare_dependency(link_with: conformal_lib, include_directories: visible, dependencies: conformal_deps)
