"""Other people's programs at both ends of the live path, in network namespaces with nothing but this test's hosts:
Debian's fail2ban and CrowdSec's bouncers (`make interop`), and the recipes of docs/use/follow.md.

usage: test_interop.py [NAME...]      (default: all)
"""

import contextlib
import http.client
import os
import re
import shlex
import shutil
import sys
import time
import urllib.request
from collections.abc import Callable
from ipaddress import ip_network
from pathlib import Path

import network
import skips
from firewalls import BOUNCER_KEY, ROOT, Machine, Site, recipe, unpacked
from resolvers import A, ask, start_upstream

ATTACKER, BYSTANDER = "192.0.2.66", "192.0.2.67"
LEASE_S = 8
LISTED_IN_NETWORKS = [ATTACKER, "2001:db8::1", "198.51.100.9", "2001:db8:1::9"]
# A site that answers for the visitor whose address is the path.
PYTHON_SITE = """
import http.server, sys
from pycrowdsec.client import QueryClient, StreamClient
terms = dict(api_key=sys.argv[2], lapi_url="http://127.0.0.1:8081/")
if sys.argv[1] == "stream":
    client = StreamClient(interval=1, **terms)
    client.run()
    is_banned = client.get_action_for
else:
    is_banned = QueryClient(**terms).get_decisions_for
class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(403 if is_banned(self.path[1:]) else 200)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 8000), Site).serve_forever()
"""


def need(*programs: str) -> None:
    for program in programs:
        if shutil.which(program) is None:
            skips.skip(f"{program} is missing")


def local_recipe(host: Machine, language: str, containing: str = "") -> str:
    """With the host's folder in the place of those below /var."""
    return re.sub(r"/var/\w+/\w+", str(host.folder), recipe(language, containing))


def follow_recipe(host: Machine, containing: str) -> list[str]:
    """Returns its further lines."""
    first, *rest = local_recipe(host, "sh", containing).splitlines()
    host.follow(*shlex.split(first.split("...")[1]))
    return rest


def start_fail2ban(host: Machine, lasting: str) -> None:
    """With Debian's jail for sshd and its ban by nftables, and our packaged action."""
    folder, (url, token) = host.folder / "fail2ban", host.site.access(host.number, "report")
    shutil.copytree(unpacked("etc/fail2ban"), folder)
    action = (ROOT / "packaging/fail2ban/credimus.conf.in").read_text()
    (folder / "action.d/credimus.conf").write_text(action.replace("@bindir@/credimus", host.site.binary))
    files = "".join(f"{name} = {folder / name}\n" for name in ("socket", "pidfile", "dbfile"))
    (folder / "fail2ban.local").write_text(f"[Definition]\nlogtarget = STDERR\nallowipv6 = yes\n{files}")
    settings = f'member="{url}", token="{token}", for="{lasting}", options="--spool {host.folder}/spool"'
    jail = f"[DEFAULT]\nignoreself = no\nbanaction = nftables\naction = %(action_)s\n  credimus[{settings}]\n"
    (folder / "jail.local").write_text(f"{jail}[sshd]\nbackend = polling\nlogpath = {host.folder}/auth\n")
    (host.folder / "auth").touch()
    modules = f"PYTHONPATH={unpacked('usr/lib/python3/dist-packages')}"
    host.start("fail2ban", "env", modules, unpacked("usr/bin/fail2ban-server"), "-c", str(folder), "-xf", "start")


def fail_logins(host: Machine, *addresses: str) -> None:
    host.await_log("Jail 'sshd' started", "fail2ban")
    lines = (f"Failed password for root from {address} port {4000 + n} ssh2" for address in addresses for n in range(5))
    with (host.folder / "auth").open("a") as log:
        log.writelines(
            f"{time.strftime('%b %e %H:%M:%S')} mail sshd[{i + 100}]: {line}\n" for i, line in enumerate(lines)
        )
    for address in addresses:
        host.await_log(f"Ban {address}", "fail2ban")


def try_fail2ban(site: Site) -> None:
    *hosts, wall = site.machines
    attackers = [ATTACKER, "2001:db8:66::99"]
    for host in hosts:
        start_fail2ban(host, "30s")
    wall.follow("--nftables")
    site.tell("203.0.113.1")
    wall.await_verdicts(["203.0.113.1"])
    for host in hosts[:2]:
        fail_logins(host, ATTACKER, BYSTANDER, f"2001:db8:66::{host.number + 1}")
    assert wall.lets_in(*attackers) == attackers
    fail_logins(hosts[2], ATTACKER, "2001:db8:66::3")
    wall.await_verdicts(attackers, [BYSTANDER])
    print("three members' hosts have banned it, and the fourth's firewall drops it", flush=True)
    wall.run("nft", "flush", "ruleset")
    wall.await_verdicts(attackers, [BYSTANDER])
    wall.stop()
    wall.run("nft", "flush", "ruleset")
    assert wall.lets_in(*attackers) == attackers
    wall.run("nft", "-f", "-", text=network.ruleset(["meta l4proto tcp drop"]))
    wall.follow("--nftables")
    wall.await_verdicts(attackers, [BYSTANDER])
    print("also after a reload, and after a restart out of the members' reach", flush=True)
    wall.run("nft", "delete", "table", "inet", "faults")
    wall.await_verdicts(["203.0.113.1"], attackers)
    assert not any("Unban" in host.log("fail2ban") for host in hosts), "the reports have ended by themselves"


def try_bouncer(site: Site) -> None:
    wall = site.machines[0]
    site.tell(ATTACKER, "2001:db8::1", "198.51.100.0/24", "198.51.100.0")
    wall.follow_for_bouncers("--bouncer-lease", "4s")
    bouncer = wall.start_bouncer("200ms")
    wall.await_verdicts([ATTACKER, "2001:db8::1", "198.51.100.0"], [BYSTANDER])
    time.sleep(5)
    wall.await_verdicts([ATTACKER, "2001:db8::1", "198.51.100.0"], [BYSTANDER])
    print("its decisions have outlasted their lease", flush=True)
    wall.stop()
    wall.await_verdicts(passed=[ATTACKER, "2001:db8::1"])
    wall.follow_for_bouncers("--bouncer-lease", "366d")
    wall.await_verdicts([ATTACKER, "2001:db8::1", "198.51.100.0"])
    wall.processes["follower"].kill()
    wall.processes["follower"].wait()
    site.retract("198.51.100.0/24")
    site.retract(ATTACKER)
    site.tell(BYSTANDER)
    wall.follow_for_bouncers("--bouncer-lease", "366d")
    wall.await_verdicts([BYSTANDER, "198.51.100.0", "2001:db8::1"], [ATTACKER])
    assert bouncer.poll() is None


def through_leases_and_restarts(site: Site, start: Callable[[], object], listed: list[str], *options: str) -> int:
    """Returns how many packets from listed addresses got through. Such an address must be blocked again long before its
    next renewal, which would hide that it was lost."""

    def watch(seconds: float) -> None:
        end, blocked_at = time.monotonic() + seconds, dict.fromkeys(listed, time.monotonic())
        while (now := time.monotonic()) < end:
            passed = wall.lets_in(*listed, BYSTANDER)
            assert BYSTANDER in passed
            tally[0] += len(listed)
            tally[1] += len(passed) - 1
            blocked_at |= dict.fromkeys(set(listed) - set(passed), now)
            assert now - min(blocked_at.values()) < LEASE_S / 4, f"{passed} stay unblocked"
            time.sleep(0.02)

    wall, lease, tally = site.machines[0], ("--bouncer-lease", f"{LEASE_S}s", *options), [0, 0]
    site.tell(ATTACKER, "2001:db8::1", "2001:db8:1::/64", "198.51.100.0/24", "203.0.113.1", "203.0.113.2")
    wall.follow_for_bouncers(*lease)
    start()
    wall.await_verdicts([*listed, "203.0.113.1", "203.0.113.2"])
    watch(2 * LEASE_S + 1)
    site.retract("203.0.113.1")
    wall.await_verdicts(listed, ["203.0.113.1"])
    wall.stop()
    site.retract("203.0.113.2")
    wall.follow_for_bouncers(*lease)
    watch(LEASE_S / 2 + 1)
    wall.await_verdicts(listed, ["203.0.113.2"])
    wall.stop("bouncer")
    start()
    wall.await_verdicts(listed, ["203.0.113.1", "203.0.113.2"])
    watch(LEASE_S + 1)
    print(f"of {tally[0]} packets from listed addresses, {tally[1]} got through", flush=True)
    return tally[1]


def try_firewall_leases(site: Site) -> None:
    """It renews a decision by deleting and adding it, so a packet can slip through in between."""
    wall = site.machines[0]
    through_leases_and_restarts(site, lambda: wall.start_bouncer("200ms"), [ATTACKER, "2001:db8::1", "198.51.100.0"])
    within = ["198.51.100.9", "2001:db8:1::9"]
    assert wall.lets_in(*within) == within, "the manual says that it takes only a network's first address"


def iptables_bouncer(site: Site) -> Callable[[], None]:
    """The same bouncer with ipset, which takes networks. Returns what starts it."""
    need("ipset")
    wall, programs = site.machines[0], Path(site.directory, "programs")
    (libraries,) = Path(unpacked("usr/lib")).glob("*/xtables")
    programs.mkdir()
    for name in ("iptables", "ip6tables"):
        (programs / name).symlink_to(unpacked("usr/sbin/xtables-nft-multi"))
    wall.environment = [
        f"PATH={programs}:{os.environ['PATH']}",
        f"XTABLES_LIBDIR={libraries}",
        f"LD_LIBRARY_PATH={libraries.parent}",
    ]

    def start() -> None:
        """It takes its old rules away at its start."""
        wall.start_bouncer("200ms", mode="iptables")
        wall.await_log("decisions added", "bouncer")

    return start


def try_iptables_leases(site: Site) -> None:
    wall = site.machines[0]
    through_leases_and_restarts(site, iptables_bouncer(site), LISTED_IN_NETWORKS)
    wall.stop()
    wall.await_verdicts(passed=LISTED_IN_NETWORKS)


def without_a_gap(site: Site, start: Callable[[], object], listed: list[str]) -> None:
    wall = site.machines[0]
    assert through_leases_and_restarts(site, start, listed, "--bouncer-keep") == 0
    wall.stop()
    time.sleep(LEASE_S + 1)
    assert wall.lets_in(*listed) == [], "the manual says that without its follower it keeps its last list"


def try_firewall_keeps(site: Site) -> None:
    without_a_gap(site, lambda: site.machines[0].start_bouncer("200ms"), [ATTACKER, "2001:db8::1", "198.51.100.0"])


def try_iptables_keeps(site: Site) -> None:
    without_a_gap(site, iptables_bouncer(site), LISTED_IN_NETWORKS)


def try_python_bouncer(site: Site) -> None:
    def is_served(visitor: str) -> bool:
        with wall.entered(), contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8000)) as connection:
            connection.request("GET", f"/{visitor}")
            return connection.getresponse().status == 200

    def start(mode: str = "stream") -> None:
        wall.start("bouncer", "env", "no_proxy=*", unpacked("python/bin/python"), "-c", PYTHON_SITE, mode, BOUNCER_KEY)

    wall = site.machines[0]
    wall.is_served = is_served
    assert through_leases_and_restarts(site, start, LISTED_IN_NETWORKS) == 0
    wall.stop()
    time.sleep(LEASE_S + 1)
    assert wall.lets_in(ATTACKER) == [], "the manual says that without its follower it keeps its last list"
    wall.stop("bouncer")
    wall.follow_for_bouncers()
    start("live")
    wall.await_verdicts(LISTED_IN_NETWORKS, [BYSTANDER, "203.0.113.1"])
    wall.stop()
    with contextlib.suppress(http.client.RemoteDisconnected):
        raise AssertionError(f"the manual says that a live look-up then fails, but it gave {is_served(ATTACKER)}")


def try_custom_leases(site: Site) -> None:
    """Its script fills sets of nftables."""
    wall, script = site.machines[0], site.machines[0].folder / "ban"
    sets = "set s4 { type ipv4_addr; flags interval; }; set s6 { type ipv6_addr; flags interval; }"
    chain = "chain c { type filter hook input priority 0; ip saddr @s4 drop; ip6 saddr @s6 drop; }"
    script.write_text(
        '#!/bin/sh\ncase $2 in *:*) set=s6 ;; *) set=s4 ;; esac\n[ "$1" = add ] && verb=add || verb=delete\n'
        'nft "$verb element inet t $set { $2 }"\n'
    )
    script.chmod(0o755)

    def start() -> None:
        wall.run("nft", "-f", "-", text=f"flush ruleset\ntable inet t {{ {sets}; {chain}; }}")
        wall.start_bouncer("200ms", "custom", bin_path=str(script), cache_retention_duration="1s", piddir=".")

    assert through_leases_and_restarts(site, start, LISTED_IN_NETWORKS) == 0
    wall.stop()
    time.sleep(LEASE_S + 1)
    assert wall.lets_in(ATTACKER) == [], "the manual says that without its follower it leaves all to its script"


def try_transfer(site: Site) -> None:
    def is_refused(name: str) -> bool:
        with resolver.entered():
            return ask(53, name, A, 1) is None

    need("named", "rndc", "unbound")
    host, resolver = site.machines[:2]
    host.run("ip", "address", "add", "192.0.2.53/24", "dev", "eth0")
    resolver.run("ip", "address", "add", "192.0.2.54/24", "dev", "eth0")
    with resolver.entered():
        upstream = start_upstream()
    if not Path("/etc/bind").exists():
        # BIND is only unpacked. The folder appears in this test's namespace alone.
        for name in ("upper", "work"):
            Path("/run/etc", name).mkdir(parents=True)
        layers = "lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work"
        network.call("mount", "-t", "overlay", "-o", layers, "overlay", "/etc")
        Path("/etc/bind").mkdir()
    network.call("mount", "-t", "tmpfs", "tmpfs", "/etc/bind")
    network.call("rndc-confgen", "-a")
    site.tell("evil.example", *(f"host{n}.example" for n in range(200)))
    follow_recipe(host, "rpz")
    site.wait_until((host.folder / "threats.rpz").exists, "the zone is written")
    options = 'directory "."; pid-file none; session-keyfile none; recursion no; dnssec-validation no;'
    options += " listen-on { 192.0.2.53; }; listen-on-v6 { none; }; notify-delay 0;"
    Path("/etc/bind/named.conf").write_text(f"options {{ {options} }};\n{local_recipe(host, 'bind')}")
    host.start("named", "named", "-g", "-n", "1", "-c", "/etc/bind/named.conf")
    host.await_log("running\n", "named")
    settings = [
        'username: ""',
        'chroot: ""',
        'directory: ""',
        'pidfile: ""',
        "use-syslog: no",
        "do-not-query-localhost: no",
    ]
    settings += ["interface: 127.0.0.1", "do-ip6: no"]
    settings += ["forward-zone:", 'name: "."', f"forward-addr: 127.0.0.1@{upstream}"]
    (resolver.folder / "unbound.conf").write_text("\n".join([recipe("unbound"), "server:", *settings, ""]))
    resolver.start("unbound", "unbound", "-d", "-c", "unbound.conf")
    site.wait_until(lambda: is_refused("evil.example"), "Unbound has the zone")
    assert not is_refused("new.example")
    site.tell("new.example")
    site.retract("evil.example")
    site.wait_until(lambda: is_refused("new.example") and not is_refused("evil.example"), "Unbound has the changes")
    assert "Assertion" not in host.log(), "the hook needs a standard input"
    assert "IXFR ended" in host.log("named").replace("AXFR-style IXFR", ""), host.log("named")


def try_dnsbl(site: Site) -> None:
    def is_listed(name: str) -> bool:
        with host.entered():
            return bool(ask(5353, f"{name}.bl.example.org", A, 1) == "127.0.0.2")

    need("rbldnsd")
    host = site.machines[0]
    site.tell(ATTACKER)
    (server,) = follow_recipe(host, "rbldnsd")
    site.wait_until((host.folder / "threats").exists, "the list is written")
    # It refuses to run as root.
    host.start("rbldnsd", "unshare", "--map-user=1000", "--map-group=1000", *server.split())
    site.wait_until(lambda: is_listed("66.2.0.192"), "rbldnsd has the list")
    site.tell(BYSTANDER)
    site.retract(ATTACKER)
    site.wait_until(lambda: is_listed("67.2.0.192") and not is_listed("66.2.0.192"), "rbldnsd has the changes")


def try_table(site: Site) -> None:
    def fetched() -> list[str]:
        with host.entered(), urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as table:
            return [str(ip_network(line)) for line in table.read().decode().splitlines() if line[0] != "#"]

    host, url = site.machines[0], "http://127.0.0.1:8000/threats.txt"
    site.tell(ATTACKER, "evil.example", "2001:db8::/64")
    follow_recipe(host, "/var/www")
    host.start("web", sys.executable, "-m", "http.server", "--bind", "127.0.0.1")
    site.wait_until(lambda: fetched() == [f"{ATTACKER}/32", "2001:db8::/64"], "the table is served")
    site.retract(ATTACKER)
    site.wait_until(lambda: fetched() == ["2001:db8::/64"], "the table follows the list")


def main(names: list[str]) -> None:
    trials = {
        "fail2ban": try_fail2ban,
        "bouncer": try_bouncer,
        "firewall-leases": try_firewall_leases,
        "iptables-leases": try_iptables_leases,
        "firewall-keeps": try_firewall_keeps,
        "iptables-keeps": try_iptables_keeps,
        "python-bouncer": try_python_bouncer,
        "custom-leases": try_custom_leases,
        "table": try_table,
        "dnsbl": try_dnsbl,
        "transfer": try_transfer,
    }
    network.enter()
    os.umask(0o022)
    for name in names or trials:
        with Site(4) as site:
            trials[name](site)
        print(f"{name}: as it should be", flush=True)


main(sys.argv[1:])
