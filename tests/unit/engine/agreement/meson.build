agreement_net_dep = declare_dependency(
  link_whole: static_library('agreement_net', 'net.c', include_directories: source_root, dependencies: [agreement_dep, cmocka]))
foreach name : ['available', 'faults', 'network', 'random', 'rules', 'shelved']
  test('agreement ' + name,
    executable('test_agreement_' + name, 'test_' + name + '.c',
      include_directories: source_root,
      dependencies: [agreement_net_dep, agreement_dep, cmocka]),
    suite: 'agreement')
endforeach
