test('follow overlay', executable('test_follow_overlay', 'test_overlay.c', dependencies: [follow_dep, cmocka]), suite: 'follow')
