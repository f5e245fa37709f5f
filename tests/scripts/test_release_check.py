"""scripts/release-check with real git, make, Meson and cc: which skips fail it, and which changes repeat a check."""

import re
import runpy
import subprocess
import sys
import unittest

from project import ROOT, Project, skips

MAKEFILE = """BUILD = build
.PHONY: model
all:
\t@test -d build || meson setup build
\t@ninja -C build
sim: all
\t@build/tests/scenario/sweep
follow-long: all
\t@python3 tests/cluster/test_follow.py
cometbft: all
\t@scripts/run-tests build
servers:
\t@test -z "$$BROKEN"
model:
\t@scripts/model
"""
FILES = {
    ".gitignore": "/build*\n/.*/\n",
    "Makefile": MAKEFILE,
    "meson.build": "project('credimus', 'c')\nsubdir('src')\nsubdir('tests/scenario')\n"
    "executable('credimus', 'src/main.c', link_with: room)\n"
    "test('a', find_program('python3'), args: files('tests/cluster/test_a.py'))\n",
    "src/meson.build": "page = custom_target('page', input: '../web/page.txt', output: 'page.c',\n"
    "  command: ['cp', '@INPUT@', '@OUTPUT@'])\nroom = static_library('room', 'used.c', 'deep.c', 'unused.c', page)\n",
    "src/main.c": "extern int page; int unused(void); int main(void) { return page + unused(); }\n",
    "src/used.c": "int deep(void); int used(void) { return deep(); }\n",
    "src/deep.c": '#include "deep.h"\nint deep(void) { return DEEP; }\n',
    "src/deep.h": "#define DEEP 0\n",
    "src/unused.c": "int unused(void) { return 0; }\n",
    "web/page.txt": "int page = 0;\n",
    "tests/scenario/meson.build": "executable('sweep', 'sweep.c', link_with: room)\n",
    "tests/scenario/sweep.c": "int used(void); int main(void) { return used(); }\n",
    "tests/cluster/test_follow.py": '"""See pages/cited.md."""\nimport helper\n',
    "tests/cluster/helper.py": 'from pathlib import Path\n(Path("pages") / "run.md").read_text()\n',
    "tests/cluster/test_a.py": "print('skipped: renewals: moving the clock takes the native engine')\n",
    "pages/run.md": "",
    "pages/cited.md": "",
    "other/run.md": "",
    "model/agreement.pml": "",
    "scripts/model": '#!/bin/sh\n# Unlike scripts/other.\n: other\n"$(dirname "$0")/inner"\n',
    "scripts/inner": '#!/bin/sh\ntest -z "$ONLY" && eval "${DO:-}"\n',
    "scripts/other": "#!/bin/sh\n",
}
CHECKS = ("sim", "follow-long", "cometbft", "model")
# A file, and the checks that a change of it repeats.
AFFECTS = {
    "src/deep.c": {"sim"},
    "src/deep.h": {"sim"},
    "src/unused.c": {"follow-long", "cometbft"},
    "web/page.txt": {"follow-long", "cometbft"},
    "src/meson.build": {"sim", "follow-long", "cometbft"},
    "tests/cluster/helper.py": {"follow-long"},
    "tests/cluster/test_a.py": {"cometbft"},
    "pages/run.md": {"follow-long"},
    "pages/cited.md": set(),
    "other/run.md": set(),
    "model/agreement.pml": {"model"},
    "scripts/inner": {"model"},
    "scripts/other": set(),
}


class ReleaseCheck(Project):
    def setUp(self) -> None:
        super().setUp()
        for name, text in FILES.items():
            self.write(name, text)
        self.call("git", "init", "--quiet")

    def check(self, *words: str, expect: int = 0, **variables: str) -> str:
        return self.call("scripts/release-check", "build-checks", *words, expect=expect, **variables)

    def outdated(self, **variables: str) -> set[str]:
        table = self.check("--table", "upgrades", expect=1, **variables)
        return set(re.findall(r"^(\S+) +outdated", table, re.M))

    def test_a_change_repeats_those_that_read_the_file(self) -> None:
        self.assertNotIn("every file counts", self.check(*CHECKS))
        self.assertNotIn(".log", self.check(*CHECKS))
        read = {check: self.check("--reads", check).split() for check in CHECKS}
        for name, checks in AFFECTS.items():
            self.assertEqual({check for check in CHECKS if name in read[check]}, checks, name)
        self.assertEqual(self.outdated(SEEDS="7"), {"sim"})
        for old, new, checks in (
            ("@scripts/model", "@scripts/model all", {"model"}),
            ("@ninja", "@ninja -v", {"sim", "follow-long", "cometbft"}),
            ("BUILD = build", "BUILD = other", set(CHECKS)),
            ("model:\n", "# Words.\nnew:\n\t@true\nmodel: ## words\n", set()),
        ):
            self.write("Makefile", MAKEFILE.replace(old, new))
            self.assertEqual(self.outdated(), checks, new)
        self.write("model/new.pml", "")
        (self.folder / "pages/run.md").unlink()
        self.assertEqual(self.outdated(), {"model", "follow-long"})
        self.write("src/deep.h", "#define DEEP 1\n")
        self.assertRegex(self.check("--table", "sim", expect=1), "sim +outdated.*change of src/deep.h")
        self.assertRegex(self.check("sim", expect=1), "sim +FAILED")

    def test_a_change_during_the_run_counts(self) -> None:
        self.assertRegex(self.check("model", expect=1, DO="echo x >model/agreement.pml"), "model +outdated")

    def test_without_a_build_to_ask_every_file_counts(self) -> None:
        self.write("Makefile", "sim:\n\t@true\n")
        self.assertIn("every file counts", self.check("sim"))
        self.write("pages/cited.md", "more")
        self.assertEqual(self.outdated(), {"sim"})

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

    def test_a_check_whose_servers_cannot_be_had_fails(self) -> None:
        self.assertRegex(self.check("cometbft", expect=1, BROKEN="yes"), "cometbft +FAILED")
        self.assertFalse((self.folder / "build").exists())

    def test_our_makefile_has_every_target(self) -> None:
        sys.path.append(str(ROOT / "scripts"))
        script = runpy.run_path(str(ROOT / "scripts" / "release-check"))
        rules = script["reads"].RULE.findall((ROOT / "Makefile").read_text(encoding="utf-8"))
        targets = {name for check in script["CHECKS"] if not check.suite for name in (check.target, *check.needs)}
        self.assertLessEqual(targets, {name for name, _, recipe in rules if recipe})


skips.require(skips.missing("git", "make", "meson", "ninja", "cc", "nm"))
if "inputs" not in subprocess.check_output(["ninja", "-t", "list"], text=True).split():
    skips.skip("this Ninja is older than 1.11, and lists no inputs")
unittest.main()
