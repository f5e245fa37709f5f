"""What a group is short of, and the way out, as `credimus status` and `/readyz` say it: members, then memory."""

import glob
import json
import os
import subprocess
import time
import urllib.error
import urllib.request

from cluster import WATCHDOG_S, Cluster, Member

LIST = "/v1/topics/threats/list"


def readiness(member: Member) -> tuple[int, list[str]]:
    """Its code and its causes, of which the names of members are no part."""
    try:
        with urllib.request.urlopen("http://" + member.config["api"] + "/readyz", timeout=WATCHDOG_S) as reply:
            code, said = reply.status, json.load(reply)
    except urllib.error.HTTPError as refused:
        code, said = refused.code, json.load(refused)
    assert all(set(cause) == {"cause", "detail"} for cause in said["causes"]), said
    assert code == 200 or said["causes"][0]["detail"] in said["detail"], said
    return code, [cause["cause"] for cause in said["causes"]]


def stale_since(member: Member, path: str) -> str | None:
    request = urllib.request.Request(
        f"http://{member.config['api']}{path}", headers={"Authorization": f"Bearer {member.token}"}
    )
    with urllib.request.urlopen(request, timeout=WATCHDOG_S) as reply:
        return reply.getheader("Credimus-Stale-Since")


def versions_are_shown(cluster: Cluster, member: Member) -> None:
    version = cluster.run("--version").split()[1]
    cluster.await_links(cluster.members)
    status = member.status()
    assert {status["version"], *(peer["version"] for peer in status["peers"])} == {version}, status
    for more in ((), ("--cluster",)):
        assert cluster.run("status", member.directory, *more).count(f" {version}") == len(cluster.members), more
    with urllib.request.urlopen("http://" + member.config["api"] + "/metrics", timeout=WATCHDOG_S) as reply:
        told = [line for line in reply.read().decode().splitlines() if "build_info{" in line]
    assert told == [f'credimus_build_info{{version="{version}"}} 1'] + [
        f'credimus_peer_build_info{{member="{peer["member"]}",name="{peer["name"]}",version="{version}"}} 1'
        for peer in status["peers"]
    ], told


def answers_show_their_age(cluster: Cluster, member: Member, question: str, asked_us: float) -> None:
    cut_off_us = time.time() * 1e6
    cluster.wait_until(lambda: "stale_since_us" in member.status(), "its answers count as old")
    since_us = member.show(question, "final")["stale_since_us"]
    assert asked_us < since_us < cut_off_us, (asked_us, since_us, cut_off_us)
    assert member.status()["stale_since_us"] == since_us
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(since_us // 1000000))
    for path in (f"/v1/questions/{question}", "/v1/questions", LIST, LIST):
        assert stale_since(member, path) == since, path
    shown = subprocess.run(
        [cluster.binary, "show", member.directory, question], capture_output=True, text=True, check=True
    )
    assert f"last up to date at {since}" in shown.stderr, shown.stderr
    assert b"credimus_stale_seconds 0\n" not in member.get("/metrics")


def main() -> None:
    with Cluster(4) as cluster:
        first, *others = cluster.members
        cluster.wait_until(lambda: all(readiness(m) == (200, []) for m in cluster.members), "all is well")
        versions_are_shown(cluster, first)
        # A member that is still asking the others after its start would pass for one that forgot.
        asked_us = time.time() * 1e6
        for member in cluster.members:
            member.ask(title=f"Is m{member.number} signing?", hypotheses=["yes", "no"], mode="pool")
        cluster.settle()
        assert "->" not in cluster.run("status", first.directory, "--cluster")
        question = first.ask(title="How old is this?", hypotheses=["yes", "no"], mode="pool")
        cluster.settle()
        cluster.wait_until(
            lambda: stale_since(first, f"/v1/questions/{question}") is None, "a current answer has no age"
        )
        assert stale_since(first, LIST) is None
        for member in others[1:]:
            member.kill()
        cluster.wait_until(lambda: readiness(first) == (503, ["no_quorum"]), "too few members are heard")
        answers_show_their_age(cluster, first, question, asked_us)
        for arguments, expect in (([], 0), (["--cluster"], 1)):
            said = cluster.run("status", first.directory, *arguments, expect=expect)
            assert (
                "TOO FEW MEMBERS\n    m0: 2 of 4 members are reachable, and 3 have to agree; not heard from: m2, m3\n"
                in said
            ), said
        # Both lose their ledgers: one may.
        for member in others[1:]:
            for path in glob.glob(os.path.join(member.directory, "ledger.db*")):
                os.unlink(path)
            member.start()
        cluster.wait_until(lambda: cluster.answers(others[1]) and cluster.answers(others[2]), "they answer")
        cluster.wait_until(lambda: readiness(first) == (200, ["memory_lost"]), "more forgot than may")
        assert "stale_since_us" not in first.show(question) and stale_since(first, LIST) is None
        cluster.wait_until(
            lambda: readiness(others[2])[0] == 503 and "memory_lost" in readiness(others[2])[1], "they know it, too"
        )
        said = cluster.run("status", first.directory, "--cluster")
        assert "TOO MANY FORGOT AT ONCE\n    m0: 2 members have lost track" in said, said
        assert "others that forgot: m2, m3\n" in said, said
        print("members and memory are named, with the way out")


main()
