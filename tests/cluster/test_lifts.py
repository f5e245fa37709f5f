"""An unban frees an address whatever the list does, and a restore locks nobody out.

usage: test_lifts.py LIBRARY [STORY], where the library is built from false_clock.c
"""

import json
import re
import signal
import subprocess
import sys

import clocks
import skips
from clocks import SteppedClock
from cluster import Cluster, Member, Refused
from following import Follower, certificate, tell
from hosts import Host, reported
from set_owner import Owner
from small import ready
from test_successors import put_back, save, stop

OWNER, OTHER = "198.51.100.52", "198.51.100.53"


def follow(follower: Follower, host: Host) -> None:
    follower.start(f"{host.url},{host.token_file}", "--own", "-o", str(follower.output))
    Cluster.wait_until(follower.output.exists, "the host has a list")


def start(member: Member) -> None:
    member.start()
    Cluster.wait_until(lambda: member.cluster.answers(member), "the member answers")


def await_certified(follower: Follower, subject: str) -> None:
    def has_it() -> bool:
        files = [follower.state / name for name in ("list.cert", "changes")]
        return any(file.exists() and f"entry {subject}\t" in file.read_text() for file in files)

    Cluster.wait_until(has_it, f"the host has {subject} in the group's list")


def forgotten(member: Member) -> str:
    return "".join(cause["detail"] for cause in member.status()["causes"] if cause["cause"] == "forgotten")


def catch_up(follower: Follower, host: Host, subject: str) -> None:
    """The host has then applied all that came before."""
    host.report(subject)
    follower.await_listed(subject)


def a_halted_group() -> None:
    with SteppedClock(sys.argv[1]) as clock, Cluster(2, engine="native") as cluster, Follower(cluster, "host") as host:
        member, partner = cluster.members
        web, theirs = Host(member, "web", role="report,own"), Host(partner, "theirs")
        follow(host, web)
        for one in web, theirs:
            one.report(OWNER, OTHER, "2001:db8:1::5")
            one.report("--for", "4m", "203.0.113.1")
        await_certified(host, "203.0.113.1")
        partner.kill()
        cluster.wait_until(lambda: "stale_since_us" in member.status(), "the group is halted")
        said = cluster.run("unban", member.directory, OWNER, "2001:db8:1::9")
        assert "STILL" not in said and {OWNER, "2001:db8:1::/64"}.isdisjoint(host.listed()), said
        assert "is not blocked on this member's hosts." in cluster.run("why", member.directory, OWNER)
        host.await_listed("203.0.113.1")
        clock.skip(241)
        host.await_listed("203.0.113.1", False)

        # Neither side forgets that in a restart, and the next ban counts.
        member.kill()
        host.stop()
        host.output.unlink()
        follow(host, web)
        assert host.listed() == [OTHER]
        start(member)
        cluster.run("unban", member.directory, OWNER)
        catch_up(host, web, "203.0.113.2")
        host.await_listed("203.0.113.1", False)
        assert OWNER not in host.listed()
        catch_up(host, web, OWNER)

        # A host that has not applied a lift is named.
        assert host.process is not None
        host.process.send_signal(signal.SIGSTOP)
        with clock.hurried():
            assert "STILL DROPPED on web" in cluster.run("unban", member.directory, OTHER, expect=1)
        assert "STILL DROPPED on web" in cluster.run("why", member.directory, OTHER)
        host.process.send_signal(signal.SIGCONT)
        assert json.loads(cluster.run("unban", member.directory, OTHER, "--json"))["unapplied"] == []

        # An objection needs no group either, so a host that lacks it is named.
        host.process.send_signal(signal.SIGSTOP)
        with clock.hurried():
            said = cluster.run("unblock", member.directory, OWNER, expect=1)
        host.process.send_signal(signal.SIGCONT)
        assert "STILL DROPPED on web, which" in said, said


def unblock_waits_for_the_hosts() -> None:
    def allow(subject: str) -> str:
        command = [cluster.binary, "allow", member.directory, "--add", subject]
        return subprocess.run(command, capture_output=True, text=True, check=True).stderr

    def unblock(subject: str) -> str:
        command = [cluster.binary, "unblock", member.directory, subject]
        return subprocess.run(command, capture_output=True, text=True, check=True).stderr

    with SteppedClock(sys.argv[1]) as clock, Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        follow(host, web)
        for subject in OWNER, OTHER:
            catch_up(host, web, subject)
        cluster.wait_until(lambda: "STILL" not in unblock(OWNER), "the host confirms it")
        assert OWNER not in host.listed()
        assert host.process is not None
        host.process.send_signal(signal.SIGSTOP)
        with clock.hurried():
            said = unblock(OTHER)
        host.process.send_signal(signal.SIGCONT)
        assert "STILL DROPPED on web" in said, said

        # So does an entry of the allow list, which needs no running member.
        catch_up(host, web, "203.0.113.1")
        host.process.send_signal(signal.SIGSTOP)
        with clock.hurried():
            said = allow("203.0.113.1")
        host.process.send_signal(signal.SIGCONT)
        assert "STILL DROPPED on web" in said, said
        cluster.wait_until(lambda: allow("203.0.113.1") == "", "the host confirms it")
        assert "203.0.113.1" not in host.listed()
        member.kill()
        assert allow("203.0.113.2") == ""


def a_lift_does_not_undo_a_running_group() -> None:
    with Cluster(4, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        follow(host, web)
        for other in cluster.members[1:]:
            Host(other, f"of{other.number}").report(OWNER)
        host.await_listed(OWNER)
        cluster.wait_until(lambda: reported(cluster.members[3]), "all have reported it")
        assert "STILL DROPPED, since the group's list" in cluster.run("unban", member.directory, OWNER, expect=1)
        catch_up(host, web, OTHER)
        assert OWNER in host.listed()
        for other in cluster.members[2:]:
            other.kill()
        cluster.wait_until(lambda: "stale_since_us" in member.status(), "the group is halted")
        assert "only until the group goes on" in cluster.run("unban", member.directory, OWNER)
        assert OWNER not in host.listed()
        for other in cluster.members[2:]:
            other.start()
        host.await_listed(OWNER)


def an_old_image() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        image = save(member, "image")
        start(member)
        follow(host, web)
        for subject in [*(f"203.0.113.{n}" for n in range(1, 9)), "192.0.2.64/26", OWNER]:
            web.report(subject)
            await_certified(host, subject)
        stop(member)
        put_back(member, image)
        start(member)
        # Only a host from `setup` is expected before it has called.
        web.report("203.0.113.99")
        host.await_listed("203.0.113.99")
        cluster.run("unban", member.directory, OWNER, "192.0.2.64")
        assert OWNER not in host.listed() and "192.0.2.64/26" not in host.listed() and "192.0.2.65" in host.listed()


def a_clock_in_doubt() -> None:
    if not skips.can_try("a clock in doubt", clocks.Calendar.obstacle()):
        return
    with clocks.Calendar(1) as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        follow(host, web)
        web.post(OWNER, "?for=8")
        await_certified(host, OWNER)
        clocks.set_clock(cluster.clock, 400 * 86400)
        host.await_listed(OWNER, False)
        assert OWNER.encode() in certificate(member)


def a_restore() -> None:
    with SteppedClock(sys.argv[1]) as clock, Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        allowed, removed, objected, undone, lifted, again, early = (f"198.51.100.{n}" for n in range(10, 80, 10))
        follow(host, web)
        web.report(allowed, removed, objected, undone, lifted, again)
        cluster.run("unban", member.directory, again)
        cluster.run("allow", member.directory, "--add", early)
        cluster.run("allow", member.directory, "--remove", allowed, expect=1)
        reported(member)
        clock.skip(2)  # the lift is older than the ban that follows
        backup = save(member, "backup")

        # What is withdrawn while the member is stopped is not forgotten, however it is done.
        cluster.run("allow", member.directory, "--add", OTHER, "--for", "4m")
        start(member)
        cluster.wait_until(lambda: OTHER in (host.state / "overrides").read_text(), "the host has it")
        stop(member)
        clock.skip(241)  # the end of an entry is rounded up to a whole second
        start(member)
        catch_up(host, web, OTHER)

        for subject in allowed, removed:
            cluster.run("allow", member.directory, "--add", subject)
        for subject in objected, undone:
            cluster.run("unblock", member.directory, subject)
        cluster.run("unban", member.directory, lifted)
        catch_up(host, web, again)
        assert set(host.listed()) == {OTHER, again}
        lifts = (host.state / "lifted").read_text().count(again)

        stop(member)
        put_back(member, backup)
        cluster.run("allow", member.directory, "--remove", early)
        cluster.run("group", "continue", member.directory)
        start(member)
        ready(cluster, member)
        cluster.wait_until(lambda: lifted not in reported(member), "the host has returned the lift")
        catch_up(host, web, early)
        host.await_listed(OTHER, False)
        assert host.listed() == [early] and (host.state / "lifted").read_text().count(again) == lifts
        cluster.wait_until(lambda: "(4 in all)" in forgotten(member), "the status counts them")
        assert all(subject in forgotten(member) for subject in (allowed, removed, objected, undone))

        assert "may be let through on web" in cluster.run("why", member.directory, allowed)

        # They outlast a restart of either side, can be withdrawn, and a returned lift shields nobody.
        host.stop()
        stop(member)
        start(member)
        follow(host, web)
        catch_up(host, web, lifted)
        assert set(host.listed()) == {early, lifted}
        assert f"removed {removed}" in cluster.run("allow", member.directory, "--remove", removed)
        cluster.run("unblock", member.directory, "--undo", undone)
        cluster.run("allow", member.directory, "--remove", objected, expect=1)
        host.await_listed(undone)
        assert set(host.listed()) == {early, lifted, removed, undone}
        cluster.run("allow", member.directory, "--add", allowed)
        cluster.run("unblock", member.directory, objected)
        cluster.wait_until(lambda: not forgotten(member), "the member knows all again")
        cluster.run("allow", member.directory, "--remove", allowed)
        host.await_listed(allowed)


def an_unblock_holds_or_says_so() -> None:
    def objections() -> dict[str, bool]:
        return {one["subject"]: one["certified"] for one in member.get("/v1/topics/threats/unblocks")["unblocks"]}

    def is_listed(subject: str) -> bool:
        cluster.settle()
        (found,) = member.get(f"/v1/topics/threats/lookup?subject={subject}")["subjects"]
        return bool(found["list"]["standing"] == "listed")

    with Cluster(4, engine="native") as cluster:
        member, *others = cluster.members
        address, network = "2001:db8:1:3::7", "2001:db8:1:3::/64"
        tell(others, [network, OWNER])
        said = cluster.run("unblock", member.directory, "198.51.100.0/24", expect=1)
        assert f"unblock each by itself: {OWNER}" in said, said
        cluster.run("unblock", member.directory, "--undo", "198.51.100.0/24")

        for undone in address, network:
            cluster.run("unblock", member.directory, address)
            cluster.wait_until(lambda: objections() == {address: True, network: True}, "the group has both")
            cluster.run("unblock", member.directory, "--undo", undone)
            assert objections() == {}
        cluster.run("unblock", member.directory, address)
        cluster.wait_until(lambda: all(objections().values()), "the group has both")
        cluster.run("retract", others[2].directory, network, "o", "--topic", "threats")
        tell(others[2:], ["2001:db8:1:3::/65", "2001:db8:1:3:8000::/65"])
        assert is_listed("2001:db8:1:3::8") and not is_listed(address)


def a_discarded_word_leaves_an_unblock_alone() -> None:
    def ends() -> list[str]:
        return [one["until"] for one in member.get("/v1/topics/threats/unblocks")["unblocks"]]

    def post(path: str, *lines: object) -> str:
        try:
            return json.dumps(member.post(path, "\n".join(map(json.dumps, lines)), kind="application/x-ndjson"))
        except Refused as refused:
            return str(refused.body)

    with Cluster(2, engine="native") as cluster:
        member, other = cluster.members
        retraction = {"topic": "threats", "subject": OWNER, "observation": "unblock"}
        brief = retraction | {"llr": -3, "for": 600}
        member.tell_lines([retraction | {"llr": -3}], "final")
        other.kill()  # so the word stays pending
        member.post("/v1/topics/threats/unblocks", OWNER, kind="text/plain")
        before = ends()
        for path, word in ("/v1/evidence", brief), ("/v1/retract", retraction):
            for said in post(f"{path}?dry_run=true", word), post(path, word, "no item"):
                # On a slow machine, the member's own report may be in the way by now.
                assert re.search('"dry_run": true|"line": 2|not committed yet', said), said
                assert ends() == before, (path, said)
        assert '"accepted": 1' in post("/v1/retract", retraction) and ends() == []

        member.post("/v1/topics/threats/unblocks", OTHER, kind="text/plain")
        post("/v1/retract", retraction | {"subject": OTHER})
        assert ends() == []


def why_prints_a_cure() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as host:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        follow(host, web)
        web.report("198.51.100.128/26", "198.51.100.130", "2001:db8::/40", "2001:db8:1::5", "203.0.113.0/28")
        reported(member)
        for subject in "198.51.100.130", "2001:db8:1::5", "203.0.113.3":
            told = re.findall(r"all hosts: credimus (.*)", cluster.run("why", member.directory, subject))[0]
            cluster.run(*told.split())
        assert host.listed() == []


def a_host_is_told_why() -> None:
    if not skips.can_try("a host is told why", clocks.Calendar.obstacle()):
        return
    with clocks.Calendar(1) as cluster:
        member = cluster.members[0]
        web = Host(member, "web", role="report,own")
        access = ("--url", web.url, "--token", web.token_file)
        Owner(cluster, "public").say()
        assert "public lists that have it: a, c\n" in cluster.run("why", *access, "2001:db8::1")
        cluster.run("report", member.directory, OWNER)
        assert "banned by hand at the member, until" in cluster.run("why", *access, OWNER)
        done = subprocess.run([cluster.binary, "unblock", member.directory, OWNER], capture_output=True, text=True)
        assert "This ends after 180 days." in done.stderr, done.stderr


STORIES = [
    a_halted_group,
    a_lift_does_not_undo_a_running_group,
    unblock_waits_for_the_hosts,
    an_old_image,
    a_clock_in_doubt,
    a_restore,
    an_unblock_holds_or_says_so,
    a_discarded_word_leaves_an_unblock_alone,
    why_prints_a_cure,
    a_host_is_told_why,
]

if __name__ == "__main__":
    for story in STORIES:
        if sys.argv[2:] in ([], [story.__name__]):
            story()
