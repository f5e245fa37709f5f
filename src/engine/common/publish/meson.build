maths = compiler.find_library('m', required: false)
publish_deps = [subject_dep, home_dep, quorum_dep, belief_dep, maths]
publish_lib = static_library('publish',
  'allow_book.c', 'allowlist_answer.c', 'case_table.c', 'check_json.c',
  'allowlist.c', 'allowlist_packed.c', 'blocklist.c', 'blocklist_syntax.c', 'cutouts.c', 'filter.c', 'indicator.c', 'nesting.c',
  'overlap.c', 'overrides.c', 'overrides_file.c', 'own_text.c', 'promise.c', 'ranking.c', 'sighting.c', 'terms.c', 'track_json.c',
  include_directories: visible, dependencies: publish_deps)
publish_dep = declare_dependency(link_with: publish_lib, include_directories: visible, dependencies: publish_deps)
