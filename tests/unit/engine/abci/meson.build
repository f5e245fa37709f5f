foreach name : ['request', 'rpc', 'server']
  test('abci ' + name, executable('test_abci_' + name, 'test_' + name + '.c', dependencies: [abci_dep, cmocka]),
    workdir: meson.project_source_root() / 'tests' / 'vectors' / 'abci', suite: 'abci')
endforeach
