foreach name : ['station', 'dataset']
  test('learning ' + name, executable('test_' + name, 'test_' + name + '.c', dependencies: [learning_dep, library_dep, cmocka]),
    suite: 'learning')
endforeach
