# The one binary. Everything but main is a library, so that tests can call the commands.
cmd_library_sources = files('ask.c', 'backup.c', 'card.c', 'causes.c', 'certificate.c', 'client.c', 'close.c', 'command.c', 'commands.c', 'convert.c', 'completion.c', 'config.c', 'copying.c', 'debug.c', 'demo.c', 'demo_group.c', 'demo_story.c', 'describe.c', 'erase.c', 'evidence.c', 'family.c', 'find_question.c', 'fingerprint.c', 'group.c', 'group_about.c', 'joining.c',
  'export.c', 'import.c', 'interrupt.c', 'key.c', 'lab.c', 'labels.c', 'last_state.c', 'leftovers.c', 'log.c', 'member.c', 'member_learn.c', 'members.c', 'memory_disk.c', 'number_view.c', 'options.c', 'output.c', 'pager.c', 'pinned.c', 'processes.c', 'progress.c', 'proof.c', 'questions.c', 'quorum.c', 'reach.c', 'redact.c', 'refound.c', 'restore.c', 'retract.c', 'reveal.c', 'roster.c', 'rules.c', 'screen.c', 'show.c', 'signers.c', 'sim.c', 'snapshot_case.c', 'snapshot_restore.c', 'snapshot_save.c', 'snapshot_verify.c', 'start.c',
  'status.c', 'succession.c', 'tar.c', 'tell.c', 'token.c', 'trouble.c', 'typo.c', 'undecided.c', 'testnet.c', 'testnet_up.c', 'upload.c', 'verify.c')
cmd_deps = [compiler.find_library('m', required: false), base_dep, crypto_dep, codec_dep, quorum_dep, wire_dep, verifier_dep, machine_dep, ledger_dep, node_dep, sim_dep, lab_dep, exchange_dep, jansson, curl, libuv, transport_dep]
# What imports need.
cmd_library_sources += files('convert_options.c', 'deliver.c', 'evidence_row.c', 'feed.c', 'feed_misp.c', 'feed_run.c', 'feed_server.c',
  'feed_taxii.c', 'past.c', 'tally.c', 'telling.c', 'topics.c')
cmd_deps += [sqlite]
cmd_lib = static_library('cmd', cmd_library_sources, include_directories: source_root, dependencies: cmd_deps,
  c_args: '-DCREDIMUS_VERSION="' + meson.project_version() + '"')
cmd_dep = declare_dependency(link_with: cmd_lib, include_directories: source_root, dependencies: cmd_deps)
cmd_sources = files('main.c')
