foreach name : ['amount', 'blocklist', 'csv', 'indicator', 'intake', 'logarithm', 'marking', 'meaning', 'misp', 'model', 'moment', 'report', 'sniff', 'stix', 'subject', 'table', 'tokens']
  test('exchange ' + name,
    executable('test_exchange_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [exchange_dep, cmocka]),
    suite: 'exchange')
endforeach
