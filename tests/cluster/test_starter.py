"""The starter set of public lists, what an invitation says of it, and what the owner is told that it gets. Each machine
is a folder for --root, and the test runs what set-up leaves to systemd. No publisher is asked: the owner's files give
every list and provider another address."""

import configparser
import contextlib
import json
import os
import pty
import re
import shutil
import socket
import ssl
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, free_base_port

BINARY = os.path.abspath(os.environ["CREDIMUS"])
PACKAGING = Path(__file__).resolve().parents[2] / "packaging"
PORTS = iter(range(base := free_base_port(2), base + 2))
RUNNING = contextlib.ExitStack()
# Nothing listens there.
CLOSED = RUNNING.enter_context(socket.socket())
CLOSED.bind(("127.0.0.1", 0))
DOWN = f"https://127.0.0.1:{CLOSED.getsockname()[1]}"
SET = configparser.ConfigParser(interpolation=None)
SET.read_string("[DEFAULT]\n" + (PACKAGING / "public.lists").read_text())
ENABLED = [name for name in SET.sections() if SET[name].getboolean("enabled", True)]
LISTED, COPIED, LONE, COVERED, SHARED, NEW = (f"198.51.100.{n}" for n in (1, 2, 3, 130, 5, 6))
RESOLVER, OWNERS, SIX = "9.9.9.9", "8.8.8.8", "2001:db8:1::7"
LISTS = {
    "blocklist.de": [LISTED, RESOLVER, LONE, COVERED, SIX],
    "cins": [LISTED, RESOLVER, COPIED, SIX],
    "rtbh": [COPIED],
    "spamhaus-drop": ["198.51.100.128/25 ; SBL1"],
}


def run(*words: object, text: str = "", expect: int = 0) -> str:
    done = subprocess.run([BINARY, *map(str, words)], input=text, capture_output=True, text=True, check=False)
    assert done.returncode == expect, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def fingerprint(said: str) -> list[str]:
    return ["--fingerprint", re.findall(r"\d{5}(?: \d{5}){5}", said)[-1]]


class Machine:
    def __init__(self, work: str, name: str) -> None:
        self.root, self.address = Path(work, name), f"127.0.0.1:{next(PORTS)}"
        self.directory, self.feeds = self.root / "var/lib/credimus" / name, self.root / "etc/credimus/feeds"
        self.settings = self.feeds / f"public-{name}.env"
        for folder in (self.feeds, shared := self.root / "usr/share/credimus"):
            folder.mkdir(parents=True)
        shutil.copy(PACKAGING / "public.lists", shared)
        (self.feeds / "public.allow").write_text(
            re.sub(r"(?m)^https://", f"{DOWN}/", (PACKAGING / "public.allow").read_text())
        )
        self.point_at(DOWN)

    def point_at(self, place: object) -> None:
        (self.feeds / "public.lists").write_text("".join(f"[{n}]\nurl = {place}/{n}.txt\n" for n in SET.sections()))

    def setup(self, *words: str, **more: object) -> str:
        return run("setup", *words, "--root", self.root, **more)

    def at_a_terminal(self, reply: str, *words: str) -> str:
        ours, theirs = pty.openpty()
        os.write(ours, reply.encode())
        command = [BINARY, "setup", "member", *words, "--root", self.root]
        subprocess.run(command, stdin=theirs, stdout=theirs, stderr=theirs, check=True, timeout=WATCHDOG_S)
        os.close(theirs)
        said = b""
        with contextlib.suppress(OSError), open(ours, "rb", buffering=0) as terminal:
            while piece := terminal.read(4096):
                said += piece
        return said.decode()

    def start(self) -> None:
        log = RUNNING.enter_context((self.root / "log").open("w"))
        self.process = RUNNING.enter_context(subprocess.Popen([BINARY, "start", self.directory], stderr=log))
        RUNNING.callback(self.process.kill)
        Cluster.wait_until(lambda: " is up: " in (self.root / "log").read_text(), "a start")

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def feed(self, expect: int = 0) -> str:
        settings = dict(re.findall(r"^(\w+)=(.*)", self.settings.read_text(), re.M))
        return run("feed", settings["CREDIMUS_MEMBER"], *settings["CREDIMUS_OPTIONS"].split(), expect=expect)

    def get(self, path: str, token: str = "") -> dict:
        api = json.loads((self.directory / "config.json").read_text())["api"].replace("0.0.0.0", "127.0.0.1")
        token = token or (self.directory / "token").read_text().strip()
        headers = {"Authorization": f"Bearer {token}", "Credimus-Held": "0 0 0"}
        request = urllib.request.Request(f"https://{api}{path}", headers=headers)
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.directory / "tls-ca.crt"))
        try:
            return json.load(urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request))
        except urllib.error.HTTPError as refusal:
            return {"status": refusal.code}

    def token(self, name: str, role: str) -> str:
        token = re.findall("[0-9a-f]{64}", run("token", "add", self.directory, name, "--role", role))[0]
        Cluster.wait_until(lambda: self.get("/v1/token", token).get("name") == name, "the member knows the token")
        return token

    def blocked(self) -> set[str]:
        asked = (LISTED, COPIED, LONE, COVERED, RESOLVER)
        return {one for one in asked if self.get(f"/v1/topics/threats/bans?subject={one}")["subjects"][0]["blocked"]}

    def allowed(self) -> dict[str, dict]:
        return {one["entry"]: one for one in json.loads(run("allow", self.directory, "--list", "--json"))["entries"]}

    def benefit(self) -> list[int]:
        counts = self.get("/v1/topics/threats/bans")["benefit"]
        return [counts[name] for name in ("dropped_packets", "new_bans", "known_first", "by_lists", "by_partners")]


def nothing_is_fetched_unasked(alpha: Machine) -> None:
    assert all({"url", "publisher", "terms", "interval"} <= set(SET[name]) for name in SET.sections())
    assert not any(key.startswith("auth") for name in ENABLED for key in SET[name])
    said = alpha.at_a_terminal("\n", alpha.address, "--member", "alpha", "--verbose")
    assert "[y/N]" in said and all(SET[name]["terms"] in said for name in ENABLED) and "greensnow" not in said, said
    assert "[y/N]" not in alpha.at_a_terminal(""), "it asks only once"
    assert not alpha.settings.exists() and not alpha.allowed()
    assert "nothing was changed" in alpha.setup("undo", "public-lists")


def bad_files_change_nothing(alpha: Machine) -> None:
    for name, text, why in (
        ("public.lists", "[cins]\nintervall = 1h\n", "public.lists:2: unknown setting"),
        ("public.lists", "witnesses = 9\n", "an entry takes 9 lists"),
        ("public.allow", "1.1.1.1\nhttp://127.0.0.1/ranges\n", "public.allow:2: a line has one"),
        ("public.allow", "32.0.0.0/3\n", "would end most blocking"),
        ("mine.env", f"CREDIMUS_MEMBER={alpha.directory}\nCREDIMUS_OPTIONS=--source public\n", "called public already"),
    ):
        path = alpha.feeds / name
        before = path.read_text() if path.exists() else ""
        path.write_text(text)
        assert why in alpha.setup("member", "--public-lists", expect=1) and not alpha.settings.exists()
        path.write_text(before)
    assert not alpha.allowed()


def it_is_turned_on_later(alpha: Machine, folder: Path) -> None:
    run("allow", alpha.directory, "--add", OWNERS)
    said = alpha.setup("member", "--public-lists")
    assert "enable --now credimus-feed@public-alpha.timer" in said and said.split()[-1].startswith("credimus-host:")
    alpha.start()
    assert alpha.feed(expect=1).count("does not count") == len(ENABLED)
    Cluster.wait_until(
        lambda: {bool(one["trouble"]) for one in alpha.allowed().values() if one["origin"] == "url"} == {True},
        "the member has tried each provider",
    )
    for i, name in enumerate(SET.sections()):
        (folder / f"{name}.txt").write_text("\n".join([*LISTS.get(name, []), f"203.0.113.{i + 1}", ""]))
    alpha.point_at(folder)
    before = alpha.allowed()
    assert "wrote" not in alpha.setup("member", "--public-lists") and alpha.allowed() == before
    assert "--for 7d" in (settings := alpha.settings.read_text())
    alpha.settings.write_text(settings.replace("--for 7d", "--for 14d"))
    assert "wrote" not in alpha.setup("member", "--public-lists"), "the time of an earlier release stays"
    alpha.feed()
    Cluster.wait_until(lambda: alpha.blocked() == {LISTED, COVERED}, "two lists block, but no copier, and no resolver")
    assert "a well-known service" in run("why", alpha.directory, RESOLVER)


def it_is_undone(alpha: Machine) -> None:
    alpha.stop()
    assert "start it, and run this again" in alpha.setup("undo", "public-lists", expect=1)
    alpha.start()
    alpha.setup("undo", "public-lists")
    assert not alpha.settings.exists() and list(alpha.allowed()) == [OWNERS]
    assert not any(source["name"] == "public" for source in alpha.get("/v1/sources")["sources"])
    Cluster.wait_until(lambda: not alpha.blocked(), "nothing is blocked")
    alpha.setup("member", "--public-lists")
    alpha.feed()
    Cluster.wait_until(lambda: alpha.blocked() == {LISTED, COVERED}, "it blocks again")


def an_invitation_names_the_set(alpha: Machine, beta: Machine) -> None:
    assert alpha.get("/v1/invitation", alpha.token("firewall", "list")) == {"status": 404}
    invited = alpha.setup("invite", "beta")
    answered = beta.setup("join", "--address", beta.address, *fingerprint(invited), text=invited)
    for said in (invited, answered):
        assert f"what 2 of {len(ENABLED)} lists have: {', '.join(ENABLED)}." in said, said
        assert "takes what 2 of the 2 members report" in said and "one liar could get any address blocked" in said, said
    assert not beta.settings.exists()
    beta.start()
    alpha.setup("admit", *fingerprint(answered), text=answered)
    Cluster.wait_until(lambda: alpha.get("/v1/status")["heads"] == beta.get("/v1/status")["heads"] == 2, "beta is in")
    assert "public-beta.timer" in beta.at_a_terminal("y\n") and RESOLVER in beta.allowed()
    assert "stay on the allow list" in beta.setup("undo", "public-lists") and RESOLVER in beta.allowed()


def the_owner_sees_what_it_gets(alpha: Machine, beta: Machine, host: str) -> None:
    run("report", beta.directory, SHARED, LISTED, "198.51.100.0/24")
    lookup = f"/v1/topics/threats/lookup?subject={SHARED}"
    Cluster.wait_until(lambda: '"beta"' in json.dumps(alpha.get(lookup)), "the partner's report")
    run("report", alpha.directory, LISTED, COVERED, SIX, SHARED, NEW, "2001:db8:f123:4567::1")
    run("report", alpha.directory, LISTED, NEW)
    # The partner reported it only after this ban.
    run("report", beta.directory, LONE)
    Cluster.wait_until(lambda: '"beta"' in json.dumps(alpha.get(lookup.replace(SHARED, LONE))), "a later report")
    run("report", alpha.directory, "-", text=f"{LONE}\t{int(time.time()) - 60}\n")

    def visit(*counts: int) -> None:
        for count in counts:
            with contextlib.suppress(json.JSONDecodeError):
                alpha.get(f"/v1/topics/threats/own?since=0&version=2&dropped={count}", host)

    # A follower without a firewall shares the token; then the first one restarts.
    visit(0, 100, 100, 0, 130, 7)
    assert alpha.benefit() == [137, 6, 4, 3, 2], alpha.benefit()
    assert "benefit" not in alpha.get("/v1/topics/threats/bans", host)
    alpha.stop()
    alpha.start()
    visit(7, 10)
    said = run("status", alpha.directory)
    assert "dropped 140 attempts (packets), and made 6 new bans" in said, said
    assert "others knew 4 of those first: the lists 3, partners 2" in said, said


def main() -> None:
    with tempfile.TemporaryDirectory() as work, RUNNING:
        alpha, beta = Machine(work, "alpha"), Machine(work, "beta")
        nothing_is_fetched_unasked(alpha)
        bad_files_change_nothing(alpha)
        host = re.findall("[0-9a-f]{64}", run("token", "add", alpha.directory, "mail", "--role", "own"))[0]
        it_is_turned_on_later(alpha, Path(work))
        it_is_undone(alpha)
        an_invitation_names_the_set(alpha, beta)
        the_owner_sees_what_it_gets(alpha, beta, host)
        alpha.stop()
        alpha.setup("undo", "member", "--force")
        assert not alpha.settings.exists()


main()
