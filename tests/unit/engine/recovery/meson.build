test('recovery tar', executable('test_recovery_tar', 'test_tar.c', dependencies: [recovery_dep, cmocka]), suite: 'recovery')
test('live_copy', executable('test_recovery_live_copy', 'test_live_copy.c', dependencies: [recovery_dep, sqlite, cmocka],
  link_args: '-Wl,--wrap=usleep'), suite: 'recovery')
