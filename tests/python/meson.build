# The module as pip installs it. Sanitized builds leave it out.
foreach name : ['verify', 'member', 'topics', 'follow', 'receipts', 'reports', 'bad_answers', 'cleartext', 'small_group', 'histories', 'growing_jury']
  test('python ' + name, find_program('python3'), args: files('installed.py', 'test_' + name + '.py'),
    env: {'CREDIMUS': credimus.full_path()}, suite: ['python', 'cluster'],
    depends: [credimus, libcredimus])
endforeach
test('python defaults', find_program('python3'), args: files('installed.py', 'test_defaults.py'), env: defaults_environment,
  suite: ['python', 'cluster'], depends: [defaults, libcredimus])
test('python claims', find_program('python3'), args: files('installed.py', 'test_claims.py'), env: claims_environment,
  suite: ['python', 'cluster'], depends: [claims, libcredimus])
foreach name, packages : {'decide': 'pandas', 'arrays': 'pandas,polars', 'backtest': 'pandas,polars', 'doubts': 'pandas,pyarrow',
    'sklearn': 'lightgbm,pandas,scikit-learn,xgboost-cpu',
    'spot_check': 'pandas,polars,scikit-learn',
    'pickles': 'pandas,scikit-learn',
    'group_check': 'pandas',
    'notebook': 'pandas,scikit-learn',
    'spot_draws': 'pandas,polars,scikit-learn',
    'spot_report': 'pandas,polars,scikit-learn',
    'readings': 'pandas,polars',
    'both_readers': 'pandas', 'juries': 'pandas', 'stations': 'pandas', 'tables': 'pandas,polars', 'classifiers': 'matplotlib,scikit-learn'}
  test('python ' + name, find_program('python3'), args: [files('installed.py'), '--with', packages, files('test_' + name + '.py')],
    env: {'CREDIMUS': credimus.full_path()}, suite: ['python', 'cluster'], depends: [credimus, libcredimus])
endforeach
