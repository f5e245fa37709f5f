foreach name : ['collection', 'dedup', 'moves', 'own_list', 'runs', 'search', 'store', 'timeline']
  test(name, executable('test_index_' + name, 'test_' + name + '.c', dependencies: [index_dep, cmocka]), suite: 'index')
endforeach
