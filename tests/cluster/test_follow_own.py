"""A member's own list, and `credimus follow --own`: joining others never blocks less.
`test_follow_own.py SEED STORY` runs one story."""

import ipaddress
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, Member, Refused, dice
from following import TOPIC, Follower, Handler, Server, certificate, entries, relay, source, tell
from hosts import Host
from small import admit, restart

CHANCE = dice()
NAMES = ["a.example.com", "b.a.example.com", "c.b.a.example.com", "d.a.example.com"]
OTHERS = [
    "198.51.100.0/24",
    "198.51.100.0/28",
    "198.51.100.7",
    "198.51.100.99",
    "2001:db8::/48",
    "2001:db8::/64",
    "http://b.a.example.com/x",
    "https://b.a.example.com/x",
    "https://e.a.example.com/y",
    "d41d8cd98f00b204e9800998ecf8427e",
]


class OwnList:
    """A copy that is kept by the route alone."""

    def __init__(self, member: Member) -> None:
        self.member, self.position = member, 0
        self.lines: dict[bytes, bytes] = {}

    def read(self) -> set[bytes]:
        *lines, end = self.member.get(f"/{TOPIC}/own?since={self.position}").splitlines()
        assert lines[5] == b"since %d" % self.position, lines[5]
        for line in lines[6:]:
            self.lines[line.split(b" ", 1)[1].split(b"\t")[0]] = line
        self.position = int(end.split()[1])
        return {line for line in self.lines.values() if line.startswith(b"entry ")}


def alone_the_own_list_is_the_list() -> None:
    with Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        host, copy, seen = Host(member, "mail"), OwnList(member), set()
        # The doubt above leaves the last listing too weak, but cuts no hole for it.
        for subject, seer, llr in (("example.org", "a", -1), ("x.example.org", "b", 3), ("y.x.example.org", "b", 1.4)):
            report = {"topic": "threats", "subject": subject, "observation": seer}
            member.tell_lines([report | {"reach": "and-below", "llr": llr}], "final")
        for turn in range(60):
            subject = CHANCE.choice(NAMES + OTHERS)
            report = {"topic": "threats", "subject": subject, "observation": CHANCE.choice("ab")}
            reach = {"reach": CHANCE.choice(["itself", "and-below", "only-below"])} if subject in NAMES else {}
            member.tell_lines([report | reach | {"llr": CHANCE.choice([-3, -1, 0, 0.3, 1.4, 3, 3])}], "final")
            if turn % 5 == 1:
                member.post("/v1/retract?ack=final", report)
            if turn % 10 == 2:
                host.post(CHANCE.choice(NAMES + OTHERS))
            if turn % 25 == 24:
                member.post("/v1/hosts/mail/retract", "")
            cluster.wait_until(
                lambda: copy.read() == set(entries(certificate(member))), f"they agree in turn {turn}"
            )
            seen |= copy.read()
        assert len(seen) > 10
        tell([member], [f"11.0.{i >> 8}.{i & 255}" for i in range(9000)])  # several portions
        restart(cluster, member)
        assert b"\nsince 0\n" in member.get(f"/{TOPIC}/own?since={copy.position}")
        cluster.wait_until(lambda: OwnList(member).read() == set(entries(certificate(member))), "they agree")


def blocks(follower: Follower, address: str) -> bool:
    lines = follower.listed() if follower.output.exists() else []
    return any(ipaddress.ip_address(address) in ipaddress.ip_network(line) for line in lines)


def a_group_grows_and_halts() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower:
        founder = cluster.members[0]
        host, history = Host(founder, "mail", role="report,own"), follower.directory / "out/history"
        words = (f"{host.url},{host.token_file}", "--own", "-o", str(follower.output), "--publish", str(follower.www))

        def await_blocked(*addresses: str, is_blocked: bool = True) -> None:
            cluster.wait_until(
                lambda: all(blocks(follower, a) == is_blocked for a in addresses), f"{addresses}: {is_blocked}"
            )

        host.post("192.0.2.1\n192.0.2.2")
        tell([founder], ["198.51.100.0/24"])
        follower.start(*words, "--hook", f'echo $(cat "$LIST") >> {history}')
        await_blocked("192.0.2.1", "198.51.100.9")
        before = len(history.read_text().splitlines()) if history.exists() else 0

        others = [admit(cluster, [founder])]
        others.append(admit(cluster, [founder, *others]))
        tell(others, ["192.0.2.1", "198.51.100.9"], llr=-3)
        tell(others, ["203.0.113.0/24"])
        cluster.run("unblock", founder.directory, "192.0.2.2")
        tell([founder], ["203.0.113.0/25", "198.51.100.5"], llr=0)
        await_blocked("203.0.113.5")
        await_blocked("192.0.2.2", "198.51.100.5", is_blocked=False)
        assert not any(
            b"192.0.2.1\t0\t1\tdecided" in line or b"198.51.100.0/24" in line for line in entries(certificate(founder))
        )

        tell(others[:1], ["192.0.2.9"])
        tell([founder], ["192.0.2.8"])
        await_blocked("192.0.2.8")
        tell(others[:1], ["192.0.2.7"])
        tell([founder], ["192.0.2.7"], llr=0)
        theirs = {
            line.split(b"\t")[0][6:] for line in OwnList(others[0]).read() if b"decided" in line and b"by=1" in line
        }
        assert theirs == {b"192.0.2.7", b"192.0.2.9", b"203.0.113.0/24"} and not blocks(follower, "192.0.2.9"), theirs

        others[1].kill()
        host.post("192.0.2.3")
        host.post("192.0.2.4", "?for=3")
        await_blocked("192.0.2.3", "192.0.2.4")
        await_blocked("192.0.2.4", is_blocked=False)
        founder.kill(signal.SIGTERM)
        founder.start()
        cluster.wait_until(lambda: cluster.answers(founder), "it is back")
        host.post("192.0.2.5\n192.0.2.6")
        await_blocked("192.0.2.5", "192.0.2.6", "192.0.2.3", "198.51.100.9")
        (follower.directory / "ours").write_text("192.0.2.6\n")
        cluster.run("allow", founder.directory, str(follower.directory / "ours"))
        await_blocked("192.0.2.6", is_blocked=False)
        for line in history.read_text().splitlines()[before:]:
            assert " 192.0.2.1 " in line and (" 198.51.100.0/24" in line or " 198.51.100.8/29" in line), line
        assert follower.metric("trouble") == 0
        for file in (*follower.www.rglob("*"), follower.state / "list.cert", follower.state / "changes"):
            assert file.is_dir() or b"192.0.2.3" not in file.read_bytes(), file

        founder.kill(signal.SIGTERM)
        follower.stop(signal.SIGKILL)
        follower.output.unlink()
        follower.start(*words)
        await_blocked("192.0.2.1", "192.0.2.5", "203.0.113.5")
        cluster.wait_until(lambda: follower.metric("trouble", "own") == 1, "the member is missed")
        assert follower.metric("own_entries") >= 5 and follower.metric("own_age_seconds") < 600
        follower.stop()
        os.utime(follower.state / "own", (0, time.time() - 8 * 86400))
        assert "has been silent" in follower.once(*words[:2], expect=1)
        assert blocks(follower, "203.0.113.5") and not blocks(follower, "192.0.2.1")


def only_its_own_hosts_get_it_and_only_good_answers_count() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower, Server() as server:
        member = cluster.members[0]
        member.configure(public_lists=["threats"])
        member.reload('"public_lists" in config.json has changed')
        tell([member], ["192.0.2.1"])
        for name, role, *options in (
            ("a", "list"),
            ("b", "report"),
            ("c", "report,list"),
            ("d", "own", "--topics", "other"),
        ):
            try:
                member.request("GET", f"/{TOPIC}/own", token=Host(member, name, *options, role=role).token)
                raise AssertionError(role)
            except Refused as refused:
                assert refused.code == 403, refused
        assert "needs own" in follower.once(
            f"http://{member.config['api']},{cluster.directory}/a.token", "--own", expect=1
        )
        follower.once(source(member), "--own")
        proxied = subprocess.run(
            [cluster.binary, *follower.line(server.url, "--own", "--once")],
            text=True,
            capture_output=True,
            env=os.environ | {"CREDIMUS_PROXY": server.url},
            check=False,
        )
        assert proxied.returncode == 2 and "use https://" in proxied.stderr and server.paths == [], proxied

        good = member.get(f"/{TOPIC}/own").replace(b"192.0.2.1", b"192.0.2.2")
        answer = [good]

        def serve(request: Handler) -> None:
            request.send_file(*((answer[0], 200) if "/own" in request.path else relay(member, request)))

        server.answer = serve
        follower.once(server.url, "--own")
        bad = good.replace(b"192.0.2.2", b"192.0.2.3")
        chain = bad.split(b"\n")[1]
        for answer[0], why in (
            (bad[:-1], "damaged"),
            (bad + bad, "damaged"),
            (bad.replace(b"decided", b"maybe"), "damaged"),
            (bad.replace(b"threats", b"other"), "another topic"),
            (bad.replace(chain, b"chain " + b"A" * 43 + b"="), "another group"),
            (bad.replace(b"since 0", b"since 5"), "does not begin"),
        ):
            assert why in follower.once(server.url, "--own", expect=1), why
            assert follower.listed() == ["192.0.2.1", "192.0.2.2"]

        # A host that has no list of the group's, and whose member then falls silent.
        with Follower(cluster, "new") as new:
            server.answer = lambda request: request.send_file(good, 200 if "/own" in request.path else 503)
            new.start(server.url, "--own", "-o", str(new.output), "--max-age", "1s", "--expire", "1s")
            cluster.wait_until(lambda: blocks(new, "192.0.2.2"), "it blocks")
            assert "(group " in new.output.read_text()
            server.answer = lambda request: request.send_file(b"", 503)
            new.await_listed("192.0.2.2", False)

        with open(follower.state / "own", "ab") as file:
            file.write(bad[:-9])
        assert "breaks off" in follower.once(server.url, "--own", expect=1) and "192.0.2.2" in follower.listed()
        follower.once(source(member))
        assert follower.listed() == ["192.0.2.1"]


STORIES: list[Callable[[], None]] = [
    alone_the_own_list_is_the_list,
    a_group_grows_and_halts,
    only_its_own_hosts_get_it_and_only_good_answers_count,
]

if __name__ == "__main__":
    with ThreadPoolExecutor(len(STORIES)) as pool:  # they mostly wait
        for story in [pool.submit(story) for story in STORIES if sys.argv[2:] in ([], [story.__name__])]:
            story.result()
