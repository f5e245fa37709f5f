# What a package has beside the binary: manual pages, completions, the unit, dashboard and alert rules.
# The pages and the completions are written from the table of the subcommands, by programs that are linked with it.
manual_sources = meson.current_source_dir() / 'man'
meson.add_install_script(manual, manual_sources, get_option('mandir') / 'man1')
library_pages = files('man/credimus_arrays.3', 'man/credimus_backtest.3', 'man/credimus_batch.3', 'man/credimus_client.3',
  'man/credimus_decide.3', 'man/credimus_evidence.3',
  'man/credimus_answers.3',
  'man/credimus_group_check.3', 'man/credimus_rely.3', 'man/credimus_report.3', 'man/credimus_spot_check.3', 'man/credimus_track.3', 'man/credimus_verify.3')
library_pages += files('man/credimus_dataset.3', 'man/credimus_station.3')
install_man(library_pages)
meson.add_install_script(files('../scripts/link-manual'), get_option('mandir') / 'man3', library_pages, install_tag: 'man')
foreach page : ['credimus.5', 'credimus-exchange.5', 'credimus-model.5', 'credimus-releases.5', 'credimus-storage.5', 'credimus-tables.5']
  install_man(configure_file(input: 'man' / page, output: page, configuration: {'version': meson.project_version()}))
endforeach

completion_bash = custom_target('completion-bash', output: 'credimus', command: [credimus, 'completion', 'bash'],
  capture: true, install: true, install_dir: get_option('datadir') / 'bash-completion' / 'completions')
completion_zsh = custom_target('completion-zsh', output: '_credimus', command: [credimus, 'completion', 'zsh'],
  capture: true, install: true, install_dir: get_option('datadir') / 'zsh' / 'site-functions')

unit_dir = get_option('prefix') / 'lib' / 'systemd' / 'system'
unit_values = {'bindir': get_option('prefix') / get_option('bindir'), 'sandbox': fs.read('systemd/sandbox.conf').strip()}
unit = configure_file(input: 'systemd/credimus@.service.in', output: 'credimus@.service', configuration: unit_values,
  install_dir: unit_dir)
feed_unit = configure_file(input: 'systemd/credimus-feed@.service.in', output: 'credimus-feed@.service',
  configuration: unit_values, install_dir: unit_dir)
backup_unit = configure_file(input: 'systemd/credimus-backup@.service.in', output: 'credimus-backup@.service',
  configuration: unit_values, install_dir: unit_dir)
cometbft_unit = configure_file(input: 'systemd/credimus-cometbft@.service.in', output: 'credimus-cometbft@.service',
  configuration: unit_values, install_dir: unit_dir)
list_unit = configure_file(input: 'systemd/credimus-list@.service.in', output: 'credimus-list@.service',
  configuration: unit_values + {'datadir': get_option('prefix') / get_option('datadir')}, install_dir: unit_dir)
follow_unit = configure_file(input: 'systemd/credimus-follow@.service.in', output: 'credimus-follow@.service',
  configuration: unit_values + {'datadir': get_option('prefix') / get_option('datadir')}, install_dir: unit_dir)
report_values = unit_values + {'datadir': get_option('prefix') / get_option('datadir')}
report_unit = configure_file(input: 'systemd/credimus-report.service.in', output: 'credimus-report.service',
  configuration: report_values, install_dir: unit_dir)
source_unit = configure_file(input: 'systemd/credimus-source@.service.in', output: 'credimus-source@.service',
  configuration: report_values, install_dir: unit_dir)
station_unit = configure_file(input: 'systemd/credimus-station@.service.in', output: 'credimus-station@.service',
  configuration: unit_values, install_dir: unit_dir)
fail2ban_unban = executable('fail2ban-unban', '../src/lists/lists_cli/fail2ban_unban.c', include_directories: source_root,
  dependencies: [fail2ban_dep], install: true, install_dir: get_option('libexecdir') / 'credimus')
unban_unit = configure_file(input: 'systemd/credimus-unban.service.in', output: 'credimus-unban.service',
  configuration: unit_values + {'libexecdir': get_option('prefix') / get_option('libexecdir')}, install_dir: unit_dir)
configure_file(input: 'systemd/credimus-check.service.in', output: 'credimus-check.service', configuration: report_values,
  install_dir: unit_dir)
install_data('systemd/credimus-check.timer', 'systemd/credimus-report.timer', install_dir: unit_dir)
configure_file(input: 'fail2ban/credimus.conf.in', output: 'credimus.conf', configuration: report_values,
  install_dir: get_option('datadir') / 'credimus' / 'fail2ban')
install_data('systemd/nftables.conf', install_dir: unit_dir / 'credimus-follow@nftables.service.d')
install_data('systemd/credimus.sysusers', rename: 'credimus.conf', install_dir: get_option('prefix') / 'lib' / 'sysusers.d')
install_data('public.lists', 'public.allow', install_dir: get_option('datadir') / 'credimus')
install_data('update-list', install_dir: get_option('datadir') / 'credimus', install_mode: 'rwxr-xr-x')
install_data('systemd/credimus-backup@.timer', 'systemd/credimus-feed@.timer', 'systemd/credimus-list@.timer', install_dir: unit_dir)
install_data('monitoring/credimus.rules.yml', 'monitoring/credimus.dashboard.json',
  install_dir: get_option('datadir') / 'credimus' / 'monitoring')
install_data('proxy/nginx.conf', 'proxy/Caddyfile', install_dir: get_option('datadir') / 'credimus' / 'proxy')

# Laid out as in the repository, so that the quick starts and the links between the pages work there too.
doc_dir = get_option('datadir') / 'doc' / 'credimus'
foreach folder : ['docs', 'examples']
  install_subdir(meson.project_source_root() / folder, install_dir: doc_dir, install_tag: 'doc')
endforeach
foreach file : ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', 'model/README.md', 'web/openapi.yaml',
  'src/engine/core/agreement/README.md', 'src/engine/core/retired/README.md', 'src/engine/core/retired/calibration/README.md',
  'src/engine/core/replica/README.md', 'src/engine/core/machine/README.md', 'src/engine/core/README.md', 'src/README.md',
  'src/engine/common/belief/README.md', 'src/engine/common/wire/README.md', 'src/engine/member/README.md', 'src/engine/member/abci/README.md',
  'src/engine/core/standing/README.md', 'src/lists/collector/README.md',
  'src/tables/tables_cli/README.md', 'src/engine/README.md', 'src/engine/common/README.md', 'src/sensors/README.md', 'src/labels/README.md',
  'src/lists/README.md', 'src/tables/README.md', 'src/cmd/README.md', 'src/testing/README.md',
  'src/lists/host/README.md',
  'src/engine/common/conformal/README.md', 'src/engine/verify/README.md',
  'src/testing/lab/README.md',
  'src/testing/sim/README.md', 'tests/README.md', 'bench/README.md', 'packaging/README.md']
  install_data('..' / file, install_dir: doc_dir / fs.parent(file), install_tag: 'doc')
endforeach
