machine_lib = static_library('machine',
  'accounts.c', 'bitset.c', 'challenge_round.c', 'epoch.c', 'extents.c', 'growth.c', 'lane_history.c', 'levels.c', 'machine.c', 'members.c',
  'membership.c', 'memory.c', 'memos.c', 'order.c', 'pages.c', 'reads.c', 'row.c', 'snapshot.c', 'subjects.c', 'subjects_settle.c',
  'subjects_snapshot.c', 'sweep.c', 'tombstones.c', 'topic_reads.c', 'topics.c',
  'juries/attendance.c', 'juries/boxes.c', 'juries/case_lifetime.c', 'juries/caseload.c', 'juries/check_reads.c', 'juries/checks.c',
  'juries/checks_snapshot.c', 'juries/docket_log.c', 'juries/juries.c', 'juries/jury_chain.c', 'juries/rounds.c', 'juries/sealed_ids.c',
  'lists/cover_tree.c', 'lists/covers.c', 'lists/grace.c', 'lists/subjects_convert.c',
  'questions/due.c', 'questions/entry_room.c', 'questions/entry_snapshot.c', 'questions/families.c', 'questions/forgetting.c',
  'questions/opinions.c', 'questions/opposition.c', 'questions/ownerless.c', 'questions/packed_steps.c', 'questions/preview.c', 'questions/question_entry.c',
  'questions/registry.c', 'questions/tracks.c', 'questions/waiting.c', 'questions/watch.c',
  include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, belief_dep, retired_dep, standing_dep])
machine_dep = declare_dependency(link_with: machine_lib, include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, belief_dep, retired_dep, standing_dep])
