replica_cluster = files('cluster.c')
replica_cluster_dep = declare_dependency(
  link_whole: static_library('replica_cluster', replica_cluster, dependencies: [replica_dep, ledger_dep, cmocka]))
# Most of a long test's time goes into verifying each signature once for every member.
signature_memo_dep = declare_dependency(link_args: ['-Wl,--wrap=ed25519_verify', '-Wl,--wrap=ed25519_sign'],
  link_whole: static_library('signature_memo', '../../../scenario/signature_memo.c', dependencies: crypto_dep))
foreach name : ['ack', 'arrive', 'attest', 'backfill', 'epoch', 'faulty', 'fetch', 'forged', 'handover', 'heal', 'hold', 'level', 'misbehaviour', 'on_batch', 'on_frame', 'own', 'reads', 'recover', 'relay', 'renew', 'replica', 'reply', 'restore', 'small', 'snapshot', 'start', 'submit', 'twin']
  is_slow = name in ['arrive', 'epoch', 'fetch', 'heal', 'restore', 'start', 'submit']
  test(name, executable('test_replica_' + name, 'test_' + name + '.c',
      dependencies: [replica_cluster_dep, replica_dep, ledger_dep, cmocka] + (is_slow ? [signature_memo_dep] : [])),
    suite: ['replica'] + (is_slow ? ['slow'] : []))
endforeach
if not has_tools
  subdir_done()
endif
# These make second signatures as the simulator does.
test('rules', executable('test_replica_rules', 'test_rules.c', dependencies: [replica_cluster_dep, ledger_dep, sim_dep, cmocka]),
  suite: 'replica')
test('external', executable('test_replica_external', 'test_external.c', 'orderer.c',
    dependencies: [replica_cluster_dep, replica_dep, ledger_dep, sim_dep, cmocka]),
  suite: 'replica')
