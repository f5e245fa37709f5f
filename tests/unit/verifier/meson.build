verifier_sample = files('sample_log.c', '../wire/sample.c')
foreach name : ['accuracy', 'probability', 'receipt', 'snapshot', 'verify']
  test(name, executable('test_verifier_' + name, 'test_' + name + '.c', verifier_sample,
      dependencies: [verifier_dep, cmocka, compiler.find_library('m', required: false)]),
    suite: 'verifier')
endforeach
