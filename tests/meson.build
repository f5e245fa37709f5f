# No test is judged by the time it takes: the limit is there to end one that hangs. It is the same for all, and far above what the longest needs
# on a crowded machine: 40 minutes (80 times Meson's 30 s), and five times that for long forms and under tools that slow everything down.
add_test_setup('plain', timeout_multiplier: 80, is_default: true, exclude_suites: ['cometbft'])
add_test_setup('long', timeout_multiplier: 400)

# Suites decide the tier (scripts/run-tests): `make check` leaves out 'slow', and 'cluster' unless a test is also in 'main'.

# With the usual linker, linking a unit test takes as long as compiling it.
if get_option('b_sanitize') == 'none' and not meson.is_cross_build()
  cmocka = declare_dependency(dependencies: cmocka, link_args: compiler.get_supported_link_arguments('-fuse-ld=mold'))
endif

# Unit tests mirror src/: tests/unit/<part>/<module>/test_<file>.c, one executable a file.
foreach module : modules
  if fs.exists('unit' / module / 'meson.build')
    subdir('unit' / module)
  endif
endforeach
if not has_tools
  subdir_done()
endif
foreach suite : ['vectors', 'scenario', 'library', 'python', 'docs', 'standards', 'packaging', 'cluster', 'cometbft',
  'compat', 'browser', 'scripts']
  if fs.exists(suite / 'meson.build')
    subdir(suite)
  endif
endforeach
