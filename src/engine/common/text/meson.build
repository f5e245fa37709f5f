# This part needs only the C library, so libcredimus can have it.
wording_lib = static_library('wording', 'heading.c', 'scan.c', 'words.c', include_directories: visible,
  dependencies: base_dep)
wording_dep = declare_dependency(link_with: wording_lib, include_directories: visible, dependencies: base_dep)
if library_only
  subdir_done()
endif

text_deps = [wording_dep, codec_dep, jansson, threads, unistring]
text_lib = static_library('text',
  'cores.c', 'dictionary.c', 'fields.c', 'intern.c', 'json.c', 'removed.c', 'pages.c', 'plain.c', 'radix.c', 'refusal.c',
  'shown.c', 'stream.c', 'substrings.c', 'text.c',
  include_directories: visible, dependencies: text_deps)
text_dep = declare_dependency(link_with: text_lib, include_directories: visible, dependencies: text_deps)
