foreach name : ['collection', 'dedup', 'moves', 'runs', 'sealed', 'search', 'store', 'timeline']
  test(name, executable('test_index_' + name, 'test_' + name + '.c', dependencies: [index_dep, cmocka]), suite: 'index')
endforeach
test('index list_changes',
  executable('test_index_list_changes', 'test_list_changes.c', dependencies: [index_dep, cmocka],
    link_args: '-Wl,--wrap=machine_height,--wrap=machine_find_topic,--wrap=machine_topic_next,--wrap=machine_topic_proof'),
  suite: 'index')
