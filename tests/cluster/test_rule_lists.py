"""An import blocks what dnsmasq, Unbound and BIND block with the same file. They ask only a stand-in, on loopback.

usage: test_rule_lists.py [SEED]
"""

import os
import pathlib
import random
import subprocess
from collections.abc import Callable

import rule_lists
import skips
from cluster import Cluster, dice, free_base_port
from resolvers import UPSTREAM, A, ask, start_upstream

ZONE_HEAD = ["$TTL 60", "@ SOA localhost. root.localhost. 1 60 60 60 60", "@ NS localhost."]
# The lines for one name; the commoner forms are repeated.
HOSTS = [["0.0.0.0 {}"], ["127.0.0.1 {} ba.{}"], ["# 0.0.0.0 {}"]]
DNSMASQ = [
    *[["address=/{}/"], ["local=/{}/"], ["address=/.{}/#"], ["address=/*.{}/"], ["server=/{}/#"], ["server=/*.{}/#"]],
    *[["server=/{}/#", "local=/*.{}/"], ["local=/{}/", "server=/*.{}/#"], ["address=/{}/192.0.2.1"]],
]
UNBOUND = [
    *(
        [f'local-zone: "{{}}" {kind}']
        for kind in ("always_nxdomain", "always_null", "static", "always_transparent", "transparent")
    ),
    ['local-zone: "{}" redirect', 'local-data: "{} A 0.0.0.0"'],
    ['local-zone: "{}" transparent', 'local-data: "{} A 0.0.0.0"'],
    ['local-zone: "{}" static', 'local-data: "{} A 192.0.2.1"'],
]
RPZ = [
    *[["{} CNAME .", "*.{} CNAME ."]] * 3,
    *[["{} CNAME ."], ["*.{} CNAME ."], ["{} CNAME rpz-passthru."], ["*.{} CNAME rpz-passthru."]],
    ["{} CNAME rpz-passthru.", "*.{} CNAME ."],
]
BIND = [
    ['zone "{}" {{ type master; file "null.zone"; }};'],
    ['zone "{}" IN {{', "    type primary;", '    file "null.zone"; // why', "}};"],
    ['/* zone "{}" {{', 'type master; file "null.zone"; }}; */'],
    *[['// zone "{}" {{ type master; file "null.zone"; }};']] * 2,
]


class Bench:
    def __init__(self, cluster: Cluster, chance: random.Random) -> None:
        self.cluster, self.chance = cluster, chance
        self.folder = pathlib.Path(cluster.directory)
        self.upstream = start_upstream()
        self.port = free_base_port(1)

    def write(self, name: str, lines: list[str]) -> str:
        (self.folder / name).write_text("".join(f"{line}\n" for line in lines))
        return str(self.folder / name)

    def dnsmasq(self, option: str) -> list[str]:
        alone = (
            "-d",
            "--no-resolv",
            "--no-hosts",
            "--bind-interfaces",
            "--listen-address=127.0.0.1",
            "--conf-file=/dev/null",
        )
        return [
            "dnsmasq",
            *alone,
            f"--server=127.0.0.1#{self.upstream}",
            f"--port={self.port}",
            f"{option}={self.folder}/list",
        ]

    def unbound(self, *lines: str) -> list[str]:
        own = ['username: ""', 'chroot: ""', 'directory: ""', 'pidfile: ""', "use-syslog: no", "do-ip6: no"]
        own += [f"port: {self.port}", "do-not-query-localhost: no", 'module-config: "respip iterator"']
        forward = ["forward-zone:", 'name: "."', f"forward-addr: 127.0.0.1@{self.upstream}"]
        return ["unbound", "-d", "-c", self.write("unbound.conf", [*forward, "server:", *own, *lines])]

    def named(self, options: str, *lines: str) -> list[str]:
        self.write("null.zone", ZONE_HEAD)
        own = f"""directory "{self.folder}"; pid-file none; session-keyfile none; dnssec-validation no;
            listen-on port {self.port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }}; notify no;
            forward only; forwarders {{ 127.0.0.1 port {self.upstream}; }};"""
        return [
            "named",
            "-g",
            "-n",
            "1",
            "-c",
            self.write("named.conf", [f"options {{ {own} {options} }};", "controls { };", *lines]),
        ]

    def blocks(self, name: str) -> bool:
        """BIND fails for a zone that it is still loading."""
        answers: list[str | None] = []
        self.cluster.wait_until(lambda: not answers.append(ask(self.port, name, A)), f"an answer for {name}")
        return answers[0] not in (UPSTREAM[A], "192.0.2.1")

    def compare(self, forms: list[list[str]], command: list[str], head: list[str], may_miss: bool = False) -> None:
        trees = rule_lists.forest(self.chance)
        rules = [[line.format(name, name) for line in self.chance.choice(forms)] for names in trees for name in names]
        self.chance.shuffle(rules)
        lines = [
            *head,
            *(line for rule in rules for line in rule),
            *(line.format("ready.example") for line in forms[0]),
        ]
        self.write("list", lines)
        with subprocess.Popen(command, cwd=self.folder, stderr=subprocess.DEVNULL) as server:
            try:
                self.cluster.wait_until(lambda: self.blocks("ready.example"), f"{command[0]} has loaded the list")
                ours: Callable[[str], bool] = rule_lists.imported(self.cluster, lines)
                rule_lists.compare(lines, rule_lists.probes(trees), ours, self.blocks, may_miss)
            finally:
                server.kill()


def main() -> None:
    os.environ["PATH"] += ":/usr/sbin"
    skips.require(skips.missing("dnsmasq", "unbound", "named"))
    with Cluster(4) as cluster:
        bench = Bench(cluster, dice())
        bench.compare(HOSTS, bench.dnsmasq("--addn-hosts"), [])
        bench.compare(DNSMASQ, bench.dnsmasq("--conf-file"), [])
        bench.compare(UNBOUND, bench.unbound('include: "list"'), ["server:"])
        bench.compare(BIND, bench.named("", 'include "list";'), [])
        bench.compare(
            RPZ,
            bench.named('response-policy { zone "rpz"; };', 'zone "rpz" { type primary; file "list"; };'),
            ZONE_HEAD,
        )
        # Unbound overlooks a name that hides a wildcard if it sorts after the query, and so blocks more than BIND.
        bench.compare(RPZ, bench.unbound("rpz:", 'name: "rpz"', 'zonefile: "list"'), ZONE_HEAD, may_miss=True)


main()
