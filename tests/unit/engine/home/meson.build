foreach name : ['clock_guard', 'config', 'directory', 'encoding', 'genesis_json', 'group_file', 'keys', 'log', 'token_file']
  test('home ' + name,
    executable('test_home_' + name, 'test_' + name + '.c',
      dependencies: [home_dep, cmocka]),
    suite: 'home')
endforeach
