belief_lib = static_library('belief',
  'capped.c', 'decision.c', 'fusion.c', 'huber.c', 'listing.c', 'load.c', 'margin.c', 'panel.c', 'pooling.c', 'promise_totals.c', 'promise_words.c', 'question.c', 'queue.c', 'reach.c', 'reading.c',
  'hearing.c', 'backing.c', 'budgets.c', 'conformal_jury.c', 'jury.c', 'save.c', 'series.c', 'table.c', 'trimmed.c', 'trimming.c', 'witnesses.c',
  include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
belief_dep = declare_dependency(link_with: belief_lib, include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
