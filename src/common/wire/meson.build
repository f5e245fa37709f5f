wire_lib = static_library('wire', 'about.c', 'block.c', 'certificate.c', 'checkpoint.c', 'cover.c', 'delta.c', 'docket.c', 'field.c', 'frame.c', 'genesis.c', 'handover.c', 'handover_file.c', 'hashed_item.c', 'header.c',
  'item.c', 'item_path.c', 'line.c', 'presence.c', 'proof.c', 'readiness.c', 'record.c', 'renewal.c', 'report.c', 'roster.c', 'roster_file.c', 'snapshot.c', 'snapshot_file.c', 'calibrated.c', 'vote.c',
  'ballot_box.c', 'checkers.c', 'group_check.c', 'jury_link.c',
  'history.c', 'later.c', 'log_piece.c', 'nearest.c', 'notice.c', 'promise.c', 'roll_call.c', 'round.c', 'successor.c', 'terms.c', 'topic.c',
  include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep])
wire_dep = declare_dependency(link_with: wire_lib, include_directories: wing_includes,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep])
