# The folders that hold modules, each after those that it uses. A module is compiled with the headers of its folder and of those
# under 'sees', and with no others. scripts/lint-floors checks the layers, and what is linked.
folders = {
  'engine/common': {'sees': [], 'modules': ['base', 'crypto', 'codec', 'quorum', 'wire', 'belief', 'text', 'home', 'confine',
    'conformal', 'subject', 'client', 'publish', 'health']},
  'engine/verify': {'sees': ['engine/common'], 'modules': ['verifier', 'arrays', 'learning', 'figures', 'library']},
  'engine/core': {'sees': ['engine/common', 'engine/verify'], 'modules': ['retired', 'lane', 'agreement', 'standing',
    'partition', 'machine', 'replica']},
  'engine/application': {'sees': ['engine/common', 'engine/verify'], 'modules': ['session']},
  'engine/member': {'sees': ['engine/common', 'engine/verify', 'engine/core'], 'modules': ['disk', 'api', 'index',
    'desk', 'diagnosis', 'ledger', 'transport', 'http', 'abci', 'recovery', 'node']},
  'engine': {'sees': ['engine/common', 'engine/verify'], 'modules': ['cli']},
  'tables': {'sees': ['engine/common', 'engine/verify', 'engine'], 'modules': ['reader', 'import', 'tables_cli']},
  'sensors': {'sees': ['engine/common', 'engine/verify', 'engine/application', 'engine', 'tables'],
    'modules': ['questions', 'readings', 'station', 'sensors_cli']},
  'labels': {'sees': ['engine/common', 'engine/verify', 'engine', 'tables'], 'modules': ['fit', 'jury', 'labels_cli']},
  'lists/host': {'sees': ['engine/common', 'engine/verify'], 'modules': ['fail2ban', 'follow', 'enforce']},
  'lists/collector': {'sees': ['engine/common', 'engine/verify', 'tables'], 'modules': ['formats', 'feeds']},
  'lists/member': {'sees': ['engine/common', 'engine/verify', 'engine/core', 'engine/member'],
    'modules': ['sightings', 'hosts', 'taxii']},
  'lists': {'sees': ['engine/common', 'engine/verify', 'engine/core', 'engine/member', 'engine', 'tables', 'lists/host',
    'lists/collector', 'lists/member'], 'modules': ['lists_cli']},
  'testing': {'sees': ['engine/common', 'engine/verify', 'engine/core', 'engine/member', 'lists/host', 'lists/member'],
    'modules': ['oracle', 'sim', 'lab']},
}
library_modules = ['base', 'crypto', 'codec', 'quorum', 'wire', 'belief', 'text', 'conformal', 'verifier', 'arrays',
  'learning', 'figures', 'library']

# Each module that is built, as PART/MODULE.
modules = []
roots = ['.', '../include']
foreach folder, plan : folders
  part = folder.split('/')[0]
  if part == 'engine' or has_tools
    roots += folder
    visible = include_directories([folder] + plan['sees'] + ['../include'])
    foreach module : plan['modules']
      if module in library_modules or not library_only
        modules += part / module
        subdir(folder / module)
      endif
    endforeach
  endif
endforeach

# The commands join the parts, and the tests see all that they do.
source_root = include_directories(roots)
if has_tools and not library_only
  modules += 'cmd'
  subdir('cmd')
endif
