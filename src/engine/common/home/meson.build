home_deps = [base_dep, crypto_dep, codec_dep, wire_dep, jansson, sodium, unistring]
home_lib = static_library('home',
  'address.c', 'config.c', 'directory.c', 'encoding.c', 'genesis_json.c', 'group_file.c', 'interrupt.c', 'keys.c', 'listen.c', 'log.c', 'member_files.c', 'owner.c',
  'successors_file.c', 'backup_mark.c', 'clock_guard.c', 'machine_clock.c', 'reserve.c', 'token_file.c', 'tokens.c', 'trust.c',
  include_directories: visible, dependencies: home_deps, override_options: seldom_run)
home_dep = declare_dependency(link_with: home_lib, include_directories: visible, dependencies: home_deps)
