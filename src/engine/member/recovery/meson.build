recovery_deps = [home_dep, client_dep, api_dep, ledger_dep, http_dep, replica_dep, sqlite, zlib]
recovery_lib = static_library('recovery',
  'archive.c', 'backup_all.c', 'backup_note.c', 'backup_series.c', 'backup_tokens.c',
  'checked_copy.c', 'continue.c', 'directory_check.c', 'founding_log.c', 'gzip_stream.c', 'last_state.c', 'leftovers.c',
  'live_copy.c', 'ownership.c', 'refound.c', 'tar.c',
  c_args: version_argument, include_directories: visible, dependencies: recovery_deps, override_options: seldom_run)
recovery_dep = declare_dependency(link_with: recovery_lib, include_directories: visible, dependencies: recovery_deps)
