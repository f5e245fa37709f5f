test('session arguments', executable('test_session_arguments', 'test_arguments.c', dependencies: [session_dep, cmocka]),
  args: files('../../../../examples/verify/genesis.json'), suite: 'session')
