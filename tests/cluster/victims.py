"""LeakSanitizer reports a process that is killed while it is being searched for leaks. A command that a test may kill
as it ends gets this environment."""

import os

VICTIM = {**os.environ, "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":detect_leaks=0"}
