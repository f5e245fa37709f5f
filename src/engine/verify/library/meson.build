# libcredimus: the public headers as a shared and as a static library. Inside the house its sources are a room like any other,
# so that tests can link them; what is installed shows no name but credimus_*, and brings a check_failed of its own.
library_sources = files('answers.c', 'audited.c', 'cases.c', 'decide.c', 'evidence.c', 'genesis.c', 'promised.c', 'receipt.c', 'report.c', 'trusted.c', 'verify.c', 'version.c')
library_lib = static_library('library', library_sources, c_args: version_argument,
  include_directories: visible,
  dependencies: [verifier_dep, belief_dep])
library_dep = declare_dependency(link_with: library_lib, include_directories: visible,
  dependencies: [verifier_dep, belief_dep])

library_map = meson.current_source_dir() / 'credimus.map'
libcredimus_recipe = {
  'objects': [library_lib.extract_all_objects(recursive: false), arrays_lib.extract_all_objects(recursive: false),
    learning_lib.extract_all_objects(recursive: false), figures_lib.extract_all_objects(recursive: false)],
  'sources': files('check.c'),
  'dependencies': [verifier_dep, conformal_dep, wording_dep],
  'link_args': ['-Wl,--version-script=' + library_map, '-Wl,--exclude-libs,ALL'],
  'link_depends': library_map,
}
if get_option('python')
  subdir_done()
endif
libcredimus = shared_library('credimus', kwargs: libcredimus_recipe, version: meson.project_version(), soversion: '0',
  install: true)

# One object with everything that the public functions reach and nothing else, its inner names made local: an archive can't
# hide them in another way.
libcredimus_whole = static_library('credimus_whole', library_sources, arrays_sources, learning_sources, figures_sources,
  'check.c', c_args: [version_argument, learning_arguments],
  include_directories: visible,
  dependencies: [verifier_dep, belief_dep])
libcredimus_static = custom_target('libcredimus.a',
  input: [libcredimus_whole, verifier_lib, conformal_lib, wording_lib, belief_lib, wire_lib, quorum_lib, codec_lib, crypto_lib, base_lib],
  output: 'libcredimus.a',
  command: [find_program('../../../../scripts/archive-library'), '@OUTPUT@', '@INPUT@'],
  env: {'CC': ' '.join(compiler.cmd_array())},
  install: true, install_dir: get_option('libdir'), install_tag: 'devel')

install_headers('../../../../include/credimus/decide.h', '../../../../include/credimus/evidence.h',
  '../../../../include/credimus/arrays.h', '../../../../include/credimus/spot_check.h', '../../../../include/credimus/spot_report.h',
  '../../../../include/credimus/answers.h',
  '../../../../include/credimus/group_check.h', '../../../../include/credimus/report.h', '../../../../include/credimus/track.h',
  '../../../../include/credimus/backtest.h', '../../../../include/credimus/station.h', '../../../../include/credimus/dataset.h',
  '../../../../include/credimus/rely.h', '../../../../include/credimus/verify.h', subdir: 'credimus')
import('pkgconfig').generate(libcredimus,
  name: 'credimus', filebase: 'credimus',
  description: 'Check verdicts of a Credimus group offline; build and sign evidence',
  libraries_private: '-lm', requires_private: ['libsodium', 'libcrypto'])
