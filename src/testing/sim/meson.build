sim_hosts_needs = [sightings_dep, follow_dep, enforce_dep]
# Tests replace this by --wrap, which does not reach calls within one unit.
sim_signature_lib = static_library('sim_signature', 'second_signature.c', include_directories: visible, dependencies: crypto_dep)
sim_lib = static_library('sim', 'accidents.c', 'bandwidth.c', 'certificates.c', 'check_events.c', 'check_model.c', 'checkers.c', 'checks.c', 'delays.c', 'dissent_model.c', 'epochs.c', 'evidence.c', 'faults.c', 'juries.c', 'jury_model.c', 'keys.c', 'links.c', 'lists.c', 'losses.c', 'member.c', 'network.c', 'ports.c',
  'progress.c', 'queue.c', 'run.c', 'script.c', 'state_checks.c', 'rounds.c', 'topics.c', 'tracks.c', 'twins.c', 'trimmed_model.c', 'engine.c', 'watch.c', 'audit.c', 'workload.c', 'world.c', 'attacks/attacks.c',
  'attacks/double_signer.c', 'attacks/double_voter.c', 'attacks/equivocator.c', 'attacks/fabricator.c', 'attacks/flooder.c', 'attacks/forger.c',
  'attacks/forked_lane.c', 'attacks/mutator.c', 'attacks/oversizer.c', 'attacks/perjurer.c', 'attacks/picker.c',
  'attacks/replayer.c', 'attacks/rigger.c', 'attacks/shouter.c', 'attacks/silent.c', 'attacks/skipper.c',
  'attacks/improviser.c', 'attacks/improviser_ballots.c', 'attacks/improviser_frames.c', 'attacks/improviser_items.c', 'attacks/improviser_lane.c', 'attacks/improviser_truths.c', 'attacks/improviser_values.c',
  'attacks/slow_leader.c', 'attacks/swapper.c', 'attacks/twins.c', 'attacks/withholder_of_batches.c', 'attacks/withholder_of_votes.c',
  'hosts/answers.c', 'hosts/calls.c', 'hosts/checks.c', 'hosts/clocks.c', 'hosts/follower.c', 'hosts/hosts.c', 'hosts/liar.c', 'hosts/members.c',
  'hosts/images.c', 'hosts/intruder.c', 'hosts/keeper.c', 'hosts/model.c', 'hosts/model_bans.c', 'hosts/model_kept.c', 'hosts/owner.c', 'hosts/reporter.c', 'hosts/successors.c', 'successor.c',
  include_directories: visible, dependencies: [sodium, sim_hosts_needs], link_with: sim_signature_lib)
sim_dep = declare_dependency(link_with: sim_lib, include_directories: visible, dependencies: [replica_dep, verifier_dep, oracle_dep, sim_hosts_needs,
  compiler.find_library('m', required: false)])
