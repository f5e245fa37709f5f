# The live page goes into the binary.
page_sources = []
foreach name : ['index.html', 'style.css', 'icon.svg', 'activity.js', 'adopted.js', 'app.js', 'ask.js', 'belief.js',
  'causal.js', 'certificate.js', 'chart.js', 'dom.js', 'form.js', 'format.js', 'frame.js', 'group.js', 'history.js',
  'forks.js', 'lately.js', 'list.js', 'members.js', 'model.js', 'net.js', 'objections.js', 'pinning.js', 'question.js', 'received.js',
  'reports.js', 'scales.js', 'series.js', 'session.js', 'tell.js', 'terms.js', 'topic.js', 'topics.js', 'covers.js', 'trie.js', 'trust.js',
  'verify.js', 'why.js', 'entries.js', 'growth.js', 'pulse.js', 'sources.js', 'unblock.js', 'bans.js', 'hosts.js', 'pager.js', 'promise.js',
  'certified.js', 'ballots.js', 'case.js', 'decided.js', 'docket.js', 'jurors.js', 'jury.js', 'rows.js', 'tracked.js', 'earned.js',
  'boxes.js', 'checked.js', 'findings.js', 'measured.js', 'logged.js', 'proven.js', 'curves.js', 'record.js', 'answering.js', 'assets.js', 'defaults.js']
  page_sources += files('../../../../web' / name)
endforeach
page_files = custom_target('page_files', input: page_sources, output: 'page_files.c',
  command: [find_program('../../../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../../../scripts/embed'))

http_needs = [index_dep, publish_dep, desk_dep, diagnosis_dep, libuv, microhttpd, gnutls]
# In one unit with the others, its table would be defined before it is declared.
page_lib = static_library('page', page_files, include_directories: visible)
http_lib = static_library('http',
  'cache.c', 'carry.c', 'certificates.c', 'clock.c', 'contents.c', 'health_list.c', 'metrics.c', 'page.c', 'passes.c',
  'proofs.c', 'proposals.c', 'questions.c', 'read_ahead.c', 'reads.c', 'receipts.c', 'routes.c', 'snapshots.c', 'status.c', 'stream.c',
  'submitting.c', 'topics.c', 'verdicts.c', 'write_admission.c', 'write_answers.c', 'writes.c',
  'juries/dockets.c', 'juries/late_boxes.c', 'juries/rounds.c', 'juries/spot_checks.c',
  'lists/deltas.c', 'lists/entries.c', 'lists/lookup.c', 'lists/objections.c', 'lists/objectors.c', 'lists/own_reports.c', 'lists/witnesses.c',
  'questions/answer_lists.c', 'questions/asset_reads.c', 'questions/due.c', 'questions/records.c', 'questions/truths.c', 'questions/history.c', 'questions/joining.c', 'questions/late_asks.c', 'questions/report_proofs.c',
  'server/access.c', 'server/answer.c', 'server/api_tls.c', 'server/arguments.c', 'server/audit.c', 'server/caller.c', 'server/guard.c',
  'server/handshake.c', 'server/head.c', 'server/https.c', 'server/origin.c', 'server/portions.c', 'server/problems.c', 'server/ready.c',
  'server/resource.c', 'server/router.c', 'server/server.c', 'server/services.c', 'server/shares.c', 'server/situation.c', 'server/waiting.c',
  include_directories: visible, dependencies: http_needs, link_with: page_lib, c_args: version_argument, override_options: seldom_run)
http_dep = declare_dependency(link_with: http_lib, include_directories: visible, dependencies: http_needs)
