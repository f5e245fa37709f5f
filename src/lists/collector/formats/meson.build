formats_deps = [reader_dep]
formats_lib = static_library('formats',
  'echo.c', 'exchange.c', 'value.c',
  'intel/manifest.c', 'intel/misp.c', 'intel/misp_value.c', 'intel/stix.c', 'intel/stix_marking.c',
  'list/filters.c', 'list/intake.c', 'list/intake_access.c', 'list/intake_adblock.c', 'list/intake_dns.c',
  'list/intake_firewall.c', 'list/intake_ids.c', 'list/intake_json.c', 'list/intake_lines.c', 'list/intake_proxy.c',
  'table/detections.c', 'table/detectors.c', 'table/table.c', 'table/table_json.c', 'table/table_layout.c',
  'table/table_sample.c', 'table/table_subjects.c',
  include_directories: visible, dependencies: formats_deps, override_options: file_by_file + seldom_run)
formats_dep = declare_dependency(link_with: formats_lib, include_directories: visible, dependencies: formats_deps)
