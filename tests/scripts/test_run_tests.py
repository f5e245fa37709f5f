"""scripts/run-tests under a real Meson: every way to skip is named, and the last line only counts."""

import os
import re
import unittest

from project import ROOT, Project, skips

PYTHON = f"import sys, unittest\nsys.path.append({str(ROOT / 'tests' / 'cluster')!r})\nimport skips\n"
CASE = "class Case({}):\n    def test_a(self): pass\n    def test_b(self): self.skipTest('no b')\nunittest.main()"
TESTS = {
    "whole": "skips.require(skips.missing('sh', 'no-such-program'))",
    "parts": "skips.skip_part('one', 'two\\nlines')\nfor _ in 1, 2: skips.can_try('data', skips.unset('DATA'))",
    "mute": "sys.exit(77)",
    "fine": "assert skips.can_try('shell', skips.missing('sh'))\nprint('credimus feed: 1 row skipped: invalid')",
    "cases": "import blocklists\n" + CASE.format("blocklists.ListCase"),
    "mute cases": CASE.format("unittest.TestCase"),
    "node": "print('ok 1 - first\\nok 2 - the second # SKIP')",
}
UNIT = """#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "%s"
static void told(void **state) { SKIP_BECAUSE("no disk"); fail(); }
static void mute(void **state) { skip(); }
int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(told), cmocka_unit_test(mute)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
"""


class RunTests(Project):
    def configure(self, tests: dict[str, str], more: str = "") -> None:
        lines = ["project('credimus')", "add_test_setup('long', timeout_multiplier: 40, is_default: true)", more]
        for name, code in tests.items():
            self.write(f"{name}.py", PYTHON + code)
            suite = name if name in ("main", "cluster", "slow") else "room"
            lines.append(f"test('{name}', find_program('python3'), args: files('{name}.py'), suite: '{suite}')")
        self.write("meson.build", "\n".join(lines))
        self.call("meson", "setup", "build")

    def ending(self, *options: str, expect: int = 0, **variables: str) -> list[str]:
        return (
            self.call("scripts/run-tests", "build", *options, expect=expect, **variables).split("\n\n")[-1].splitlines()
        )

    def test_every_kind_of_skip_is_named(self) -> None:
        self.write("unit.c", UNIT % (ROOT / "tests" / "unit" / "skips.h"))
        unit = "test('unit', executable('unit', 'unit.c', dependencies: dependency('cmocka')))"
        self.configure(TESTS, f"add_languages('c', native: false)\n{unit}")
        expected = [
            "skipped in part: cases: test_b: no b",
            "skipped: mute: no reason given",
            "skipped in part: mute cases: cases of unittest: no reason given",
            "skipped in part: node: the second: no reason given",
            "skipped in part: parts: one: two lines",
            "skipped in part: parts: data: DATA is not set",
            "skipped in part: unit: told: no disk",
            "skipped in part: unit: mute: no reason given",
            "skipped: whole: no-such-program is missing",
            "6 passed, 0 failed, 2 skipped",
        ]
        self.assertEqual(self.ending("--rebuild"), expected)
        self.assertEqual(self.ending("fine"), ["1 passed, 0 failed, 0 skipped"])
        self.assertEqual(
            self.ending("whole", expect=1)[1:], ["every test was skipped", "0 passed, 0 failed, 1 skipped"]
        )

    def test_the_cpu_time_of_children_counts(self) -> None:
        self.configure({"busy": "import os, time\nif os.fork(): os.wait()\nelse:\n while time.process_time() < 1: 0"})
        seconds = re.findall(r" s +([\d.]+) s .*busy$", self.call("scripts/run-tests", "build"), re.M)
        self.assertGreaterEqual(float(*seconds), 1)

    def test_one_that_a_signal_ends_has_failed(self) -> None:
        self.configure({"killed": "import os\nos.kill(os.getpid(), 15)"})
        self.assertEqual(self.ending(expect=1)[-1], "0 passed, 1 failed, 0 skipped")

    def test_only_the_seed_changes_hashes_and_fresh_memory(self) -> None:
        self.configure({"a": "import os\nprint(hash('a'), os.environ['MALLOC_PERTURB_'], file=open('seen', 'a'))"})
        for variables in ({}, {}, {"SEED": "7"}):
            self.ending(**variables)
        first, second, seeded = (set(line.split()) for line in self.read("build/seen").splitlines())
        self.assertEqual((second, seeded & first), (first, set()))

    def test_members_and_slow_tests_run_side_by_side(self) -> None:
        self.configure({"cluster": "open('pipe').read()", "slow": "open('pipe', 'w')"})
        self.call("mkfifo", "build/pipe")
        self.assertEqual(self.ending("--tier", "rest"), ["2 passed, 0 failed, 0 skipped"])

    def test_only_a_test_that_asks_has_a_network_of_its_own(self) -> None:
        look = "import os, socket\nwith socket.create_server(('127.0.0.1', 0)) as door:\n"
        look += "    socket.create_connection(door.getsockname())\n"
        look += "rights = [line for line in open('/proc/self/status') if line.startswith(('Uid', 'CapEff'))]\n"
        self.configure({"a": look + "print(os.readlink('/proc/self/ns/net'), rights, file=open('seen', 'w'))"})

        def seen(**variables: str) -> list[str]:
            self.ending(**variables)
            return self.read("build/seen").split(maxsplit=1)

        shared, own = seen(), seen(OWN_NETWORK="yes")
        self.assertEqual((shared[0], shared[1]), (os.readlink("/proc/self/ns/net"), own[1]))
        self.write("refusing/unshare", "#!/bin/sh\nexit 1\n")
        self.assertEqual(seen(OWN_NETWORK="yes", PATH=f"{self.folder}/refusing:{os.environ['PATH']}"), shared)
        probe = f"unshare {'-rn' if os.geteuid() else '-n'} ip link set lo up || true"
        if skips.can_try("a network of its own", self.call("sh", "-c", probe)):
            self.assertNotEqual(own[0], shared[0])

    def test_the_quick_tier_compiles_no_slow_program(self) -> None:
        self.write("unit.c", "int main(void) { return 0; }")
        lines = ["add_languages('c', native: false)"]
        lines += [f"{name} = executable('{name}', 'unit.c')" for name in ("both", "job", "long", "tool")]
        lines += ["test('a', both)", "test('b', job, suite: ['cluster', 'main'])"]
        self.configure({}, "\n".join([*lines, "test('c', long, args: both, suite: ['room', 'slow'])"]))
        self.assertEqual(self.call("scripts/quick-targets", "build").split(), ["both", "job", "tool"])

    def test_what_is_repeated_whole_is_no_longer_named(self) -> None:
        part = "skips.can_try('data', skips.unset('DATA'))"
        whole = "skips.require(skips.unset('DATA'))"
        self.configure({"part": part, "main": whole, "cluster": "", "slow": part, "bad": "sys.exit(1)"})
        self.assertEqual(self.ending("--tier", "all", expect=1)[-1], "3 passed, 1 failed, 1 skipped")
        self.ending("--skipped", DATA="here")
        skipped, failed, counts = self.ending("--count", expect=1)
        self.assertEqual(skipped, "skipped in part: slow: data: DATA is not set")
        self.assertRegex(failed, r"^failed: .*bad: FAIL after \d+ s$")
        self.assertEqual(counts, "4 passed, 1 failed, 0 skipped")


skips.require(skips.missing("meson", "cc"))
unittest.main()
