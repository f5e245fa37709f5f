maths = compiler.find_library('m', required: false)
api_needs = [replica_dep, maths, unistring]
api_lib = static_library('api',
  'ask.c', 'awaited.c', 'binary.c', 'cursor.c', 'events.c', 'evidence.c', 'families.c', 'json.c', 'shortfall.c', 'late.c',
  'members.c', 'notes.c', 'number.c', 'own_page.c', 'proposal.c', 'purpose.c', 'recent.c', 'refusal.c', 'room.c', 'render.c', 'text.c', 'topic_form.c', 'topic_render.c',
  'ignored.c', 'round_form.c', 'round_render.c', 'terms.c',
  include_directories: source_root, dependencies: api_needs)
api_dep = declare_dependency(link_with: api_lib, include_directories: source_root, dependencies: api_needs)
