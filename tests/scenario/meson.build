# The simulator's own binary: every *.script here has a *.trace that it must print.
# Signatures are remembered by the linker's --wrap in this binary alone; the daemon's binary has nothing of it.
cmd = meson.project_source_root() / 'src' / 'cmd'
simulator = ['simulate.c', cmd / 'try/sim.c', cmd / 'try/memory_disk.c', cmd / 'options.c', cmd / 'command.c', cmd / 'terminal/screen.c', cmd / 'typo.c']
wrapped = ['-Wl,--wrap=ed25519_verify', '-Wl,--wrap=ed25519_sign', '-Wl,--wrap=local_find_member']
simulate = executable('simulate', simulator, 'signature_memo.c', include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson],
  override_options: file_by_file, link_args: wrapped)
# `make sim` sweeps with this one, whose signatures are no more than hashes.
sweep = executable('sweep', simulator, 'hash_signature.c', include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson],
  override_options: file_by_file, link_args: wrapped + ['-Wl,--wrap=ed25519_key_check_stored', '-Wl,--wrap=second_signature_put'])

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

# Seeds that found a bug once, under the rules that they found it with.
pinned = find_program('pinned')
seeds = {
  'sealed fork': ['--byzantine', '1', '--faults', '30', '--changes', '40', '--network', 'wan', '--seed', '70056'],
  'own batches that wait for ever': ['--faults', '10', '--accidents', '6', '--seed', '3148'],
  'forgotten again over a waiting block': ['--faults', '10', '--accidents', '6', '--seed', '1045'],
  'newcomer refers to what its predecessor did': ['--accidents', '10', '--changes', '20', '--vacant', '2', '--seed', '357'],
  'new key for a member that asks what it signed': ['--accidents', '10', '--changes', '20', '--seed', '307'],
}
foreach name, arguments : seeds
  test(name, pinned, args: [simulate, '--members', '4', '--rules', '3', '--shrink', '0'] + arguments, suite: 'scenario')
endforeach
foreach members : ['2', '4', '7']
  test('twins convict nobody among ' + members, sweep, args: ['--members', members, '--twins', '30', '--seconds', '120', '--every', '4000',
    '--shrink', '0'], suite: ['scenario', 'slow'])
endforeach
test('ledgers are lost, damaged and old, one after the other and together', simulate, args: ['--members', '8', '--accidents', '15', '--every', '2000',
  '--seeds', '4', '--shrink', '0'], suite: ['scenario', 'slow'])
foreach name, seed : {
  'a key is replaced while its member has no ledger': '4057',
  'a damaged vote of the epoch before': '6878',
  'a member is waited for again in a later epoch': '7725',
}
  test(name, pinned, args: [sweep, '--members', '7', '--accidents', '15', '--faults', '10', '--changes', '10', '--every', '2000', '--seconds', '30',
    '--rules', '3', '--seed', seed, '--shrink', '0'], suite: ['scenario', 'slow'])
endforeach

test('clocks step forward under the external engine', pinned, args: [sweep, '--members', '4', '--byzantine', '1', '--attack', 'improviser',
  '--topics', '--prune', '--external', '--seconds', '15', '--changes', '60', '--vacant', '1', '--faults', '10', '--seed', '274',
  '--rules', '5', '--shrink', '0'], suite: ['scenario', 'slow'])
test('a removed member is greeted without pause', pinned, args: [sweep, '--members', '4', '--byzantine', '1', '--attack', 'improviser',
  '--topics', '--prune', '--seconds', '15', '--changes', '60', '--vacant', '1', '--faults', '20', '--seed', '9100015',
  '--rules', '5', '--shrink', '0'], suite: ['scenario', 'slow'])
test('an exception inside an objection lists nothing', pinned, args: [sweep, '--members', '4', '--byzantine', '1', '--attack', 'improviser',
  '--topics', '--prune', '--seconds', '15', '--changes', '60', '--vacant', '1', '--faults', '10', '--seed', '12280661',
  '--rules', '6', '--upgrade', '--shrink', '0'], suite: ['scenario', 'slow'])
test('a rival of a batch on hold is a proof at once', pinned, args: [sweep, '--members', '4', '--byzantine', '1', '--attack', 'improviser',
  '--topics', '--prune', '--seconds', '15', '--changes', '60', '--vacant', '1', '--faults', '20', '--seed', '42', '--rules', '7',
  '--shrink', '0'], suite: ['scenario', 'slow'])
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

test('a lifted ban does not return while its member catches up', pinned, args: [sweep, '--members', '2', '--hosts', '4', '--faults', '20',
  '--accidents', '10', '--seconds', '30', '--every', '0', '--seed', '110', '--rules', '7', '--shrink', '0'], suite: ['scenario', 'slow'])

test('an objection that is made while its member catches up stands', pinned, args: [sweep, '--members', '4', '--hosts', '6', '--faults', '20',
  '--seconds', '30', '--every', '4000', '--accidents', '10', '--changes', '30', '--vacant', '1', '--seed', '1', '--rules', '7', '--shrink', '0'],
  suite: ['scenario', 'slow'])

test('an objection is undone while it moves to a renewed lane', pinned, args: [sweep, '--members', '4', '--hosts', '5', '--faults', '20',
  '--seconds', '30', '--every', '4000', '--images', '20', '--seed', '114', '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])

test('a clock that steps an hour ahead lets an idle member forget subjects', pinned, args: [sweep, '--members', '1', '--faults', '30',
  '--accidents', '2', '--topics', '--seconds', '30', '--seed', '500003', '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])

test('the one who remembers is in a view that it cannot prove', pinned, args: [sweep, '--members', '2', '--hosts', '4', '--faults', '20',
  '--seconds', '30', '--every', '4000', '--accidents', '10', '--seed', '39', '--rules', '7', '--shrink', '0'], suite: ['scenario', 'slow'])

foreach name, arguments : {
  'two members in a storm of accidents': ['--members', '2'],
  'three members who may all forget': ['--members', '3', '--reckless'],
}
  test(name, sweep, args: ['--faults', '60', '--accidents', '40', '--seconds', '30', '--every', '4000', '--seeds', '20', '--shrink', '0']
    + arguments, suite: ['scenario', 'slow'])
endforeach

test('a founder loses the block that admits its partner', pinned, args: [sweep, '--members', '1', '--vacant', '4', '--changes', '120',
  '--seconds', '30', '--faults', '10', '--accidents', '10', '--seed', '500046', '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])

test('a clock steps towards the block that shows the lists to be fresh', pinned, args: [sweep, '--members', '2', '--faults', '60',
  '--accidents', '40', '--seconds', '30', '--every', '4000', '--seed', '61235159', '--rules', '7', '--shrink', '0'], suite: ['scenario', 'slow'])

test('a ban is taken back while its report moves to a renewed lane', pinned, args: [sweep, '--members', '7', '--hosts', '8', '--faults', '20',
  '--seconds', '30', '--every', '4000', '--accidents', '10', '--changes', '20', '--vacant', '1', '--seed', '1016', '--rules', '7', '--shrink', '0'],
  suite: ['scenario', 'slow'])

test('a recovering member does not drown on a slow link', pinned, args: [sweep, '--members', '4', '--accidents', '2', '--network', 'wan',
  '--bandwidth', '8', '--seconds', '90', '--every', '4000', '--seed', '9116002', '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])

foreach name, seed : {
  'an accident waits while a newcomer has a damaged ledger': '9113030',
  'an admission is made and withdrawn after all had settled': '9113470',
}
  test(name, pinned, args: [sweep, '--members', '3', '--vacant', '1', '--changes', '60', '--faults', '60', '--accidents', '40', '--seconds', '30',
    '--every', '4000', '--seed', seed, '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])
endforeach

test('a clock steps back after its last batch ended in a crash', pinned, args: [sweep, '--members', '1', '--hosts', '3', '--faults', '60',
  '--seconds', '30', '--every', '8000', '--seed', '9102300', '--rules', '8', '--shrink', '0'], suite: ['scenario', 'slow'])

# The sweep's stand-in signatures must not hide this attack.
foreach version : ['3', '4']
  test('double signer under rules ' + version, sweep, args: ['--members', '4', '--byzantine', '1', '--attack', 'double-signer',
    '--rules', version, '--seed', '1', '--seconds', '10', '--shrink', '0'], should_fail: version == '3', suite: ['scenario', 'slow'])
endforeach

# Every planted bug has to be found. Only the files that have one are compiled again, and the linker prefers them to the rooms' own.
# To a sanitizer the bugs are real.
if get_option('b_sanitize') == 'none' and not quick
  # Reading the list of bugs makes Meson search again when it changes.
  fs.read('../../src/common/base/planted_bug.h')
  planted = run_command('grep', '-rlF', '--include=*.c', '--exclude-dir=cmd', 'planted_bug.h"', meson.project_source_root() / 'src',
    check: true).stdout().strip().split('\n')
  simulate_planted = executable('simulate-planted', simulator, planted, 'signature_memo.c', c_args: '-DCREDIMUS_PLANTED_BUGS',
    include_directories: source_root, dependencies: [sim_dep, ledger_dep, jansson], link_args: wrapped,
    override_options: ['optimization=1'])
  test('planted-bugs', find_program(meson.project_source_root() / 'scripts' / 'planted-bugs'), args: [simulate_planted, '--short'],
    suite: ['scenario', 'planted-bugs', 'slow'], priority: 1)
endif

test('a ban that was taken back does not return with an old batch', pinned, args: [sweep, '--members', '1', '--vacant', '3', '--faults', '20', '--seconds', '30',
  '--every', '4000', '--hosts', '5', '--changes', '60', '--accidents', '6', '--seed', '1', '--rules', '9', '--shrink', '0'],
  suite: ['scenario', 'slow'])

test('a height is certified between the failure of a disk and the next commit', pinned, args: [sweep, '--members', '4', '--faults', '30',
  '--seed', '34', '--rules', '9', '--shrink', '0'], suite: ['scenario', 'slow'])

test('a liar votes twice while a member is too far behind to read votes', pinned, args: [sweep, '--members', '16', '--byzantine', '3',
  '--accidents', '15', '--faults', '10', '--every', '4000', '--seconds', '30', '--seed', '41', '--rules', '9', '--shrink', '0'],
  suite: ['scenario', 'slow'])

test('all lose their ledgers in turn as an epoch ends, and ask for a successor', pinned, args: [sweep, '--members', '2', '--vacant', '2',
  '--changes', '120', '--seconds', '30', '--accidents', '20', '--topics', '--seed', '19', '--rules', '9', '--shrink', '0'],
  suite: ['scenario', 'slow'])

# A short form of `make sim`.
test('sweep', find_program(meson.project_source_root() / 'scripts' / 'sim'), args: [sweep, '--seeds', '1'],
  suite: ['scenario', 'slow'], priority: 1)
