foreach name : ['allowed', 'blocklist', 'own_page']
  test('feeds ' + name,
    executable('test_feeds_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [feeds_dep, cmocka]),
    suite: 'feeds')
endforeach
