disk_lib = static_library('disk', 'owner.c', include_directories: source_root)
disk_dep = declare_dependency(link_with: disk_lib, include_directories: source_root)
