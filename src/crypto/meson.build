field_sources = files('field25519.c', 'field25519_invert.c')
crypto_lib = static_library('crypto', 'ed25519.c', 'ed25519_library.c', 'merkle.c', 'merkle_tree.c', 'trie.c', 'trie_proof.c', 'secret.c', 'sha256.c',
  'sha256_pair.c', 'short_hash.c', 'ed25519_tables.c', field_sources,
  include_directories: source_root,
  dependencies: [base_dep, sodium, libcrypto])
crypto_dep = declare_dependency(link_with: crypto_lib, include_directories: source_root,
  dependencies: [base_dep, sodium, libcrypto])
