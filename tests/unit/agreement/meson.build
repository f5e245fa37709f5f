foreach name : ['available', 'faults', 'network', 'random', 'rules', 'shelved']
  test('agreement ' + name,
    executable('test_agreement_' + name, 'test_' + name + '.c', 'net.c',
      include_directories: source_root,
      dependencies: [agreement_dep, cmocka]),
    suite: 'agreement')
endforeach
