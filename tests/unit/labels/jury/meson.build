foreach name : ['ballots', 'short_path']
  test('jury ' + name,
    executable('test_jury_' + name, 'test_' + name + '.c',
      c_args: ['-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
        '-DEXAMPLES="@0@"'.format(meson.project_source_root() / 'examples')],
      dependencies: [jury_dep, cmocka]),
    suite: 'jury')
endforeach
headings = executable('test_jury_headings', 'test_headings.c', dependencies: [jury_dep, cmocka],
  c_args: '-DSOURCES="@0@"'.format(meson.project_source_root() / 'src'))
test('jury headings', headings, suite: ['jury', 'slow'])
if get_option('b_sanitize') == 'none'
  test('jury headings at length', headings, env: {'CREDIMUS_LONG': 'yes'}, suite: ['jury', 'slow', 'release'])
endif
