belief_lib = static_library('belief',
  'huber.c', 'margin.c', 'question.c',
  'juries/backing.c', 'juries/conformal_jury.c', 'juries/jury.c', 'juries/series.c',
  'lists/budgets.c', 'lists/hearing.c', 'lists/listing.c', 'lists/witnesses.c',
  'questions/asset_counts.c', 'questions/capped.c', 'questions/decision.c', 'questions/fusion.c', 'questions/load.c', 'questions/panel.c', 'questions/pooling.c',
  'questions/promise_totals.c', 'questions/promise_words.c', 'questions/queue.c', 'questions/reach.c', 'questions/reading.c',
  'questions/save.c', 'questions/stakes.c', 'questions/table.c', 'questions/track.c', 'questions/track_snapshot.c', 'questions/trimmed.c',
  'questions/trimming.c', 'questions/votes.c',
  include_directories: visible,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
belief_dep = declare_dependency(link_with: belief_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, quorum_dep, wire_dep])
