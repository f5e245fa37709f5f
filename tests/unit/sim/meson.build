foreach name : ['replay', 'attacks', 'certificates', 'crash_points', 'checkers', 'traffic', 'hosts']
  test(name, executable('test_sim_' + name, 'test_' + name + '.c',
    meson.project_source_root() / 'src' / 'cmd' / 'try/memory_disk.c',
    include_directories: source_root, dependencies: [sim_dep, ledger_dep, cmocka]),
    suite: ['sim'] + (name in ['attacks', 'checkers', 'crash_points', 'replay', 'traffic'] ? ['slow'] : []))
endforeach
