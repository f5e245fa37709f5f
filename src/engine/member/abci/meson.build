abci_needs = [home_dep, libuv, curl.partial_dependency(compile_args: true, includes: true), jansson]
abci_lib = static_library('abci', 'protobuf.c', 'request.c', 'response.c', 'rpc.c', 'server.c',
  include_directories: visible, dependencies: abci_needs)
abci_dep = declare_dependency(link_with: abci_lib, include_directories: visible, dependencies: abci_needs)
