foreach name : ['challenge', 'collusion', 'copying', 'dissent', 'drift', 'omission', 'pairs', 'penalties', 'reputation', 'save', 'sign', 'standing', 'timing',
  'uploads']
  if fs.exists('test_' + name + '.c')
    test('standing/' + name,
      executable('test_standing_' + name, 'test_' + name + '.c',
        include_directories: source_root,
        dependencies: [standing_dep, cmocka]),
      suite: ['standing'] + (name == 'collusion' ? ['slow'] : []))
  endif
endforeach
# The constants in the tree are those that the script computes.
python = find_program('python3', required: false)
if python.found()
  test('standing/constants', python, args: [files('../../../../scripts/detector-constants'), '--check'], suite: 'standing')
endif
