foreach name : ['replay', 'attacks', 'certificates', 'crash_points', 'checkers', 'traffic', 'hosts']
  is_slow = name in ['attacks', 'checkers', 'crash_points', 'replay', 'traffic']
  test(name, executable('test_sim_' + name, 'test_' + name + '.c',
    meson.project_source_root() / 'src' / 'cmd' / 'try/memory_disk.c',
    include_directories: source_root, dependencies: [sim_dep, ledger_dep, cmocka] + (is_slow ? [signature_memo_dep] : [])),
    suite: ['sim'] + (is_slow ? ['slow'] : []))
endforeach
