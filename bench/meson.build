# Benchmarks (docs/trust/PERFORMANCE.md): they pass or fail nothing. `make bench` runs them through scripts/bench.
bench_micro = executable('bench_micro', 'micro.c', dependencies: [wire_dep, crypto_dep, base_dep], build_by_default: false)
# The crowd of bench/followers.py.
bench_followers = executable('bench_followers', 'followers.c', build_by_default: false)
bench_machine = executable('bench_machine', 'machine.c', dependencies: [lab_dep], build_by_default: false)
bench_worst = executable('bench_worst', 'worst.c', dependencies: [lab_dep], build_by_default: false)
bench_start = executable('bench_start', 'start.c', 'history.c', dependencies: [home_dep, ledger_dep, replica_dep, jansson],
  build_by_default: false)
bench_lifetime = executable('bench_lifetime', 'lifetime.c', 'history.c',
  dependencies: [home_dep, ledger_dep, replica_dep, jansson], build_by_default: false)
# Its time is virtual, so signatures may as well be hashes.
bench_latency = executable('bench_latency', 'latency.c', '../src/cmd/try/memory_disk.c', '../tests/scenario/hash_signature.c',
  include_directories: source_root, dependencies: [sim_dep, ledger_dep], build_by_default: false,
  link_args: ['-Wl,--wrap=ed25519_verify', '-Wl,--wrap=ed25519_sign', '-Wl,--wrap=ed25519_key_check_stored',
    '-Wl,--wrap=second_signature_put'])
# The program itself, with a switch for each shortcut.
bench_shortcuts = executable('bench_shortcuts', 'shortcuts.c', objects: credimus.extract_all_objects(recursive: true),
  include_directories: source_root, dependencies: [cmd_dep], build_by_default: false,
  link_args: ['-Wl,--wrap=memos_clear', '-Wl,--wrap=memos_find', '-Wl,--wrap=record_belief_put_by',
    '-Wl,--wrap=read_ahead_init', '-Wl,--wrap=read_ahead_next'])
bench_station = executable('bench_station', 'station.c', dependencies: [library_dep, learning_dep], build_by_default: false)
