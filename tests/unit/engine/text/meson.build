foreach name : ['dictionary', 'json', 'radix', 'scan']
  test('text ' + name,
    executable('test_text_' + name, 'test_' + name + '.c',
      dependencies: [text_dep, cmocka]),
    suite: 'text')
endforeach
