replica_cluster = files('cluster.c')
foreach name : ['ack', 'arrive', 'attest', 'backfill', 'epoch', 'faulty', 'fetch', 'forged', 'heal', 'level', 'misbehaviour', 'on_batch', 'on_frame', 'own', 'reads', 'recover', 'relay', 'renew', 'replica', 'reply', 'restore', 'rules', 'snapshot', 'start', 'submit']
  test(name, executable('test_replica_' + name, 'test_' + name + '.c', replica_cluster,
      dependencies: [replica_dep, ledger_dep, sim_dep, cmocka]),
    suite: 'replica')
endforeach
test('external', executable('test_replica_external', 'test_external.c', 'orderer.c', replica_cluster,
    dependencies: [replica_dep, ledger_dep, sim_dep, cmocka]),
  suite: 'replica')
