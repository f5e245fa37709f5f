foreach name : ['ballots', 'past', 'readings', 'upload']
  test('import ' + name,
    executable('test_import_' + name, 'test_' + name + '.c', dependencies: [import_dep, cmocka]),
    suite: 'import')
endforeach
