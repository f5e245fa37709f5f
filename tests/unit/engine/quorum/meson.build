foreach name : ['level', 'quorum', 'tally']
  test('quorum/' + name,
    executable('test_quorum_' + name, 'test_' + name + '.c',
      include_directories: source_root,
      dependencies: [quorum_dep, cmocka]),
    suite: 'quorum')
endforeach
