# The Python module with a copy of libcredimus inside. It is loaded with ctypes, so Python's headers are not needed.
python_installation = import('python').find_installation(pure: false)
install_subdir('credimus', install_dir: python_installation.get_install_dir(), exclude_directories: '__pycache__')
shared_library('credimus', kwargs: libcredimus_recipe,
  install: true, install_dir: python_installation.get_install_dir() / 'credimus')

if get_option('wheel')
  wheel_dep = declare_dependency(sources: files('wheel_entropy.c'), link_args: '-Wl,--defsym=arc4random_buf=wheel_entropy')
  install_data('launcher.py', rename: 'credimus', install_dir: get_option('bindir'))
  # In a wheel, datadir stands for the prefix.
  install_subdir('../examples', install_dir: get_option('datadir') / 'share' / 'doc' / 'credimus')
endif
