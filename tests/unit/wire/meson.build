wire_sample = files('sample.c')
foreach name : ['block', 'calibrated', 'certificate', 'checkpoint', 'delta', 'field', 'frame', 'genesis', 'header', 'item', 'proof', 'record', 'renewal', 'roster', 'snapshot', 'snapshot_file', 'topic', 'vote']
  test(name, executable('test_wire_' + name, 'test_' + name + '.c', wire_sample, dependencies: [wire_dep, cmocka]),
    suite: 'wire')
endforeach
test('cover', executable('test_wire_cover', 'test_cover.c', 'cover_oracle.c', wire_sample, dependencies: [wire_dep, subject_dep, cmocka]),
  suite: 'wire')
