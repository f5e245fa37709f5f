foreach name : ['blocklist', 'indicator']
  test('publish ' + name,
    executable('test_publish_' + name, 'test_' + name + '.c',
      dependencies: [import_dep, cmocka]),
    suite: 'publish')
endforeach
