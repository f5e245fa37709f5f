jury_deps = [import_dep, fit_dep, zlib]
jury_lib = static_library('jury',
  'ballots.c', 'certified.c', 'checked.c', 'exhibits.c', 'exported.c', 'kept_votes.c', 'known.c', 'known_answers.c',
  'layout_draft.c', 'minutes.c', 'own_model.c', 'predictions.c', 'predictions_short.c', 'sample_sheet.c',
  include_directories: visible, dependencies: jury_deps, override_options: seldom_run)
jury_dep = declare_dependency(link_with: jury_lib, include_directories: visible, dependencies: jury_deps)
