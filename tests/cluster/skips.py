"""How every test says that it leaves something out: a line "skipped: ..." on standard output, and the exit code 77 if
that is all of it. scripts/run-tests repeats these lines, and scripts/release-check fails on those it does not expect.
tests/unit/skips.h is the same for C."""

import os
import shutil
import sys
from typing import NoReturn

SKIPPED = 77  # what Meson takes for a skipped test


def say(words: str) -> None:
    print("skipped:", *words.split(), flush=True)


def skip(reason: str) -> NoReturn:
    """Ends the test."""
    say(reason)
    sys.exit(SKIPPED)


def skip_part(part: str, reason: str) -> None:
    """The test goes on without that part."""
    say(f"{part}: {reason}")


def can_try(part: str, obstacle: str | None) -> bool:
    """For `if can_try("the metrics", missing("promtool")):`."""
    if obstacle:
        skip_part(part, obstacle)
    return not obstacle


def require(obstacle: str | None) -> None:
    if obstacle:
        skip(obstacle)


# Obstacles: each gives a reason, or None if nothing is in the way.


def missing(*programs: str) -> str | None:
    return next((f"{program} is missing" for program in programs if shutil.which(program) is None), None)


def unset(variable: str) -> str | None:
    return None if os.environ.get(variable) else f"{variable} is not set"


def not_root() -> str | None:
    return None if os.geteuid() == 0 else "this takes root"
