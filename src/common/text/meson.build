text_deps = [base_dep, codec_dep, jansson, threads, unistring]
text_lib = static_library('text',
  'cores.c', 'dictionary.c', 'fields.c', 'intern.c', 'json.c', 'removed.c', 'pages.c', 'plain.c', 'radix.c', 'refusal.c',
  'scan.c', 'shown.c', 'stream.c', 'substrings.c', 'text.c', 'words.c',
  include_directories: wing_includes, dependencies: text_deps)
text_dep = declare_dependency(link_with: text_lib, include_directories: wing_includes, dependencies: text_deps)
