foreach name : ['choice', 'copies', 'em', 'fixed', 'infer', 'skill']
  test('calibration/' + name,
    executable('test_calibration_' + name, 'test_' + name + '.c',
      c_args: '-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors'),
      include_directories: source_root,
      dependencies: [retired_dep, cmocka]),
    suite: 'calibration')
endforeach

# The same families to the code and to its oracle in Python, which starts the program without an emulator.
if meson.is_cross_build()
  subdir_done()
endif
calibrate = executable('calibrate', 'calibrate.c', include_directories: source_root, dependencies: [retired_dep])
test('calibration against its oracle', find_program('python3'),
  args: [files('compare.py'), meson.project_source_root() / 'tests' / 'oracle', calibrate.full_path()],
  depends: calibrate, suite: ['calibration', 'slow'])
