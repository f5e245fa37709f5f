"""Random nested lists in every format, beside a plain model, and in the programs that the formats are for.

A stand-in for a member serves the entries, so that they can nest in ways that few groups would reach. One list has many
independent trees. All runs in a network namespace of its own, in which there is nothing but loopback.

usage: test_resolvers.py [SEED]
"""

import base64
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, HTTPServer
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network

import skips
from blocklists import CREDIMUS, ListCase, entries
from cluster import WATCHDOG_S, dice
from resolvers import AAAA, UPSTREAM, A, ask, start_upstream
from rule_lists import LABELS, above

Network = IPv4Network | IPv6Network
STUB_PORT = 5300
TREES = 60
# Whether it blocks, with --min-support 2, and how an entry says it.
SAYINGS = [(True, "decided", 2)] * 4 + [(False, "free", 0), (False, "disputed", 2), (False, "decided", 1)]


@dataclass
class Model:
    """The nearest entry decides, and an allow list beats all."""

    itself: dict[str, bool]
    below: dict[str, bool]
    networks: dict[Network, bool]
    allowed_names: set[str]
    allowed_networks: set[Network]
    lines: list[str]

    def blocks_below(self, name: str) -> bool:
        path = [name, *above(name)]
        return self.allowed_names.isdisjoint(path) and next((self.below[n] for n in path if n in self.below), False)

    def blocks_name(self, name: str) -> bool:
        if name in self.allowed_names or name not in self.itself:
            return name not in self.allowed_names and self.blocks_below(name.split(".", 1)[1])
        return self.itself[name] and self.allowed_names.isdisjoint(above(name))

    def blocks_address(self, address: str) -> bool:
        path = around(address)
        nearest = next((self.networks[n] for n in path if n in self.networks), False)
        return nearest and self.allowed_networks.isdisjoint(path)

    def turns(self, name: str) -> int:
        answers = [False, *(self.blocks_below(n) for n in reversed(above(name))), self.blocks_name(name)]
        return sum(a != b for a, b in itertools.pairwise(answers))


def around(address: str) -> list[Network]:
    return [ip_network(address).supernet(spare) for spare in range(7)]


def addresses_of(tree: int) -> list[str]:
    return [f"198.18.{tree}.{i}" if tree % 2 else f"2001:db8:{tree + 1:x}::1:{i:x}" for i in range(32)]


def make_model() -> Model:
    chance, model = dice(), Model({}, {}, {}, set(), set(), [])
    for tree in range(TREES):
        names = [f"t{tree}.example"]
        for _ in range(12):
            names.append(f"{chance.choice(LABELS)}.{chance.choice(names[-3:])}")
        for name in sorted({names[0], *chance.sample(names, 7)}):
            model.itself[name], state, support = chance.choice(SAYINGS)
            line = f"{name}\t0\t{support}\t{state}\tby={support + 1}"
            if chance.random() < 0.7:
                model.below[name], state, support = chance.choice(SAYINGS)
                line += f"\tbelow={state},{support},{support + 1}"
            model.lines.append(line)
        networks = [chance.choice(around(chance.choice(addresses_of(tree)))[:6]) for _ in range(9)]
        for network in sorted(set(networks[1:])):
            model.networks[network], state, support = chance.choice(SAYINGS)
            text = network[0] if network.num_addresses == 1 else network
            outcome = int(state == "free" and chance.random() < 0.5)
            model.lines.append(f"{text}\t{outcome}\t{support}\t{'decided' if outcome else state}\tby={support + 1}")
        if tree % 3 == 0:
            model.allowed_names.add(f"{chance.choice(LABELS)}.{chance.choice(names)}")
            model.allowed_networks.add(networks[0])
    for depth in range(7):
        name, state = "a." * depth + "turns.example", "free" if depth % 2 else "decided"
        model.itself[name] = model.below[name] = state == "decided"
        model.lines.append(f"{name}\t0\t2\t{state}\tby=3\tbelow={state},2,3")
    chance.shuffle(model.lines)
    return model


class Member(BaseHTTPRequestHandler):
    lines: list[str]
    has_covers = True

    def do_GET(self) -> None:
        ranked = [f"{i % 7}\t{line}" for i, line in enumerate(self.lines)]
        lines = ranked if self.path.endswith("=ranked") else self.lines
        body = "".join(f"{line}\n" for line in ["TLP:GREEN", *lines]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        if self.has_covers:
            self.send_header("Credimus-Witnesses", "4")
            self.send_header("Credimus-Covers", "true")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def adblock_blocks(rules: list[str], name: str) -> bool:
    """The strongest rule wins: an exception beats a plain rule, and $important beats both."""
    patterns = {f"|{name}^", f"||{name}^", *(f"||{star}{n}^" for n in above(name) for star in ("", "*."))}
    matching = [rule for rule in rules if rule.removeprefix("@@").removesuffix("$important") in patterns]
    strengths = [2 * rule.endswith("$important") + rule.startswith("@@") for rule in matching]
    return max(strengths, default=1) % 2 == 0


class Resolvers(ListCase):
    model: Model
    names: list[str]
    addresses: list[str]
    ports = itertools.count(5301)

    @classmethod
    def setUpClass(cls) -> None:
        cls.model = make_model()
        known = {n for name in [*cls.model.itself, *cls.model.allowed_names] for n in [name, *above(name)]}
        cls.names = sorted(known | {f"new.{name}" for name in known} | {f"a.new.{name}" for name in cls.model.below})
        cls.addresses = [address for tree in range(TREES) for address in addresses_of(tree)]
        threading.Thread(target=HTTPServer(("127.0.0.1", 8080), Member).serve_forever, daemon=True).start()
        start_upstream(STUB_PORT)

    def setUp(self) -> None:
        super().setUp()
        Member.lines, Member.has_covers = self.model.lines, True
        self.port = next(self.ports)
        self.write("allow", [*self.model.allowed_names, *map(str, self.model.allowed_networks)])

    def export(self, form: str, *options: str) -> str:
        """Writes the file `list`, and returns the summary."""
        command = "export", "http://127.0.0.1:8080", "--min-support", "2", "--allow", "allow", "-o", "list"
        return self.call(CREDIMUS, *command, "--format", form, *options).stderr

    def start(self, *command: str, ready: Callable[[], bool] | None = None) -> None:
        if shutil.which(program := "rbldnsd" if "rbldnsd" in command else command[0]) is None:
            self.skipTest(f"{program} is missing")
        with (self.folder / "log").open("w") as log:
            server = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        deadline = time.monotonic() + WATCHDOG_S
        while server.poll() is None and time.monotonic() < deadline:
            try:
                if (ready or (lambda: ask(self.port, "turns.example", A, 0.5) is None))():
                    return
            except OSError:
                pass
            time.sleep(0.05)
        self.fail(f"{command[0]} has not loaded the list: {self.read('log')}")

    def is_refused(self, name: str) -> bool:
        answers = {kind: ask(self.port, name, kind) for kind in UPSTREAM}
        self.assertIn(answers, [UPSTREAM, {A: None, AAAA: None}, {A: "0.0.0.0", AAAA: "::"}], name)
        return answers != UPSTREAM

    def is_answer_refused(self, address: str) -> bool:
        return ask(self.port, f"x{ip_address(address).packed.hex()}.example", AAAA if ":" in address else A) is None

    def check_names(self, blocks: Callable[[str], bool], is_lost: Callable[[str], bool] = lambda _: False) -> None:
        wrong = [n for n in self.names if blocks(n) != (self.model.blocks_name(n) and not is_lost(n))]
        self.assertEqual(wrong[:1], [], [line for line in Member.lines if wrong and above("a." + wrong[0])[-1] in line])

    def check_addresses(self, blocks: Callable[[str], bool]) -> None:
        self.assertEqual([a for a in self.addresses if blocks(a) != self.model.blocks_address(a)], [])

    def check_networks(self, texts: Iterable[str]) -> None:
        networks = set(map(ip_network, texts))
        self.check_addresses(lambda address: not networks.isdisjoint(around(address)))

    def test_formats_without_wildcards_have_the_listed_names_and_say_what_they_lose(self) -> None:
        expected = sorted(name for name in self.model.itself if self.model.blocks_name(name))
        narrowed = sum(name in self.model.below and self.model.blocks_below(name) for name in expected)
        readers: dict[str, Callable[[str], str]] = {
            "list": str,
            "hosts": lambda line: line.removeprefix("0.0.0.0 "),
            "suricata": lambda line: base64.b64decode(line).decode(),
        }
        for form, read in readers.items():
            said = self.export(form, "--type", "domain")
            self.assertEqual(list(map(read, entries(self.read("list")))), expected)
            self.assertIn(f"narrowed: {narrowed} ", said)
            self.assertIn("so 2 liars can add nothing", said)

    def test_a_plain_list_has_what_is_left_of_networks(self) -> None:
        self.export("list", "--type", "ip")
        self.check_networks(entries(self.read("list")))

    def test_without_covers_each_entry_stands_alone(self) -> None:
        Member.lines = ["192.0.2.0/24\t0\t2\tdecided", "192.0.2.1\t0\t2\tdisputed", "a.example\t0\t2\tdecided"]
        Member.has_covers = False
        self.export("rpz")
        self.assertEqual(self.read("list").splitlines()[5:], ["24.0.2.0.192.rpz-ip CNAME .", "a.example CNAME ."])

    def test_a_list_with_covers_is_refused_without_its_headers(self) -> None:
        Member.has_covers = False
        said = self.call(CREDIMUS, "export", "http://127.0.0.1:8080", "--format", "nft", expect=1)
        self.assertEqual((said.stdout, "Credimus-Witnesses" in said.stderr), ("", True))

    def test_the_best_block_no_more_than_the_list(self) -> None:
        self.export("adblock", "--best", "100")
        rules = self.read("list").splitlines()
        blocked = [name for name in self.names if adblock_blocks(rules, name)]
        self.assertTrue(blocked and all(map(self.model.blocks_name, blocked)))
        self.export("list", "--type", "ip", "--best", "100")
        networks = set(map(ip_network, entries(self.read("list"))))
        self.assertEqual(len(networks), 100)
        self.assertTrue(all(self.model.blocks_address(a) for a in self.addresses if networks.intersection(around(a))))

    def test_adblock_nests_four_deep(self) -> None:
        self.assertIn("narrowed", self.export("adblock"))
        rules = self.read("list").splitlines()
        self.check_names(lambda name: adblock_blocks(rules, name), lambda name: self.model.turns(name) > 4)

    def test_nft_holds_the_addresses(self) -> None:
        self.export("nft")
        self.call("nft", "-f", "list")
        self.check_networks(re.findall(r"^ +(\S+),$", self.read("list"), re.MULTILINE))

    def test_the_manuals_rules_keep_the_list_through_a_reload(self) -> None:
        manual = (pathlib.Path(__file__).parents[2] / "docs/use/outputs.md").read_text()
        rules = re.findall(r"^    table inet credimus .*?\n\n", manual, re.MULTILINE | re.DOTALL)[0]
        anew = "add table inet credimus", "delete table inet credimus"
        self.write("rules", [*anew, rules.replace("/var/lib/credimus-list/firewall", str(self.folder))])
        self.call("nft", "-f", "rules")
        self.assertNotIn("elements", self.call("nft", "list table inet credimus").stdout)
        self.export("nft")
        self.call("nft", "-f", "rules")
        self.assertIn("elements", self.call("nft", "list table inet credimus").stdout)
        self.call("nft", anew[1])

    def test_ipset_swaps_its_sets(self) -> None:
        if subprocess.run(["ipset", "create", "probe", "hash:net"], capture_output=True).returncode != 0:
            self.skipTest("this kernel has no ipset for a namespace")
        for options in (), ("--disputed",), ():
            self.export("ipset", *options)
            self.call("ipset", "restore", "-file", "list")
        self.check_networks(re.findall(r"^add threats_v\d (\S+)", self.call("ipset", "save").stdout, re.MULTILINE))
        self.export("ipset", "--topic", "t" * 32)
        self.call("ipset", "restore", "-file", "list")

    def test_dnsmasq_answers_as_the_list_says(self) -> None:
        self.assertNotIn("narrowed", self.export("dnsmasq"))
        upstream = f"--server=127.0.0.1#{STUB_PORT}"
        self.start("dnsmasq", "-d", "--conf-file=list", "--no-resolv", "--no-hosts", upstream, f"--port={self.port}")
        self.check_names(self.is_refused)

    def start_unbound(self, *lines: str) -> None:
        settings = ['username: ""', 'chroot: ""', 'directory: ""', 'pidfile: ""', "use-syslog: no", "do-ip6: no"]
        settings += [f"port: {self.port}", "do-not-query-localhost: no", 'module-config: "respip iterator"']
        forward = ["forward-zone:", 'name: "."', f"forward-addr: 127.0.0.1@{STUB_PORT}"]
        self.start("unbound", "-d", "-c", self.write("unbound.conf", ["server:", *settings, *forward, *lines]))

    def test_unbound_loses_only_what_is_below_a_free_name(self) -> None:
        def blocks(name: str) -> bool:
            return self.is_refused(name) or (self.model.blocks_name(name) and any(map(is_lost_below, above(name))))

        def is_lost_below(name: str) -> bool:
            return self.model.blocks_below(name) and not self.model.blocks_name(name)

        self.assertIn("narrowed", self.export("unbound"))
        self.start_unbound('include: "list"')
        self.check_names(blocks)
        listed = [name for name in self.model.itself if self.model.blocks_name(name)]
        self.assertTrue(all(map(self.is_refused, listed)))

    def test_unbound_answers_as_the_policy_zone_says(self) -> None:
        self.assertNotIn("narrowed", self.export("rpz"))
        self.start_unbound("rpz:", 'name: "threats.rpz"', 'zonefile: "list"')
        self.check_names(self.is_refused)
        self.check_addresses(self.is_answer_refused)

    def start_bind(self, zone: str) -> None:
        options = f"""directory "."; pid-file none; session-keyfile none; dnssec-validation no;
            listen-on port {self.port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }};
            forward only; forwarders {{ 127.0.0.1 port {STUB_PORT}; }}; response-policy {{ zone "{zone}"; }};"""
        lines = [f"options {{ {options} }};", "controls { };", f'zone "{zone}" {{ type primary; file "list"; }};']
        self.start("named", "-g", "-n", "1", "-c", self.write("named.conf", lines))

    def test_bind_answers_as_the_policy_zone_says(self) -> None:
        self.export("rpz")
        self.start_bind("threats.rpz")
        self.check_names(self.is_refused)
        self.check_addresses(self.is_answer_refused)

    def test_a_name_too_long_for_the_zone_is_still_freed(self) -> None:
        parent = ".".join(["p" * 60, "q" * 60, "turns.example"])
        names = [f"{'n' * length}.{parent}" for length in range(50, 56)]
        Member.lines = ["turns.example\t0\t2\tdecided\tby=3\tbelow=decided,2,3"]
        Member.lines += [f"{name}\t0\t2\tdisputed\tby=3" for name in names]
        self.assertIn("narrowed", self.export("rpz"))
        self.start_bind("z" * 63)
        self.assertEqual(list(filter(self.is_refused, [*names, "a.turns.example"])), ["a.turns.example"])

    def test_rbldnsd_answers_as_the_list_and_rfc_5782_say(self) -> None:
        def is_listed(subject: str) -> bool:
            answer = ask(self.port, f"{subject}.bl.example", A)
            self.assertIn(answer, ["127.0.0.2", None], subject)
            self.assertFalse(ask(self.port, f"{subject}.bl.example", AAAA))
            return answer is not None

        def is_ready() -> bool:
            return ask(self.port, "test.bl.example", A, 0.5) is not None

        def has_address(address: str) -> bool:
            return is_listed(ip_address(address).reverse_pointer.rsplit(".", 2)[0])

        self.assertNotIn("narrowed", self.export("rbldnsd"))
        server = "rbldnsd", "-n", "-b", f"127.0.0.1/{self.port}", "bl.example:combined:list"
        # It refuses to run as root.
        self.start("unshare", "--map-user=1000", "--map-group=1000", *server, ready=is_ready)
        self.check_names(is_listed)
        self.check_addresses(has_address)
        self.assertTrue(has_address("127.0.0.2") and is_listed("2.0.0.0.0.0.f.7.f.f.f.f" + ".0" * 20))
        self.assertFalse(has_address("127.0.0.1") or is_listed("1.0.0.0.0.0.f.7.f.f.f.f" + ".0" * 20))
        self.assertFalse(is_listed("invalid"))
        self.assertNotIn("list(", self.read("log"))


os.environ["PATH"] += ":/usr/sbin"
if "CREDIMUS_OWN_NETWORK" not in os.environ:
    if subprocess.run(["unshare", "-rn", "true"], capture_output=True).returncode != 0:
        skips.skip("this machine allows no network namespace")
    os.environ["CREDIMUS_OWN_NETWORK"] = "1"
    os.execvp("unshare", ["unshare", "-rn", sys.executable, *sys.argv])
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
unittest.main(argv=sys.argv[:1])
