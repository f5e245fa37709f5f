replica_lib = static_library('replica',
  'ack.c', 'admit.c', 'arrive.c', 'attest.c', 'certificate.c', 'defer.c', 'epoch.c', 'execute.c', 'fetch.c', 'forged.c', 'gap.c', 'handover.c', 'heal.c', 'hold.c', 'invariants.c', 'level.c', 'misbehaviour.c', 'on_batch.c', 'on_frame.c', 'own.c', 'payload.c', 'places.c',
  'reads.c', 'recover.c', 'relay.c', 'renew.c', 'replica.c', 'reply.c', 'resubmit.c', 'restore.c', 'serve.c', 'submit.c', 'twin.c', 'wait.c',
  'backfill.c', 'ballots.c', 'borrow.c', 'check_draw.c', 'question_draw.c', 'native.c', 'external/admission.c', 'contents.c', 'external/decide.c', 'external/engine.c',
  'external/extension.c', 'external/mempool.c', 'external/propose.c', 'external/transaction.c',
  include_directories: visible)
replica_dep = declare_dependency(link_with: replica_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, lane_dep, agreement_dep, belief_dep, partition_dep, machine_dep, verifier_dep])
