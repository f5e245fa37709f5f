foreach name : ['aging', 'capped', 'huber', 'margin', 'places', 'question', 'rounds', 'support', 'table', 'trimmed']
  test('belief/' + name,
    executable('test_belief_' + name, 'test_' + name + '.c',
      include_directories: source_root,
      c_args: '-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
      dependencies: [belief_dep, jansson, cmocka, maths]),
    suite: ['belief'] + (name == 'margin' ? ['slow'] : []))
endforeach
