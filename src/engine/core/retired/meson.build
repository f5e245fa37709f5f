retired_lib = static_library('retired',
  'calibration/answers.c', 'calibration/canaries.c', 'calibration/choice.c', 'calibration/copies.c', 'calibration/em.c', 'calibration/infer.c',
  'calibration/report.c', 'calibration/sharpness.c', 'calibration/skill.c', 'calibration/temper.c',
  'credit/capped_credit.c',
  'detectors/collusion.c', 'detectors/copying.c', 'detectors/drift.c', 'detectors/omission.c', 'detectors/pairs.c', 'detectors/sign.c',
  'detectors/timing.c',
  include_directories: visible,
  dependencies: [base_dep])
retired_dep = declare_dependency(link_with: retired_lib, include_directories: visible,
  dependencies: [base_dep])
