fail2ban_deps = [subject_dep, home_dep, jansson]
fail2ban_lib = static_library('fail2ban', 'fail2ban_config.c', 'fail2ban_socket.c', 'jail_lifts.c', 'jails.c',
  include_directories: visible, dependencies: fail2ban_deps)
fail2ban_dep = declare_dependency(link_with: fail2ban_lib, include_directories: visible, dependencies: fail2ban_deps)
