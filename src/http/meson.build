# The live page goes into the binary.
page_files = custom_target('page_files', output: 'page_files.c',
  input: files('../../web/index.html', '../../web/style.css', '../../web/icon.svg', '../../web/app.js', '../../web/dom.js', '../../web/draw.js',
    '../../web/model.js', '../../web/net.js', '../../web/trust.js', '../../web/verify.js'),
  command: [find_program('../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../scripts/embed'))

http_needs = [api_dep, exchange_dep, libuv, microhttpd, sqlite]
http_lib = static_library('http', page_files,
  'access.c', 'answer.c', 'arguments.c', 'cache.c', 'causes.c', 'certificates.c', 'collection.c', 'guard.c', 'head.c',
  'history.c', 'listen.c', 'metrics.c', 'origin.c', 'page.c', 'problems.c', 'proofs.c', 'proposals.c', 'publisher.c',
  'questions.c', 'reads.c', 'ready.c', 'recall.c', 'receipts.c', 'remember.c', 'router.c', 'routes.c', 'server.c',
  'sidecar.c', 'situation.c', 'snapshots.c', 'status.c', 'stream.c', 'taxii.c', 'taxii_head.c', 'timeline.c',
  'waiting.c', 'writes.c',
  include_directories: source_root, dependencies: http_needs)
http_dep = declare_dependency(link_with: http_lib, include_directories: source_root, dependencies: http_needs)
