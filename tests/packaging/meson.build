# What is handed to operators beside the binary.
foreach name, arguments : {
  'manual': [manual, manual_sources],
  'completion': [completion_bash, completion_zsh],
  'unit': [unit, backup_unit, feed_unit, report_unit, source_unit, list_unit, follow_unit, cometbft_unit, unban_unit,
    station_unit],
  'installed': [meson.project_build_root()],
  'prefix': [meson.project_source_root()],
  'monitoring': [meson.project_source_root()],
}
  test('packaging ' + name, find_program('python3'), args: [files('test_' + name + '.py')] + arguments,
    env: {'CREDIMUS': credimus.full_path()}, suite: ['packaging'] + (name in ['manual', 'completion', 'prefix'] ? ['slow'] : []), depends: credimus)
endforeach
test('packaging repository', find_program('python3'), args: files('test_repository.py'), suite: ['packaging', 'slow'], timeout: 300)
