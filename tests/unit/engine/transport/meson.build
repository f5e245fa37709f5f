transport_nodes = files('nodes.c')
foreach name, shared : {'certificate': [], 'frames': [], 'queue': [], 'scope': [], 'crossing': transport_nodes,
  'transport': transport_nodes, 'urgent': transport_nodes, 'waiting': transport_nodes}
  test('transport ' + name,
    executable('test_transport_' + name, 'test_' + name + '.c', shared, dependencies: [transport_dep, crypto_dep, cmocka]),
    suite: 'transport')
endforeach
