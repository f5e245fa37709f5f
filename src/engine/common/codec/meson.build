codec_lib = static_library('codec', 'base64.c', 'cbor.c', 'cose.c', 'json_scalar.c', 'note.c', 'rfc3339.c', 'utf8.c',
  include_directories: visible)
codec_dep = declare_dependency(link_with: codec_lib, include_directories: visible, dependencies: [base_dep])
