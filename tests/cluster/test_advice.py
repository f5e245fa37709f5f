"""What set-up, `status` and `why` advise is typed into a shell as it was printed. It must work, and undo no earlier
choice. tests/packaging/scenarios/health.py does so for what needs systemd, and test_jails.py with real fail2ban.

usage: test_advice.py PART
"""

import contextlib
import json
import os
import pickle
import pty
import re
import shlex
import socket
import socketserver
import ssl
import subprocess
import sys
import threading
import urllib.request

import network
from cluster import Cluster
from owners import BINARY, HOTEL, HUB, LISTED, OFFICE, OTHER, RUNNING, Host, Machine, Member, world

GIVEN_UP, TAKEN = "203.0.113.9", "203.0.113.10"
WELL = "^OK: all is well\n$"
JARGON = "follower|genesis|disputed|objects|partner|own list|group|rules|chain|epoch|view|height|certified|threshold"
# Below a root, set-up needs --root, and a backup's unit is the command that it would run.
SHELL = """
credimus() { if [ "$1" = setup ]; then "$0" "$@" --root "$CREDIMUS_ROOT"; else "$0" "$@"; fi; }
systemctl() { "$0" backup "$CREDIMUS_ROOT/var/lib/credimus/${2#credimus-backup@}" "$CREDIMUS_ROOT/b" --all --keep 2; }
"""


def obey(machine: Machine, said: str, pattern: str, before: str = "") -> str:
    advice = re.search(pattern, said, re.M)
    assert advice, (pattern, said)
    words = machine.words("sh", "-ec", SHELL + before + advice[1], BINARY)
    done = subprocess.run(words, input="", capture_output=True, text=True, check=False)
    assert done.returncode == 0, (advice[1], done.stdout, done.stderr)
    return done.stdout


def at_a_terminal(machine: Machine, line: str) -> str:
    ours, theirs = pty.openpty()
    words = machine.words(BINARY, *shlex.split(line), *["--root", machine.root] * line.startswith("setup"))
    said = b""
    with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=theirs) as process:
        os.close(theirs)
        with contextlib.suppress(OSError), open(ours, "rb", buffering=0) as terminal:
            while piece := terminal.read(4096):
                said += piece
    assert process.returncode == 0, said
    return said.decode().replace("\r", "")


def briefly(machine: Machine, line: str) -> str:
    said = at_a_terminal(machine, line)
    print(said)
    assert said.count("\n") <= 15 and not re.search(JARGON, re.sub(r"credimus-host:.*|/\S*", "", said)), said
    return said


class Fail2ban(socketserver.ThreadingUnixStreamServer):
    """Speaks as fail2ban's server does, of the jails that a test gives it."""

    daemon_threads = True
    END = b"<F2B_END_COMMAND>"

    def __init__(self, host: Host, *names: str) -> None:
        self.jails = {name: {"actions": ["nftables", "credimus-setup"], "banip": [], "ignoreip": []} for name in names}
        self.awake = threading.Event()
        self.awake.set()
        sections = "".join(f"[{name}]\nenabled = true\n" for name in names)
        host.write("etc/fail2ban/jail.conf", f"[DEFAULT]\naction = nftables\n{sections}")
        host.write("etc/fail2ban/action.d/credimus.conf", "")
        host.write("etc/fail2ban/fail2ban.conf", f"[Definition]\nsocket = {host.root}/socket\n")
        super().__init__(f"{host.root}/socket", socketserver.BaseRequestHandler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        RUNNING.callback(self.shutdown)

    def answer(self, verb: str, jail: str = "", what: str = "", address: str = "") -> object:
        if verb == "status":
            return [("Number of jail", len(self.jails)), ("Jail list", ", ".join(self.jails))]
        if verb == "set":
            self.jails[jail]["banip"].remove(address)
        return self.jails[jail].get(what, 1)

    def finish_request(self, request: socket.socket, _: object) -> None:
        self.awake.wait()
        with contextlib.suppress(OSError, pickle.UnpicklingError, EOFError):
            request.sendall(pickle.dumps((0, self.answer(*pickle.loads(request.recv(4096))))) + self.END)


def the_page_is_reached_safely(alpha: Member, web: Host) -> None:
    for _ in range(2):
        said = briefly(alpha, "setup member --keep-line")
        token = obey(alpha, said, "paste what this prints: (.*)").split()[0]
    assert "tls-ca" not in said + alpha.run("setup member --keep-line")
    assert f"`ssh -L 8100:127.0.0.1:8100 {HUB}`, open https://localhost:8100/" in said
    tls = ssl.create_default_context(cafile=alpha.directory / "tls-ca.crt")
    tls.check_hostname = False
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
    browser.addheaders = [("Authorization", f"Bearer {token}")]
    for change, verdict in ((web.stop, "WARNING: a host is in trouble"), (web.follow, "OK: all is well")):
        change()
        web.run("setup host --check-in")
        assert json.load(browser.open("https://localhost:8100/v1/health"))["summary"] == verdict
        assert alpha.run("status --check", None).startswith(verdict)


def ports_stay_open(alpha: Member, web: Host) -> None:
    forwarding = "table ip nat { chain in { type nat hook prerouting priority 0; tcp dport 25 dnat to 10.0.0.9; }; }"
    network.call(*network.inside(0, "nft", "-f", "-"), text=forwarding + "\n")
    said = obey(web, web.run("setup host"), r"run this with (\S+ [\d,]+)", "credimus setup host ")
    assert "on all ports except 80, 443, 25" in said and "TCP" not in said and "serves web" not in said, said
    assert "except 80, 443, 25 (TCP)" in at_a_terminal(web, "status")
    web.run("setup host --ports 22,3306")
    web.settings.write_text(web.settings.read_text().replace("ssh:22", "ssh:2222"))
    web.run("setup host --check-in")
    for machine in (web, alpha):
        machine.run("status --check")  # 0.5.0 wrote such settings, and an upgrade sends no message
    obey(web, at_a_terminal(web, "status"), "sshd listens on 2222\n *-> (.*)")
    web.follow()
    assert [web.drops(LISTED, port) for port in (80, 2222, 3306)] == [False, True, True]


def cures_work(alpha: Member, web: Host) -> None:
    said = web.run(f"why {LISTED}")
    assert "through a proxy or CDN" in said, said
    obey(web, said, "To free it on all hosts: (.*)")
    assert not web.drops(LISTED)
    alpha.run("import - --source list --ack final", text=f"{OFFICE}\n")
    Cluster.wait_until(lambda: web.drops(OFFICE), "the import")
    obey(alpha, alpha.run(f"why {OFFICE}"), "To free it on all hosts: (.*)")
    assert not web.drops(OFFICE)
    assert "they let 1 through" in briefly(alpha, "status")
    obey(alpha, alpha.run(f"why {OFFICE}"), "To let it be blocked again: (.*)")
    Cluster.wait_until(lambda: web.drops(OFFICE), "the import counts again")
    obey(web, web.run(f"why {OFFICE}"), "To free it on this host alone: (.*)")
    Cluster.wait_until(lambda: not web.drops(OFFICE), "the host's own allow list")


def typed() -> None:
    with world(1) as work:
        assert "credimus setup member" in Machine(work, "new").run("status", 2)
        assert "credimus-host:" in briefly(Machine(work, "new"), f"setup member {HUB}")
        alpha, web = Member(work), Host(work, "web", 0)
        web.client = HOTEL
        said = briefly(web, f"setup host {alpha.line} --spare-port 80,443")
        obey(alpha, said, "to keep it, run at the member: (.*)")
        web.follow()
        web.run(f"report 2001:db8:f123:4::1 --spool {web.root}/spool")
        assert alpha.hosts()["web"]["last_ban_us"] is None, "set-up's test is no ban"
        web.run(f"report 10.1.2.3 --jail sshd --spool {web.root}/spool")
        alpha.run(f"report {LISTED} " + " ".join(f"203.0.113.{n}" for n in range(9)))
        Cluster.wait_until(lambda: web.drops(LISTED), "the ban")
        assert "this host blocks" in briefly(web, "status") and "hosts: web\n" in briefly(alpha, "status")
        assert "epoch" in at_a_terminal(alpha, "status --verbose")
        the_page_is_reached_safely(alpha, web)
        ports_stay_open(alpha, web)
        cures_work(alpha, web)
        obey(web, web.run("setup host --observe"), "to begin: (.*)")
        assert "--observe" not in web.settings.read_text() and "22,3306,2222" in web.settings.read_text()

        alpha.run(f"backup {alpha.root}/b --all --keep 2")
        alpha.run("token revoke browser")
        alpha.says("OUT OF DATE")
        obey(alpha, alpha.run("status"), r"(systemctl start \S+)\.")
        web.stop()
        web.run("setup host --check-in")
        obey(alpha, alpha.run("status"), "If it is retired: (.*)")
        alpha.says(WELL)
        obey(web, said, "to take it back: (.*)")


def jails_are_asked(web: Host, server: Fail2ban) -> None:
    web.write("etc/fail2ban/jail.local", "[it's $(new)]\nenabled = true\n")
    said = obey(web, web.run("status"), "To leave it out: (.*)")
    assert "as you have chosen: cart, it's $(new)\n" in said, said
    server.jails["sshd"]["actions"].pop()
    assert "sshd runs without the action" in web.run("status --check", 1)
    sshd = server.jails.pop("sshd")
    assert "sshd is enabled, but fail2ban has not started it" in web.run("status --check", 1)
    server.jails["sshd"] = sshd | {"actions": ["credimus-setup"]}
    server.jails["sshd"]["logpath"] = [f"{web.root}/gone.log", f"{web.root}/auth.log"]
    assert f"sshd bans nobody, since it has lost its log file {web.root}/auth.log" in web.run("status --check", 1)
    web.write("auth.log", "")
    assert "log file" not in web.run("status --check", None)
    server.jails["sshd"]["logpath"] = []
    for backend in ("polling", "systemd"):
        web.write("etc/fail2ban/jail.d/log.conf", f"[sshd]\nlogpath = /gone.log\nbackend = {backend}\n")
        assert ("log file /gone.log" in web.run("status --check", None)) == (backend == "polling")
    server.awake.clear()
    assert web.run("status --check", 1).startswith("WARNING: fail2ban does not answer\n")
    server.awake.set()

    server.jails["cart"]["banip"] += [LISTED, "203.0.113.0/24", OTHER]
    assert web.run(f"why {LISTED}").startswith(f"fail2ban itself bans {LISTED} on this host, in the jail cart.")
    said = web.run(f"unban {LISTED}")
    assert "lifted fail2ban's own ban" in said and "not banned" not in said, said
    assert "fail2ban-client set cart unbanip 203.0.113.0/24" in web.run("unban 203.0.113.9", 1)
    assert server.jails["cart"]["banip"] == ["203.0.113.0/24", OTHER]


def the_next_start_is_rehearsed(web: Host) -> None:
    good = web.settings.read_text()
    for old, new, why in (
        ("/token", "/token # alpha", "line 2: a comment needs a line of its own"),
        ("/token", "/token alpha", '"alpha" belongs to no option'),
        ("/token", "/token https://mirror.example,/nowhere", "/nowhere"),
        ("--own", "--own --max-age soon", "--max-age"),
        ("--own", "--own --roster /no/roster", "/no/roster"),
        ("--own", "--own --min-support much", "--min-support"),
        ("genesis.json", "lost.json", "lost.json"),
        ("# Written", "\ufeff# Written", "byte order mark"),
    ):
        web.settings.write_text(good.replace(old, new))
        said = web.run("status --check", 1)
        assert why in said and said.count("\n") == 4, said
    web.settings.write_text(good)
    assert web.run("status --check --bogus", 3).startswith("UNKNOWN: unknown option")


def the_follower_is_not_root(web: Host) -> None:
    home, token = web.root / "var/lib/credimus-follow/nftables", web.root / "etc/credimus/host/token"
    try:
        os.chown(home, 4321, 4321)
    except OSError:
        return  # a user namespace has no second user
    for folder in (web.root, web.root.parent):
        folder.chmod(0o755)
    assert f"may not read {token}" in web.run("status --check", 1)
    os.chown(token, 0, 4321)
    token.chmod(0o640)
    web.run("status --check")
    os.chown(home, 0, 0)


def the_notifier_is_examined(web: Host) -> None:
    notifier = web.write("etc/credimus/notify", "cat\n")
    obey(web, web.run("status --check", 1), "not executable\n *-> (.*)")
    for text in ("cat\n", "#!/bin/sh\r\n", "#!/no/shell\n"):
        notifier.write_text(text)
        assert "names no interpreter" in web.run("status --check", 1)
    notifier.write_text("#! /bin/sh -e\n")
    web.run("status --check")
    web.write("run/systemd/system/any", "")
    assert "enable --now credimus-check.timer" in web.run("status --check", 1)
    web.write("etc/systemd/system/timers.target.wants/credimus-check.timer", "")
    web.run(f"status --notify {notifier}")
    pulse = web.root / "run/credimus-check"
    pulse.write_text(str(int(pulse.read_text()) - 3_600_000))
    assert "systemctl start credimus-check.timer" in web.run("status --check", 1)
    web.run(f"status --notify {notifier}")
    web.run("status --check")
    notifier.unlink()
    web.run(f"status --notify {notifier}")
    obey(web, web.run("status --check", 1), "is gone\n.* any more: (.*)")
    web.run("status --check")


def health() -> None:
    with world(1) as work:
        alpha, web = Member(work), Host(work, "web", 0)
        server = Fail2ban(web, "sshd", "cart")
        web.write("bin/fail2ban-client", "#!/bin/sh\n").chmod(0o755)  # a real one would refuse these jails
        os.environ["PATH"] = f"{web.root}/bin:{os.environ['PATH']}"
        web.join(alpha, "--skip-jails cart")
        jails_are_asked(web, server)
        the_next_start_is_rehearsed(web)
        the_follower_is_not_root(web)
        the_notifier_is_examined(web)


def moved() -> None:
    """A member is restored elsewhere, and its old machine, a host, comes back. Later that gives up its address."""
    with world(1) as work:
        alpha, old, new = Member(work), Host(work, "old", 0), Machine(work, "alpha")
        ip = network.inside(0, "ip", "-batch", "-")
        network.call(*ip, text=f"address add {GIVEN_UP} dev eth0\nroute add {HUB} dev eth0 src {GIVEN_UP}\n")
        network.call("ip", "route", "add", "203.0.113.0/24", "dev", "hub")
        old.join(alpha)
        old.run(f"report {LISTED} --spool {old.root}/spool")
        alpha.says("1 listed", "status")
        alpha.run(f"backup {work}/all.tar --all")
        alpha.stop()
        assert "No backup has /etc/credimus/notify" in new.run(f"setup restore {work}/all.tar")
        alpha.directory.parent.rename(old.root / "var/lib/credimus")
        new.start("start")
        old.says("^CRITICAL: this member was replaced")
        assert "was replaced" in old.run(f"allow --add {LISTED}", 1)
        assert "lifted the ban" in old.run(f"unban {LISTED}") and not old.drops(LISTED)
        obey(old, old.run("status --check", 2), "goes on as a host: (.*)")
        old.says(WELL)

        old.stop()
        network.call(*ip, text=f"address add {TAKEN} dev eth0\nroute change {HUB} dev eth0 src {TAKEN}\n")
        network.call(*ip, text=f"address del {GIVEN_UP}/32 dev eth0\n")
        old.run("setup host")
        old.follow()
        new.says(f"^{TAKEN} .*seen at", "allow --list")
        assert new.run(f"allow --remove {GIVEN_UP}") == f"removed {GIVEN_UP}\n"
        assert "calls from there" in new.run(f"allow --remove {TAKEN}")
        new.run(f"report {GIVEN_UP}")
        old.says("This host drops it", f"why {GIVEN_UP}")


{each.__name__: each for each in (typed, health, moved)}[sys.argv[1]]()
