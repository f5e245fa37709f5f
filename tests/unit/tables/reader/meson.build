foreach name : ['amount', 'csv', 'logarithm', 'moment', 'predictions', 'report', 'sniff', 'tokens', 'upload']
  test('reader ' + name,
    executable('test_reader_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [import_dep, cmocka]),
    suite: 'reader')
endforeach
