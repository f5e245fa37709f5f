foreach name : ['client', 'output', 'screen', 'settings']
  test('cli ' + name,
    executable('test_cli_' + name, 'test_' + name + '.c',
      dependencies: [cli_dep, cmocka]),
    suite: 'cli')
endforeach
