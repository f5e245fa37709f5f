# With the real CometBFT, for minutes: only `make cometbft` runs this suite.
cometbft_environment = {'CREDIMUS': credimus.full_path(), 'PYTHONPATH': meson.project_source_root() / 'tests' / 'cluster'}
foreach name : ['amnesia', 'crash', 'double_sign', 'missed_rotation', 'refusals', 'same', 'state_sync', 'validators']
  test('cometbft ' + name, find_program('python3'), args: files('test_' + name + '.py'), env: cometbft_environment,
    suite: ['cometbft', 'cluster'], timeout: name in ['amnesia', 'missed_rotation'] ? 300 : 150, depends: credimus)
endforeach
test('cometbft recovery', find_program('python3'), args: [files('../cluster/test_recovery.py'), 'cometbft'],
  env: cometbft_environment, suite: ['cometbft', 'cluster'], timeout: 300, depends: credimus)

test('cometbft home', find_program('python3'), args: files('test_home.py'), env: cometbft_environment,
  suite: 'cluster', depends: credimus)
