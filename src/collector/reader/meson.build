reader_deps = [subject_dep, zlib, libzip, compiler.find_library('m', required: false)]
reader_lib = static_library('reader',
  'echo.c', 'exchange.c', 'report.c', 'sniff.c', 'tokens.c', 'unpack.c',
  'evidence/evidence_file.c', 'evidence/evidence_roles.c', 'evidence/evidence_row.c', 'evidence/evidence_survey.c',
  'evidence/influx.c', 'evidence/judged.c', 'evidence/logger.c', 'evidence/senml.c', 'evidence/upload.c',
  'evidence/classes.c', 'evidence/heading.c', 'evidence/layout.c', 'evidence/layout_labels.c', 'evidence/layout_scores.c',
  'evidence/row_belief.c', 'evidence/row_jury.c', 'evidence/row_names.c', 'evidence/row_reading.c', 'evidence/row_vote.c',
  'evidence/layout_check.c', 'evidence/layout_roles.c', 'evidence/precedent.c', 'evidence/row_doubts.c', 'evidence/vote.c',
  'field/advice.c', 'field/amount.c', 'field/guide.c', 'field/logarithm.c', 'field/marking.c', 'field/meaning.c',
  'field/moment.c', 'field/names.c', 'field/remarks.c', 'field/score.c', 'field/typed.c', 'field/unit.c', 'field/value.c',
  'intel/envelope.c', 'intel/manifest.c', 'intel/misp.c', 'intel/misp_value.c', 'intel/stix.c',
  'intel/stix_marking.c',
  'list/filters.c', 'list/intake.c', 'list/intake_access.c', 'list/intake_adblock.c', 'list/intake_dns.c', 'list/intake_firewall.c',
  'list/intake_ids.c', 'list/intake_json.c', 'list/intake_lines.c', 'list/intake_proxy.c',
  'evidence/base_rates.c', 'evidence/short_path.c', 'table/plain_line.c',
  'table/csv.c', 'table/records.c', 'table/sheet.c', 'table/table.c', 'table/table_json.c', 'table/table_layout.c',
  'table/detections.c', 'table/detectors.c', 'table/table_sample.c', 'table/table_subjects.c',
  include_directories: wing_includes, dependencies: reader_deps, override_options: file_by_file + seldom_run)
reader_dep = declare_dependency(link_with: reader_lib, include_directories: wing_includes, dependencies: reader_deps)
