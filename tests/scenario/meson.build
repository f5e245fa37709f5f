# The simulator's own binary: every *.script here has a *.trace that it must print.
# Signatures are remembered by the linker's --wrap in this binary; the daemon's binary has nothing of it.
cmd = meson.project_source_root() / 'src' / 'cmd'
cli = meson.project_source_root() / 'src' / 'engine' / 'cli'
simulator = ['simulate.c', cmd / 'try/sim.c', cmd / 'try/sim_options.c', cmd / 'try/lab_program.c',
  cmd / 'try/memory_disk.c', cli / 'options.c', cli / 'command.c', cli / 'sibling.c', cli / 'terminal/screen.c', cli / 'typo.c']
wrapped = ['-Wl,--wrap=ed25519_verify', '-Wl,--wrap=ed25519_sign', '-Wl,--wrap=local_find_member']
simulate = executable('simulate', simulator, 'signature_memo.c', include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson],
  override_options: file_by_file, link_args: wrapped)
# `make sim` sweeps with this one, whose signatures are no more than hashes.
hashed = wrapped + ['-Wl,--wrap=ed25519_key_check_stored', '-Wl,--wrap=second_signature_put']
sweep = executable('sweep', simulator, 'hash_signature.c', include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson],
  override_options: file_by_file, link_args: hashed)

scenarios = ['bridge_of_five_then_blocks_as_ever', 'clock_an_hour_ahead', 'clock_an_hour_behind', 'clocks_two_minutes_ahead_then_blocks_as_ever', 'congestion_is_no_partition', 'disk_full', 'equivocating_leader', 'flipped_bit', 'forked_lane',
  'flapping_link_then_the_level_stays', 'happy_path', 'leader_crash', 'liars_shout_severe_then_the_threshold_stays',
  'lost_ledger', 'old_copy_of_the_ledger', 'one_way_link', 'one_way_losses_then_said_again_soon', 'overloaded_machine_then_nobody_is_missing',
  'partition_of_a_quarter_then_provisional_until_the_heal', 'two_of_eight_stay_away_then_the_threshold_falls_back',
  'restart_of_all', 'sealed_fork_then_restarted_members_take_their_batches_back', 'silent_member', 'split_in_halves', 'verdict_certificate_verifies_offline']
# One or more for each rule of docs/trust/protocol.md 4.
rules = [
  'durable_before_sent_crash_after_the_commit',
  'durable_before_sent_crash_at_the_write',
  'early_vote_is_lost_then_its_view_is_not_used_again',
  'early_votes_outlive_their_block_then_the_view_is_nullified',
  'idle_silence_after_the_last_final_block',
  'never_executes_before_its_vote_is_durable',
  'never_nullify_and_finalize',
  'never_twice_in_a_view_across_a_lost_ledger',
  'never_two_notarize_votes_across_a_restart',
  'rule_1_certificate_begins_the_next_view',
  'rule_1_idle_cluster_arms_no_timer',
  'rule_1_notarized_block_that_is_not_final_gets_an_empty_one',
  'rule_2_leader_proves_skipped_views_nullified',
  'rule_2_skipped_block_is_final_elsewhere',
  'rule_2_unproven_parent_gets_no_vote',
  'rule_3_first_valid_proposal_gets_the_only_notarize_vote',
  'rule_4_notarize_before_and_after_nullify',
  'rule_4_nullify_for_dead_link',
  'rule_4_nullify_for_proven_liar',
  'rule_4_nullify_on_timer',
  'rule_4_nullify_with_n_minus_q_plus_1_others',
  'rule_5_no_finalize_after_nullify',
  'rule_5_quorum_moves_everyone_on',
  'rule_6_finalization_covers_ancestors',
  'timer_doubles_when_all_led_in_vain_and_falls_back',
  'vote_proof_convicts_whoever_breaks_a_never'
]
foreach scenario : scenarios + rules
  test(scenario, find_program('compare'), args: [simulate, files(scenario + '.script')], suite: 'scenario')
endforeach

foreach members : ['2', '4', '7']
  test('twins convict nobody among ' + members, sweep, args: ['--members', members, '--twins', '30', '--seconds', '120', '--every', '4000',
    '--shrink', '0'], suite: ['scenario', 'slow'])
endforeach
test('ledgers are lost, damaged and old, one after the other and together', simulate, args: ['--members', '8', '--accidents', '15', '--every', '2000',
  '--seeds', '4', '--shrink', '0'], suite: ['scenario', 'slow'])

test('covers come and go over a crowd while members restart', sweep, args: ['--members', '4', '--byzantine', '1', '--attack',
  'improviser', '--crowd', '--seconds', '8', '--faults', '20', '--seed', '1', '--shrink', '0'], suite: ['scenario', 'slow'])

foreach name, arguments : {'': ['--rules', '4', '--upgrade', '--accidents', '5'], ' under the external engine': ['--external']}
  test('a group outgrows its places twice' + name, sweep, args: ['--members', '4', '--vacant', '5', '--grow', '--changes', '60',
    '--seconds', '15', '--topics', '--faults', '10', '--byzantine', '1', '--seeds', '2', '--shrink', '0'] + arguments,
    suite: ['scenario', 'slow'])
endforeach

foreach name, arguments : {
  'two members lose their ledgers': ['--members', '2', '--accidents', '15'],
  'members come and go': ['--members', '4', '--changes', '60', '--vacant', '1', '--accidents', '10'],
  'a member lies': ['--members', '4', '--byzantine', '1'],
  'clocks jump': ['--members', '2', '--jumps', '30'],
  'the members go back to images': ['--members', '2', '--images', '20'],
  'a lone member signs a second history': ['--members', '1', '--images', '30'],
  'the members are restored or drop a partner': ['--members', '2', '--successors', '20'],
}
  test('bans reach every host while ' + name, sweep, args: ['--hosts', '5', '--faults', '20', '--seconds', '20', '--every', '4000',
    '--shrink', '0'] + arguments, suite: ['scenario', 'slow'])
endforeach

foreach name, arguments : {
  'two members in a storm of accidents': ['--members', '2'],
  'three members who may all forget': ['--members', '3', '--reckless'],
}
  test(name, sweep, args: ['--faults', '60', '--accidents', '40', '--seconds', '30', '--every', '4000', '--seeds', '20', '--shrink', '0']
    + arguments, suite: ['scenario', 'slow'])
endforeach

test('spot checks outlast ordinary events at each stage', python, args: [files('check_events.py'), sweep], suite: ['scenario', 'slow'])
test('a run without any spot check fails', sweep, args: ['--members', '4', '--checks', '--every', '0', '--seconds', '1', '--shrink', '0'],
  should_fail: true, suite: ['scenario', 'slow'])

# The sweep's stand-in signatures must not hide this attack.
foreach version : ['3', '4']
  test('double signer under rules ' + version, sweep, args: ['--members', '4', '--byzantine', '1', '--attack', 'double-signer',
    '--rules', version, '--seed', '1', '--seconds', '10', '--shrink', '0'], should_fail: version == '3', suite: ['scenario', 'slow'])
endforeach

# Every planted bug has to be found. Only the files that have one are compiled again, and the linker prefers them to the rooms' own.
# To a sanitizer the bugs are real.
if get_option('b_sanitize') == 'none' and not quick
  # Reading the list of bugs makes Meson search again when it changes.
  fs.read('../../src/engine/common/base/planted_bug.h')
  planted = run_command('grep', '-rlF', '--include=*.c', '--exclude-dir=cmd', 'planted_bug.h"', meson.project_source_root() / 'src',
    check: true).stdout().strip().split('\n')
  simulate_planted = executable('simulate-planted', simulator, planted, 'signature_memo.c', c_args: '-DCREDIMUS_PLANTED_BUGS',
    include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson], link_args: wrapped,
    override_options: ['optimization=1'])
  test('planted-bugs', find_program(meson.project_source_root() / 'scripts' / 'planted-bugs'), args: [simulate_planted, '--short'],
    suite: ['scenario', 'planted-bugs', 'slow'], priority: 1)
endif

# A short form of `make sim`.
test('sweep', find_program(meson.project_source_root() / 'scripts' / 'sim'), args: [sweep, '--seeds', '1'],
  suite: ['scenario', 'slow'], priority: 1)

# The runs of pinned.ini. As with planted bugs, only the files that hold a fix are compiled again.
pinned = find_program('pinned')
fs.read('pinned.ini')
unfixed = []
if get_option('b_sanitize') == 'none' and not quick
  switched = []
  foreach file : run_command(pinned, 'files', check: true).stdout().split()
    switched += custom_target(input: meson.project_source_root() / 'src' / file, output: file.replace('/', '_'),
      command: [pinned, 'switch', '@INPUT@'], capture: true, depend_files: 'pinned.ini')
  endforeach
  unfixed = executable('sweep-unfixed', switched, objects: sweep.extract_all_objects(recursive: false), include_directories: source_root,
    dependencies: [sim_dep, ledger_dep, jansson], link_args: hashed, override_options: ['optimization=1'])
endif
foreach name : run_command(pinned, 'names', check: true).stdout().strip().split('\n')
  test(name, pinned, args: ['run', name, sweep, unfixed], suite: ['scenario', 'slow'])
endforeach

# These found a bug once too, but have no switch for its fix.
foreach name, options : {
  'sealed fork': '--byzantine 1 --faults 30 --changes 40 --network wan --seed 70056',
  'newcomer refers to what its predecessor did': '--accidents 10 --changes 20 --vacant 2 --seed 357',
}
  test(name, sweep, args: ('--members 4 --rules 3 --shrink 0 ' + options).split(), suite: ['scenario', 'slow'])
endforeach
