"""Tests scripts/sweep-seeds under a real Meson: it takes the long seeded tests too, and names the seed."""

import unittest

from project import ROOT, Project, skips

SEEDED = '#include <stdlib.h>\nint main(void) { return getenv("LONG") != NULL && atoi(getenv("SEED")) == 7; }\n'
TESTS = """seeded = executable('seeded', 'seeded.c')
test('short', seeded)
test('at length', seeded, env: {'LONG': 'yes'}, suite: ['slow', 'release'])
test('without chance', executable('fixed', 'fixed.c'))
"""


class SweepSeeds(Project):
    def test_a_seed_that_fails_only_at_length_ends_the_sweep(self) -> None:
        self.write("scripts/sweep-seeds", (ROOT / "scripts" / "sweep-seeds").read_text(encoding="utf-8"))
        self.write("meson.build", "project('credimus', 'c')\nadd_test_setup('long')\nsubdir('tests/unit')")
        self.write("tests/unit/meson.build", TESTS)
        self.write("tests/unit/seeded.c", SEEDED)
        self.write("tests/unit/fixed.c", "int main(void) { return 1; }\n")
        self.call("meson", "setup", "build")
        self.call("ninja", "-C", "build")
        said = self.call("scripts/sweep-seeds", "build", "3", "6", expect=1)
        self.assertIn("seed 6: 2 passed, 0 failed", said)
        self.assertIn("seed 7 fails; repeat it with: make seeds SEED=7 SEEDS=1", said)
        self.assertNotIn("seed 8", said)


skips.require(skips.missing("meson", "cc"))
unittest.main()
