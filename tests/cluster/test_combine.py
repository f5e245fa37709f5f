"""credimus combine, and its files in the programs that they are meant for.

usage: test_combine.py [SEED]
"""

import sys
import unittest
from collections import Counter

from blocklists import CREDIMUS, ListCase, entries
from cluster import dice

MIXED = [
    "192.0.2.0/24",
    "192.0.2.128/25",
    "192.0.2.1",
    "192.0.3.0",
    "198.51.100.7",
    "2001:db8::/48",
    "2001:db8::1",
    "2001:db8:1:0:1:1:1:1",
    "evil.example",
    "_x.evil.example",
    "https://evil.example/a;b",
    "10.0.0.1",
    "co.uk",
]


class Combine(ListCase):
    def test_plain_lists_give_what_enough_of_them_have(self) -> None:
        chance = dice()
        for count, support in ((3, 2), (8, 2), (8, 4), (8, 1), (70, 2)):
            lists = [[f"host-{i}.example" for i in chance.sample(range(40 * count), 100)] for _ in range(count)]
            files = [self.write(f"m{i}", lines + lines[:5]) for i, lines in enumerate(lists)]
            seen = Counter(line for lines in lists for line in lines)
            options = [] if support == 2 and count < 10 else ["--min-support", str(support)]
            done = self.call(CREDIMUS, "combine", *files, *options)
            self.assertEqual(entries(done.stdout), sorted(line for line in seen if seen[line] > support))
            self.assertIn(f"\n{len(seen)} subjects", done.stderr)
            self.assertRegex(done.stderr, rf"\nm0 +100 +{sum(seen[line] == 1 for line in lists[0])} %")

    def test_two_files_get_advice_that_works(self) -> None:
        files = self.write("a", ["0.0.0.0 Both.example", "0.0.0.0 one.example"]), self.write("b", ["||both.example^"])
        done = self.call(CREDIMUS, "combine", *files)
        self.assertEqual(entries(done.stdout), [])
        self.assertIn("with --min-support 1", done.stderr)
        done = self.call(CREDIMUS, "combine", *files, "--min-support", "1")
        self.assertEqual(entries(done.stdout), ["both.example"])
        self.assertNotIn("warning", done.stderr)

    def test_only_the_copy_is_named(self) -> None:
        hosts = [f"192.0.2.{i}" for i in range(200)]
        files = self.write("copy", hosts[55:105]), self.write("first", hosts[:100]), self.write("own", hosts[80:])
        said = self.call(CREDIMUS, "combine", *files).stderr
        self.assertIn("copy adds almost nothing to first", said)
        self.assertEqual(said.count("adds almost nothing"), 1)

    def test_an_objection_makes_an_entry_disputed(self) -> None:
        both = ["a.example", "b.example"]
        objection = self.write("d.csv", ["subject,report", "a.example,false-positive", "b.example,seen"])
        done = self.agreed(both, objection)
        self.assertEqual(entries(done.stdout), ["b.example"])
        self.assertIn("left out: 1 disputed", done.stderr)
        self.assertEqual(entries(self.agreed(both, objection, "--disputed").stdout), both)

    def test_a_directory_of_allow_lists_cuts_a_network(self) -> None:
        (self.folder / "allow").mkdir()
        self.write("allow/ours", ["192.0.2.1"])
        self.write("allow/empty", [])
        self.write("allow/list.json", ['{"type": "hostname", "list": ["a.example"]}'])
        done = self.agreed(["192.0.2.0/30", "192.0.2.0", "www.a.example"], "--allow", "allow")
        self.assertEqual(entries(done.stdout), ["192.0.2.0", "192.0.2.2/31"])
        self.assertIn("left out: 1 allowed", done.stderr)

    def test_the_best_are_of_the_kind_that_ones_own_file_has(self) -> None:
        near, far = [f"192.0.2.{i}" for i in range(128, 148)], [f"192.0.2.{i}" for i in range(10, 30)]
        unlisted = [f"198.51.100.{i}" for i in range(50)]
        lists = {"a": near + far + unlisted, "b": near + far, "c": near, "d": far}
        files = [self.write(name, lines) for name, lines in lists.items()]
        for own, best in (["192.0.2.128/29"], near), (far[:3], far):
            done = self.call(CREDIMUS, "combine", *files, "--best", "20", "--like", self.write("own", own))
            self.assertEqual(entries(done.stdout), best)
            self.assertIn("left out: 20 beyond the best", done.stderr)
        both = self.write("e", unlisted), self.write("own", unlisted)
        for more, count in (both[:1], 40), (both, 90):
            done = self.call(CREDIMUS, "combine", *files, *more, "--best", "100", "--like", "own")
            self.assertEqual(len(entries(done.stdout)), count)

    def test_a_mistake_keeps_the_old_file(self) -> None:
        self.write("out", ["old"])
        page = self.write("page", ["<!doctype html>", "<html><h1>502 Bad Gateway</h1></html>"])
        for status, *options in (
            (1, page),
            (1, "missing"),
            (1, "--allow", page),
            (1, "--allow", "missing"),
            (2, "a"),
            (2, "--format", "nft", "--type", "domain"),
            (2, "--min-support", "0"),
            (2, "--best", "5"),
            (2, "--like", "a"),
            (2, "--best", "0", "--like", "a"),
            (1, "--best", "5", "--like", "missing"),
        ):
            self.agreed(MIXED, "-o", "out", *options, expect=status)
            self.assertEqual(self.read("out"), "old\n")

    def test_nft_reloads_sets_that_a_rule_uses(self) -> None:
        for name, subjects in {"full": MIXED, "next": ["192.0.2.1"], "empty": ["a.example"]}.items():
            self.agreed(subjects, "--format", "nft", "-o", name)
        self.write("rules", ["add chain inet credimus own", "add rule inet credimus own ip saddr @threats_v4 drop"])
        full, later, empty, _ = self.in_own_network(
            "nft -c -f full; nft -c -f empty; nft -f full; nft -f rules;"
            "for file in full next empty; do nft -f $file; nft list ruleset; echo ---; done"
        ).split("---")
        for element in ("192.0.2.0/24", "192.0.3.0", "2001:db8::/48", "2001:db8:1:0:1:1:1:1"):
            self.assertIn(element, full)
        self.assertIn("elements = { 192.0.2.1 }", later)
        self.assertNotIn("elements", empty)
        self.assertIn("@threats_v4 drop", empty)

    def test_the_c_library_resolves_from_the_hosts_file(self) -> None:
        self.agreed(MIXED, "--format", "hosts", "-o", "hosts")
        said = self.in_own_network("unshare -m sh -ec 'mount --bind hosts /etc/hosts; getent -s files hosts'")
        self.assertEqual(said.split(), ["0.0.0.0", "_x.evil.example", "0.0.0.0", "evil.example"])

    def test_bind_loads_a_zone_whose_serial_rises_with_each_change(self) -> None:
        long_names = [".".join(["a" * 60] * 3 + [end]) for end in ("sixsix", "seven77")]
        for serial, rules, subjects in ((1, 10, MIXED), (1, 10, MIXED[::-1]), (2, 1, long_names), (3, 0, ["co.uk"])):
            self.agreed(subjects, "--format", "rpz", "-o", "zone")
            done = self.call("named-checkzone", "-i", "local", "-k", "fail", "-D", "z" * 63, "zone")
            self.assertIn(f"loaded serial {serial}\n", done.stdout + done.stderr)
            self.assertEqual(done.stdout.count("CNAME"), rules)


unittest.main(argv=sys.argv[:1])
