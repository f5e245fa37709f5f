sensors_cli_deps = [tables_cli_dep, station_dep, figures_dep]
sensors_cli_lib = static_library('sensors_cli',
  'answer.c', 'answer_log.c', 'answer_wait.c', 'backtest.c', 'backtest_assets.c', 'backtest_output.c',
  'backtest_readings.c', 'datalog_options.c', 'record.c', 'record_assets.c', 'record_report.c', 'record_view.c',
  'station.c', 'station_feed.c',
  include_directories: visible, dependencies: sensors_cli_deps, c_args: version_argument, override_options: file_by_file + seldom_run)
sensors_cli_dep = declare_dependency(link_with: sensors_cli_lib, include_directories: visible, dependencies: sensors_cli_deps)
