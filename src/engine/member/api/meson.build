api_needs = [replica_dep, publish_dep, maths]
api_lib = static_library('api',
  'ask.c', 'awaited.c', 'binary.c', 'check_doubt.c', 'check_form.c', 'check_render.c', 'prometheus.c', 'cursor.c', 'dissent_render.c', 'events.c', 'evidence.c', 'families.c', 'shortfall.c', 'late.c',
  'members.c', 'names_form.c', 'notes.c', 'number.c', 'proposal.c', 'purpose.c', 'recent.c', 'room.c', 'render.c', 'topic_form.c', 'topic_render.c', 'track_form.c',
  'finding.c', 'ignored.c', 'influence.c', 'jury.c', 'marks.c', 'round_form.c', 'round_render.c', 'round_warning.c', 'truth_form.c',
  include_directories: visible, dependencies: api_needs, override_options: file_by_file + seldom_run)
api_dep = declare_dependency(link_with: api_lib, include_directories: visible, dependencies: api_needs)
