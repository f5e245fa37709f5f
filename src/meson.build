# One line a room, in the order of the floors; a room links only what its floor allows (scripts/lint-floors checks).
rooms = [
  'base',
  'crypto', 'codec', 'quorum',
  'wire',
  'lane', 'agreement', 'belief', 'calibration', 'standing', 'partition', 'verifier',
  'machine', 'library',
  'replica',
  'text', 'home', 'fit', 'disk', 'confine',
  'subject', 'client',
  'publish', 'reader',
  'api', 'import', 'follow', 'enforce',
  'index', 'oracle',
  'ledger', 'transport', 'http', 'sim', 'lab', 'abci',
  'node',
  'cmd',
]
if get_option('python')
  rooms = ['base', 'crypto', 'codec', 'quorum', 'wire', 'verifier', 'library']
endif
foreach room : rooms
  if fs.exists(room / 'meson.build')
    subdir(room)
  endif
endforeach
