foreach name : ['model', 'past', 'readings']
  test('import ' + name,
    executable('test_import_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [import_dep, cmocka]),
    suite: 'import')
endforeach
