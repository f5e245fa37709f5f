base_sources = ['arena.c', 'bytes.c', 'check.c', 'decimal.c', 'fixed.c', 'pool.c', 'prng.c', 'size.c', 'status.c', 'upper_bound.c', 'outlet.c']
if planted_bugs
  base_sources += 'planted_bug.c'
endif
# libcredimus links these without check.c.
base_lib = static_library('base', base_sources,
  include_directories: visible, override_options: file_by_file)
base_dep = declare_dependency(link_with: base_lib, include_directories: visible)
