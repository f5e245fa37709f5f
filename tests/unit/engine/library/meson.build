# The public functions as their sources are; tests/library has them as they are installed.
foreach name, more : {'decide': [], 'evidence': [], 'genesis': [home_dep], 'verify': []}
  test('library ' + name, executable('test_library_' + name, 'test_' + name + '.c',
      include_directories: include_directories('../verifier'),
      dependencies: [sample_log_dep, wire_sample_dep, library_dep, cmocka] + more),
    suite: ['library'] + (name == 'genesis' ? ['slow'] : []))
endforeach
