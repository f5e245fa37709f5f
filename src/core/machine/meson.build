machine_lib = static_library('machine', 'registry.c', 'attendance.c', 'case_lifetime.c', 'caseload.c', 'sealed_ids.c', 'docket_log.c', 'due.c', 'epoch.c', 'extents.c', 'families.c', 'grace.c', 'growth.c', 'juries.c', 'levels.c', 'machine.c', 'bitset.c', 'question_entry.c', 'members.c',
  'membership.c', 'memory.c', 'memos.c', 'opposition.c', 'order.c', 'ownerless.c', 'pages.c', 'preview.c', 'reads.c', 'opinions.c', 'snapshot.c', 'lane_history.c', 'challenge_round.c', 'watch.c',
  'boxes.c', 'check_reads.c', 'checks.c', 'checks_snapshot.c', 'jury_chain.c',
  'accounts.c', 'cover_tree.c', 'covers.c', 'entry_room.c', 'entry_snapshot.c', 'forgetting.c', 'sweep.c', 'rounds.c', 'row.c', 'subjects.c', 'subjects_convert.c', 'subjects_settle.c', 'subjects_snapshot.c', 'tombstones.c', 'topic_reads.c', 'topics.c',
  include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, belief_dep, calibration_dep, standing_dep])
machine_dep = declare_dependency(link_with: machine_lib, include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, belief_dep, calibration_dep, standing_dep])
