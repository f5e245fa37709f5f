"""Wall clocks that can be set while members run, by libfaketime. The monotonic clock and the times of files are left alone, as they are when a
real clock is set. `SteppedClock` lets time pass instead, so that no test has to wait out a timer."""
import contextlib
import glob
import mmap
import os
import pathlib
import tempfile
from collections.abc import Iterator
from unittest import mock

from cluster import ENGINE, Cluster, Member

DAY = 86400
LIBRARIES = ["/usr/lib/*/faketime/libfaketimeMT.so.1", "/usr/lib*/faketime/libfaketimeMT.so.1"]


def library():
    """Its path, or None."""
    found = [path for pattern in LIBRARIES for path in glob.glob(pattern)]
    return found[0] if found else None


def no_library() -> str | None:
    return None if library() else "libfaketime is missing"


def faked(preload: str, path: str) -> dict[str, str]:
    """The environment of a process whose clock is off by what the file says."""
    return {"LD_PRELOAD": preload, "FAKETIME_TIMESTAMP_FILE": path, "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1", "DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}


def set_clock(path: str, seconds: int) -> None:
    with open(path + ".new", "w") as file:
        file.write(f"{seconds:+d}\n")
    os.rename(path + ".new", path)


def trust(member: Member) -> None:
    """The member takes its clock as it is now, as its owner would tell it to. test_clock.py is about those that don't."""
    if member.process is None or member.process.poll() is not None:
        pathlib.Path(member.directory, "clock").unlink(missing_ok=True)
    else:
        member.post("/v1/clock", {})


class SteppedClock(contextlib.ExitStack):
    """The clock of every process that is started within the `with`. It takes the library built from false_clock.c.
    A process sees a step when it next wakes."""

    def __init__(self, preload: str) -> None:
        super().__init__()
        file = self.enter_context(tempfile.NamedTemporaryFile(prefix="credimus-clock-"))
        file.truncate(16)
        self.steps = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
        sanitizer = f"{os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"
        variables = {"LD_PRELOAD": os.path.abspath(preload), "FAKETIME_STEPS": file.name, "ASAN_OPTIONS": sanitizer}
        self.enter_context(mock.patch.dict(os.environ, variables))

    def skip(self, seconds: int) -> None:
        self.steps[0] += seconds

    def jump(self, seconds: int) -> None:
        """Only the wall clock moves, as when somebody sets it."""
        self.steps[1] += seconds

    @contextlib.contextmanager
    def hurried(self) -> Iterator[None]:
        """For a command that will wait in vain: its pauses pass at once, on its own clock."""
        with mock.patch.dict(os.environ, FAKETIME_HURRIED="1"):
            yield


class Clocks:
    """Each member's clock reads a file for how far it is off."""

    def __init__(self, preload):
        self.preload = preload

    def prepare(self, cluster):
        self.cluster = cluster
        for member in cluster.members:
            self.set(member, 0)
            cluster.environments[member.number] = faked(self.preload, self.path(member))

    def path(self, member):
        return os.path.join(self.cluster.directory, f"m{member.number}.clock")

    def set(self, member, seconds):
        set_clock(self.path(member), seconds)
        trust(member)


class Calendar(Cluster):
    """A group whose members and commands share one clock, which can be moved ahead."""

    def __init__(self, members: int) -> None:
        self.variables: dict[str, str] = {}
        self.ahead = 0
        super().__init__(members)
        self.clock = os.path.join(self.directory, "clock")
        self.move_to(0)
        self.variables = faked(library(), self.clock)

    @staticmethod
    def obstacle() -> str | None:
        """CometBFT has a clock of its own."""
        return no_library() or (None if ENGINE == "native" else "moving the clock takes the native engine")

    def move_to(self, seconds: int) -> None:
        self.ahead = seconds
        set_clock(self.clock, seconds)
        for member in self.members:
            trust(member)

    def environment(self, member: object) -> dict[str, str]:
        return os.environ | self.variables

    def command_environment(self) -> dict[str, str]:
        """A confined command can't read the clock's file, so it is told the offset."""
        return os.environ | self.variables | {"FAKETIME": f"{self.ahead:+d}"}


class FastForward(Cluster):
    """A lone member for which time can pass at once. Its monotonic clock moves too, so it sees a pause and no jump."""

    def __init__(self, binary: str | None = None) -> None:
        super().__init__(1, binary, engine="native")
        self.clock, self.ahead = os.path.join(self.directory, "clock"), 0
        self.skip(0)

    def skip(self, seconds: int) -> None:
        self.ahead += seconds
        set_clock(self.clock, self.ahead)

    def environment(self, member: object) -> dict[str, str]:
        return os.environ | faked(library(), self.clock) | {"FAKETIME_DONT_FAKE_MONOTONIC": "0", "DONT_FAKE_MONOTONIC": "0"}
