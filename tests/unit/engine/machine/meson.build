machine_world = files('world.c')
machine_world_dep = declare_dependency(
  link_whole: static_library('machine_world', machine_world, dependencies: [machine_dep, cmocka]))
foreach name : ['execute', 'preview', 'refusals', 'shares']
  test(name, executable('test_machine_' + name, 'test_' + name + '.c', dependencies: [machine_world_dep, machine_dep, cmocka]),
    suite: 'machine')
endforeach
machine_stage = files('stage.c')
machine_stage_dep = declare_dependency(
  link_whole: static_library('machine_stage', machine_stage, dependencies: [machine_dep, cmocka]))
foreach name : ['budgets', 'covers', 'draws', 'epochs', 'juries', 'levels', 'members', 'monotone', 'opposition', 'promise', 'readings', 'room', 'rounds', 'standing', 'topics', 'extents']
  test(name, executable('test_machine_' + name, 'test_' + name + '.c', dependencies: [machine_world_dep, machine_stage_dep, machine_dep, cmocka]),
    suite: ['machine'] + (name in ['budgets', 'covers', 'room'] ? ['slow'] : []))
endforeach
machine_workload = files('workload.c')
foreach name : ['refound', 'snapshot']
  program = executable('test_machine_' + name, 'test_' + name + '.c', machine_workload, dependencies: [machine_world_dep, machine_dep, cmocka])
  test(name, program, suite: ['machine'] + (name == 'snapshot' ? ['slow'] : []))
  if name == 'snapshot'
    test('snapshot at length', program, env: {'CREDIMUS_LONG': 'yes'}, suite: ['machine', 'slow', 'release'])
  endif
endforeach
foreach name : ['admission', 'due', 'bitset', 'question_entry', 'membership', 'order']
  test(name, executable('test_machine_' + name, 'test_' + name + '.c', dependencies: [machine_dep, cmocka]),
    suite: 'machine')
endforeach
# Not for the quick build: --wrap does not reach calls within one unit.
test('memos', executable('test_machine_memos', 'test_memos.c', dependencies: [machine_world_dep, machine_stage_dep, machine_dep, cmocka],
  link_args: '-Wl,--wrap=memos_find'), suite: ['machine', 'slow'])
# These compare the machine with an oracle in src/testing.
foreach name : has_tools ? ['tracks', 'polls'] : []
  test(name, executable('test_machine_' + name, 'test_' + name + '.c', dependencies: [machine_world_dep, machine_stage_dep, oracle_dep, cmocka]),
    suite: 'machine')
endforeach
