standing_lib = static_library('standing',
  'challenge.c', 'collusion.c', 'copying.c', 'dissent.c', 'drift.c', 'omission.c', 'pairs.c', 'penalties.c', 'reputation.c', 'sign.c', 'juror.c', 'standing.c',
  'straying.c', 'timing.c',
  include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
standing_dep = declare_dependency(link_with: standing_lib, include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
