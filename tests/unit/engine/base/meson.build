foreach name : ['arena', 'bytes', 'check', 'decimal', 'num', 'outlet', 'pool', 'prng', 'size', 'status']
  test('base/' + name,
    executable('test_base_' + name, 'test_' + name + '.c',
      include_directories: source_root,
      dependencies: [base_dep, cmocka]),
    suite: 'base')
endforeach
