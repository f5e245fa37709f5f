transport_lib = static_library('transport',
  'certificate.c', 'dialer.c', 'frames.c', 'link.c', 'link_write.c', 'listener.c', 'peers.c', 'pipe.c', 'queue.c',
  'scope.c', 'tls.c', 'transport.c', 'waiting.c',
  include_directories: visible, dependencies: [base_dep, wire_dep, libuv, openssl, sodium], c_args: version_argument)
transport_dep = declare_dependency(link_with: transport_lib, include_directories: visible,
  dependencies: [base_dep, wire_dep, libuv, openssl, sodium])
