exchange_deps = [base_dep, crypto_dep, codec_dep, wire_dep, belief_dep, idn2, jansson, psl, unistring, zlib]
exchange_lib = static_library('exchange', 'amount.c', 'fields.c', 'csv.c', 'envelope.c', 'grammar.c', 'host.c', 'indicator.c', 'logarithm.c', 'misp.c', 'misp_value.c', 'model.c', 'moment.c', 'pattern.c', 'plain.c', 'report.c', 'sheet.c', 'sniff.c', 'stix.c',
  'claims.c', 'exchange.c', 'intake.c', 'intake_adblock.c', 'intake_dns.c', 'intake_firewall.c', 'intake_ids.c',
  'intake_json.c', 'intake_lines.c', 'manifest.c', 'meaning.c', 'range.c', 'scan.c', 'table_layout.c', 'unpack.c',
  'advice.c', 'guide.c', 'marking.c', 'names.c', 'records.c', 'table_json.c', 'table_sample.c', 'table_subjects.c',
  'influx.c', 'judged.c', 'logger.c', 'remarks.c', 'senml.c', 'unit.c',
  'stix_marking.c', 'typed.c',
  'subject.c', 'table.c', 'title.c', 'tokens.c', 'url.c', 'value.c', 'words.c',
  'allowlist.c', 'blocklist.c', 'blocklist_syntax.c', 'merge.c', 'overlap.c', 'prefix.c',
  include_directories: source_root, dependencies: exchange_deps)
exchange_dep = declare_dependency(link_with: exchange_lib, include_directories: source_root, dependencies: exchange_deps)
