project('credimus', 'c',
  version: '0.11.0',
  license: 'Apache-2.0',
  meson_version: '>=0.61.0',
  default_options: ['c_std=c17', 'warning_level=3', 'werror=false', 'buildtype=release', 'b_pie=true', 'b_ndebug=false'])

compiler = meson.get_compiler('c')
quick = get_option('unity') == 'on'

add_project_arguments(compiler.get_supported_arguments([
    '-Wconversion', '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wpointer-arith', '-Wcast-qual',
    '-Wvla', '-Wundef', '-Wwrite-strings', '-fno-common', '-fstack-protector-strong', '-fstack-clash-protection',
    '-fcf-protection', '-fno-strict-aliasing', '-fno-semantic-interposition', '-D_GNU_SOURCE']),
  language: 'c')
if get_option('buildtype') == 'release' and get_option('b_sanitize') == 'none'
  add_project_arguments('-U_FORTIFY_SOURCE', quick ? [] : '-D_FORTIFY_SOURCE=2', language: 'c')
  add_project_link_arguments('-Wl,-z,relro,-z,now,-z,noexecstack', language: 'c')
endif

# The quick build, of `make demo` and `make check`, compiles each target as one unit, unless the target asks for `file_by_file`.
file_by_file = ['unity=off']
# For large rooms that take longer to optimise than the quick tests spend in them.
seldom_run = quick ? ['optimization=0'] : []
if quick
  # Two files' `static int count;` would silently become one variable.
  add_project_arguments('-Wno-shadow', '-Werror=redundant-decls', language: 'c')
endif

if get_option('fuzz')
  # Everything is instrumented, not only the targets: the fuzzer follows the branches of what it calls.
  add_project_arguments('-fsanitize=fuzzer-no-link', language: 'c')
endif

planted_bugs = get_option('planted_bugs') or get_option('canaries')
if planted_bugs
  # Known bugs for the simulator to find (src/engine/common/base/planted_bug.h); one at a time, and only when asked for.
  add_project_arguments('-DCREDIMUS_PLANTED_BUGS', language: 'c')
endif

# The version above is the only copy, but for those in web/openapi.yaml and CITATION.cff, which a test compares.
version_argument = '-DCREDIMUS_VERSION="' + meson.project_version() + '"'

fs = import('fs')
# The engine and its unit tests also build in a tree that has no other part.
has_tools = fs.is_dir('src/cmd')

sodium = dependency('libsodium', version: '>=1.0.18')
libcrypto = dependency('libcrypto', version: '>=3.0')
library_only = get_option('python') and not get_option('wheel')
if library_only
  # pip builds libcredimus and nothing else, so it needs none of the libraries below.
  subdir('src')
  subdir('python')
  subdir_done()
endif

openssl = dependency('openssl', version: '>=3.0')
libuv = dependency('libuv', version: '>=1.40')
sqlite = dependency('sqlite3', version: '>=3.37')
jansson = dependency('jansson', version: '>=2.13')
microhttpd = dependency('libmicrohttpd', version: '>=0.9.75')
gnutls = dependency('gnutls', version: '>=3.6.5')
curl = dependency('libcurl')
idn2 = dependency('libidn2', version: '>=2.0.5')
unistring = compiler.find_library('unistring')
zlib = dependency('zlib')
libzip = dependency('libzip', version: '>=1.7')
# auditwheel takes Expat for a part of every system, but slim containers lack it.
expat = get_option('wheel') ? compiler.find_library('expat', static: true) : dependency('expat', version: '>=2.4')
psl = dependency('libpsl')
seccomp = dependency('libseccomp', version: '>=2.5')
mnl = dependency('libmnl', version: '>=1.0.4')
cmocka = dependency('cmocka', required: get_option('tests') and not get_option('python'))
if cmocka.found() and (quick or get_option('optimization') in ['2', '3'])
  # The tests' own lines take longer to optimise than to run.
  cmocka = declare_dependency(dependencies: cmocka, compile_args: quick ? '-Og' : '-O1')
endif
threads = dependency('threads')

# The layers, from the ground up (docs/ARCHITECTURE.md). A module declares <module>_dep.
subdir('src')
if not has_tools
  subdir('tests')
  subdir_done()
endif
program_dir = get_option('bindir')
wheel_dep = declare_dependency()
if get_option('python')
  subdir('python')
  program_dir = python_installation.get_install_dir() / 'credimus' / 'bin'
endif
# Declared here so that it lands at the top of the build folder.
credimus_member = executable('credimus-member', member_program_sources, include_directories: source_root,
  dependencies: [node_dep, hosts_dep, taxii_dep, wheel_dep], c_args: version_argument, override_options: file_by_file, install: true, install_dir: program_dir)
# `credimus start` executes credimus-member, so whoever builds the one gets the other.
credimus = executable('credimus', cmd_sources, include_directories: source_root, dependencies: [cmd_dep, wheel_dep],
  link_depends: credimus_member, c_args: version_argument, install: true, install_dir: program_dir)
credimus_lab = executable('credimus-lab', lab_program_sources, include_directories: source_root,
  dependencies: [cmd_dep, sim_dep, lab_dep, wheel_dep], override_options: file_by_file, install: true, install_dir: program_dir)
manual = executable('credimus-manual', 'src/cmd/manual.c', include_directories: source_root, dependencies: [cmd_dep],
  c_args: version_argument)
if get_option('python')
  subdir_done()
endif
subdir('packaging')
if get_option('tests')
  subdir('tests')
endif
subdir('bench')
if get_option('fuzz')
  subdir('fuzz')
endif
