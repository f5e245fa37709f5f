foreach name : ['clocks', 'monitor', 'outage']
  test('partition/' + name,
    executable('test_partition_' + name, 'test_' + name + '.c',
      include_directories: source_root,
      dependencies: [partition_dep, cmocka]),
    suite: 'partition')
endforeach
