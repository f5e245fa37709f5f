foreach name : ['blocked', 'bouncer_answer', 'nft_sets']
  test('enforce ' + name,
    executable('test_enforce_' + name, 'test_' + name + '.c', dependencies: [enforce_dep, jansson, cmocka]),
    suite: 'enforce')
endforeach
