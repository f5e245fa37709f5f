replica_cluster = files('cluster.c')
replica_cluster_dep = declare_dependency(
  link_whole: static_library('replica_cluster', replica_cluster, dependencies: [replica_dep, ledger_dep, sim_dep, cmocka]))
foreach name : ['ack', 'arrive', 'attest', 'backfill', 'epoch', 'faulty', 'fetch', 'forged', 'handover', 'heal', 'hold', 'level', 'misbehaviour', 'on_batch', 'on_frame', 'own', 'reads', 'recover', 'relay', 'renew', 'replica', 'reply', 'restore', 'rules', 'small', 'snapshot', 'start', 'submit', 'twin']
  test(name, executable('test_replica_' + name, 'test_' + name + '.c',
      dependencies: [replica_cluster_dep, replica_dep, ledger_dep, sim_dep, cmocka]),
    suite: ['replica'] + (name in ['arrive', 'epoch', 'fetch', 'heal', 'restore', 'start', 'submit'] ? ['slow'] : []))
endforeach
test('external', executable('test_replica_external', 'test_external.c', 'orderer.c',
    dependencies: [replica_cluster_dep, replica_dep, ledger_dep, sim_dep, cmocka]),
  suite: 'replica')
