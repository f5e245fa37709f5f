"""Types the commands of docs/start/deploy.md on five hosts, and then sees whose packets the firewall drops.

usage: deploy.py PAGE      (by try-deploy, as root, in a root that has the package)

A host is a network namespace with its own /srv, /var/lib and /etc/credimus. What is saved in /srv reaches all.
systemd does not run here, so `systemctl` is played by `Host.systemctl`: it starts what the installed units name, with
their user, environment, umask and capabilities, but not the rest of their sandbox. Timers never fire.
"""

import functools
import http.server
import json
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("cluster", "docs")]
import network
import pages
from cluster import Cluster

LISTS = {
    "alpha": "192.0.2.44\n198.51.100.77\n203.0.113.9\n",
    "beta": "198.51.100.77\n203.0.113.9\n",
    "gamma": "192.0.2.44\n198.51.100.77\n203.0.113.9\n",
    "delta": "192.0.2.91\n",
}
NAMES = [*LISTS, "firewall"]
HUB = f"{network.SUBNET}.254"
OWN_FOLDERS = ("/srv", "/var/lib", "/etc/credimus")


def settings(text: str) -> dict[str, str]:
    """Of a unit or an environment file. The last of a name counts."""
    return {name: value for name, _, value in re.findall(r"""^(\w+)=(["']?)(.*)\2$""", text, re.M)}


class Host:
    def __init__(self, work: Path, name: str) -> None:
        self.name, self.folder = name, work / name
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        self.home.mkdir(parents=True, mode=0o700)
        for path in ("var/lib/credimus", "etc/credimus"):
            (self.folder / path).parent.mkdir(parents=True)
            network.call("cp", "-a", f"/{path}", str(self.folder / path))

    @property
    def home(self) -> Path:
        return self.folder / "srv"

    def command(self, *words: str) -> list[str]:
        mounts = "".join(f"mount --bind {self.folder}{path} {path}; " for path in OWN_FOLDERS)
        enter = ("unshare", "--mount", "sh", "-ec", mounts + 'cd /srv; exec "$@"', "sh")
        return network.inside(NAMES.index(self.name), *enter, *words)

    def type(self, block: str, pasted: str = "") -> str:
        said = ""
        for part in re.split(r"^(systemctl .*)\n", block, flags=re.M):
            if part.startswith("systemctl "):
                self.systemctl(*part.split()[1:])
            else:
                command = self.command("sh", "-ec", part)
                done = subprocess.run(command, input=pasted, capture_output=True, text=True, check=False)
                assert done.returncode == 0, f"{self.name}# {part}{done.stdout}{done.stderr}"
                said += done.stdout
        return said

    def service(self, name: str) -> tuple[str, list[str]]:
        """Its type and its command."""
        template, instance = name.split("@")
        text = Path(f"/lib/systemd/system/{template}@.service").read_text()
        unit = settings(text.replace("%i", instance).replace("%S", "/var/lib"))
        environment = {"PATH": "/usr/sbin:/usr/bin", **settings(unit.get("Environment", ""))}
        file = Path(f"{self.folder}{unit['EnvironmentFile'].lstrip('-')}")
        if file.exists() or not unit["EnvironmentFile"].startswith("-"):
            environment |= settings(file.read_text())
        words = re.sub(r"\$(\w+)", lambda name: environment.get(name[1], ""), unit["ExecStart"])
        kept = "".join(f",+{each.removeprefix('CAP_').lower()}" for each in unit["CapabilityBoundingSet"].split())
        user = unit.get("User", "root")
        setpriv = f"setpriv --reuid {user} --regid {user} --clear-groups --no-new-privs --bounding-set -all{kept}"
        variables = shlex.join(f"{name}={value}" for name, value in environment.items())
        line = f"cd /; umask {unit['UMask']}; exec {setpriv} env -i {variables} {words}"
        return unit["Type"], self.command("sh", "-ec", line)

    def systemctl(self, verb: str, *words: str) -> None:
        name = words[-1]
        if verb == "stop":
            self.services[name].terminate()
            assert self.services.pop(name).wait(60) == 0
        elif name.endswith(".timer"):
            assert Path("/lib/systemd/system", re.sub(r"@\w+", "@", name)).exists(), name
        else:
            assert (verb, *words[:-1]) in (("start",), ("enable", "--now")), (verb, words)
            kind, command = self.service(name)
            if kind == "oneshot":
                network.call(*command)
                return
            log = self.folder / "journal"
            with log.open("wb") as journal:
                self.services[name] = subprocess.Popen(command, stdout=journal, stderr=journal)
            Cluster.wait_until(lambda: " is up: " in log.read_text() or self.services[name].poll(), f"{name} starts")
            assert self.services[name].poll() is None, log.read_text()


def serve_lists(work: Path) -> Path:
    """As https://lists.example, with a certificate that the hosts' system trusts. Returns the folder."""
    folder, certificate, key = work / "lists", str(work / "lists.crt"), str(work / "lists.key")
    folder.mkdir()
    for name, text in LISTS.items():
        (folder / f"{name}.txt").write_text(text)
    request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=lists -addext subjectAltName=DNS:lists.example"
    network.call(*request.split(), "-keyout", key, "-out", certificate)
    network.call("mount", "--bind", certificate, "/etc/ssl/certs/ca-certificates.crt")

    class Files(http.server.SimpleHTTPRequestHandler):
        def send_header(self, keyword: str, value: str) -> None:
            if keyword != "Last-Modified":  # It would hide a change within the same second.
                super().send_header(keyword, value)

    server = http.server.ThreadingHTTPServer((HUB, 443), functools.partial(Files, directory=folder))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return folder


def settle(hosts: list[Host]) -> None:
    """People are slower than the members: all that run are linked, at one certified height, and nothing waits."""
    running = [host for host in hosts if host.services]

    def at_rest() -> bool:
        seen = [json.loads(host.type(f"credimus status /var/lib/credimus/{host.name} --json")) for host in running]
        return (
            len({status[height] for status in seen for height in ("height", "final_height")}) <= 1
            and all(sum(peer["link"] for peer in status["peers"]) == len(running) - 1 for status in seen)
            and all(lane["seq"] == lane["committed_seq"] for status in seen for lane in status["lanes"])
            and not any(status["waiting_items"] or status["recovering"] for status in seen)
        )

    Cluster.wait_until(at_rest, "the members are at rest")


def follow(page: str, hosts: dict[str, Host]) -> None:
    chat = ""
    for block, expected in pages.BLOCKS.findall(page):
        where, commands = block.removeprefix("# on ").split("\n", 1)
        names = list(LISTS) if where == "each host, with its own name" else where.split(", ")
        for name in names:
            said = hosts[name].type(commands.replace("alpha", name) if len(names) > 1 else commands, chat)
            assert not expected or pages.same(expected, said), f"the page says\n{expected}\n{name} prints\n{said}"
            chat += said
            for other in hosts.keys() - {name}:
                shutil.copytree(hosts[name].home, hosts[other].home, dirs_exist_ok=True)
        settle(list(hosts.values()))
        print(f"on {where}: done", flush=True)


def let_in(firewall: Host, sources: list[str]) -> list[str]:
    """Those whose packets arrive. The hub's own comes last, so whatever passes has arrived before it."""
    listen = """if True:
        import socket
        door = socket.socket(type=socket.SOCK_DGRAM)
        door.bind(("", 9))
        print(flush=True)
        while (packet := door.recvfrom(1))[0] != b".":
            print(packet[1][0])"""
    with subprocess.Popen(firewall.command("python3", "-c", listen), stdout=subprocess.PIPE, text=True) as listener:
        listener.stdout.readline()
        for source in (*sources, HUB):
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.bind((source, 0))
                sender.sendto(b"." if source == HUB else b"?", (network.address(NAMES.index("firewall")), 9))
        return listener.communicate(timeout=60)[0].split()


def the_firewall_follows_the_group(hosts: dict[str, Host], lists: Path) -> None:
    firewall, sources = hosts["firewall"], ["192.0.2.44", "192.0.2.91", "198.51.100.77", "203.0.113.9"]
    for source in sources:
        network.call("ip", "address", "add", f"{source}/32", "dev", "hub")
    firewall.type(f"ip route add default via {HUB}")
    assert let_in(firewall, sources) == ["192.0.2.44", "192.0.2.91"]
    firewall.type("nft -f /etc/nftables.conf")
    assert let_in(firewall, sources) == ["192.0.2.44", "192.0.2.91"], "a reload of the rules keeps the list"
    # The next day, beta drops one address and adds another, and the firewall's first member is down.
    hosts["alpha"].systemctl("stop", "credimus@alpha")
    (lists / "beta.txt").write_text("192.0.2.44\n198.51.100.77\n")
    hosts["beta"].systemctl("start", "credimus-feed@daily")
    settle(list(hosts.values()))
    firewall.systemctl("start", "credimus-list@firewall")
    assert let_in(firewall, sources) == ["192.0.2.91", "203.0.113.9"]
    print("deploy: the firewall drops what three members list, and follows their changes")


network.enter()
network.Network(len(NAMES))
with tempfile.TemporaryDirectory() as temporary:
    named = "".join(f"{network.address(i)} {name}.example\n" for i, name in enumerate(NAMES))
    Path(temporary, "hosts").write_text(f"127.0.0.1 localhost\n{HUB} lists.example\n{named}")
    network.call("mount", "--bind", f"{temporary}/hosts", "/etc/hosts")
    served = serve_lists(Path(temporary))
    machines = {name: Host(Path(temporary), name) for name in NAMES}
    follow(Path(sys.argv[1]).read_text(), machines)
    the_firewall_follows_the_group(machines, served)
    for machine in machines.values():
        for service in list(machine.services):
            machine.systemctl("stop", service)
