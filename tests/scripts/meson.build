# The scripts that run the tests, on small projects of their own.
foreach name : ['engine_alone', 'install_deps', 'lint_imports', 'lint_tidy', 'release_check', 'run_tests', 'sweep_seeds']
  test('scripts ' + name, find_program('python3'), args: files('test_' + name + '.py'), suite: ['scripts', 'slow'])
endforeach
