test('recovery tar', executable('test_recovery_tar', 'test_tar.c', dependencies: [recovery_dep, cmocka]), suite: 'recovery')
