"""scripts/release-check with real git and make: which skips fail it, and which changes repeat a check."""

import re
import runpy
import unittest

from project import ROOT, Project, skips

MAKEFILE = """.PHONY: model
upgrades sim jails:
\t@true
cometbft:
\t@mkdir build
servers:
\t@test -z "$$BROKEN"
model:
\t@test -z "$$ONLY" && eval "$$DO"
"""
FILES = {
    ".gitignore": "/build*\n/.*/\n",
    "Makefile": MAKEFILE,
    "model/agreement.pml": "",
    "scripts/install-deps": "#!/bin/sh\n",
    "scripts/check-clean-root": "#!/bin/sh\n",
}
CHECKS = {"upgrades", "sim", "jails", "model"}
# A file, and the checks that a change of it repeats.
AFFECTS = {
    "src/cmd/ask/ask.c": {"upgrades"},
    "src/cmd/setup/undo.c": {"upgrades", "jails"},
    "src/testing/sim/attacks/new.c": {"upgrades", "sim"},
    "src/engine/core/README.md": set(),
    "src/engine/core/lane/lane.c": CHECKS,
    "src/engine/common/wire/item.c": CHECKS,
    "src/engine/common/crypto/trie.c": CHECKS,
    "src/engine/common/belief/questions/trimmed.c": CHECKS,
    "models/in no row": CHECKS,
}


class ReleaseCheck(Project):
    def setUp(self) -> None:
        super().setUp()
        for name, text in FILES.items():
            self.write(name, text)
        self.call("git", "init", "--quiet")
        self.commit()

    def commit(self) -> str:
        self.call("git", "add", ".")
        self.call("git", "-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "--quiet", "-m", "more")
        return self.call("git", "rev-parse", "--short=8", "HEAD").strip()

    def check(self, *words: str, expect: int = 0, **variables: str) -> str:
        return self.call("scripts/release-check", "build-checks", *words, expect=expect, **variables)

    def outdated(self, **variables: str) -> set[str]:
        table = self.check("--table", "lab", expect=1, **variables)
        return set(re.findall(r"^(\S+) +outdated", table, re.M))

    def test_a_change_repeats_those_that_name_its_folder(self) -> None:
        self.check(*CHECKS)
        self.assertNotIn(".log", self.check(*CHECKS))
        for name, checks in AFFECTS.items():
            self.write(name, "")
            self.assertEqual(self.outdated(), checks, name)
            (self.folder / name).unlink()
        self.assertEqual(self.outdated(SEEDS="7"), {"sim"})
        (self.folder / "model/agreement.pml").unlink()
        self.assertEqual(set(re.findall(r"(\w+)\.log", self.check(*CHECKS))), {"upgrades", "model"})

    def test_each_result_keeps_its_commit(self) -> None:
        self.write("src/cmd/main.c", "one message")
        first = self.commit()
        self.check("sim")
        self.write("src/cmd/main.c", "another")
        self.check("model")
        second = self.commit()
        table = self.check(*CHECKS)
        for check, commit in (("sim", first), ("model", rf"{first}\+"), ("upgrades", second)):
            self.assertRegex(table, f"{check} +passed +{commit} ")

    def test_a_change_during_the_run_counts(self) -> None:
        self.assertRegex(self.check("model", expect=1, DO="echo x >model/agreement.pml"), "model +outdated")

    def test_a_new_root_has_not_checked_what_is_not_committed(self) -> None:
        self.write("src/engine/core/new.c", "")
        self.assertRegex(self.check("debian-12", expect=1), "debian-12 +outdated.*src/engine/core/new.c")
        self.commit()
        self.assertIn("debian-12.log", self.check("debian-12"))

    def test_only_expected_skips_pass(self) -> None:
        for said, outcome in (
            ("skipped in part: api: metrics: promtool is missing", "FAILED"),
            ("skipped: a: moving the clock takes the native engine", "FAILED"),  # expected of another check
            ("model: skipped", "FAILED"),
            ("skipped: NETWORKS is not set\nskipped: libfaketime is missing\nall is well", "FAILED"),
            ("skipped: NETWORKS is not set\nmodel: skipped", "skipped"),
            ("skipped in part: lab: BLUEBIRD is not set\n1 passed, 0 failed, 0 skipped", "passed"),
        ):
            table = self.check("model", expect=int(outcome == "FAILED"), DO=f"echo '{said}'")
            self.assertRegex(table, f"model +{outcome}")
            self.assertEqual("(NOT EXPECTED)" in table, outcome == "FAILED", table)
        self.assertIn("model: skipped in part: lab: BLUEBIRD is not set (expected: public data", table)

    def test_a_failure_is_repeated_and_a_choice_is_not_handed_down(self) -> None:
        self.check("model", expect=1, DO="false")
        self.assertIn("model.log", self.check("model", ONLY="model", MAKEFLAGS=" -- ONLY=model"))

    def test_each_run_has_a_new_seed_unless_one_is_given(self) -> None:
        def seed(**variables: str) -> str:
            self.check("model", expect=1, DO='echo "SEED=$SEED"; false', **variables)
            logged, seen = self.read("build-checks/model.log").splitlines()[:2]
            self.assertEqual(logged, seen)
            return seen

        self.assertNotEqual(seed(), seed())
        self.assertEqual(seed(SEED="7"), "SEED=7")

    def test_a_check_whose_servers_cannot_be_had_fails(self) -> None:
        self.assertRegex(self.check("cometbft", expect=1, BROKEN="yes"), "cometbft +FAILED")
        self.assertFalse((self.folder / "build").exists())

    def test_our_tree_has_every_target_and_folder(self) -> None:
        targets = re.findall(r"^([\w-]+):", (ROOT / "Makefile").read_text(encoding="utf-8"), re.M)
        for check in runpy.run_path(str(ROOT / "scripts" / "release-check"))["CHECKS"]:
            self.assertTrue(check.suite or {check.target, *check.needs} <= set(targets), check.target)
            for folder in check.folders.split():
                self.assertTrue(any(ROOT.glob(folder)), folder)


skips.require(skips.missing("git", "make"))
unittest.main()
