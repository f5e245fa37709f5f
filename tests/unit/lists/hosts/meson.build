test('openapi', executable('test_hosts_openapi', 'test_openapi.c', dependencies: [hosts_dep, cmocka]),
  env: {'OPENAPI': meson.project_source_root() / 'web' / 'openapi.yaml'}, suite: 'hosts')
test('service routes', executable('test_hosts_routes', 'test_routes.c', dependencies: [hosts_dep, taxii_dep, cmocka]), suite: 'hosts')
