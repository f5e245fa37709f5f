foreach name : ['regression', 'trial']
  test('fit/' + name,
    executable('test_fit_' + name, 'test_' + name + '.c', 'bench.c', dependencies: [fit_dep, cmocka]),
    suite: ['fit'] + (name == 'trial' ? ['slow'] : []))
endforeach
