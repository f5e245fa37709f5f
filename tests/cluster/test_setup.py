"""Set-up by role, without systemd: each machine is a folder for --root, and the test starts what the commands leave
to it. tests/packaging/deploy.py does the same under systemd."""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import pty
import re
import ssl
import subprocess
import tempfile
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path

from cluster import Cluster, free_base_port

BINARY = os.path.abspath(os.environ["CREDIMUS"])
PORTS = iter(range(base := free_base_port(11), base + 11))
RUNNING = contextlib.ExitStack()


def run(*words: object, text: str = "", expect: int = 0, **more: object) -> str:
    done = subprocess.run([BINARY, *map(str, words)], input=text, capture_output=True, text=True, check=False, **more)
    assert done.returncode == expect, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr * (expect != 0)


def line_in(said: str) -> str:
    return re.search(r"^credimus-(host|invitation|answer):\S+$", said, re.M)[0]


def digits_in(said: str) -> str:
    return re.findall(r"\d{5}(?: \d{5}){5}", said)[-1]


def forged(line: str, change: Callable[[bytes], bytes]) -> str:
    """Changed on purpose, with a checksum that fits."""
    prefix, digits = line.split(":")
    fields = change(base64.b64decode(digits)[:-4])
    return f"{prefix}:{base64.b64encode(fields + hashlib.sha256(f'{prefix}:'.encode() + fields).digest()[:4]).decode()}"


class Machine:
    def __init__(self, work: Path, name: str) -> None:
        self.name, self.root = name, Path(tempfile.mkdtemp(dir=work))
        self.directory = self.root / "var/lib/credimus" / name
        self.etc = self.root / "etc/credimus"

    def setup(self, *words: str, **more: object) -> str:
        return run("setup", *words, "--root", self.root, **more)

    def files(self) -> dict[Path, bytes]:
        """But for what a running member writes by itself."""
        lasting = [
            path
            for path in self.root.rglob("*")
            if path.is_file()
            and ("etc" in path.relative_to(self.root).parts or path.suffix in (".json", ".crt") or path.name == "key")
        ]
        return {path: path.read_bytes() for path in lasting}

    def refuses(self, why: str, *words: str, **more: object) -> None:
        before = self.files()
        said = self.setup(*words, **{"expect": 1, **more})
        assert why in said and self.files() == before, said

    def start(self) -> None:
        log = RUNNING.enter_context((self.root / "log").open("w"))
        self.process = RUNNING.enter_context(subprocess.Popen([BINARY, "start", self.directory], stderr=log))
        RUNNING.callback(self.process.kill)
        Cluster.wait_until(lambda: " is up: " in (self.root / "log").read_text() or self.process.poll(), "a start")
        assert self.process.poll() is None, (self.root / "log").read_text()

    def found(self) -> str:
        self.address = f"127.0.0.1:{next(PORTS)}"
        said = self.setup("member", self.address, "--member", self.name)
        assert f"left to you: systemctl enable --now credimus@{self.name}" in said, said
        self.start()
        return line_in(said)

    def join(self, invited: str, *options: str) -> str:
        return self.setup(
            "join", "--address", f"127.0.0.1:{next(PORTS)}", "--fingerprint", digits_in(invited), *options, text=invited
        )

    def admit(self, answered: str) -> str:
        return self.setup("admit", "--fingerprint", digits_in(answered), text=answered)

    def group(self) -> tuple[list[str], list[dict]]:
        seen = json.loads(run("member", "list", self.directory, "--json"))
        return [member["name"] for member in seen["members"]["members"]], seen["proposals"]["proposals"]

    def request(self, token: str, path: str, body: object = None) -> http.client.HTTPResponse:
        api = json.loads((self.directory / "config.json").read_text())["api"].replace("0.0.0.0", "127.0.0.1")
        request = urllib.request.Request(
            f"https://{api}{path}",
            None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {token}"},
        )
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.directory / "tls-ca.crt"))
        return urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request)

    def metrics(self) -> str:
        return self.request((self.directory / "token").read_text().strip(), "/metrics").read().decode()

    def call(self, token: str, path: str, body: object = None) -> int:
        try:
            return self.request(token, path, body).status
        except urllib.error.HTTPError as refusal:
            return refusal.code

    def await_handover(self) -> None:
        """Until the last change is signed, its files have the old roster."""
        epoch = json.loads(run("status", self.directory, "--json"))["epoch"]
        token, path = (self.directory / "token").read_text().strip(), f"/v1/handovers/{epoch - 1}"
        Cluster.wait_until(lambda: self.call(token, path) == 200, "the handover is signed")


def token_in(line: str) -> str:
    return base64.b64decode(line.split(":")[1])[33:65].hex()


def blocked(host: Machine) -> list[str]:
    """By the host's own settings, with a file in place of the firewall."""
    settings = dict(re.findall(r"^(\w+)=(.*)", (host.etc / "lists/nftables.env").read_text(), re.M))
    run(
        "follow",
        settings["MEMBERS"],
        "--genesis",
        settings["GENESIS"],
        *settings["OPTIONS"].replace("--nftables", "").split(),
        "--state",
        host.root / "state",
        "--once",
        "-o",
        host.root / "list",
    )
    return re.findall(r"^[\d.]+", (host.root / "list").read_text(), re.M)


def ban(host: Machine, *addresses: str, expect: int = 0) -> None:
    action = dict(re.findall(r'(\w+)="([^"]*)"', (host.root / "etc/fail2ban/jail.d/credimus.conf").read_text()))
    run(
        "report",
        "--url",
        action["member"],
        "--token",
        action["token"],
        *action["options"].split(),
        "--spool",
        host.root / "spool",
        *addresses,
        expect=expect,
    )


def damaged_lines_change_nothing(machine: Machine, line: str, *words: str) -> None:
    flipped = line[:60] + ("A" if line[60] != "A" else "B") + line[61:]
    for bad in (line[:-4], flipped, line[:40] + "\n" + line[40:]):
        machine.refuses("cut off or was changed. Copy it again", *words, text=bad)
    machine.refuses("copy all of it", *words, text=line[5:])
    machine.refuses("upgrade credimus", *words, text=forged(line, lambda fields: b"\2" + fields[1:]))


def hosts_keep_their_terms(host: Machine) -> None:
    """It was set up with --for 14d."""

    def terms(*options: str) -> tuple[str, str]:
        host.setup("host", *options)
        action = (host.root / "etc/fail2ban/jail.d/credimus.conf").read_text()
        spared = re.findall("--spare (?:untracked-)?(.*)", (host.etc / "lists/nftables.env").read_text())
        return re.findall(r'for="(\w+)"', action)[0], "".join(spared)[:12]

    assert terms() == ("14d", "replies,ssh:")
    settings = host.etc / "lists/nftables.env"  # as 0.9.0 has left such a host
    settings.write_text(re.sub(r" ?--spare [^\s\"']+", "", settings.read_text()))
    assert terms() == ("14d", "")
    assert terms("--for", "auto") == terms() == ("auto", "replies,ssh:")
    assert terms("--for", "2h") == terms() == ("2h", "replies,ssh:")
    host.refuses("at most 14d", "host", "--for", "15d", expect=2)


def hosts_report_and_block(work: Path, alpha: Machine, line: str, foreign: str) -> Machine:
    mail, web = Machine(work, "mail"), Machine(work, "web")
    damaged_lines_change_nothing(mail, line, "host")
    mail.refuses(
        "in another group", "host", forged(line, lambda fields: b"\1" + bytes(32) + fields[33:]), "--name", "mail"
    )
    other_authority = base64.b64decode(foreign.split(":")[1])[:-4]
    mail.refuses(
        "certificate",
        "host",
        "--name",
        "mail",
        text=forged(
            line,
            lambda fields: (
                fields[: fields.rindex(b"127.0.0.1:") + 15]
                + other_authority[other_authority.rindex(b"127.0.0.1:") + 15 :]
            ),
        ),
    )
    mail.refuses(
        "cut off or was changed", "host", text=forged(line, lambda fields: fields.replace(b"127.0.0.1", b'1"\n[x]\n.1'))
    )
    # As under sudo, only the parent knows the session.
    said = subprocess.run(
        [
            "sh",
            "-c",
            'env -u SSH_CONNECTION "$@"; exit',
            "sh",
            BINARY,
            "setup",
            "host",
            "--name",
            "mail",
            "--root",
            mail.root,
        ],
        input=line,
        env=os.environ | {"SSH_CONNECTION": "198.51.100.9 50000 192.0.2.1 22"},
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    assert said.index("allow/setup") < said.index("credimus-follow@"), said
    assert re.search(r"^never blocked on any of your hosts: .*198\.51\.100\.9\b", said, re.M) and "Locked out?" in said
    web.refuses("Choose another --name", "host", line, "--name", "mail")
    web.setup("host", line, "--name", "web")
    tokens = {(host.etc / "host/token").read_text().strip() for host in (mail, web)}
    assert len(tokens | {token_in(line)}) == 3 and (mail.etc / "host/token").stat().st_mode & 0o077 == 0
    assert not any(token_in(line).encode() in text for text in mail.files().values())
    ban(web, "198.51.100.9", expect=1)
    ban(web, "198.51.100.7")
    Cluster.wait_until(lambda: blocked(web) == ["198.51.100.7"], "the list")
    assert blocked(mail) == ["198.51.100.7"]

    # What the line's token, and a host's, can do.
    ticket, body = token_in(line), {"sha256": "ab" * 32}
    assert {alpha.call(token, "/v1/hosts/more", body) for token in tokens} == {403}
    assert alpha.call(ticket, "/v1/status") == alpha.call(ticket, "/v1/topics/threats/sightings", body) == 403
    assert alpha.call(ticket, "/v1/hosts/token", body) == alpha.call(ticket, "/v1/hosts/more", {"sha256": "ab"}) == 400
    assert [alpha.call(ticket, f"/v1/hosts/{name}", body) for name in ("more", "more", "twin")] == [200, 200, 409]
    run("token", "revoke", alpha.directory, "more")
    assert alpha.call(ticket, "/v1/hosts/more", body) == 409

    # A second run, also with a line that works no more.
    key, before = (alpha.directory / "key").read_bytes(), mail.files()
    again = line_in(alpha.setup("member"))
    assert (alpha.directory / "key").read_bytes() == key
    alpha.refuses("is set up at 127.0.0.1", "member", "other.example")
    assert "wrote" not in mail.setup("host", line) and mail.files() == before
    mail.refuses("another group, and was left so", "host", foreign)
    assert "removed" in web.setup("undo", "host") and not web.files()
    assert "nothing was changed" in web.setup("undo", "host")
    web.refuses("run `credimus setup member` at the member", "host", line, "--name", "web")
    run("token", "revoke", alpha.directory, "web")
    web.setup("host", again, "--name", "web")

    # A reinstalled host takes its name back, but never another kind of token's.
    earlier, fresh = (web.etc / "host/token").read_text().strip(), Machine(work, "web")
    fresh.refuses("Choose another --name", "host", again, "--name", "line-for-hosts", "--replace")
    fresh.setup("host", again, "--name", "web", "--replace", "--for", "14d")
    assert alpha.call(earlier, "/v1/token") == 401
    hosts_keep_their_terms(fresh)
    fresh.setup("host", foreign, "--name", "web", "--replace")
    assert blocked(mail) == ["198.51.100.7"]
    return mail


def a_host_goes_on_with_its_member(work: Path) -> None:
    """Into a successor, and to a new name, for which bans have waited."""
    solo, host = Machine(work, "solo"), Machine(work, "host")
    host.setup("host", solo.found(), "--name", "host")
    (host.root / "var/lib/credimus-follow/nftables/state").mkdir(parents=True)
    (host.root / "state").symlink_to("var/lib/credimus-follow/nftables/state")
    (host.root / "var/spool/credimus").mkdir(0o700, parents=True)
    (host.root / "spool").symlink_to("var/spool/credimus")
    ban(host, "198.51.100.1")
    Cluster.wait_until(lambda: "listed" in run("lookup", solo.directory, "198.51.100.1").split(), "a block")
    solo.process.terminate()
    solo.process.wait()
    ban(host, "198.51.100.2")
    run("group", "continue", solo.directory)
    run("tls", "new", solo.directory, "localhost")
    solo.start()
    assert blocked(host) == ["198.51.100.1"]
    assert "clean" not in host.setup("host"), "it needs no line, and keeps its lists"
    assert "now goes to https://localhost:" in host.setup("host", line_in(solo.setup("member")))
    run("report", "--flush", "--spool", host.root / "spool")
    assert blocked(host) == ["198.51.100.1", "198.51.100.2"]


def a_terminal_asks(machine: Machine, answered: str, reply: str, expect: int) -> None:
    ours, theirs = pty.openpty()
    os.write(ours, f"{line_in(answered)}\n{reply}\n".encode())
    done = subprocess.run(
        [BINARY, "setup", "admit", "--root", machine.root], stdin=theirs, capture_output=True, text=True, check=False
    )
    assert done.returncode == expect and digits_in(done.stderr) == digits_in(answered), done
    os.close(ours)
    os.close(theirs)


def bad_invitations_leave_the_group(work: Path, alpha: Machine, other: Machine, line: str) -> None:
    idle = Machine(work, "idle")
    invited = alpha.setup("invite", "idle")
    joining = ("join", "--address", "127.0.0.1")
    assert alpha.call(token_in(line_in(invited)), "/v1/topics/threats/list") == 403
    alpha.refuses("is a member already", "invite", "alpha")
    damaged_lines_change_nothing(idle, line_in(invited), *joining)
    idle.refuses("give it to `credimus setup host`", *joining, line)
    idle.refuses("give it with --fingerprint", *joining, text=invited)
    idle.refuses(
        "fingerprints differ", *joining, "--fingerprint", digits_in(invited), text=other.setup("invite", "idle")
    )
    alpha.refuses("member of another group", "join", text=other.setup("invite", "alpha"))
    idle.refuses(
        "is in use here", "join", "--address", alpha.address, "--fingerprint", digits_in(invited), text=invited
    )
    answered = idle.join(invited)
    assert line_in(idle.setup("join", text=invited)) == line_in(answered)
    damaged_lines_change_nothing(alpha, line_in(answered), "admit")
    other.refuses("from another group", "admit", text=answered)
    swapped = forged(line_in(answered), lambda fields: fields[:33] + bytes(32) + fields[65:])
    alpha.refuses("fingerprints differ", "admit", swapped, "--fingerprint", digits_in(answered))
    a_terminal_asks(alpha, answered, "", 1)
    assert alpha.group() == (["alpha"], [])
    # It never starts.
    a_terminal_asks(alpha, answered, "y", 0)
    assert "If it never starts" in alpha.admit(answered) and alpha.group()[0] == ["alpha"]
    Machine(work, "idle").refuses("this invitation was used", *joining, text=invited)
    assert "withdrawn" in alpha.setup("undo", "admit") and alpha.group() == (["alpha"], [])
    idle.setup("undo", "join")
    assert not idle.directory.exists() and list(idle.root.rglob("key"))
    invited = alpha.setup("invite", "idle")
    alpha.setup("undo", "invite", "idle")
    idle.refuses("ask the member for a new one", *joining, text=invited)


def the_group_grows(work: Path, alpha: Machine) -> None:
    """The fifth needs a place that the group does not have yet, and only three of the four votes."""
    members = [alpha]
    for name in ("beta", "gamma", "delta", "eagle"):
        newcomer, inviter, names = Machine(work, name), members[:3][-1], [member.name for member in members]
        invited = inviter.setup("invite", name)
        answered = newcomer.join(invited, *["--behind-nat"] * (name == "delta"))
        if name == "eagle":
            alpha.refuses("no vote was cast", "admit", "--fingerprint", digits_in(answered), text=answered)
        newcomer.start()
        if name == "beta":
            newcomer.refuses("stop it", "undo", "join")
            twin, late = Machine(work, name).join(invited), Machine(work, "late").join(alpha.setup("invite", "late"))
        for voter in members[:3]:
            assert voter.group()[0] == names
            voter.admit(answered)
        members.append(newcomer)
        Cluster.wait_until(lambda: all(len(member.group()[0]) == len(members) for member in members), f"{name} is in")
        assert "is a member now" in alpha.admit(answered)
        if name == "beta":
            alpha.refuses("its invitation was used twice", "admit", text=twin)
            alpha.refuses("has taken the place of late", "admit", text=late)
            newcomer.directory.with_name("main").symlink_to(name)
            newcomer.refuses("propose MEMBER_DIR remove beta", "undo", "member", "--member", "main")
            newcomer.directory.with_name("main").unlink()
    members[3].refuses("Let another one invite", "invite", "more")
    Machine(work, "host").setup("host", "--name", "host", text=members[3].setup("member"))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, RUNNING:
        work = Path(folder)
        # A user may not be able to reach the build folder, but can run what is open.
        program = RUNNING.enter_context(open(BINARY, "rb")).fileno()
        as_user = (
            {"user": 65534, "executable": f"/proc/self/fd/{program}", "pass_fds": [program]} if os.getuid() == 0 else {}
        )
        for words in (["member", "alpha.example"], ["host"], ["invite", "beta"], ["join"], ["admit"], ["undo", "host"]):
            assert "again as root" in run("setup", *words, expect=1, **as_user)
        alpha, other = Machine(work, "alpha"), Machine(work, "other")
        alpha.refuses("missing: the ADDRESS", "member", expect=2)
        alpha.refuses("credimus setup member ADDRESS", "invite", "beta")
        line, foreign = alpha.found(), other.found()
        mail = hosts_report_and_block(work, alpha, line, foreign)
        bad_invitations_leave_the_group(work, alpha, other, line)
        other.refuses("stop it", "undo", "member")
        other.process.terminate()
        other.process.wait()
        other.setup("undo", "member", "--force")
        a_host_goes_on_with_its_member(work)
        the_group_grows(work, alpha)
        assert blocked(mail) == ["198.51.100.7"], "joining others never blocks less"


if __name__ == "__main__":
    main()
