verifier_lib = static_library('verifier', 'accuracy.c', 'answers.c', 'bound.c', 'checked_table.c', 'entries.c', 'finding.c', 'judge.c', 'judge_tracks.c', 'late_ballots.c', 'logged.c',
  'probability.c', 'receipt.c', 'snapshot.c', 'support.c', 'table.c', 'tracked.c', 'verify.c',
  include_directories: visible,
  dependencies: [wire_dep])
verifier_dep = declare_dependency(link_with: verifier_lib, include_directories: visible,
  dependencies: [wire_dep])
