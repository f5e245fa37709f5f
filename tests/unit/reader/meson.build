foreach name : ['amount', 'csv', 'detections', 'filters', 'headings', 'intake', 'logarithm', 'marking', 'meaning', 'misp', 'moment', 'predictions', 'report', 'sniff', 'stix', 'table', 'tokens', 'upload']
  program = executable('test_reader_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DREADER="@0@"'.format(meson.project_source_root() / 'src' / 'collector' / 'reader'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [import_dep, cmocka])
  test('reader ' + name, program, suite: ['reader'] + (name == 'headings' ? ['slow'] : []))
  if name == 'headings' and get_option('b_sanitize') == 'none'
    test('reader headings at length', program, env: {'CREDIMUS_LONG': 'yes'}, suite: ['reader', 'slow', 'release'])
  endif
endforeach
