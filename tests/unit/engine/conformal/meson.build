test('conformal', executable('test_conformal', 'test_conformal.c', dependencies: [conformal_dep, cmocka]), suite: 'conformal')
test('spot check', executable('test_spot_check', 'test_spot_check.c', dependencies: [conformal_dep, cmocka]), suite: 'conformal')
