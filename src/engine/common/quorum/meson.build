quorum_lib = static_library('quorum', 'level.c', 'quorum.c', 'tally.c',
  include_directories: visible,
  dependencies: [base_dep])
quorum_dep = declare_dependency(link_with: quorum_lib, include_directories: visible,
  dependencies: [base_dep])
