# Everything but the programs' own files is a library, so that tests can call the commands.
cmd_library_sources = files(
  # The table of commands and the command line.
  'acting.c', 'command.c', 'commands.c', 'completion.c', 'manual_page.c', 'options.c', 'sibling.c', 'typo.c',
  # Shared: the screen and output files.
  'terminal/named_files.c', 'terminal/output.c', 'terminal/pager.c', 'terminal/progress.c', 'terminal/screen.c',
  # Shared: the client of a member's API.
  'client/client.c', 'client/evidence.c', 'client/find_question.c', 'client/local.c', 'client/markings.c', 'client/rules.c',
  'client/settings_line.c', 'client/succession.c',
  # Shared: the child that reads foreign files, and its parent.
  'confined/broker.c', 'confined/confined.c', 'confined/forwarded.c', 'confined/inside.c', 'confined/relay.c',
  'lists/allow_resolve.c', 'report/allow_view.c',
  'lists/allow_fetch.c', 'lists/allow_read.c',
  # Try it on one machine.
  'try/demo.c', 'try/demo_alone.c', 'try/demo_coin.c', 'try/demo_group.c', 'try/demo_host.c', 'try/demo_list.c', 'try/demo_live.c',
  'try/demo_digits.c', 'try/demo_models.c', 'try/demo_office.c', 'try/demo_questions.c', 'try/demo_screen.c', 'try/demo_story.c',
  'try/lab_options.c', 'try/lab_program.c', 'try/sim_options.c',
  'try/processes.c', 'try/quorum.c', 'try/testnet.c', 'try/testnet_up.c',
  # Found a group and change its members.
  'group/card.c', 'group/fingerprint.c', 'group/group.c', 'group/group_about.c', 'group/joining.c', 'group/key.c',
  'group/member.c', 'group/member_learn.c', 'group/member_roles.c', 'group/moving.c',
  # Set up a machine by its role.
  'setup/reporting.c', 'setup/spared.c',
  'setup/restoring.c', 'setup/revival.c', 'setup/signs.c',
  'setup/public_lists.c', 'setup/test_ban.c', 'setup/well_known.c',
  'setup/enrolling.c', 'setup/host.c', 'setup/host_choices.c', 'setup/host_settings.c',
  'setup/inviting.c', 'setup/own_addresses.c', 'setup/own_member.c', 'setup/site.c', 'setup/ticket.c', 'setup/undo.c',
  # Run a member and diagnose it.
  'operate/causes.c', 'operate/config.c', 'operate/debug.c', 'operate/purpose.c', 'operate/reach.c', 'operate/redact.c', 'operate/start.c',
  'operate/services.c',
  'operate/health.c', 'operate/health_look.c', 'operate/health_view.c', 'operate/glance.c', 'operate/notifier.c',
  'operate/status.c', 'operate/traffic_view.c', 'operate/trouble.c',
  # Who may use a member's API.
  'operate/audit.c', 'operate/audit_reader.c', 'operate/named_tokens.c',
  'operate/tls.c', 'operate/token.c',
  # Set up and run a member's CometBFT node.
  'cometbft/home.c', 'cometbft/program.c', 'cometbft/settings.c', 'cometbft/supervisor.c',
  # Ask, tell, and read the answers.
  'ask/ask.c', 'ask/close.c', 'ask/dissent_table.c', 'ask/family.c', 'ask/members.c', 'ask/number_view.c', 'ask/promise_view.c', 'ask/questions.c',
  'ask/answer.c', 'ask/record.c', 'ask/record_view.c', 'ask/titles.c',
  'ask/retract.c', 'ask/reveal.c', 'ask/show.c', 'ask/tell.c', 'ask/terms_view.c', 'ask/undecided.c',
  # Raw readings, and answers by time.
  'sensors/answer_log.c', 'sensors/answer_wait.c', 'sensors/backtest_assets.c',
  'sensors/backtest_readings.c', 'sensors/datalog_options.c', 'sensors/station.c', 'sensors/station_feed.c',
  # Vote on topics, and look subjects up.
  'rounds/ballots.c', 'rounds/case_view.c', 'rounds/gate.c', 'rounds/round_view.c', 'rounds/series.c', 'rounds/vote.c',
  'lists/inquiry.c', 'lists/inquiry_view.c', 'lists/jail_bans.c', 'lists/this_host.c', 'lists/unapplied.c', 'lists/wall_view.c',
  'lists/found.c', 'lists/objections.c', 'lists/unblock.c', 'lists/influence_view.c', 'lists/witness_view.c',
  'lists/lookup.c', 'lists/topic.c', 'lists/watch.c', 'lists/watch_entries.c',
  'lists/watch_lines.c', 'lists/watch_verified.c', 'verify/reliance.c', 'lists/why.c', 'lists/why_view.c',
  # Report from hosts.
  'report/allow.c', 'report/courier.c', 'report/from.c', 'report/listener.c', 'report/redirect.c', 'report/report.c', 'report/taken_back.c', 'report/unban.c',
  # Import files, follow feeds, export.
  'import/convert_options.c', 'import/engine.c', 'import/export.c', 'import/export_questions.c', 'import/feed.c', 'import/import.c', 'import/nameless.c',
  'import/guide_options.c', 'import/layout_options.c', 'import/list_set_file.c', 'import/run_note.c', 'import/source.c',
  # Fetch certificates and proofs, and verify them offline.
  'verify/certificate.c', 'verify/doubts.c', 'verify/pinned.c', 'verify/trusting.c', 'verify/proof.c', 'verify/roster.c', 'verify/signers.c',
  'verify/check_view.c', 'verify/logged_fetch.c', 'verify/logged_view.c',
  'verify/shown.c', 'verify/table_view.c', 'verify/track_shown.c', 'verify/verify.c',
  # Write block lists, and compare their sources.
  'lists/combine.c', 'lists/combine_rounds.c', 'lists/combine_terms.c', 'lists/list_output.c', 'lists/overlap.c', 'lists/overlap_view.c', 'lists/topic_list.c',
  'lists/combine_cases.c',
  # Follow a list.
  'follow/address_outlets.c', 'follow/allow_watch.c', 'follow/file_outlet.c', 'follow/follow.c', 'follow/hook.c',
  # Measure a jury's judges.
  'ask/backtest.c', 'ask/backtest_output.c', 'ask/record_assets.c', 'ask/record_report.c',
  'fit/fit.c', 'fit/fit_json.c', 'fit/fit_odds.c', 'fit/fit_odds_view.c', 'fit/fit_view.c', 'fit/fit_warnings.c',
  # Decide a batch of cases by a checked sample.
  'spot/spot_check.c', 'spot/spot_options.c', 'spot/spot_session.c',
  'spot/parent/spot_backup.c', 'spot/parent/spot_image.c', 'spot/parent/spot_parent.c', 'spot/parent/spot_server.c',
  'spot/parent/spot_store.c',
  'spot/votes/spot_votes.c',
  'spot/draw/spot_draw.c', 'spot/draw/spot_earlier.c', 'spot/draw/spot_kept.c', 'spot/draw/spot_sheet.c',
  'spot/answers/spot_answers.c', 'spot/answers/spot_lacking.c',
  'spot/group/lapse.c', 'spot/group/spot_group.c', 'spot/group/spot_member.c',
  'spot/table/spot_match.c', 'spot/table/spot_reviews.c', 'spot/table/spot_table.c', 'spot/table/spot_typed.c',
  'spot/table/spot_written.c',
  'spot/outputs/spot_figures.c', 'spot/outputs/spot_jury.c', 'spot/outputs/spot_report.c', 'spot/outputs/spot_results.c',
  'spot/outputs/spot_spare.c', 'spot/outputs/spot_view.c',
  'spot/page/spot_claims.c', 'spot/page/spot_desk.c', 'spot/page/spot_lookup.c', 'spot/page/spot_pictures.c',
  # Read, back up, restore and refound a ledger.
  'recover/backup.c', 'recover/copying.c', 'recover/describe.c', 'recover/erase.c', 'recover/group_continue.c', 'recover/log.c',
  'recover/refounding.c', 'recover/restore.c', 'recover/resubmit.c', 'recover/snapshot_case.c',
  'recover/snapshot_restore.c', 'recover/snapshot_save.c', 'recover/snapshot_verify.c',
)
checker_files = custom_target('checker_files', output: 'checker_files.c',
  input: files('../../web/checker.html', '../../web/checker.css', '../../web/checker.js', '../../web/checker_classes.js',
    '../../web/checker_trail.js',
    '../../web/dom.js', '../../web/icon.svg'),
  command: [find_program('../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../scripts/embed'))
model_tables = files('../../examples/models/truth.csv')
foreach model : ['m0', 'm1', 'm2', 'm3']
  model_tables += files('../../examples/models' / model + '-known.csv', '../../examples/models' / model + '-today.csv')
endforeach
model_files = custom_target('model_files', output: 'model_files.c', input: model_tables,
  command: [find_program('../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../scripts/embed'))
sensor_tables = files('../../examples/sensors/presence.csv')
foreach name : ['light', 'co2', 'temp', 'lighthum', 'tempco2', 'ratio']
  sensor_tables += files('../../examples/sensors/readings' / name + '.csv')
endforeach
sensor_files = custom_target('sensor_files', output: 'sensor_files.c', input: sensor_tables,
  command: [find_program('../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../scripts/embed'))
stamp = custom_target('stamp', output: 'stamp.c', depfile: 'stamp.d',
  command: [find_program('../../scripts/stamp-sources'), '@OUTPUT@', '@DEPFILE@'])
cmd_deps = [compiler.find_library('m', required: false), zlib, base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep,
  verifier_dep, machine_dep, ledger_dep, recovery_dep, node_dep, hosts_dep, taxii_dep, jansson, curl, libuv,
  transport_dep, abci_dep, client_dep, confine_dep, enforce_dep, fail2ban_dep, import_dep, follow_dep, fit_dep, figures_dep, station_dep, sqlite, libcrypto]
cmd_lib = static_library('cmd', cmd_library_sources, stamp, checker_files, model_files, sensor_files, include_directories: source_root, dependencies: cmd_deps,
  c_args: version_argument, override_options: file_by_file + seldom_run)
cmd_dep = declare_dependency(link_with: cmd_lib, include_directories: source_root, dependencies: cmd_deps)
cmd_sources = files('main.c')
member_main_sources = [files('operate/member_main.c'), stamp]
member_program_sources = [member_main_sources, files('operate/services.c')]
lab_program_sources = files('try/lab_main.c', 'try/lab.c', 'try/memory_disk.c', 'try/sim.c')
