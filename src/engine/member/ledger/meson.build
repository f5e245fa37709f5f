ledger_lib = static_library('ledger', 'backup.c', 'begin.c', 'cache.c', 'check.c', 'check_batch.c', 'check_log.c', 'check_loss.c', 'commit.c', 'damage.c', 'database.c', 'detail.c', 'erase.c', 'fold.c', 'folder.c', 'gaps.c', 'journal.c', 'ledger.c', 'memory.c', 'memory_start.c', 'loss.c', 'lost.c', 'mend.c',
  'scrub.c', 'page.c', 'pending.c', 'persist.c', 'reach.c', 'read.c', 'redo.c', 'redo_record.c', 'repage.c', 'repair.c', 'restorer.c', 'retention.c', 'round.c', 'schema.c', 'segment.c', 'sift.c', 'snapshot.c', 'tidy.c', 'tree.c', 'visit.c', 'witness.c', 'write.c',
  include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, wire_dep, disk_dep, home_dep, sqlite, threads], override_options: seldom_run)
ledger_dep = declare_dependency(link_with: ledger_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, wire_dep, replica_dep, disk_dep, home_dep, sqlite, threads])
