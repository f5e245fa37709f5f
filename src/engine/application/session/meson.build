# libcredimus-client: <credimus/client.h> as a shared and as a static library. It has its own copy of the rooms of `common` that it
# needs, with their names hidden, and calls libcredimus like any other program.
session_lib = static_library('session', 'answers.c', 'batches.c', 'opening.c', 'reads.c', 'requests.c', 'results.c', 'session.c', 'writes.c',
  include_directories: visible, dependencies: client_dep)
session_dep = declare_dependency(link_with: session_lib, include_directories: visible,
  dependencies: [client_dep, library_dep, arrays_dep])
if get_option('python')
  subdir_done()
endif

# A library says nothing when it aborts. The command links the room without this, and so keeps its message.
session_whole = static_library('session_whole', '../../verify/library/check.c', objects: session_lib.extract_all_objects(recursive: false),
  include_directories: visible)

# libcurl's thread may still look up a name after a client is closed, so dlclose must not unload them.
session_stays = '-Wl,-z,nodelete'
session_map = meson.current_source_dir() / 'credimus-client.map'
libcredimus_client = shared_library('credimus-client', objects: session_whole.extract_all_objects(recursive: true),
  dependencies: client_dep, link_with: libcredimus,
  link_args: ['-Wl,--version-script=' + session_map, '-Wl,--exclude-libs,ALL', session_stays], link_depends: session_map,
  version: meson.project_version(), soversion: '0', install: true)
libcredimus_client_static = custom_target('libcredimus-client.a',
  input: [session_whole, client_lib, home_lib, text_lib, wire_lib, quorum_lib, codec_lib, crypto_lib, base_lib],
  output: 'libcredimus-client.a',
  command: [find_program('../../../../scripts/archive-library'), '@OUTPUT@', '@INPUT@'],
  env: {'CC': ' '.join(compiler.cmd_array())},
  install: true, install_dir: get_option('libdir'), install_tag: 'devel')

install_headers('../../../../include/credimus/client.h', subdir: 'credimus')
import('pkgconfig').generate(
  name: 'credimus-client', filebase: 'credimus-client', version: meson.project_version(),
  description: 'Ask a Credimus group, report evidence, and get verified verdicts',
  libraries: ['-L${libdir}', '-lcredimus-client'], requires: 'credimus >= ' + meson.project_version(),
  libraries_private: ['-pthread', '-lunistring', session_stays], requires_private: ['libcurl', 'jansson'])
