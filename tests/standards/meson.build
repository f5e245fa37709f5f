# Outputs of the formats in the hands of others. Sanitized builds leave them out.
standards_arguments = [meson.project_build_root(), meson.project_source_root()]
test('standards cose', find_program('python3'), args: [files('test_cose.py')] + standards_arguments,
  suite: ['standards', 'cluster'])
test('standards cluster', find_program('python3'), args: [files('test_cluster.py')] + standards_arguments,
  env: {'CREDIMUS': credimus.full_path()}, suite: ['standards', 'cluster'], depends: credimus)
test('standards by hand', find_program('python3'), args: [files('test_by_hand.py'), meson.project_source_root()],
  suite: ['standards', 'cluster'])
test('standards sharing', find_program('python3'), args: [files('test_sharing.py')] + standards_arguments,
  env: {'CREDIMUS': credimus.full_path()}, suite: ['standards', 'cluster'], depends: credimus)
