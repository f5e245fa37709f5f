# Sanitized builds leave it out: what is linked here is a program of somebody else's.
test('library installed', find_program('python3'),
  args: [files('test_installed.py'), meson.project_build_root(), meson.project_source_root()],
  depends: [credimus, libcredimus, libcredimus_static, libcredimus_client, libcredimus_client_static], suite: ['library', 'cluster'])
test('library gate', find_program('python3'), args: [files('test_gate.py'), meson.project_source_root()],
  env: {'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'}, depends: credimus, suite: ['library', 'cluster'])
test('library encoded asks', find_program('python3'), args: files('test_encoded_asks.py'),
  env: {'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'}, depends: credimus, suite: 'cluster')
test('library client', find_program('python3'),
  args: [files('test_client_installed.py'), meson.project_build_root(), meson.project_source_root()],
  env: {'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'}, suite: ['library', 'cluster'],
  depends: [credimus, libcredimus, libcredimus_static, libcredimus_client, libcredimus_client_static])
