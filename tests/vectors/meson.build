# Expected bytes of the formats: an encoder of its own makes them (tests/oracle/formats.py), src/wire is held against them.
formats_vectors = meson.current_source_dir() / 'formats' / 'vectors.json'
test('formats encoded apart', find_program('python3'),
  args: [meson.project_source_root() / 'tests' / 'oracle' / 'formats.py', formats_vectors], suite: ['vectors', 'slow'])
test('formats', executable('test_vectors_formats', 'formats/test_formats.c', dependencies: [verifier_dep, jansson, cmocka]),
  args: formats_vectors, suite: 'vectors')

# The same for the belief of pools: tests/unit/engine/belief holds src/belief against the file.
test('pool reckoned apart', find_program('python3'),
  args: [meson.project_source_root() / 'tests' / 'oracle' / 'pool.py', meson.current_source_dir() / 'pool' / 'vectors.json'],
  suite: ['vectors', 'slow'])

# Certificates of topics on which all verifiers must agree; tests/python and tests/browser read them too.
claims = custom_target('claims', input: '../oracle/claims.py', output: 'claims.json', build_by_default: true,
  depend_files: files('../oracle/checks.py', '../oracle/group_check.py', '../oracle/spot_check.py',
    '../oracle/covers.py', '../oracle/dockets.py', '../oracle/readers.py', '../oracle/reports.py', '../oracle/stakes.py', '../oracle/topics.py', '../oracle/tracks.py'),
  command: [find_program('python3'), '-B', '@INPUT@', '@OUTPUT@'])
claims_environment = {'CLAIMS': claims.full_path(), 'CREDIMUS': credimus.full_path()}
test('claims library', executable('test_vectors_claims', 'claims/test_library.c', dependencies: [library_dep, jansson, cmocka]),
  args: claims, suite: 'vectors')
test('claims of spot checks', executable('test_vectors_checks', 'claims/test_checks.c', dependencies: [arrays_dep, library_dep, jansson, cmocka]),
  args: claims, suite: 'vectors')
test('claims of reports', executable('test_vectors_reports', 'claims/test_reports.c', dependencies: [arrays_dep, library_dep, jansson, cmocka]),
  args: claims, suite: 'vectors')
test('claims of track records', executable('test_vectors_tracks', 'claims/test_tracks.c', dependencies: [library_dep, jansson, cmocka]),
  args: claims, suite: 'vectors')
test('claims command', find_program('python3'), args: files('claims/test_command.py'), env: claims_environment,
  depends: [claims, credimus], suite: ['vectors', 'slow'])
test('claims by the manual', find_program('python3'), args: files('claims/test_page.py'), env: claims_environment,
  depends: [claims, credimus], suite: ['vectors', 'slow'])
test('claims review', find_program('python3'), args: files('claims/test_review.py'), env: claims_environment,
  depends: credimus, suite: ['vectors', 'slow'])

# What one can act on, by default and with each waiver; tests/python and tests/browser read these rows too.
defaults = custom_target('defaults', input: '../oracle/defaults.py', output: 'defaults.json', build_by_default: true,
  depend_files: files('../oracle/checks.py', '../oracle/claims.py', '../oracle/dockets.py', '../oracle/stakes.py', '../oracle/topics.py', '../oracle/tracks.py'),
  command: [find_program('python3'), '-B', '@INPUT@', '@OUTPUT@'])
defaults_environment = {'DEFAULTS': defaults.full_path(), 'CREDIMUS': credimus.full_path()}
test('defaults library', executable('test_vectors_defaults', 'defaults/test_library.c', dependencies: [arrays_dep, library_dep, jansson, cmocka]),
  args: defaults, suite: 'vectors')
