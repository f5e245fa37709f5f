foreach name : ['tabs']
  test('labels_cli ' + name,
    executable('test_labels_cli_' + name, 'test_' + name + '.c',
      dependencies: [labels_cli_dep, cmocka]),
    suite: 'labels_cli')
endforeach
