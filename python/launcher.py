#!python
"""The wheel's `credimus` on the PATH. The program finds its libraries only from within the module's folder, and an
installer may put that anywhere. This finds it, without the cost of importing the module, and becomes it."""

import os
import signal
import sys
from importlib.machinery import PathFinder

module = PathFinder.find_spec("credimus")
if module is None or module.origin is None:
    sys.exit(f"credimus: {sys.executable} can't find the module credimus; install the wheel again")
program = os.path.join(os.path.dirname(module.origin), "bin", "credimus")
# Python ignores these, and the program would inherit that.
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
try:
    os.execv(program, sys.argv)
except OSError as error:
    sys.exit(f"credimus: {program} can't be run: {error.strerror}")
