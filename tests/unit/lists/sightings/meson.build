foreach name : ['allow_fleet', 'benefit', 'blocking', 'own_list', 'record']
  test(name, executable('test_sightings_' + name, 'test_' + name + '.c', dependencies: [sightings_dep, cmocka]),
    suite: 'sightings')
endforeach
test('own_objections', executable('test_sightings_own_objections', 'test_own_objections.c',
    dependencies: [replica_cluster_dep, sightings_dep, replica_dep, ledger_dep, cmocka]),
  suite: 'sightings')
test('stale_state', executable('test_sightings_stale_state', 'test_stale_state.c',
    dependencies: [replica_cluster_dep, sightings_dep, replica_dep, ledger_dep, cmocka],
    link_args: '-Wl,--wrap=replica_status'),
  suite: 'sightings')
