test('station state file',
  executable('test_station_state_file', 'test_state_file.c', dependencies: [station_dep, cmocka]),
  suite: 'station')
