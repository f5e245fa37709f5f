# A spot check's figures, and the reports of spot checks and track records. The room `library` links these too.
figures_sources = files('figures.c', 'figures_html.c', 'figures_json.c', 'figures_limits.c', 'figures_warnings.c', 'prose.c',
  'backtest_findings.c', 'backtest_words.c', 'html.c', 'track_html.c')
figures_lib = static_library('figures', figures_sources, include_directories: visible, dependencies: arrays_dep)
figures_dep = declare_dependency(link_with: figures_lib, include_directories: visible, dependencies: arrays_dep)
