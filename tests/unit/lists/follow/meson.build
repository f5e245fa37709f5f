test('follow overlay', executable('test_follow_overlay', 'test_overlay.c', dependencies: [follow_dep, cmocka]), suite: 'follow')
test('follow overrides', executable('test_follow_overrides', 'test_overrides.c', dependencies: [follow_dep, enforce_dep, cmocka]),
  suite: 'follow')
