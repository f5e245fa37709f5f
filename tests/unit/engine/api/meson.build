foreach name : ['cursor', 'form', 'number', 'proposal', 'render', 'ignored']
  test(name, executable('test_api_' + name, 'test_' + name + '.c', dependencies: [api_dep, cmocka]), suite: 'api')
endforeach
test('notes', executable('test_api_notes', 'test_notes.c', dependencies: [machine_world_dep, machine_stage_dep, api_dep, cmocka]), suite: 'api')
