# The part of libcredimus that takes floating point. The room `library` links both parts, so whoever uses this adds library_dep.
arrays_sources = files('backtest.c', 'ballots.c', 'draw.c', 'group_repeat.c', 'group_table.c', 'headings.c', 'leads.c', 'quanta.c', 'sample_cells.c', 'weights.c',
  'outlook.c', 'rely.c')
arrays_lib = static_library('arrays', arrays_sources, include_directories: visible, dependencies: [belief_dep, conformal_dep, verifier_dep, wording_dep])
arrays_dep = declare_dependency(link_with: arrays_lib, include_directories: visible, dependencies: [belief_dep, conformal_dep, verifier_dep, wording_dep])
