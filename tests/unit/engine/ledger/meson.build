ledger_sample = files('files.c', 'sample.c', 'twins.c')
ledger_sample_dep = declare_dependency(
  link_whole: static_library('ledger_sample', ledger_sample, dependencies: [ledger_dep, cmocka]))
foreach name : ['backup', 'check', 'damage', 'durability', 'erase', 'gather', 'ledger', 'memory', 'mend', 'repage', 'scrub', 'reach', 'round', 'segment', 'snapshot', 'tidy', 'witness']
  test('ledger_' + name, executable('test_ledger_' + name, 'test_' + name + '.c',
    dependencies: [ledger_sample_dep, ledger_dep, cmocka]), suite: ['ledger'] + (name in ['backup', 'check', 'damage', 'scrub', 'tidy'] ? ['slow'] : []))
endforeach
