# Everything but the programs' own files is a library, so that tests can call the commands.
cmd_library_sources = files(
  'acting.c', 'commands.c', 'completion.c', 'manual_page.c',
  'ask/ask.c', 'ask/close.c', 'ask/dissent_table.c', 'ask/family.c', 'ask/members.c', 'ask/number_view.c',
  'ask/promise_view.c', 'ask/questions.c', 'ask/retract.c', 'ask/reveal.c', 'ask/show.c', 'ask/tell.c',
  'ask/terms_view.c', 'ask/titles.c', 'ask/undecided.c', 'ask/why.c', 'ask/why_view.c',
  'combine/combine.c', 'combine/combine_cases.c', 'combine/combine_rounds.c', 'combine/combine_terms.c',
  'cometbft/home.c', 'cometbft/program.c', 'cometbft/settings.c', 'cometbft/supervisor.c',
  'group/card.c', 'group/fingerprint.c', 'group/group.c', 'group/group_about.c', 'group/joining.c', 'group/key.c',
  'group/member.c', 'group/member_learn.c', 'group/member_roles.c', 'group/moving.c', 'group/topic.c',
  'import/export.c', 'import/export_questions.c', 'import/import.c', 'import/nameless.c', 'import/source.c',
  'operate/audit.c', 'operate/audit_reader.c', 'operate/causes.c', 'operate/config.c', 'operate/debug.c',
  'operate/glance.c', 'operate/health.c', 'operate/health_look.c', 'operate/health_view.c', 'operate/named_tokens.c',
  'operate/notifier.c', 'operate/purpose.c', 'operate/reach.c', 'operate/redact.c', 'operate/services.c',
  'operate/start.c', 'operate/status.c', 'operate/tls.c', 'operate/token.c', 'operate/trouble.c',
  'recover/backup.c', 'recover/copying.c', 'recover/describe.c', 'recover/erase.c', 'recover/group_continue.c',
  'recover/log.c', 'recover/refounding.c', 'recover/restore.c', 'recover/resubmit.c', 'recover/snapshot_case.c',
  'recover/snapshot_restore.c', 'recover/snapshot_save.c', 'recover/snapshot_verify.c',
  'rounds/ballots.c', 'rounds/case_view.c', 'rounds/gate.c', 'rounds/round_view.c', 'rounds/series.c',
  'rounds/vote.c',
  'setup/enrolling.c', 'setup/host.c', 'setup/host_choices.c', 'setup/inviting.c', 'setup/own_addresses.c',
  'setup/own_member.c', 'setup/public_lists.c', 'setup/reporting.c', 'setup/restoring.c', 'setup/revival.c',
  'setup/signs.c', 'setup/site.c', 'setup/spared.c', 'setup/test_ban.c', 'setup/ticket.c', 'setup/undo.c',
  'setup/well_known.c',
  'try/demo.c', 'try/demo_alone.c', 'try/demo_coin.c', 'try/demo_digits.c', 'try/demo_group.c', 'try/demo_host.c',
  'try/demo_list.c', 'try/demo_live.c', 'try/demo_models.c', 'try/demo_office.c', 'try/demo_questions.c',
  'try/demo_screen.c', 'try/demo_story.c', 'try/lab_options.c', 'try/lab_program.c', 'try/processes.c',
  'try/quorum.c', 'try/sim_options.c', 'try/testnet.c', 'try/testnet_up.c',
  'verify/certificate.c', 'verify/check_view.c', 'verify/doubts.c', 'verify/logged_fetch.c', 'verify/logged_view.c',
  'verify/proof.c', 'verify/reliance.c', 'verify/roster.c', 'verify/shown.c', 'verify/signers.c',
  'verify/table_view.c', 'verify/track_shown.c', 'verify/verify.c',
  'watch/watch.c', 'watch/watch_entries.c', 'watch/watch_lines.c', 'watch/watch_verified.c',
)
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
cmd_deps = [lists_cli_dep, labels_cli_dep, sensors_cli_dep, node_dep, hosts_dep, taxii_dep, curl, libcrypto]
cmd_lib = static_library('cmd', cmd_library_sources, stamp, model_files, sensor_files, include_directories: source_root, dependencies: cmd_deps,
  c_args: version_argument, override_options: file_by_file + seldom_run)
cmd_dep = declare_dependency(link_with: cmd_lib, include_directories: source_root, dependencies: cmd_deps)
cmd_sources = files('main.c')
member_main_sources = [files('operate/member_main.c'), stamp]
member_program_sources = [member_main_sources, files('operate/services.c')]
lab_program_sources = files('try/lab_main.c', 'try/lab.c', 'try/memory_disk.c', 'try/sim.c')
