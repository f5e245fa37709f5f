"""The engine builds and passes its unit tests in a tree that has no other part of src/."""

import shutil
import unittest

from project import ROOT, Project

KEPT = ("src/engine", "tests/unit/engine", "include", "scripts", "web", "examples", "tests/vectors", "tests/oracle")
SINGLE = ("meson.build", "meson_options.txt", "src/meson.build", "tests/meson.build", "tests/unit/*.h", "tests/*/*.c")


class EngineAlone(Project):
    def test_it_builds_and_passes_its_unit_tests(self) -> None:
        for folder in KEPT:
            shutil.copytree(ROOT / folder, self.folder / folder, dirs_exist_ok=True)
        for path in (path for pattern in SINGLE for path in ROOT.glob(pattern)):
            self.write(str(path.relative_to(ROOT)), path.read_text(encoding="utf-8"))
        self.assertEqual(sorted(path.name for path in (self.folder / "src").iterdir()), ["engine", "meson.build"])
        self.call("meson", "setup", "build", "-Doptimization=1", "-Dunity=on", "-Dunity_size=1000")
        self.call("ninja", "-C", "build")
        said = self.call("meson", "test", "-C", "build", "--no-suite", "slow", "--print-errorlogs")
        for suite in "agreement", "machine", "replica", "ledger", "http", "verifier", "cli":
            self.assertRegex(said, rf"credimus:{suite} /.* OK")


if __name__ == "__main__":
    unittest.main()
