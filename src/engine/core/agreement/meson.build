agreement_lib = static_library('agreement', 'agreement.c', 'available.c', 'chain.c', 'on_block.c', 'on_certificate.c', 'on_proposal.c',
  'on_timer.c', 'on_vote.c', 'views.c',
  include_directories: visible)
agreement_dep = declare_dependency(link_with: agreement_lib, include_directories: visible,
  dependencies: [base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep])
