"""`status`, `lookup` and `why` tell what an owner's hosts block: on the member and on a host, while the group is
halted, and while the member is away. Each machine is a folder for `setup --root`.
`test_blocking.py SEED` repeats a run."""

import contextlib
import ipaddress
import json
import os
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

import skips
from cluster import Cluster, Refused, dice, free_base_port
from hosts import Host

BINARY = os.path.abspath(os.environ["CREDIMUS"])
CHANCE = dice()
JAIL = "<b>$(touch x)';`id`\u202e"
BANNED, NEIGHBOUR, IN_FEED = "198.51.100.7", "2001:db8:7::beef", "203.0.113.77"
# `setup` allows the machine's own address, which can't be banned then. Virtual machines may have one in 192.0.2.0/24.
ELSEWHERE = "198.51.101"


def run(root: Path, *words: object, expect: int = 0, text: str = "") -> str:
    done = subprocess.run(
        [BINARY, *map(str, words)],
        input=text,
        capture_output=True,
        text=True,
        check=False,
        env=os.environ | {"CREDIMUS_ROOT": str(root), "CREDIMUS_SPOOL": str(root / "spool")},
    )
    assert done.returncode == expect, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def says(root: Path, pattern: str, *words: object, expect: int = 0) -> str:
    said = [""]

    def matches() -> bool:
        said[0] = run(root, *words, expect=expect)
        return re.search(pattern, said[0], re.S) is not None

    try:
        Cluster.wait_until(matches, f"{words} say {pattern}")
    except AssertionError:
        print(said[0])
        raise
    return said[0]


def paste(root: Path, said: str, lead: str = "To free it on all hosts: ") -> None:
    """Runs the very command that was printed."""
    program, *words = shlex.split(re.findall(f"{lead}(.*)", said)[0])
    assert program == "credimus", said
    run(root, *words)


class Site:
    """One member, and a host whose follower writes a file in place of the firewall."""

    def __init__(self, work: Path, stack: contextlib.ExitStack) -> None:
        self.stack, self.member, self.host = stack, work / "member", work / "host"
        self.member.mkdir()
        self.host.mkdir()
        address = f"127.0.0.1:{free_base_port(2)}"
        said = run(work, "setup", "member", address, "--member", "alpha", "--root", self.member)
        self.directory = self.member / "var/lib/credimus/alpha"
        self.daemon = self.spawn(self.member, "start", self.directory)
        Cluster.wait_until(lambda: " is up: " in (self.member / "log").read_text(), "a start")
        line = re.findall(r"^credimus-host:\S+$", said, re.M)[0]
        run(work, "setup", "host", "--root", self.host, "--name", "shop7", text=line)
        settings = dict(re.findall(r"^(\w+)=(.*)", (self.host / "etc/credimus/lists/nftables.env").read_text(), re.M))
        self.url, token = settings["MEMBERS"].split(",")
        access = ["--ca", self.host / "etc/credimus/host/member.crt"]
        self.access = ["--url", self.url, "--token", token, *access]
        state = self.host / "var/lib/credimus-follow/nftables/state"
        state.parent.mkdir(parents=True, exist_ok=True)
        self.follower = self.spawn(
            self.host,
            *("follow", settings["MEMBERS"], "--genesis", settings["GENESIS"], "--state", state, "--own", *access),
            *("--allow", self.host / "etc/credimus/allow", "--type", "ip", "-o", self.host / "list"),
        )

    def spawn(self, root: Path, *words: object) -> subprocess.Popen[bytes]:
        log = self.stack.enter_context((root / "log").open("w"))
        process = self.stack.enter_context(subprocess.Popen([BINARY, *map(str, words)], stderr=log))
        self.stack.callback(process.kill)
        return process

    def ban(self, *words: str) -> None:
        run(self.host, "report", *self.access, "--for", "auto", *words)

    def bring(self, name: str, entries: list[str]) -> None:
        (self.member / name).write_text("\n".join(entries) + "\n")
        run(self.member, "import", self.directory, self.member / name, "--source", name, "--ack", "final")

    def enforced(self, addresses: list[str]) -> list[bool]:
        lines = (self.host / "list").read_text().splitlines() if (self.host / "list").exists() else []
        networks = [ipaddress.ip_network(line) for line in lines if line and line[0] != "#"]
        return [any(ipaddress.ip_address(one) in network for network in networks) for one in addresses]


def a_ban_is_explained_on_both_machines_and_lifted_as_told(site: Site) -> None:
    site.ban("--jail", JAIL, BANNED, "2001:db8:7::1")
    for root in (site.member, site.host):
        said = says(root, r"^\S+ is blocked on this member's hosts.*banned by shop7.*in (60|59) min", "why", BANNED)
        assert JAIL[:-1] in said and "\u202e" not in said and f": credimus unban {BANNED}\n" in said, said
        says(root, r"\nhosts block 2 entries of threats.*shop7", "status")
        says(root, r"hosts: blocked; banned by shop7 .* as 2001:db8:7::/64.*\tlift: \S+ unban", "lookup", NEIGHBOUR)
        assert "mistyped" in run(root, "why", "198.51.100.700") and "mistyped" not in said
        assert "hosts: free" in run(root, "lookup", "198.51.100.8")
    says(site.member, rf"^{BANNED}\tlisted\tsupport \d+\tmembers 1\thosts: blocked", "lookup", site.directory, BANNED)
    assert run(site.member, "lookup", site.directory, "192.0.2.1") == run(site.member, "lookup", "192.0.2.1")
    assert "no/such" in run(site.member, "lookup", "no/such", BANNED, expect=1), "a mistyped directory is no subject"
    assert json.loads(run(site.host, "why", BANNED, "--json"))["hosts"]["bans"][0]["step"] == 1
    paste(site.member.parent, run(site.member.parent, "why", *site.access, NEIGHBOUR))
    says(site.host, r"^\S+ is not blocked on this member's hosts.\n", "why", NEIGHBOUR)


def the_owners_word_is_named(site: Site) -> None:
    site.bring("feed", ["203.0.113.0/24"])
    said = says(site.host, r"own list through 203.0.113.0/24, until.*group's list through", "why", IN_FEED)
    assert f"on the member's machine, credimus unblock {IN_FEED}\n" in said, said
    paste(site.member, run(site.member, "unban", IN_FEED, expect=1), "To free it, run: ")
    said = says(site.member, rf"^\S+ is not blocked.*objected to by the member as {IN_FEED}", "why", IN_FEED)
    for root in (site.member, site.host):
        says(root, rf"the member objects:\n +{IN_FEED} until .*credimus unblock --undo ADDRESS", "status")
    paste(site.member, said, "To let it be blocked again: ")
    assert "objects" not in run(site.member, "status")
    assert "write --add 203.0.113.64/28" in run(site.member, "allow", "203.0.113.64/28", expect=1)
    for what, named in (("token", "shop7"), ("source", "feed"), ("member", "epoch 0")):
        assert named in run(site.member, what, "list")
    run(site.member, "allow", "--add", "203.0.113.64/28", "--for", "1d")
    says(site.host, r"not blocked.*allow list as 203.0.113.64/28 \(added by hand\), until", "why", IN_FEED)


def every_answer_is_what_the_follower_enforces(site: Site) -> None:
    def network(bits: int) -> str:
        return str(ipaddress.ip_network((f"{ELSEWHERE}.{CHANCE.randrange(256)}", bits), strict=False))

    site.bring("nested", [network(CHANCE.randrange(26, 33)) for _ in range(8)])
    site.ban(*(network(32)[:-3] for _ in range(8)))
    for _ in range(2):
        run(site.member, "allow", "--add", network(CHANCE.randrange(28, 33)))
        run(site.member, "unblock", network(CHANCE.randrange(28, 33)))
    addresses = [f"{ELSEWHERE}.{i}" for i in range(256)]

    def agrees() -> bool:
        lines = run(site.host, "lookup", "--json", "-", text="\n".join(addresses)).splitlines()
        answers = [json.loads(line) for line in lines]
        told = [[answer[part]["blocked"] for answer in answers] for part in ("hosts", "this_host")]
        return told[0] == told[1] == site.enforced(addresses) and any(told[0])

    Cluster.wait_until(agrees, "the member, the host's state and its file agree")


def a_host_answers_while_its_member_is_away(site: Site) -> None:
    site.daemon.kill()
    site.daemon.wait()
    said = says(site.host, r"^\S+ is blocked on this host.*does not answer", "why", BANNED)
    away = r"^CRITICAL: the member does not answer.*this host blocks (\d+ entries|nothing)"
    says(site.host, away, "status", expect=1)
    subprocess.run(re.findall(r"To free it on this host alone: (.*)", said)[0], shell=True, check=True)
    says(site.host, r"this host: free; on this host's allow list as .*allow/mine", "lookup", BANNED)
    Cluster.wait_until(lambda: site.enforced([BANNED]) == [False], "the follower frees it")
    assert "does not run" not in run(site.host, "status", expect=1)
    site.follower.terminate()
    site.follower.wait()
    assert "its follower does not run" in run(site.host, "status", expect=1)
    run(site.member, "why", BANNED, expect=1)


def a_member_that_is_also_a_host_answers_while_its_daemon_is_down(site: Site) -> None:
    for part in ("etc/credimus/lists", "var/lib/credimus-follow"):
        (site.member / part).parent.mkdir(parents=True, exist_ok=True)
        (site.member / part).symlink_to(site.host / part)
    if skips.can_try("a member of another user", skips.not_root()):
        site.member.parent.chmod(0o755)
        site.host.chmod(0o700)
        subprocess.run(["chown", "-R", "65534:65534", site.directory], check=True)
    said = run(site.member, "why", BANNED)
    assert re.search(r"not blocked on this host.*allow/mine.*does not answer", said, re.S), said
    assert "its follower does not run" in run(site.member, "status", expect=1)


def a_halted_group_hides_nothing_and_bans_are_paged() -> None:
    with Cluster(2, engine="native") as cluster:
        member, path = cluster.members[0], "/v1/topics/threats/bans"
        assert member.get(path)["has_hosts"] is False
        hosts = [Host(member, name, role="report,own") for name in ("mail", "shop")]
        cluster.members[1].kill()
        for host in hosts:
            host.post("".join(f"198.51.{100 + i // 200}.{i % 200}\n" for i in range(350)))
        cluster.wait_until(lambda: member.get(path)["blocked"] == 350, "the own list has them")
        assert "\n\nhosts block 350 entries of threats\n" in cluster.run("status", member.directory)
        said = cluster.run("why", member.directory, BANNED)
        assert said.startswith(f"{BANNED} is blocked") and "by mail" in said and "nobody reports" not in said, said
        seen, cursor = [], ""
        while cursor is not None:
            page = member.request("GET", f"{path}?limit=99" + (cursor and f"&cursor={cursor}"), token=hosts[0].token)
            assert (page["offset"], page["matched"]) == (len(seen), 700)
            seen += [(ban["subject"], ban["host"]) for ban in page["bans"]]
            cursor = page["next"]
        assert len(set(seen)) == len(seen) == 700
        for text, matched in (("MAIL", 350), ("198.51.101.0/25", 256), ("x", 0)):
            assert member.get(f"{path}?text={text}")["matched"] == matched, text
        # With long answers, even a sanitized member reaches its limit of size well before that of time.
        for number in range(8):
            Host(member, f"{number}".rjust(32, "h")).report("--jail", '"' * 64, BANNED)
        try:
            member.request("POST", f"{path}/lookup", f"{BANNED}\n".encode() * 80000, token=hosts[0].token)
            raise AssertionError("a host has got an answer of any length")
        except Refused as error:
            assert "fewer subjects" in str(error), error
        for role in ("report", "report,list"):
            token = Host(member, f"only-{len(role)}", role=role).token_file
            cluster.run("why", "--url", hosts[0].url, "--token", token, BANNED, expect=1)


def main() -> None:
    with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as stack:
        assert "MEMBER_DIR" in run(Path(work), "status", expect=2)
        site = Site(Path(work), stack)
        a_ban_is_explained_on_both_machines_and_lifted_as_told(site)
        the_owners_word_is_named(site)
        every_answer_is_what_the_follower_enforces(site)
        a_host_answers_while_its_member_is_away(site)
        a_member_that_is_also_a_host_answers_while_its_daemon_is_down(site)
    a_halted_group_hides_nothing_and_bans_are_paged()


main()
