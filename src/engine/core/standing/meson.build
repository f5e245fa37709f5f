standing_lib = static_library('standing',
  'challenge.c', 'dissent.c', 'juror.c', 'penalties.c', 'reputation.c', 'standing.c', 'straying.c',
  include_directories: visible,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep, retired_dep])
standing_dep = declare_dependency(link_with: standing_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep, retired_dep])
