# The turn stands alone: it needs a replica and whoever owns it.
node_turn_lib = static_library('node_turn', 'turn.c', 'twin.c', include_directories: visible,
  dependencies: [base_dep, replica_dep])
node_turn_dep = declare_dependency(link_with: node_turn_lib, include_directories: visible,
  dependencies: [base_dep, replica_dep, transport_dep])
# So do commitments: they need a key and a question.
node_commitment_lib = static_library('node_commitment', 'commitment.c', include_directories: visible,
  dependencies: [base_dep, crypto_dep, wire_dep])
node_commitment_dep = declare_dependency(link_with: node_commitment_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, wire_dep])
node_lib = static_library('node', 'address_book.c', 'gossip.c', 'peer_info.c', 'announce.c', 'arrival.c', 'carried.c', 'certificate.c', 'clock.c', 'handovers.c', 'founding.c', 'health.c', 'idle.c', 'indexing.c', 'list_copies.c', 'files.c', 'marks.c', 'mending.c', 'members.c', 'node.c', 'notify.c', 'old_key.c', 'salts.c', 'signing_record.c', 'scrub.c', 'ports.c', 'receipt.c', 'reload.c', 'replaced.c', 'restore.c', 'service.c', 'snapshots.c', 'trace.c',
  'authority.c', 'tls_renewal.c',
  'cometbft/bridge.c', 'cometbft/consensus.c', 'cometbft/handshake.c', 'cometbft/muting.c',
  'cometbft/state_sync.c', 'cometbft/validators.c',
  c_args: version_argument,
  include_directories: visible, dependencies: [home_dep, node_commitment_dep, node_turn_dep, ledger_dep, transport_dep, http_dep, recovery_dep, replica_dep, verifier_dep, publish_dep, libuv],
  override_options: seldom_run)
node_dep = declare_dependency(link_with: node_lib, include_directories: visible,
  dependencies: [abci_dep, home_dep, node_commitment_dep, node_turn_dep, ledger_dep, transport_dep, http_dep, recovery_dep, replica_dep, verifier_dep, publish_dep, libuv])
