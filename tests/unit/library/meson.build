# The public functions as their sources are; tests/library has them as they are installed.
foreach name, more : {'evidence': [], 'genesis': [home_dep], 'verify': []}
  test('library ' + name, executable('test_library_' + name, 'test_' + name + '.c', '../verifier/sample_log.c', '../wire/sample.c',
      include_directories: include_directories('../verifier'),
      dependencies: [library_dep, cmocka] + more),
    suite: 'library')
endforeach
