foreach name : ['ask', 'card', 'causes', 'describe', 'forwarded', 'options', 'quorum', 'redact', 'undecided']
  test('cmd ' + name,
    executable('test_cmd_' + name, 'test_' + name + '.c',
      dependencies: [cmd_dep, cmocka]),
    suite: 'cmd')
endforeach
# A group of members in this process has what is saved.
test('cmd snapshot',
  executable('test_cmd_snapshot', 'test_snapshot.c', dependencies: [http_world_dep, cmd_dep, cmocka]),
  suite: 'cmd')
