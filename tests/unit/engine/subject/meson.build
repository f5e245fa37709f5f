foreach name : ['subject', 'tree']
  test('subject ' + name,
    executable('test_subject_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [subject_dep, cmocka]),
    suite: 'subject')
endforeach
