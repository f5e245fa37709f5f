subject_deps = [text_dep, crypto_dep, wire_dep, idn2, psl]
subject_lib = static_library('subject',
  'grammar.c', 'host.c', 'packed.c', 'pattern.c', 'prefix.c', 'range.c', 'subject.c', 'suffix.c', 'title.c', 'tree.c', 'url.c',
  include_directories: visible, dependencies: subject_deps)
subject_dep = declare_dependency(link_with: subject_lib, include_directories: visible, dependencies: subject_deps)
