foreach name : ['indicator']
  test('publish ' + name,
    executable('test_publish_' + name, 'test_' + name + '.c',
      dependencies: [publish_dep, cmocka]),
    suite: 'publish')
endforeach
