field_sources = files('field25519.c', 'field25519_invert.c')
sha256_sources = files('sha256.c', 'sha256_many.c', 'sha256_lanes_4.c')
if host_machine.cpu_family() == 'x86_64'
  sha256_sources += files('sha256_pair.c', 'sha256_lanes_8.c', 'sha256_lanes_16.c')
endif
# The lanes are one text compiled for several processors. Tests spend much of their time here.
crypto_lib = static_library('crypto', 'ed25519.c', 'ed25519_library.c', 'merkle.c', 'merkle_tree.c', 'trie.c', 'trie_proof.c', 'secret.c',
  'short_hash.c', 'ed25519_tables.c', field_sources, sha256_sources,
  include_directories: visible,
  dependencies: [base_dep, sodium, libcrypto], override_options: file_by_file + (quick ? ['optimization=3'] : []))
crypto_dep = declare_dependency(link_with: crypto_lib, include_directories: visible,
  dependencies: [base_dep, sodium, libcrypto])
