# With the real CometBFT, for minutes: only `make cometbft` runs this suite.
cometbft_environment = {'CREDIMUS': credimus.full_path(), 'PYTHONPATH': meson.project_source_root() / 'tests' / 'cluster'}
foreach name : ['crash', 'double_sign', 'refusals', 'same', 'state_sync', 'validators']
  test('cometbft ' + name, find_program('python3'), args: files('test_' + name + '.py'), env: cometbft_environment,
    suite: ['cometbft', 'cluster'], timeout: 150, depends: credimus)
endforeach

test('cometbft home', find_program('python3'), args: files('test_home.py'), env: cometbft_environment,
  suite: 'cluster', depends: credimus)
