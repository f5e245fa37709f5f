diagnosis_needs = [desk_dep, index_dep, publish_dep, health_dep]
diagnosis_lib = static_library('diagnosis', 'absences.c', 'causes.c', 'health_assets.c', 'health_checks.c', 'health_dissent.c', 'health_group.c', 'health_tracks.c', 'situation.c',
  include_directories: visible, dependencies: diagnosis_needs, override_options: seldom_run)
diagnosis_dep = declare_dependency(link_with: diagnosis_lib, include_directories: visible, dependencies: diagnosis_needs)
