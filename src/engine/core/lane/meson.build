lane_lib = static_library('lane', 'cut.c', 'lane.c', include_directories: visible)
lane_dep = declare_dependency(link_with: lane_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep])
