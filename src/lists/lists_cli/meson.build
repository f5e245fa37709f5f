lists_cli_deps = [tables_cli_dep, feeds_dep, fail2ban_dep, follow_dep, enforce_dep, sightings_dep, libuv]
lists_cli_lib = static_library('lists_cli',
  'allow/allow_fetch.c', 'allow/allow_read.c', 'allow/allow_resolve.c',
  'feed/convert_options.c', 'feed/feed.c', 'feed/list_set_file.c', 'feed/run_note.c',
  'follow/address_outlets.c', 'follow/allow_watch.c', 'follow/file_outlet.c', 'follow/follow.c', 'follow/hook.c',
  'follow/host_settings.c',
  'lookup/found.c', 'lookup/influence_view.c', 'lookup/inquiry.c', 'lookup/inquiry_view.c', 'lookup/jail_bans.c',
  'lookup/list_output.c', 'lookup/lookup.c', 'lookup/objections.c', 'lookup/overlap.c', 'lookup/overlap_view.c',
  'lookup/this_host.c', 'lookup/topic_list.c', 'lookup/traffic_view.c', 'lookup/unapplied.c', 'lookup/unblock.c',
  'lookup/wall_view.c', 'lookup/witness_view.c',
  'report/allow.c', 'report/allow_view.c', 'report/courier.c', 'report/from.c', 'report/listener.c',
  'report/redirect.c', 'report/report.c', 'report/taken_back.c', 'report/unban.c',
  include_directories: visible, dependencies: lists_cli_deps, c_args: version_argument, override_options: file_by_file + seldom_run)
lists_cli_dep = declare_dependency(link_with: lists_cli_lib, include_directories: visible, dependencies: lists_cli_deps)
