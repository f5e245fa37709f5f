# The live page goes into the binary.
page_sources = []
foreach name : ['index.html', 'style.css', 'icon.svg', 'activity.js', 'adopted.js', 'app.js', 'ask.js', 'belief.js',
  'causal.js', 'certificate.js', 'chart.js', 'dom.js', 'form.js', 'format.js', 'frame.js', 'group.js', 'history.js',
  'forks.js', 'lately.js', 'list.js', 'members.js', 'model.js', 'net.js', 'objections.js', 'pinning.js', 'question.js', 'received.js',
  'reports.js', 'scales.js', 'series.js', 'session.js', 'tell.js', 'terms.js', 'topic.js', 'topics.js', 'covers.js', 'trie.js', 'trust.js',
  'verify.js', 'why.js', 'entries.js', 'growth.js', 'pulse.js', 'sources.js', 'unblock.js', 'bans.js', 'hosts.js', 'pager.js', 'promise.js',
  'certified.js', 'ballots.js', 'case.js', 'decided.js', 'docket.js', 'jurors.js', 'jury.js', 'rows.js',
  'boxes.js', 'checked.js', 'findings.js', 'measured.js', 'logged.js', 'proven.js']
  page_sources += files('../../../web' / name)
endforeach
page_files = custom_target('page_files', input: page_sources, output: 'page_files.c',
  command: [find_program('../../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../../scripts/embed'))

http_needs = [index_dep, sightings_dep, desk_dep, diagnosis_dep, libuv, microhttpd, gnutls]
http_lib = static_library('http', page_files,
  'access.c', 'submitting.c', 'answer.c', 'arguments.c', 'joining.c', 'cache.c', 'carry.c', 'best.c', 'certificates.c', 'guard.c', 'head.c',
  'health_list.c', 'history.c', 'metrics.c', 'origin.c', 'page.c', 'passes.c', 'problems.c', 'proofs.c', 'proposals.c',
  'questions.c', 'reads.c', 'ready.c', 'receipts.c', 'report_proofs.c', 'resource.c', 'router.c', 'routes.c',
  'clock.c', 'contents.c', 'handshake.c', 'https.c', 'own_reports.c', 'dockets.c', 'verdicts.c',
  'late_asks.c', 'late_boxes.c', 'spot_checks.c',
  'allowed.c', 'api_tls.c', 'applied.c',
  'audit.c', 'caller.c', 'enrolment.c', 'invitation.c', 'hosts.c', 'host_records.c', 'own_lists.c', 'sources.c', 'entries.c',
  'server.c', 'situation.c', 'snapshots.c', 'status.c', 'stream.c', 'taxii.c', 'taxii_head.c', 'topics.c', 'lookup.c',
  'bans.c', 'portions.c', 'shares.c', 'read_ahead.c', 'waiting.c', 'write_answers.c', 'writes.c', 'write_admission.c',
  'deltas.c', 'followers.c', 'list_file.c', 'rounds.c', 'stances.c', 'objections.c', 'unblocks.c', 'witnesses.c',
  include_directories: wing_includes, dependencies: http_needs, c_args: version_argument, override_options: seldom_run)
http_dep = declare_dependency(link_with: http_lib, include_directories: wing_includes, dependencies: http_needs)
