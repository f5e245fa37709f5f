checker_files = custom_target('checker_files', output: 'checker_files.c',
  input: files('../../../web/checker.html', '../../../web/checker.css', '../../../web/checker.js', '../../../web/checker_classes.js',
    '../../../web/checker_trail.js',
    '../../../web/dom.js', '../../../web/icon.svg'),
  command: [find_program('../../../scripts/embed'), '@OUTPUT@', '@INPUT@'], depend_files: files('../../../scripts/embed'))
labels_cli_deps = [tables_cli_dep, jury_dep, figures_dep, microhttpd]
labels_cli_lib = static_library('labels_cli', checker_files,
  'layout_options.c',
  'fit/fit.c', 'fit/fit_json.c', 'fit/fit_odds.c', 'fit/fit_odds_view.c', 'fit/fit_view.c', 'fit/fit_warnings.c',
  'spot/spot_check.c', 'spot/spot_options.c', 'spot/spot_session.c',
  'spot/answers/spot_answers.c', 'spot/answers/spot_lacking.c',
  'spot/draw/spot_draw.c', 'spot/draw/spot_earlier.c', 'spot/draw/spot_kept.c', 'spot/draw/spot_sheet.c',
  'spot/group/lapse.c', 'spot/group/spot_group.c', 'spot/group/spot_member.c',
  'spot/outputs/spot_figures.c', 'spot/outputs/spot_jury.c', 'spot/outputs/spot_report.c',
  'spot/outputs/spot_results.c', 'spot/outputs/spot_spare.c', 'spot/outputs/spot_view.c',
  'spot/page/spot_claims.c', 'spot/page/spot_desk.c', 'spot/page/spot_lookup.c', 'spot/page/spot_pictures.c',
  'spot/parent/spot_backup.c', 'spot/parent/spot_image.c', 'spot/parent/spot_parent.c', 'spot/parent/spot_server.c',
  'spot/parent/spot_store.c',
  'spot/table/spot_match.c', 'spot/table/spot_reviews.c', 'spot/table/spot_table.c', 'spot/table/spot_typed.c',
  'spot/table/spot_written.c',
  'spot/votes/spot_votes.c',
  include_directories: visible, dependencies: labels_cli_deps, c_args: version_argument, override_options: file_by_file + seldom_run)
labels_cli_dep = declare_dependency(link_with: labels_cli_lib, include_directories: visible, dependencies: labels_cli_deps)
