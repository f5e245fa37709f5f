foreach name : ['cut', 'lane']
  test('lane ' + name,
    executable('test_lane_' + name, 'test_' + name + '.c', 'lanes.c',
      include_directories: source_root,
      dependencies: [lane_dep, cmocka]),
    suite: 'lane')
endforeach
