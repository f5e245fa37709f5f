"""A founder signs a second history after its group has grown. Every consumer meets both: the commands, the timer,
a mirror, the module and, where there is node, the page."""

import base64
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from unittest import TestCase

import credimus
import skips
from cluster import Cluster, Member, free_base_port
from following import Follower, Server, certificate, height, source
from roster import handed_over, in_epoch
from small import admit, ready, report, vote

ROOT = Path(__file__).resolve().parents[2]
TRUE, FORGED = "true.example", "forged.example"
raises = TestCase().assertRaisesRegex


def twin_of(cluster: Cluster, member: Member, number: int) -> Member:
    """Its key, with an empty ledger."""
    folder, port = Path(cluster.directory, f"m{number}"), free_base_port(1)
    folder.mkdir(mode=0o700)
    for name in ("key", "token", "genesis.json"):
        shutil.copy2(Path(member.directory, name), folder)
    here = f"127.0.0.1:{port}"
    config = {"member": 0, "listen": here, "api": f"127.0.0.1:{port + 1000}", "peers": [here, None, None, None]}
    (folder / "config.json").write_text(json.dumps(config))
    cluster.members.append(twin := Member(cluster, number))
    twin.start()
    ready(cluster, twin)
    return twin


class World:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.group, self.genesis = cluster, list(cluster.members), cluster.genesis
        ready(cluster, *self.group)
        report(self.group, TRUE, ack="final")
        self.old = self.write("old.cert", certificate(self.group[0]))
        for _ in range(2):
            self.group.append(admit(cluster, self.group))
        report(self.group, TRUE, "more.example", ack="final")
        self.forger = twin_of(cluster, self.group[0], 9)
        while self.forger.status()["height"] < height(self.group[0]) + 10:
            report([self.forger], FORGED, f"n{self.forger.status()['height']}.example", ack="final")
        self.true = self.write("true.cert", certificate(self.group[1]))
        self.forged = self.write("forged.cert", certificate(self.forger))
        self.trust = self.path("trust.json")
        cluster.run("roster", "save", self.group[1].directory, "--with-genesis", "-o", self.trust)
        file = json.loads(Path(self.trust).read_text())
        self.broken = self.write(
            "broken.json", json.dumps({**file, "handovers": file["handovers"].split("\n", 1)[1]}).encode()
        )
        other = {**file, "genesis": {**file["genesis"], "name": "others"}, "handovers": ""}
        self.foreign = self.write("foreign.json", json.dumps(other).encode())

    def path(self, name: str) -> str:
        return os.path.join(self.cluster.directory, name)

    def write(self, name: str, contents: bytes) -> str:
        Path(self.path(name)).write_bytes(contents)
        return self.path(name)

    def verify(self, file: str, trust: str, *more: str, expect: int = 0) -> str:
        said: str = self.cluster.run("verify", file, "--genesis", trust, *more, expect=expect)
        return said

    def convicts_founder(self, proof: bytes | None) -> None:
        assert proof is not None
        said = self.cluster.run("proof", "verify", self.write("proof", proof), "--genesis", self.trust, "--json")
        assert [one["name"] for one in json.loads(said)["members"]] == ["m0"], said

    def follower(self, name: str, trust: str) -> Follower:
        follower = Follower(self.cluster, name)
        follower.genesis = trust
        return follower


def the_command(w: World) -> None:
    assert json.loads(w.verify(w.forged, w.genesis, "--json"))["founder_alone"]
    assert "founder_alone" not in json.loads(w.verify(w.true, w.trust, "--json"))
    assert "two histories" in w.verify(w.forged, w.trust, expect=1)
    assert "older than the roster" in w.verify(w.old, w.trust, expect=1)
    assert "another group" in w.verify(w.true, w.foreign, expect=1)
    assert "does not follow from its genesis" in w.verify(w.true, w.broken, expect=2)
    assert "epoch 2" in w.cluster.run("roster", "check", w.trust, "--genesis", w.genesis)
    w.cluster.run("group", "save", w.group[0].directory, group := w.path("group.json"))
    w.verify(w.old, group)
    assert "two histories" in w.verify(w.forged, group, expect=1)

    remember = "--remember", w.path("history")
    w.verify(w.old, w.genesis, *remember)
    w.verify(w.true, w.genesis, *remember)
    assert "older than the roster" in w.verify(w.old, w.genesis, *remember, expect=1)
    assert not Path(w.path("history.fork")).exists()
    w.verify(w.forged, w.genesis, *remember, expect=1)
    w.convicts_founder(Path(w.path("history.fork")).read_bytes())
    assert "no history" in w.verify(w.true, w.genesis, "--remember", w.old, expect=2)


def nobody_is_framed(w: World) -> None:
    head, _ = Path(w.path("history.fork")).read_bytes().split(b"note ")
    honest = Path(w.old).read_bytes().split(b"\n\n", 1)[1]
    later = Path(w.true).read_bytes().split(b"\n\n", 1)[1]
    for note in (honest, later, honest.replace(b"\nheight ", b"\nheight 9"), b"x"):
        proof = w.write("proof", head + b"note " + base64.b64encode(note) + b"\n")
        assert "proves nothing" in w.cluster.run("proof", "verify", proof, "--genesis", w.trust, expect=1)
    text, signatures = later.split(b"\n\n")
    line = b"note " + base64.b64encode(text + b"\n\n" + b"".join(signatures.splitlines(True)[::-1])) + b"\n"
    shared = json.loads(Path(w.trust).read_text())["handovers"].encode()
    proof = w.write("proof", b"credimus/fork/1\nfirst-epoch 0\n" + shared + 2 * line)
    assert "proves nothing" in w.cluster.run("proof", "verify", proof, "--genesis", w.trust, expect=1)


def a_new_follower(w: World) -> None:
    forger, one, two = map(source, (w.forger, *w.group[1:]))
    for name, trust, sources in (("most", w.genesis, (forger, one, two)), ("told", w.trust, (forger, one))):
        follower = w.follower(name, trust)
        assert "two histories" in follower.once(*sources, "--interval", "60", expect=1)
        assert TRUE in follower.listed() and FORGED not in follower.listed()
        w.convicts_founder((follower.state / "history.fork").read_bytes())
    torn = w.follower("torn", w.genesis)
    assert "neither is taken" in torn.once(forger, one, "--interval", "60", expect=1)
    assert not torn.output.exists()


def a_follower_remembers(w: World) -> None:
    with (
        w.follower("long", w.genesis) as follower,
        Server(answer=lambda r: r.send_file(Path(w.old).read_bytes())) as old,
    ):
        follower.once(source(w.group[1]))
        good = follower.listed()
        assert "older than the roster" in follower.once(old.url, expect=1)
        for follower.genesis, status, words in ((w.foreign, 1, "another group"), (w.broken, 2, "does not follow")):
            assert words in follower.once(source(w.group[1]), expect=status)
        follower.genesis = w.genesis
        follower.start(source(w.forger), source(w.group[1]))
        w.cluster.wait_until(lambda: follower.metric("trouble", "history") == 1, "the alarm is raised")
        follower.stop()
        follower.once(source(w.group[1]), expect=1)
        (follower.state / "history.fork").unlink()
        follower.once(source(w.group[1]))
        (follower.state / "list.cert").unlink()
        assert "another history" in follower.once(source(w.forger), expect=1)
        assert follower.listed() == good

        behind = w.follower("behind", w.genesis)
        behind.once(old.url)
        behind.genesis = w.trust
        behind.output.unlink()
        behind.once(old.url, expect=1)
        assert behind.listed() == [TRUE], "a newer trust file leaves the last good list in force"
        behind.once(source(w.group[1]), "--publish", str(behind.www))
        with Server(behind.www) as mirror:
            w.follower("below", w.genesis).once(mirror.url)


def a_deceived_follower_is_cured(w: World) -> None:
    follower = w.follower("deceived", w.genesis)
    follower.once(source(w.forger))
    said = follower.once(source(w.group[1]), expect=1)
    assert "founder's key alone" in said and "two histories" in said, said
    follower.genesis = w.trust
    follower.once(source(w.group[1]), expect=1)
    assert TRUE in follower.listed() and FORGED not in follower.listed()


def the_timer(w: World) -> None:
    def run(name: str, trust: str, *members: Member) -> tuple[int, bool | None]:
        settings = {
            "CREDIMUS": w.cluster.binary,
            "MEMBERS": " ".join(map(source, members)),
            "GENESIS": trust,
            "LOAD": ":",
        }
        done = subprocess.run([ROOT / "packaging/update-list", w.path(name)], env=os.environ | settings, check=False)
        file = Path(w.path(name), "list")
        return done.returncode, TRUE in file.read_text() if file.exists() else None

    assert run("timer-torn", w.genesis, w.forger, w.group[1]) == (1, None)
    assert run("timer-torn", w.trust, w.forger, w.group[1]) == (1, True)
    assert run("timer", w.genesis, *w.group) == (0, True)
    assert run("timer", w.foreign, *w.group) == (1, True)
    assert run("timer", w.genesis, w.forger) == (1, True)
    w.convicts_founder(Path(w.path("timer"), "history.fork").read_bytes())
    os.remove(w.path("timer/history"))
    assert run("timer", w.genesis, w.forger) == (1, True)


def the_module(w: World) -> None:
    assert credimus.verify_list(w.forged, w.genesis).founder_alone
    assert not credimus.verify_list(w.true, w.trust).founder_alone
    credimus.verify_list(w.old, w.path("group.json"))
    credimus.verify_list(w.true, credimus.Trust(w.genesis, remember=w.path("kept")))
    assert Path(w.path("kept")).read_bytes() == Path(w.path("history")).read_bytes()
    for trust in (w.trust, credimus.Trust(w.genesis, remember=w.path("kept"))):
        with raises(credimus.TwoHistories, "two histories") as caught:
            credimus.verify_blocklist(w.forged, trust)
        w.convicts_founder(caught.exception.proof)
        with raises(credimus.InvalidCertificate, "older than the roster"):
            credimus.verify_list(w.old, trust)
    with raises(ValueError, "does not follow"):
        credimus.Trust(w.broken)
    with raises(credimus.InvalidCertificate, "another group"):
        credimus.verify_list(w.true, w.foreign)
    members = [credimus.Member(member.directory) for member in (w.forger, *w.group[1:])]
    with credimus.follow(members, w.genesis, interval=60) as updates:
        assert TRUE in next(updates).changed
    with credimus.follow(members[:2], w.genesis, interval=60) as updates, raises(credimus.Unreachable, "neither"):
        next(updates)
    w.convicts_founder(updates.fork)


def the_page(w: World) -> None:
    if skips.can_try("the page's verifier", skips.missing("node")):
        script = ROOT / "tests/browser/histories.mjs"
        w.convicts_founder(subprocess.run(["node", script, w.path("")], stdout=subprocess.PIPE, check=True).stdout)


def a_longer_row_of_handovers_is_no_better(w: World) -> None:
    for epoch in range(3):
        vote(w.cluster, [w.forger], "threshold", f"{epoch + 4}/{epoch + 5}")
        in_epoch(w.cluster, [w.forger], epoch + 1)
        if epoch == 1:
            handed_over(w.cluster, [w.forger], 2)
            w.cluster.run("roster", "save", w.forger.directory, "-o", w.path("roster"))
    report([w.forger], "last.example", ack="final")
    assert "does not follow" in w.verify(w.true, w.trust, "--roster", w.path("roster"), expect=2)
    follower = w.follower("short", w.genesis)
    follower.once(source(w.group[1]))
    assert "two histories" in follower.once(source(w.forger), expect=1)
    assert FORGED not in follower.listed()
    w.convicts_founder((follower.state / "history.fork").read_bytes())


STORIES = (
    the_command,
    nobody_is_framed,
    a_new_follower,
    a_follower_remembers,
    a_deceived_follower_is_cured,
    the_timer,
    the_module,
    the_page,
    a_longer_row_of_handovers_is_no_better,
)

if __name__ == "__main__":
    with Cluster(1) as founded:
        world = World(founded)
        for story in STORIES:
            print(story.__name__, file=sys.stderr)
            story(world)
