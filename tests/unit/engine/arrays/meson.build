test('arrays', executable('test_arrays', 'test_arrays.c', dependencies: [arrays_dep, figures_dep, library_dep, cmocka]), suite: 'library')
