test('conformal', executable('test_conformal', 'test_conformal.c', dependencies: [conformal_dep, cmocka]), suite: 'conformal')
