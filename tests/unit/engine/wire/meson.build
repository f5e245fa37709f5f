wire_sample = files('sample.c')
wire_sample_dep = declare_dependency(
  link_whole: static_library('wire_sample', wire_sample, dependencies: [wire_dep, cmocka]))
foreach name : ['block', 'calibrated', 'certificate', 'checkpoint', 'delta', 'field', 'frame', 'genesis', 'header', 'item', 'item_path', 'period', 'proof', 'record', 'renewal', 'roster', 'snapshot', 'snapshot_file', 'topic', 'track_record', 'track_words', 'vote']
  test(name, executable('test_wire_' + name, 'test_' + name + '.c', dependencies: [wire_sample_dep, wire_dep, cmocka]),
    suite: 'wire')
endforeach
test('cover', executable('test_wire_cover', 'test_cover.c', 'cover_oracle.c', dependencies: [wire_sample_dep, wire_dep, subject_dep, cmocka]),
  suite: 'wire')
