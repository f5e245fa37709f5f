sample_log_dep = declare_dependency(
  link_whole: static_library('sample_log', 'sample_log.c', dependencies: [verifier_dep, cmocka]))
foreach name : ['accuracy', 'probability', 'receipt', 'snapshot', 'verify']
  test(name, executable('test_verifier_' + name, 'test_' + name + '.c',
      dependencies: [sample_log_dep, wire_sample_dep, verifier_dep, cmocka, compiler.find_library('m', required: false)]),
    suite: 'verifier')
endforeach
