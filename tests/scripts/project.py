"""A small project in a temporary folder, with a copy of the scripts under test."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests" / "cluster"))
import skips

__all__ = ["ROOT", "Project", "skips"]


class Project(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="credimus-scripts-")).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        # Nothing of the make, Meson or release-check that runs this test gets in.
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "PYTHONDONTWRITEBYTECODE": "1"}
        for name in ("install-deps", "one-test", "own-network", "quick-targets", "release-check", "run-tests"):
            self.write(f"scripts/{name}", (ROOT / "scripts" / name).read_text(encoding="utf-8"))

    def write(self, name: str, text: str) -> None:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        path.chmod(0o755 if text.startswith("#!") else 0o644)

    def read(self, name: str) -> str:
        return (self.folder / name).read_text(encoding="utf-8")

    def call(self, *command: str, expect: int = 0, **variables: str) -> str:
        options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        done = subprocess.run(command, cwd=self.folder, env=self.environment | variables, check=False, **options)
        self.assertEqual(done.returncode, expect, done.stdout)
        return done.stdout
