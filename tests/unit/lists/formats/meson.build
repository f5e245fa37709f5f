foreach name : ['detections', 'filters', 'intake', 'marking', 'meaning', 'misp', 'stix', 'table']
  test('formats ' + name,
    executable('test_formats_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [feeds_dep, cmocka]),
    suite: 'formats')
endforeach
