foreach name : ['json']
  test('text ' + name,
    executable('test_text_' + name, 'test_' + name + '.c',
      dependencies: [text_dep, cmocka]),
    suite: 'text')
endforeach
