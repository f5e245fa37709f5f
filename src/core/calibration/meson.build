calibration_lib = static_library('calibration',
  'answers.c', 'canaries.c', 'choice.c', 'copies.c', 'em.c', 'infer.c', 'report.c', 'skill.c',
  'temper.c', 'sharpness.c',
  include_directories: wing_includes,
  dependencies: [base_dep])
calibration_dep = declare_dependency(link_with: calibration_lib, include_directories: wing_includes,
  dependencies: [base_dep])
