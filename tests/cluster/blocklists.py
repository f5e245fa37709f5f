"""What the tests of written block lists share."""

import os
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Iterable
from pathlib import Path
from typing import NoReturn

import skips
from cluster import WATCHDOG_S

CREDIMUS = os.path.abspath(os.environ.get("CREDIMUS", "build/credimus"))


def entries(text: str) -> list[str]:
    return [line for line in text.splitlines() if not line.startswith("#")]


class ListCase(unittest.TestCase):
    """Each test has a folder of its own, in which its commands run."""

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="credimus-lists-"))
        self.addCleanup(shutil.rmtree, self.folder)

    def skipTest(self, reason: str) -> NoReturn:
        """unittest only counts them."""
        print()  # after unittest's dots
        skips.skip_part(self.id().rpartition(".")[2], reason)
        raise unittest.SkipTest(reason)

    def write(self, name: str, lines: Iterable[str]) -> str:
        (self.folder / name).write_text("".join(f"{line}\n" for line in lines))
        return name

    def read(self, name: str) -> str:
        return (self.folder / name).read_text()

    def call(self, *command: str, expect: int = 0, **variables: str) -> subprocess.CompletedProcess[str]:
        environment = os.environ | {"PATH": os.environ["PATH"] + ":/usr/sbin"} | variables
        done = subprocess.run(
            command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=WATCHDOG_S
        )
        self.assertEqual(done.returncode, expect, f"{command}: {done.stdout[-2000:]}{done.stderr}")
        return done

    def agreed(self, subjects: list[str], *options: str, expect: int = 0) -> subprocess.CompletedProcess[str]:
        """Combines three sources that all list the subjects."""
        return self.call(CREDIMUS, "combine", *(self.write(name, subjects) for name in "abc"), *options, expect=expect)

    def in_own_network(self, script: str) -> str:
        if subprocess.run(["unshare", "-rn", "true"], capture_output=True).returncode != 0:
            self.skipTest("nft needs a network namespace of its own, and this machine allows none")
        return self.call("unshare", "-rn", "sh", "-ec", script).stdout
