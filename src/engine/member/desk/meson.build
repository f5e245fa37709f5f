desk_needs = [index_dep, libuv]
desk_lib = static_library('desk', 'check_desk.c', 'check_notes.c', include_directories: visible, dependencies: desk_needs)
desk_dep = declare_dependency(link_with: desk_lib, include_directories: visible, dependencies: desk_needs)
