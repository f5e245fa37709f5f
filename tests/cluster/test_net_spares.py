"""What a follower's firewall lets through from listed addresses, tried with real connections in both families."""

import contextlib
import re
import socket
import subprocess
import urllib.request
from collections.abc import Iterator

import network
from cluster import WATCHDOG_S
from firewalls import HUB, Machine, Site

SSH, OTHER_SSH, WEB, MEMBER, PARTNER, OTHER = 22, 2222, 8080, 8200, 7200, 8201
LISTED = {4: "192.0.2.66", 6: "2001:db8::66"}
FAMILIES = {4: socket.AF_INET, 6: socket.AF_INET6}
INSIDE, GATEWAY = "172.20.0.2", "172.20.0.1"

Pair = tuple[socket.socket, socket.socket]


def carries(sender: socket.socket, receiver: socket.socket) -> bool:
    sender.send(b"x")
    receiver.settimeout(WATCHDOG_S)
    return receiver.recv(64) == b"x"


@contextlib.contextmanager
def at(machine: Machine | None) -> Iterator[None]:
    """None stands for the hub, which has the listed addresses."""
    with machine.entered() if machine is not None else contextlib.nullcontext():
        yield


class Wall:
    def __init__(self, site: Site) -> None:
        self.site, self.machine = site, site.machines[0]

    def dropped(self) -> int:
        listing = self.machine.run("nft", "list", "chain", "inet", "credimus_threats", "block")
        return sum(map(int, re.findall(r"counter packets (\d+)", listing)))

    def restart(self, *options: str, first_source: str | None = None) -> None:
        if "follower" in self.machine.processes:
            assert self.machine.stop() == 0
        self.machine.run("nft", "flush", "ruleset")
        command = self.machine.following("--nftables", *options)
        if first_source is not None:
            command.insert(2, first_source)
        self.machine.start("follower", *command)
        self.machine.await_verdicts(LISTED.values())

    def begin(self, version: int, port: int, caller: Machine | None, source_port: int = 0) -> Pair:
        """The caller's socket and the listener. A machine calls the listed address, and the hub calls the wall."""
        address = LISTED[version] if caller is not None else self.machine.addresses[version]
        with at(None if caller is not None else self.machine):
            listener = socket.create_server((address, port), family=FAMILIES[version])
        with at(caller):
            client = socket.socket(FAMILIES[version])
        client.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        client.bind((LISTED[version] if caller is None else "", source_port))
        client.setblocking(False)
        client.connect_ex((address, port))
        return client, listener

    def connect(self, version: int, port: int, caller: Machine | None = None, source_port: int = 0) -> Pair:
        """The caller's end, and the other."""
        client, listener = self.begin(version, port, caller, source_port)
        with listener:
            listener.settimeout(WATCHDOG_S)
            server, _ = listener.accept()
        client.settimeout(WATCHDOG_S)
        server.settimeout(WATCHDOG_S)
        return client, server

    def settle(self, version: int) -> None:
        """Packets keep their order, so whatever the hub has sent before has arrived or was dropped."""
        assert self.machine.lets_in(HUB[version]) == [HUB[version]]

    def opens(self, version: int, port: int, caller: Machine | None = None, source_port: int = 0) -> bool:
        client, listener = self.begin(version, port, caller, source_port)
        with client, listener:
            listener.setblocking(False)
            for _ in range(3):
                self.settle(version)
            with contextlib.suppress(BlockingIOError):
                listener.accept()[0].close()
                return True
        return False

    def cuts(self, sender: socket.socket, receiver: socket.socket) -> bool:
        sender.send(b"x")
        self.settle(4 if sender.family == socket.AF_INET else 6)
        receiver.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            return not receiver.recv(64)
        return True

    def datagrams(self, version: int) -> Pair:
        """The wall has asked; the first socket can answer."""
        server = socket.socket(FAMILIES[version], socket.SOCK_DGRAM)
        server.bind((LISTED[version], 0))
        server.settimeout(WATCHDOG_S)
        with self.machine.entered():
            client = socket.socket(FAMILIES[version], socket.SOCK_DGRAM)
        client.sendto(b"?", server.getsockname())
        server.connect(server.recvfrom(64)[1])
        return server, client


def new_hosts_keep_replies_and_open_sessions(wall: Wall) -> None:
    """The connections are older than the rules, and so than connection tracking."""
    assert wall.opens(4, SSH) and wall.opens(6, OTHER, wall.machine)
    before = {(version, port): wall.connect(version, port) for version in LISTED for port in (SSH, OTHER_SSH, WEB)}
    wall.restart("--spare", f"replies,ssh,ssh:{OTHER_SSH}")
    for (version, port), (client, server) in before.items():
        # The service speaks first, so that tracking takes it for the one who has connected.
        assert carries(server, client)
        assert wall.cuts(client, server) if port == WEB else carries(client, server), (version, port)
    for version in LISTED:
        assert not wall.opens(version, SSH) and not wall.opens(version, 61001, source_port=443)
        client, server = wall.connect(version, 443, wall.machine)
        assert carries(server, client) and carries(*wall.datagrams(version))


def what_lies_behind_the_host_gets_its_replies(wall: Wall, inside: Machine) -> None:
    wall.machine.run("ip", "address", "add", f"{GATEWAY}/24", "dev", "eth0")
    wall.machine.run("sysctl", "-w", "net.ipv4.ip_forward=1", "net.ipv4.conf.all.send_redirects=0")
    inside.run("sysctl", "-w", "net.ipv4.conf.all.accept_redirects=0", "net.ipv4.conf.eth0.accept_redirects=0")
    inside.run("ip", "-batch", "-", text=f"address add {INSIDE}/24 dev eth0\nroute add {LISTED[4]} via {GATEWAY}")
    network.call("ip", "route", "add", INSIDE, "via", wall.machine.addresses[4])
    wall.connect(4, 444, inside)
    with inside.entered():
        door = socket.socket(type=socket.SOCK_DGRAM)
    door.bind((INSIDE, 53))
    door.settimeout(WATCHDOG_S)
    for sender in (LISTED[4], HUB[4]):
        with socket.socket(type=socket.SOCK_DGRAM) as knock:
            knock.bind((sender, 0))
            knock.sendto(sender.encode(), (INSIDE, 53))
    assert door.recv(64).decode() == HUB[4], "what nobody has asked for is not forwarded"
    rules = "table ip nat { chain out { type nat hook postrouting priority srcnat; masquerade; }; }"
    wall.machine.run("nft", "-f", "-", text=rules)
    wall.connect(4, 445, inside, source_port=2000)


def old_hosts_spare_only_their_member(wall: Wall) -> None:
    for version, host in ((4, LISTED[4]), (6, f"[{LISTED[6]}]")):
        wall.restart("--own", first_source=f"https://{host}:{MEMBER}")
        assert "ct " not in wall.machine.run("nft", "list", "ruleset")
        wall.connect(version, MEMBER, wall.machine)
        assert not wall.opens(version, OTHER, wall.machine)
        assert not wall.opens(10 - version, MEMBER, wall.machine), "only the member's address is spared"
        assert not wall.opens(version, 61002, source_port=MEMBER) and wall.cuts(*wall.datagrams(version))


def a_members_machine_hears_everybody_on_its_ports(wall: Wall) -> None:
    wall.restart("--spare-port", f"{PARTNER},{MEMBER}", "--metrics", "127.0.0.1:9101")
    for version in LISTED:
        wall.connect(version, PARTNER)
        wall.connect(version, MEMBER)
        wall.connect(version, PARTNER, wall.machine)
        assert not wall.opens(version, OTHER) and not wall.opens(version, OTHER, wall.machine)


def drops_are_counted_across_repairs(wall: Wall) -> None:
    def metric(name: str) -> int:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with wall.machine.entered(), opener.open("http://127.0.0.1:9101/") as page:
            return int(re.findall(rf"^credimus_follow_{name}{{.*}} (\d+)", page.read().decode(), re.M)[0])

    wall.machine.lets_in(*[LISTED[4]] * 50)
    before = wall.dropped()
    assert before >= 50
    wall.site.wait_until(lambda: metric("dropped_packets_total") >= before, "the drops are counted")
    wall.machine.run("nft", "add table inet credimus_threats { flags dormant; }")
    wall.machine.await_verdicts(LISTED.values())
    wall.machine.lets_in(*[LISTED[6]] * 10)
    wall.site.wait_until(lambda: metric("dropped_packets_total") >= before + 10, "the count goes on")
    assert metric("repairs_total") == 1 and metric("dropped_packets_total") < 2 * before + 10


def it_refuses_by_name(wall: Machine) -> None:
    for words, options in (
        ("--spare takes", ("--nftables", "--spare", "replies,")),
        ("--spare takes", ("--nftables", "--spare", "ssh:65536")),
        ("--spare-port takes", ("--nftables", "--spare-port", ",".join(map(str, range(1, 26))))),
        ("--ports takes", ("--nftables", "--ports", "22,65536")),
        ("--ports takes", ("--nftables", "--ports", "30-22")),
        ("needs --nftables", ("--nftables-table", "filter", "--observe")),
        ("needs --nftables", ("--nftables-table", "filter", "--spare", "ssh")),
        ("needs --nftables", ("--nftables-table", "filter", "--spare-port", "22")),
    ):
        command = network.inside(wall.number, *wall.following(*options))
        done = subprocess.run(command, capture_output=True, text=True, timeout=WATCHDOG_S)
        assert done.returncode == 2 and words in done.stderr, done


def main() -> None:
    network.enter()
    with Site(2) as site:
        wall = Wall(site)
        network.call("ip", "address", "add", LISTED[4], "dev", "hub")
        network.call("ip", "address", "add", LISTED[6], "dev", "hub", "nodad", "preferred_lft", "0")
        site.tell(LISTED[4], "2001:db8::/64")
        new_hosts_keep_replies_and_open_sessions(wall)
        what_lies_behind_the_host_gets_its_replies(wall, site.machines[1])
        old_hosts_spare_only_their_member(wall)
        a_members_machine_hears_everybody_on_its_ports(wall)
        drops_are_counted_across_repairs(wall)
        it_refuses_by_name(site.machines[1])


main()
