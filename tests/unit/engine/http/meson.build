http_world_dep = declare_dependency(
  link_whole: static_library('http_world', 'client.c', 'world.c', dependencies: [http_dep, ledger_dep, jansson, cmocka]))

foreach name : ['causes', 'guard', 'origin', 'receipts', 'router', 'shares']
  test(name, executable('test_http_' + name, 'test_' + name + '.c', dependencies: [http_dep, cmocka, maths]),
    suite: 'http')
endforeach
test('http audit', executable('test_http_audit', 'test_audit.c', dependencies: [http_dep, jansson, cmocka]), suite: 'http')
foreach name : ['answer', 'families', 'head', 'history', 'page', 'proposals', 'questions', 'server', 'waiting', 'writes']
  test(name, executable('test_http_' + name, 'test_' + name + '.c',
      dependencies: [http_world_dep, http_dep, ledger_dep, jansson, cmocka]),
    suite: 'http')
endforeach
test('stream', executable('test_http_stream', 'test_stream.c', '../../../cluster/no_idle_timeout.c',
    dependencies: [http_world_dep, http_dep, ledger_dep, jansson, cmocka, compiler.find_library('dl', required: false)]),
  suite: 'http')
test('http snapshots', executable('test_http_snapshots', 'test_snapshots.c',
    dependencies: [http_world_dep, http_dep, ledger_dep, verifier_dep, jansson, cmocka]),
  suite: 'http')
