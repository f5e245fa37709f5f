# Real processes on this machine. The limits are watchdogs against hanging, not claims about speed.
python = find_program('python3')
# None of them installs a package, so each can have a network of its own (scripts/one-test).
cluster_environment = environment({'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'})
# `make check` runs these, the main job; all others that start members wait for `make check-all`.
main_job = ['backup', 'first_steps', 'follow', 'kill', 'report', 'setup', 'net firewall']
# The longest start first, so that none runs alone at the end. Before them come those that would have to empty the queue.
longest = ['days', 'feed_order', 'lab', 'lifts', 'promise', 'public_lists', 'recovery', 'retention', 'rot', 'rounds', 'setup']
# These wait much for the disk without testing it, so their files are in memory if that has 4 GB free and may hold programs.
in_memory = ['blocking', 'days', 'deltas', 'feed_order', 'follow_chance', 'follow_obeys', 'follow_own', 'index', 'lifts', 'mistakes',
  'promise', 'public_lists', 'recovery', 'resolvers', 'retention', 'rounds', 'rule_lists', 'sealed', 'status']
memory_environment = environment({'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes'})
if run_command(python, '-c', 'import os; s = os.statvfs("/dev/shm"); ' +
    'assert os.access("/dev/shm", os.W_OK) and s.f_bavail * s.f_frsize > 4e9 and not s.f_flag & os.ST_NOEXEC', check: false).returncode() == 0
  memory_environment.set('TMPDIR', '/dev/shm')
endif
false_clock = shared_module('false_clock', 'false_clock.c', override_options: ['b_sanitize=none'])
foreach name, arguments : {
  'abci': [],
  'access': [],
  'addresses': [],
  'anywhere': [],
  'api': [],
  'awaited': [],
  'backtest': [],
  'readings': [],
  'index': [],
  'index_upkeep': [],
  'jury_care': [],
  'lifetime': [],
  'limited': [],
  'kill': [],
  'late': [],
  'layouts': [],
  'answers': [],
  'kept_votes': [],
  'late_ballots': [],
  'group_check': [],
  'check_effects': [],
  'check_changes': [],
  'check_findings': [],
  'false_kept': [],
  'group_drift': [],
  'months': [],
  'check_recovery': [],
  'learn': [],
  'list_meaning': [],
  'list_out': [],
  'logs': [],
  'strays': [],
  'outputs': [],
  'predictions': [],
  'promise': [],
  'ownerless': [],
  'ask_many': [],
  'safe_meanings': [],
  'safe_outputs': [],
  'long_reads': [],
  'backup': [],
  'behind_proxy': [],
  'open_routes': [],
  'try_again': [],
  'bad_input': [],
  'get_only': [],
  'blocking': [],
  'bulk': [],
  'canary': [],
  'dissent': [],
  'clone': [],
  'contents': [],
  'report_proofs': [],
  'repeats': [],
  'combine': [],
  'spot_check': [],
  'spot_finish': [],
  'spot_group': [],
  'spot_page': [],
  'spot_typed': [],
  'damage': [],
  'days': [],
  'deltas': [],
  'disk': [],
  'epochs': [],
  'ended': [],
  'exchange': [],
  'feed': [],
  'follow': [],
  'follow_chance': [],
  'follow_obeys': [false_clock],
  'follow_own': [],
  'feed_manners': [],
  'first_steps': [],
  'overview': [],
  'fit': [],
  'models': [],
  'growth': [],
  'health': [],
  'meaning': [],
  'feed_order': [],
  'feed_set': [],
  'set_changes': [],
  'public_lists': [],
  'setup': [],
  'starter': [],
  'small': [],
  'sources': [],
  'marks': [],
  'rule_lists': [],
  'dockets': [],
  'timing': [],
  'sealed': [],
  'track_record': [],
  'track_commands': [],
  'watch_verified': [],
  'assets': [],
  'refuted': [],
  'audits': [],
  'jury_series': [],
  'true_rounds': [],
  'keys': [],
  'members': [],
  'mending': [false_clock],
  'mistakes': [],
  'naming': [],
  'neighbours': [],
  'new_key': [],
  'newcomer': [],
  'notify': [],
  'operations': [],
  'owner': [],
  'outage': [],
  'partition': [],
  'pipe': [],
  'report': [],
  'unban': [],
  'lifts': [false_clock],
  'report_kill': ['4'],
  'prune': [],
  'recovery': [],
  'refound': [],
  'resolvers': [],
  'retention': [],
  'rounds': [],
  'room': [],
  'rot': [],
  'snapshot': [],
  'status': [],
  'successors': [],
  'support': [],
  'reading': [],
  'topic_certificates': [],
  'tables': [],
  'taking_back': [],
  'taxii': [],
  'tls': [],
  'topics': [],
  'lab': [],
  'bluebird': [],
  'why': [],
  'list_words': [],
}
  test('cluster ' + name, python, args: [files('test_' + name + '.py')] + arguments,
    env: name in in_memory ? memory_environment : cluster_environment,
    suite: ['cluster'] + (name in main_job ? ['main'] : []), depends: [credimus, credimus_lab], priority: name in longest ? 1 : 0)
endforeach

foreach part : ['alone', 'group', 'pair', 'files']
  test('cluster restore ' + part, python, args: [files('test_restore.py'), part], env: cluster_environment, suite: 'cluster',
    depends: credimus)
endforeach

foreach arguments : [['2'], ['4'], ['7'], ['conflict'], ['back', '2'], ['back', '4'], ['back', '5']]
  test('cluster twins ' + ' '.join(arguments), python, args: [files('test_twins.py')] + arguments, env: cluster_environment,
    suite: 'cluster', depends: credimus, is_parallel: arguments != ['7'], priority: arguments == ['7'] ? 2 : 0)
endforeach

foreach part : ['names', 'damage', 'recipes']
  test('cluster member_files ' + part, python, args: [files('test_member_files.py'), part], env: cluster_environment,
    suite: ['cluster'] + (part == 'names' ? ['main'] : []), depends: credimus, is_parallel: part != 'damage',
    priority: part == 'damage' ? 2 : 0)
endforeach

bad_disk = shared_module('bad_disk', 'bad_disk.c', override_options: ['b_sanitize=none'])
test('cluster losses', python, args: [files('test_losses.py'), bad_disk], env: cluster_environment, suite: 'cluster', depends: credimus)
foreach part : ['series', 'streams', 'secrets', 'outdated', 'leak']
  test('cluster safe_backup ' + part, python, args: [files('test_safe_backup.py'), part, bad_disk], env: cluster_environment,
    suite: 'cluster', depends: credimus)
endforeach

false_summary = executable('credimus-false-summary', cmd_sources, 'false_summary.c', include_directories: source_root,
  dependencies: [cmd_dep], c_args: version_argument, link_args: '-Wl,--wrap=group_table_decide')
test('cluster check_doubts', python, args: [files('test_check_doubts.py'), false_summary], env: cluster_environment, suite: 'cluster',
  depends: credimus)

bare_member = executable('credimus-bare-member', member_main_sources, 'no_services.c', include_directories: source_root,
  dependencies: node_dep, c_args: version_argument, override_options: file_by_file)
test('cluster no_services', python, args: [files('test_no_services.py'), bare_member], env: cluster_environment, suite: 'cluster',
  depends: credimus)

no_idle_timeout = shared_module('no_idle_timeout', 'no_idle_timeout.c',
  dependencies: [microhttpd, compiler.find_library('dl', required: false)], override_options: ['b_sanitize=none'])
test('cluster consumers', python, args: [files('test_consumers.py'), no_idle_timeout], env: cluster_environment,
  suite: 'cluster', depends: credimus)

test('cluster clock', python, args: [files('test_clock.py'), false_clock], env: cluster_environment, suite: 'cluster', depends: credimus)

test('cluster library', python, args: [files('test_library.py'), shared_module('other_library', 'other_library.c')],
  env: cluster_environment, suite: 'cluster', depends: credimus)

test('cluster confined', python,
  args: [files('test_confined.py'), shared_module('intruder', 'intruder.c', include_directories: source_root,
    dependencies: compiler.find_library('dl', required: false), override_options: ['b_sanitize=none'])],
  env: cluster_environment, suite: 'cluster', depends: credimus)

# The validator may fetch its schemas.
test('cluster exchange schemas', python, args: [files('test_exchange.py'), 'schemas'], env: {'CREDIMUS': credimus.full_path()},
  suite: 'cluster', depends: credimus)

# Its exit code is 0 only when everything came out as it tells.
indicators_environment = environment({'CREDIMUS': credimus.full_path(), 'OWN_NETWORK': 'yes', 'BASE_PORT': '17400'})
test('cluster indicators', find_program(meson.project_source_root() / 'examples' / 'indicators' / 'play'), env: indicators_environment,
  suite: 'cluster', depends: credimus)

# Members in network namespaces (network.py). Each ends with one certified root, nothing acknowledged lost and certificates that verify; it skips
# where the machine lacks something, and says what. CREDIMUS_LONG or `make cluster-long`: their long forms.
credimus_next = executable('credimus-next', cmd_sources, include_directories: source_root, dependencies: [cmd_dep],
  c_args: '-DCREDIMUS_VERSION="' + meson.project_version() + '-next"')
test('cluster member program', python, env: {'CREDIMUS': credimus.full_path()}, suite: ['cluster', 'net'], depends: credimus,
  args: [files('test_member_program.py'), quick or get_option('b_sanitize') != 'none' or get_option('fuzz') ? [] : 'pinned'])
net_environment = environment({'CREDIMUS': credimus.full_path(), 'CREDIMUS_NEXT': credimus_next.full_path()})
foreach name : ['allow', 'split', 'quarter', 'flap', 'process', 'clock', 'upgrade', 'members', 'founding', 'jury', 'reach', 'firewall', 'spares', 'bouncers', 'seen', 'cleartext']
  test('cluster net ' + name, python, args: files('test_net_' + name + '.py'), env: net_environment,
    suite: ['cluster', 'net'] + ('net ' + name in main_job ? ['main'] : []), depends: [credimus, credimus_next])
endforeach

foreach part : ['short', 'whole', 'web', 'signals', 'unprivileged']
  test('cluster demo ' + part, python, args: [files('test_demo.py'), part], env: cluster_environment, suite: 'cluster',
    depends: credimus, priority: 1)
endforeach

foreach part : ['typed', 'health', 'moved']
  test('cluster advice ' + part, python, args: [files('test_advice.py'), part], env: cluster_environment,
    suite: ['cluster', 'net'], depends: credimus)
endforeach
# For `make power`.
shared_module('power_switch', 'power_switch.c', override_options: ['b_sanitize=none'])

foreach part : ['settings', 'visitors', 'records', 'addresses', 'notifier']
  test('cluster net hosts ' + part, python, args: [files('test_net_hosts.py'), part], env: cluster_environment,
    suite: ['cluster', 'net'], depends: credimus)
endforeach

test('cluster real models', python, args: [files('test_models.py'), 'real'], env: cluster_environment, suite: 'cluster',
  depends: credimus)
test('cluster backtest streams', python, args: [files('test_backtest.py'), 'streams'], env: cluster_environment, suite: 'cluster',
  depends: credimus)
test('cluster readings public', python, args: [files('test_readings.py'), 'public'], env: cluster_environment, suite: 'cluster',
  depends: credimus)
foreach part : ['office', 'liars', 'files', 'answers', 'pipes', 'refusals', 'live']
  test('cluster station ' + part, python, args: [files('test_station.py'), part], env: memory_environment,
    suite: ['cluster'] + (part == 'files' ? ['main'] : []), depends: credimus)
endforeach
test('cluster fit llmbar', python, args: [files('test_fit.py'), 'llmbar'], env: cluster_environment, suite: 'cluster',
  depends: credimus)

# libcredimus-client is linked from its sources here, so that sanitizers see into it and its allocations can fail.
client_driver = executable('client_driver', 'client_driver.c', dependencies: [session_dep, threads],
  link_args: ['-Wl,--wrap=malloc', '-Wl,--wrap=calloc', '-Wl,--wrap=realloc', '-Wl,--wrap=curl_multi_perform'])
topic_driver = executable('topic_driver', 'topic_driver.c', dependencies: session_dep)
test('cluster client topics', python, args: [files('test_client_topics.py'), topic_driver], env: cluster_environment, suite: 'cluster',
  depends: credimus)
test('cluster track votes', python, args: [files('test_track_votes.py'), topic_driver], env: cluster_environment, suite: 'cluster', depends: credimus)
foreach part : ['extract', 'full']
  test('cluster streams ' + part, python, args: [files('test_streams.py'), topic_driver, part], env: memory_environment, suite: 'cluster',
    depends: credimus)
endforeach
foreach part : ['calls', 'troubles', 'liars', 'kill', 'threads', 'past', 'lasting']
  test('cluster client ' + part, python, args: [files('test_client.py'), client_driver, part], env: cluster_environment,
    suite: ['cluster'] + (part == 'calls' ? ['main'] : []), depends: credimus)
endforeach
# It starts no member, but takes this folder's false clock.
test('defaults command', python, args: [files('../vectors/defaults/test_command.py'), false_clock], env: defaults_environment,
  depends: [defaults, credimus], suite: 'vectors')
