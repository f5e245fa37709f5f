"""Hosts obey their owner: the member's allow list and objections, whatever the group does, and their own allow list,
whatever has become of its files. `test_follow_obeys.py FALSE_CLOCK STORY` runs one story."""

import ipaddress
import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster import WATCHDOG_S, Cluster, Member, Refused
from following import TOPIC, Follower, Handler, Server, relay, source, tell
from hosts import Host


def blocks(follower: Follower, address: str) -> bool:
    lines = follower.listed() if follower.output.exists() else []
    return any(ipaddress.ip_address(address) in ipaddress.ip_network(line) for line in lines)


def await_verdicts(follower: Follower, blocked: str, free: str = "") -> None:
    Cluster.wait_until(
        lambda: [one for one in f"{blocked} {free}".split() if blocks(follower, one)] == blocked.split(),
        f"{blocked} are blocked, and not {free}",
    )


def lifted(follower: Follower) -> list[str]:
    return re.findall(r"^(\S+)\t\d+$", (follower.state / "lifted").read_text(), re.M)


def visit(member: Member, name: str) -> dict[str, Any]:
    return next((one for one in member.get("/v1/followers")["followers"] if one["token"] == name), {})


def standing(member: Member) -> dict[str, bool]:
    return {one["subject"]: one["certified"] for one in member.get(f"/{TOPIC}/unblocks")["unblocks"]}


def still(member: Member, subject: str) -> str | None:
    """What holds it after an unban."""
    rest = member.post(f"/{TOPIC}/unbans", subject, kind="text/plain")["unbans"][0]["still"]
    return str(rest["reason"]) if rest else None


def the_members_word_counts_whatever_the_group_does() -> None:
    with Cluster(4, engine="native") as cluster, Follower(cluster, "host") as follower:
        member, others = cluster.members[0], cluster.members[1:]
        host = Host(member, "mail", role="report,own")
        words = (f"{host.url},{host.token_file}", "--own", "-o", str(follower.output), "--type", "ip", "--log-changes")
        tell(others, ["198.51.100.0/24", "203.0.113.1", "203.0.113.2"])
        tell([member], ["192.0.2.8"])
        host.post("192.0.2.1\n192.0.2.2\n2001:db8:0:1::5")
        follower.start(*words)
        await_verdicts(follower, "198.51.100.7 203.0.113.1 192.0.2.1 192.0.2.8 2001:db8:0:1::9")

        for entry in ("198.51.100.0/28", "192.0.2.8"):
            cluster.run("allow", member.directory, "--add", entry)
        member.post(f"/{TOPIC}/unbans", "192.0.2.2", token=host.token, kind="text/plain")
        host.post("192.0.2.3")
        await_verdicts(follower, "198.51.100.16 192.0.2.3", "198.51.100.7 192.0.2.2 192.0.2.8")
        assert {"198.51.100.0/28", "192.0.2.2"} <= set(lifted(follower))
        for line in (
            "198.51.100.0/28 is freed by the member's allow list",
            "the ban of 192.0.2.2 is lifted",
            "192.0.2.2 is no longer listed",
            "192.0.2.3 is blocked by the own list",
        ):
            assert line in follower.log(), line
        assert b"\nadd lifted " in member.get(f"/{TOPIC}/own?version=2")
        host.post("192.0.2.2")
        await_verdicts(follower, "192.0.2.2")
        assert b"\nadd lifted " not in member.get(f"/{TOPIC}/own?version=2"), "a later ban is not lifted"
        first = member.get(f"/{TOPIC}/own")
        assert first.startswith(b"credimus/own/1\nchain ") and b"192.0.2.8" not in first and b"overrides" not in first
        assert b"\nchain " not in member.get(f"/{TOPIC}/own?version=2")
        cluster.wait_until(lambda: visit(member, "mail").get("state") == "current", "the host is current")

        # An objection by another client counts once the group has it, also one that is overruled or holds nothing back.
        objection = {"topic": "threats", "subject": "203.0.113.2", "observation": "unblock"}
        member.tell_lines([objection | {"llr": -0.01}], "final")
        await_verdicts(follower, "203.0.113.1", "203.0.113.2")
        member.post("/v1/retract?ack=final", objection)
        await_verdicts(follower, "203.0.113.1 203.0.113.2")
        try:
            member.post(f"/{TOPIC}/unblocks", "203.0.113.1", token=host.token, kind="text/plain")
            raise AssertionError("a host has unblocked")
        except Refused as refused:
            assert refused.code == 403

        for other in others[1:]:
            other.kill(signal.SIGTERM)
        command = [cluster.binary, "unblock", member.directory, "2001:db8:0:1::5"]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as waiting:
            await_verdicts(follower, "192.0.2.1", "2001:db8:0:1::9")
            assert waiting.stderr is not None
            said = next(line for line in waiting.stderr if "your own hosts" in line) + next(waiting.stderr)
            assert "let 2001:db8:0:1::/64 through" in said and "credimus unban" in said, said
            waiting.terminate()
        for subject in ("203.0.113.1", "203.0.113.2", "198.51.100.99"):
            assert still(member, subject) == "group"
            member.post(f"/{TOPIC}/unblocks", subject, kind="text/plain")
            assert still(member, subject) is None
        await_verdicts(follower, "192.0.2.1", "203.0.113.1 203.0.113.2 198.51.100.99")
        member.tell_lines([objection | {"subject": "198.51.100.99", "llr": -3}], "local")
        member.post("/v1/retract?ack=local", objection | {"subject": "198.51.100.99"})
        await_verdicts(follower, "198.51.100.99")
        assert b"\nentry 2001:db8:0:1::/64\t0\t1\tdecided" not in member.get(f"/{TOPIC}/own")
        cluster.run("unblock", member.directory, "203.0.113.2", "--undo")
        member.kill()
        member.start()
        cluster.wait_until(lambda: cluster.answers(member), "it is back")
        host.post("192.0.2.4")
        await_verdicts(follower, "192.0.2.4 203.0.113.2", "203.0.113.1 2001:db8:0:1::9 198.51.100.7")
        shown = cluster.run("objections", member.directory)
        assert re.search(r"203.0.113.1 until \S+ \(the group does not have it yet\)", shown) and "--undo" in shown

        # The member submits by itself what nobody else has.
        for other in others[1:]:
            other.start()
        wanted = {"203.0.113.1": True, "2001:db8:0:1::/64": True, "2001:db8:0:1::5": True}
        cluster.wait_until(lambda: standing(member) == wanted, "the group has them")
        cluster.wait_until(lambda: "threats" not in Path(member.directory, "unblocks").read_text(), "none is pending")
        undone = json.loads(cluster.run("unblock", member.directory, "2001:db8:0:1::77", "--undo", "--json"))
        assert undone["subject"] == "2001:db8:0:1::/64"
        await_verdicts(follower, "2001:db8:0:1::9")

        # The overrides outlive a restart without the member, and the own list's expiry.
        member.kill(signal.SIGTERM)
        follower.stop(signal.SIGKILL)
        follower.output.unlink()
        before = (follower.state / "lifted").read_text()
        os.utime(follower.state / "own", (0, time.time() - 8 * 86400))
        follower.start(*words)
        await_verdicts(follower, "198.51.100.16", "198.51.100.7 192.0.2.1")
        assert (follower.state / "lifted").read_text() == before


def a_bad_part_of_the_allow_list_harms_no_other() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower:
        member, folder = cluster.members[0], follower.directory / "allow"
        host = Host(member, "mail", role="report,own")
        words = (f"{host.url},{host.token_file}", "--own", "--allow", str(folder), "--type", "ip")
        tell([member], [f"192.0.2.{i}" for i in range(1, 8)])
        assert "can't be read" in follower.once(*words, expect=2)
        (folder / "old").mkdir(parents=True)
        (folder / "gone").symlink_to("nowhere")
        files = {
            "office": "192.0.2.1\n",
            "home": "192.0.2.2\n",
            "office~": "192.0.2.3\n",
            "README": "Put lists here.\n",
        }
        for name, text in files.items():
            (folder / name).write_text(text)
        follower.start(*words, "-o", str(follower.output))
        await_verdicts(follower, "192.0.2.3", "192.0.2.1 192.0.2.2")
        assert follower.metric("trouble") == 0

        (folder / "office").write_text("192.0.2.4\n192.0.2.300\n")
        (folder / "new").write_text("192.0.2.5 # never good\n192.0.2.300\n")
        (folder / "home").write_text("192.0.2.6\n")
        verdicts = "192.0.2.2 192.0.2.3 192.0.2.4", "192.0.2.1 192.0.2.5 192.0.2.6"
        await_verdicts(follower, *verdicts)
        assert f"{folder}/office" in follower.log() and f"{folder}/new" in follower.log()
        assert "192.0.2.6" in lifted(follower)
        cluster.wait_until(lambda: str(folder) in visit(member, "mail").get("trouble", ""), "the member hears of it")
        assert "mail says: allow: " in cluster.run("status", member.directory)

        follower.stop(signal.SIGKILL)
        folder.rename(follower.directory / "away")
        assert "can't be read" in follower.once(*words, expect=1)
        await_verdicts(follower, *verdicts)
        (follower.directory / "away").rename(folder)
        (folder / "new").unlink()
        assert "last good copy" in follower.once(*words, expect=1)
        await_verdicts(follower, "192.0.2.4 192.0.2.5", "192.0.2.1")

        (folder / "office").write_text("192.0.2.4\n")
        follower.start(*words, "-o", str(follower.output), "--hook", "false")
        await_verdicts(follower, "192.0.2.1", "192.0.2.4")
        cluster.wait_until(lambda: "hook has failed" in visit(member, "mail").get("trouble", ""), "the member hears")
        assert visit(member, "mail")["state"] == "behind" and not visit(member, "mail")["applied"]


def an_old_member_is_named_and_a_mere_reader_is_no_host() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower, Server() as server:
        member = cluster.members[0]
        tell([member], ["192.0.2.1"])

        def serve(request: Handler) -> None:
            request.send_file(*((b"{}", 422) if "version=" in request.path else relay(member, request)))

        server.answer = serve

        line = [cluster.binary, *follower.line(server.url, "--own", "--once", "-o", str(follower.output))]
        done = subprocess.run(line, capture_output=True, text=True, check=False)
        assert done.returncode != 0 and "older release, upgrade it" in done.stderr, done

        held = {"Credimus-Held": "0 0 0"}
        for name, version, headers in ("first", 1, held), ("mute", 2, {}), ("host", 2, held):
            token = Host(member, name, role="report,own").token
            member.request("GET", f"/{TOPIC}/certificate?since=0", token=token)
            member.request("GET", f"/{TOPIC}/own?version={version}&applied=true", token=token, headers=headers)
        hosts = [it["token"] for it in member.get("/v1/followers")["followers"] if "applied" in it]
        assert hosts == ["host"], "a reader that may ignore the overrides passes for a host"


def no_list_is_enforced_without_the_members_word() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower, Server() as server:
        member, may_answer, cuts = cluster.members[0], threading.Event(), list[bytes]()
        tell([member], ["192.0.2.1", "192.0.2.2"])
        cluster.run("allow", member.directory, "--add", "192.0.2.1")

        def serve(request: Handler) -> None:
            is_own = "/own?" in request.path
            assert not is_own or may_answer.wait(WATCHDOG_S)
            body, status = relay(member, request)
            request.send_file(body[: body.rindex(cuts[0])] if is_own and cuts else body, status)

        server.answer = serve
        # It waits for ten seconds by its own clock, which outlast the watchdog.
        slow = {"LD_PRELOAD": os.path.abspath(sys.argv[1]), "FAKETIME_SLOWER": str(WATCHDOG_S // 9)}
        follower.start(server.url, "--own", "-o", str(follower.output), **slow)
        cluster.wait_until(lambda: follower.metric("height") > 0, "it has the group's list")
        assert not follower.output.exists(), "it has not waited for its member"
        may_answer.set()
        await_verdicts(follower, "192.0.2.2", "192.0.2.1")

        follower.stop()
        for cut in (b"credimus/overrides/1", b"add allowed", b"position ", b"\n"):
            cuts[:] = [cut]
            (follower.state / "overrides").write_bytes((follower.state / "overrides").read_bytes() + b"torn")
            assert "is damaged" in follower.once(server.url, "--own", expect=1).split("own list is refused")[1]
            await_verdicts(follower, "192.0.2.2", "192.0.2.1")


def a_large_update_is_logged_as_counts() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower:
        member, many = cluster.members[0], [f"45.1.{n // 200}.{n % 200 + 1}" for n in range(1000)]
        tell([member], ["45.0.0.1"])
        follower.start(source(member), "-o", str(follower.output), "--type", "ip", "--log-changes")
        follower.await_listed("45.0.0.1")
        tell([member], many)
        follower.await_listed(many[-1])
        gone = [{"topic": "threats", "subject": subject, "observation": "o"} for subject in many[:60]]
        member.post("/v1/retract?ack=final", gone)
        follower.await_listed(many[0], is_listed=False)
        tell([member], ["45.0.0.2"])
        follower.await_listed("45.0.0.2")
        log = follower.log()
        assert re.findall(r"(\d+) have come or changed, and (\d+) have gone", log) == [("950", "0"), ("0", "10")], log
        assert log.count(" is blocked by ") == 51 and "45.0.0.2 is blocked by" in log


STORIES: list[Callable[[], None]] = [
    a_large_update_is_logged_as_counts,
    the_members_word_counts_whatever_the_group_does,
    a_bad_part_of_the_allow_list_harms_no_other,
    an_old_member_is_named_and_a_mere_reader_is_no_host,
    no_list_is_enforced_without_the_members_word,
]

if __name__ == "__main__":
    with ThreadPoolExecutor(len(STORIES)) as pool:  # they mostly wait
        for story in [pool.submit(story) for story in STORIES if sys.argv[2:] in ([], [story.__name__])]:
            story.result()
