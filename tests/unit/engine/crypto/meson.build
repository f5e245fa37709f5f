vectors = '-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests' / 'vectors')
foreach name : ['ed25519', 'field25519', 'merkle', 'merkle_tree', 'secret', 'sha256', 'sha256_many', 'short_hash', 'trie']
  test('crypto/' + name,
    executable('test_crypto_' + name, 'test_' + name + '.c',
      c_args: vectors,
      include_directories: source_root,
      dependencies: [crypto_dep, cmocka, jansson]),
    suite: 'crypto')
endforeach

# The arithmetic as processors other than x86-64 run it.
test('crypto/field25519_portable',
  executable('test_crypto_field25519_portable', 'test_field25519.c', field_sources,
    c_args: ['-DLIMBS_PORTABLE', vectors], dependencies: [base_dep, sodium, libcrypto, cmocka, jansson]),
  suite: 'crypto')

# Another libsodium, put in front of the installed one by the linker.
wrapped = []
foreach name : ['crypto_core_ed25519_is_valid_point', 'crypto_scalarmult_ed25519_noclamp', 'crypto_sign_ed25519_detached',
    'crypto_sign_ed25519_verify_detached']
  wrapped += '-Wl,--wrap=' + name
endforeach
test('crypto/ed25519_library',
  executable('test_crypto_ed25519_library', 'test_ed25519_library.c',
    c_args: vectors,
    include_directories: source_root, link_args: wrapped,
    dependencies: [crypto_dep, cmocka, jansson]),
  suite: 'crypto')
