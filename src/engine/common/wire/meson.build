wire_lib = static_library('wire',
  'about.c', 'block.c', 'certificate.c', 'checkpoint.c', 'field.c', 'frame.c', 'genesis.c', 'genesis_text.c', 'handover.c', 'handover_file.c',
  'hashed_item.c', 'header.c', 'history.c', 'item.c', 'item_path.c', 'later.c', 'line.c', 'log_piece.c', 'name_list.c', 'notice.c', 'presence.c',
  'proof.c', 'readiness.c', 'record.c', 'renewal.c', 'report.c', 'roster.c', 'roster_file.c', 'snapshot.c', 'snapshot_file.c',
  'successor.c', 'terms.c', 'topic.c', 'vote.c',
  'juries/ballot_box.c', 'juries/checkers.c', 'juries/docket.c', 'juries/group_check.c', 'juries/jury_link.c', 'juries/roll_call.c',
  'juries/round.c',
  'lists/cover.c', 'lists/delta.c', 'lists/nearest.c',
  'questions/answer_list.c', 'questions/calibrated.c', 'questions/period.c', 'questions/promise.c', 'questions/track_record.c',
  'questions/track_terms.c', 'questions/track_words.c',
  include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep])
wire_dep = declare_dependency(link_with: wire_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep])
