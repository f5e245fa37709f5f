ledger_sample = files('files.c', 'sample.c', 'twins.c')
foreach name : ['backup', 'check', 'damage', 'durability', 'erase', 'gather', 'ledger', 'memory', 'mend', 'scrub', 'reach', 'round', 'segment', 'snapshot', 'tidy']
  test('ledger_' + name, executable('test_ledger_' + name, 'test_' + name + '.c', ledger_sample,
    dependencies: [ledger_dep, cmocka]), suite: 'ledger')
endforeach
