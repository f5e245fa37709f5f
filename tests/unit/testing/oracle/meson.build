test('list oracle', executable('test_list_oracle', 'test_list_oracle.c',
    dependencies: [machine_world_dep, machine_stage_dep, oracle_dep, machine_dep, cmocka]),
  suite: 'oracle')
