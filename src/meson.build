# The wings, each with its rooms in the order of the floors. A wing's code sees the headers of the wings that it names and
# of no other; scripts/lint-floors checks the floors, and what is linked.
wings = {
  'common': {'sees': [], 'rooms': ['base', 'crypto', 'codec', 'quorum', 'wire', 'belief', 'text', 'home', 'confine',
    'conformal', 'subject', 'client', 'publish', 'health']},
  'verify': {'sees': ['common'], 'rooms': ['verifier', 'arrays', 'learning', 'figures', 'library']},
  'core': {'sees': ['common', 'verify'], 'rooms': ['retired', 'lane', 'agreement', 'standing', 'partition',
    'machine', 'replica']},
  'collector': {'sees': ['common', 'verify'], 'rooms': ['fit', 'reader', 'import']},
  'host': {'sees': ['common', 'verify'], 'rooms': ['fail2ban', 'follow', 'enforce']},
  'application': {'sees': ['common', 'verify'], 'rooms': ['session']},
  'sensors': {'sees': ['common', 'verify', 'collector', 'application'], 'rooms': ['readings', 'station']},
  'member': {'sees': ['common', 'verify', 'core'], 'rooms': ['disk', 'api', 'index', 'sightings', 'desk', 'diagnosis',
    'ledger', 'transport', 'http', 'abci', 'recovery', 'node', 'hosts', 'taxii']},
  'testing': {'sees': ['common', 'verify', 'core', 'host', 'member'], 'rooms': ['oracle', 'sim', 'lab']},
}
library_rooms = ['base', 'crypto', 'codec', 'quorum', 'wire', 'belief', 'text', 'conformal', 'verifier', 'arrays', 'learning',
  'figures', 'library']

rooms = []
foreach wing, plan : wings
  wing_includes = include_directories([wing] + plan['sees'] + ['../include'])
  foreach room : plan['rooms']
    if room in library_rooms or not library_only
      rooms += room
      subdir(wing / room)
    endif
  endforeach
endforeach

# The commands join the wings, and the tests see all that they do.
source_root = include_directories(['.', '../include'] + ['common', 'verify', 'core', 'collector', 'host', 'sensors', 'member', 'testing'])
if not library_only
  rooms += 'cmd'
  subdir('cmd')
endif
