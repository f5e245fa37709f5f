readings_lib = static_library('readings', 'left_out.c', 'datalog.c', 'datalog_head.c', 'datalog_readings.c', 'datalog_roles.c', 'datalog_rows.c',
  'datalog_settled.c', 'datalog_truths.c', 'datalog_values.c', include_directories: visible, dependencies: [questions_dep, learning_dep])
readings_dep = declare_dependency(link_with: readings_lib, include_directories: visible, dependencies: [questions_dep, learning_dep])
