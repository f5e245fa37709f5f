reader_deps = [subject_dep, belief_dep, home_dep, arrays_dep, zlib, libzip, expat, maths]
reader_lib = static_library('reader',
  'envelope.c', 'report.c', 'sniff.c', 'tokens.c', 'unpack.c',
  'evidence/base_rates.c', 'evidence/evidence_file.c', 'evidence/evidence_row.c', 'evidence/influx.c',
  'evidence/judged.c', 'evidence/logger.c', 'evidence/prediction.c', 'evidence/row_belief.c', 'evidence/row_doubts.c',
  'evidence/row_jury.c', 'evidence/row_label.c', 'evidence/row_layout.c', 'evidence/row_names.c',
  'evidence/row_reading.c', 'evidence/row_strays.c', 'evidence/row_vote.c', 'evidence/senml.c',
  'evidence/short_path.c', 'evidence/upload.c', 'evidence/vote.c',
  'field/advice.c', 'field/amount.c', 'field/guide.c', 'field/logarithm.c', 'field/marking.c', 'field/meaning.c',
  'field/moment.c', 'field/names.c', 'field/remarks.c', 'field/score.c', 'field/typed.c', 'field/unit.c',
  'guess/classes.c', 'guess/exports.c', 'guess/layout.c', 'guess/layout_check.c', 'guess/layout_labels.c',
  'guess/layout_names.c', 'guess/layout_roles.c', 'guess/layout_scores.c', 'guess/layout_times.c',
  'guess/precedent.c', 'guess/proposal.c', 'guess/proposal_names.c', 'guess/proposal_places.c',
  'guess/proposal_rivals.c', 'guess/proposal_truth.c', 'guess/proposal_words.c', 'guess/row_order.c',
  'guess/survey.c',
  'layout/label_list.c', 'layout/layout_describe.c', 'layout/layout_pin.c', 'layout/layouts.c',
  'table/csv.c', 'table/json_lines.c', 'table/plain_line.c', 'table/records.c', 'table/sheet.c', 'table/workbook.c',
  include_directories: visible, dependencies: reader_deps, override_options: file_by_file + seldom_run)
reader_dep = declare_dependency(link_with: reader_lib, include_directories: visible, dependencies: reader_deps)
