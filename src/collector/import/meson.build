import_deps = [reader_dep, arrays_dep, library_dep, publish_dep, belief_dep, fit_dep, client_dep, sqlite, zlib]
import_lib = static_library('import',
  'allowed.c', 'allowed_ranges.c', 'allowed_typed.c', 'convert.c', 'importer.c', 'input.c', 'pipe.c', 'secrets.c',
  'feed/feed_events.c', 'feed/feed_list.c', 'feed/feed_misp.c', 'feed/feed_pace.c', 'feed/feed_run.c', 'feed/feed_server.c',
  'feed/feed_set.c', 'feed/feed_sweep.c', 'feed/feed_taxii.c', 'feed/set_download.c', 'feed/set_result.c', 'feed/set_words.c',
  'jury/exported.c', 'jury/known.c', 'jury/known_answers.c', 'jury/own_model.c', 'jury/predictions.c', 'jury/predictions_short.c',
  'jury/certified.c', 'jury/layout_notes.c', 'jury/layout_draft.c', 'jury/checked.c', 'jury/minutes.c', 'jury/sample_sheet.c', 'jury/exhibits.c',
  'jury/kept_votes.c',
  'questions/logbook.c', 'questions/answering.c', 'questions/station.c', 'questions/track_files.c',
  'store/list_copies.c', 'store/mirror.c', 'store/past.c', 'store/past_firsts.c', 'store/served.c',
  'submit/deliver.c', 'submit/destination.c', 'submit/dossiers.c', 'submit/dossiers_topic.c', 'submit/held.c',
  'submit/own_page.c', 'submit/source.c', 'submit/spellings.c', 'submit/telling.c', 'submit/votes.c',
  'weigh/account.c', 'weigh/ballots.c', 'weigh/claims.c', 'weigh/merge.c', 'weigh/merge_input.c', 'weigh/model.c', 'weigh/offline.c',
  'weigh/readings.c', 'weigh/tally.c',
  include_directories: wing_includes, dependencies: import_deps, c_args: version_argument, override_options: seldom_run)
import_dep = declare_dependency(link_with: import_lib, include_directories: wing_includes, dependencies: import_deps)
