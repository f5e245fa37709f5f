# What released versions stored: an archive each, named by its commit. They start members, so they count as cluster tests too.
foreach version : ['1194b5d', 'f57490f', 'c648508']
  test('compat ' + version, python, args: [files('test_stored.py', version + '.tar.xz')], env: cluster_environment,
    suite: ['cluster', 'compat'], depends: credimus)
endforeach
compat_tests = {
  '930d401': files('test_stored_rules_4.py', '930d401.tar.xz'),
  'panels': files('test_stored_panels.py', 'panels-2b61c29a.tar.xz'),
  'first pools': files('test_first_pools.py'),
}
foreach name, arguments : compat_tests
  test('compat ' + name, python, args: arguments, env: cluster_environment,
    suite: ['cluster', 'compat'] + (name == '930d401' ? ['main'] : []), depends: credimus)
endforeach
test('compat upgrade', python, args: files('test_upgrade.py'), env: cluster_environment,
  suite: ['cluster', 'compat'], depends: credimus)
