"""Hosts follow their member into its successors, and nobody else does. `test_successors.py STORY` runs one story."""

import base64
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import clocks
import skips
from cluster import Cluster, Member
from following import Follower, Handler, Server, relay, source
from roster import in_epoch
from small import admit, ready, report, vote


def stop(member: Member) -> None:
    member.cluster.damages = True
    member.kill(signal.SIGTERM)


def save(member: Member, name: str) -> str:
    """An image of the member, which is stopped."""
    stop(member)
    return str(shutil.copytree(member.directory, os.path.join(member.cluster.directory, name)))


def put_back(member: Member, image: str) -> None:
    shutil.rmtree(member.directory)
    shutil.copytree(image, member.directory)


def start(member: Member, subject: str) -> None:
    member.start()
    ready(member.cluster, member)
    report([member], subject, ack="final")


def go_on(member: Member, subject: str, *options: str) -> None:
    member.cluster.run("group", "continue", member.directory, *options)
    start(member, subject)


def certified(follower: Follower) -> set[str]:
    """What the state directory has of the group's list, which the own list can't stand in for."""
    text = (follower.state / "list.cert").read_text() + (follower.state / "changes").read_text()
    return set(re.findall(r"^entry (\S+)\t", text, re.M))


def refuses(follower: Follower, url: str, why: str) -> None:
    def files() -> list[bytes]:
        return [(follower.state / name).read_bytes() for name in ("group", "list.cert", "changes")]

    before = files()
    said = follower.once(url, "--own", expect=1)
    assert why in said and files() == before, said


def two_restores_from_one_backup() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        away, other = Follower(cluster, "away"), Follower(cluster, "other")
        report([member], "saved.example", ack="final")
        backup = save(member, "backup")
        start(member, "lost.example")
        for count in range(6):  # the hosts get further than the successors will
            report([member], f"{count}.example", ack="final")
        away.once(source(member), "--own")
        other.once(source(member))
        host.start(source(member), "--own", "-o", str(host.output), "--hook", f'cat "$LIST" >>{host.output}.all')
        cluster.wait_until(lambda: "5.example" in host.listed(), "the host follows")

        stop(member)
        put_back(member, backup)
        go_on(member, "first.example")
        cluster.wait_until(lambda: "first.example" in certified(host), "the host is in the first successor")
        assert "genesis.json from someone you trust" in other.once(source(member), expect=1)
        first = save(member, "first")

        put_back(member, backup)
        go_on(member, "second.example")
        cluster.wait_until(lambda: certified(host) == {"saved.example", "second.example"}, "and in the second")
        host.await_listed("first.example", False)
        host.stop()
        seen = Path(f"{host.output}.all").read_text()
        assert seen.count("saved.example") == seen.count("(group "), "there was a gap"
        away.once(source(member), "--own")
        second = save(member, "second")
        host.output.unlink()
        host.once(source(member), "--own", expect=1)
        assert host.listed() == ["saved.example", "second.example"], "a restart needs no member"

        put_back(member, first)
        start(member, "ghost.example")
        refuses(host, source(member), "an old one, which this host has left")
        refuses(away, source(member), "older than the one that this host follows")
        stop(member)

        put_back(member, second)
        go_on(member, "third.example")
        stop(member)
        go_on(member, "fourth.example", "--empty")
        host.once(source(member), "--own")
        assert host.listed() == ["fourth.example"]


def only_the_members_own_key() -> None:
    """The member has changed its key while the host was away. Its partner goes on alone too."""
    with Cluster(2, engine="native") as cluster, Server() as server:
        member, partner = cluster.members
        host = Follower(cluster, "host")
        report(cluster.members, "both.example", ack="final")
        host.once(source(member), "--own")
        key = cluster.run("key", "next", member.directory).strip()
        member.post("/v1/reload", "")
        vote(cluster, cluster.members, "replace-key", "m0", key)
        in_epoch(cluster, cluster.members, 1)
        cluster.wait_until(Path(member.directory, "handovers").exists, "it has kept the handover")
        stop(member)
        stop(partner)
        go_on(partner, "partner.example", "--without", "m0")
        go_on(member, "member.example", "--without", "m1")
        refuses(host, source(partner), "another key than this member's has signed it")

        good: bytes = member.get("/v1/successors")
        signature = good.split()[-1]
        flipped = base64.b64encode(bytes([base64.b64decode(signature)[0] ^ 1]) + base64.b64decode(signature)[1:])
        for bad, why in (
            (good.replace(signature, flipped), "another key"),
            (good.replace(b"\nsigned ", b"\nsigned 1"), "another key"),
            (re.sub(rb"handover .*\n", b"", good), "another key"),
            (good[: good.index(b"after ")], "does not succeed this host's"),
            (good[:-1], "damaged"),
        ):

            def serve(request: Handler, bad: bytes = bad) -> None:
                request.send_file(*((bad, 200) if "successors" in request.path else relay(member, request)))

            server.answer = serve
            refuses(host, server.url, why)

        os.remove(os.path.join(partner.directory, "successors"))
        stop(partner)
        partner.start()
        ready(cluster, partner)
        assert b"\nsignature " in partner.get("/v1/successors"), "a lost statement is signed again"
        host.once(source(member), "--own")
        assert "member.example" in certified(host)


def a_hasty_successor_leaves_no_partner() -> None:
    with Cluster(1, engine="native") as cluster:
        member, host = cluster.members[0], Follower(cluster, "host")
        report([member], "alone.example", ack="final")
        backup = save(member, "backup")
        archive = os.path.join(cluster.directory, "backup.tar")
        cluster.run("backup", member.directory, archive, "--all")
        start(member, "still.example")
        partner = admit(cluster, [member])
        report([member, partner], "both.example", ack="final")
        host.once(source(member), "--own")
        stop(partner)
        grown = save(member, "grown")

        put_back(member, backup)
        go_on(member, "hasty.example")
        refuses(host, source(member), "has forgotten its partners")
        stop(member)
        put_back(member, grown)
        partner.start()
        member.start()
        ready(cluster, member, partner)
        report([member, partner], "back.example", ack="final")
        host.once(source(member), "--own")
        assert "back.example" in certified(host)

        stop(member)
        stop(partner)
        root = os.path.join(cluster.directory, "root")
        os.mkdir(root)
        cluster.run("setup", "restore", archive, "--alone", "--root", root)
        put_back(member, os.path.join(root, "var/lib/credimus/m0"))
        start(member, "meant.example")
        host.once(source(member), "--own")
        assert certified(host) == {"alone.example", "meant.example"}


def an_empty_list_is_certified_at_once() -> None:
    with Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        cluster.run("report", member.directory, "192.0.2.1")
        cluster.wait_until(lambda: member.status()["height"] > 0, "the ban is listed")
        cluster.run("unban", member.directory, "192.0.2.1")
        cluster.wait_until(lambda: b"192.0.2.1" not in member.get("/v1/topics/threats/list"), "the list is empty")
        for options in (), ("--empty",):
            stop(member)
            height = json.loads(cluster.run("group", "continue", member.directory, "--json", *options))["after_height"]
            member.start()
            ready(cluster, member)
            cluster.wait_until(lambda height=height: member.status()["height"] > height, "it signs")


def second_histories_raise_alarms() -> None:
    def replace_key(epoch: int) -> None:
        key = cluster.run("key", "next", member.directory).strip()
        member.post("/v1/reload", "")
        vote(cluster, [member], "replace-key", "m0", key)
        in_epoch(cluster, [member], epoch)
        report([member], f"{key[:8]}.example", ack="final")

    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        report([member], "first.example", ack="final")
        images = [save(member, "epoch0")]
        start(member, "lost.example")
        host.start(source(member), "-o", str(host.output))
        cluster.wait_until(lambda: host.output.exists() and "lost.example" in host.listed(), "the host follows")
        stop(member)
        put_back(member, images[0])
        assert host.process is not None
        host.process.send_signal(signal.SIGSTOP)
        start(member, "other.example")
        for count in range(3):
            report([member], f"{count}.example", ack="final")
        host.process.send_signal(signal.SIGCONT)
        host.await_listed("2.example")
        cluster.wait_until(lambda: "signed a second history" in host.log(), "the alarm is raised")
        host.stop()

        replace_key(1)
        images.append(save(member, "epoch1"))
        start(member, "true.example")
        replace_key(2)
        host.once(source(member))
        for epoch, (image, name) in enumerate(zip(images, ("history.fork", "history.fork.later"), strict=True)):
            stop(member)
            put_back(member, image)
            start(member, "forged.example")
            replace_key(epoch + 1)
            assert name in host.once(source(member), expect=1)
            cluster.run("proof", "verify", str(host.state / name), "--genesis", cluster.genesis)


def a_certificate_is_renewed() -> None:
    """One was made long ago by `setup`, and one by a clock that was ahead."""
    preload = clocks.library()
    if preload is None:
        skips.skip_part("the renewal of certificates", "libfaketime is missing")
        return
    with Cluster(1, engine="native") as cluster:
        member, host = cluster.members[0], Follower(cluster, "host")
        folder, clock = Path(member.directory), os.path.join(cluster.directory, "clock")

        def certify(shift_days: int, days: int) -> bytes:
            stop(member)
            clocks.set_clock(clock, shift_days * clocks.DAY)
            line = [cluster.binary, "tls", "new", member.directory, "api.example", "--days", str(days)]
            subprocess.run(line, env=os.environ | clocks.faked(preload, clock), check=True, capture_output=True)
            member.config = json.loads((folder / "config.json").read_text())
            return (folder / "tls.crt").read_bytes()

        def days_left() -> int:
            until = int(member.get("/metrics").split(b"\ncredimus_http_tls_expiry_seconds ")[1].split()[0])
            return round((until - time.time()) / clocks.DAY)

        old = certify(-2500, 3650)
        (folder / "tls-ca.key").rename(folder / "elsewhere")
        start(member, "tls.example")
        assert days_left() == 1150 and (folder / "tls.crt").read_bytes() == old
        (folder / "elsewhere").rename(folder / "tls-ca.key")
        for shift_days, days, left in ((-2400, 3650, 1250), (-2500, 3650, 3650), (-900, 820, 820), (400, 820, 820)):
            certify(shift_days, days)
            member.start()
            cluster.wait_until(lambda left=left: days_left() == left, f"{left} days are left")
            host.once(source(member), "--own", "--ca", str(folder / "tls-ca.crt"))
        assert "api.example" in cluster.run("tls", "new", member.directory)


STORIES: list[Callable[[], None]] = [
    two_restores_from_one_backup,
    only_the_members_own_key,
    a_hasty_successor_leaves_no_partner,
    an_empty_list_is_certified_at_once,
    second_histories_raise_alarms,
    a_certificate_is_renewed,
]

if __name__ == "__main__":
    with ThreadPoolExecutor(len(STORIES)) as pool:
        for story in [pool.submit(story) for story in STORIES if sys.argv[1:] in ([], [story.__name__])]:
            story.result()
