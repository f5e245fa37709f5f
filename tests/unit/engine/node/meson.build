foreach name : ['address_book', 'notify', 'salts']
  test('node ' + name,
    executable('test_node_' + name, 'test_' + name + '.c', dependencies: [node_dep, cmocka]),
    suite: 'node')
endforeach
test('node commitment',
  executable('test_node_commitment', 'test_commitment.c', dependencies: [node_commitment_dep, cmocka]),
  suite: 'node')
test('node turn',
  executable('test_node_turn', 'test_turn.c', dependencies: [node_turn_dep, ledger_dep, replica_dep, cmocka]),
  suite: 'node')
test('node list_copies',
  executable('test_node_list_copies', 'test_list_copies.c', dependencies: [node_dep, cmocka],
    link_args: '-Wl,--wrap=uv_hrtime,--wrap=machine_find_topic,--wrap=machine_list_each,--wrap=machine_room'),
  suite: 'node')
test('node scrub',
  executable('test_node_scrub', 'test_scrub.c', dependencies: [node_dep, cmocka],
    link_args: '-Wl,--wrap=uv_hrtime,--wrap=ledger_scrub'),
  suite: 'node')
