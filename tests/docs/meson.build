# The pages for new users, run as they stand. With the cluster tests: they start real members.
test('docs quickstarts', find_program('python3'), args: [files('test_quickstarts.py'), meson.project_source_root()],
  env: {'CREDIMUS': credimus.full_path()}, suite: ['docs', 'cluster'], depends: [credimus, credimus_lab], priority: 1)
test('docs readme', find_program('python3'), args: [files('test_quickstarts.py'), meson.project_source_root(), '--readme'],
  env: {'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'}, suite: ['docs', 'cluster', 'main'], depends: credimus)
test('docs stations', find_program('python3'), args: [files('test_quickstarts.py'), meson.project_source_root(), '--mqtt'],
  env: {'CREDIMUS': credimus.full_path()}, suite: ['docs', 'cluster'], depends: credimus, priority: 1)
# Sanitized builds leave the suite 'library' out: this page links a program of its own.
test('docs questions', find_program('python3'), args: [files('test_quickstarts.py'), meson.project_source_root(), '--library', libcredimus, libcredimus_client],
  env: {'CREDIMUS': credimus.full_path()}, suite: ['docs', 'library', 'cluster'], depends: [credimus, libcredimus, libcredimus_client])
test('docs cometbft', find_program('python3'), args: [files('test_quickstarts.py'), meson.project_source_root(), '--cometbft'],
  env: {'CREDIMUS': credimus.full_path()}, suite: ['docs', 'cluster'], depends: credimus)

test('docs lint', find_program('python3'), args: files('test_lint_docs.py'), suite: ['docs', 'slow'])
test('C lint', find_program('python3'), args: files('test_lint_c.py'), suite: ['docs', 'slow'])
