"""Whatever stops bans from being taken, served or applied shows at the member, and damaged state is made again.
`test_health.py STORY` runs one story."""

import contextlib
import hashlib
import json
import os
import shutil
import signal
import sqlite3
import subprocess
import sys
import tarfile
from pathlib import Path
from typing import Any

import clocks
import skips
from cluster import Cluster, Member, Refused
from following import TOPIC, Follower, free_port, source, tell
from hosts import Host, reported, sources


def causes(member: Member) -> dict[str, str]:
    return {one["cause"]: one["detail"] for one in member.status()["causes"]}


def await_cause(member: Member, cause: str, words: str) -> None:
    Cluster.wait_until(lambda: words in causes(member).get(cause, ""), f"{cause}: {words}")
    assert f'credimus_cause{{cause="{cause}"}} 1' in member.get("/metrics").decode()
    said = member.cluster.run("status", member.directory)
    assert words in said or words.replace(" at 127.0.0.1", "") in said, "a host is named, and its address is in its row"


def await_health(member: Member) -> None:
    Cluster.wait_until(lambda: causes(member) == {}, "the member is well")


def start(member: Member) -> None:
    member.start()
    Cluster.wait_until(lambda: member.cluster.answers(member), "the member answers")


def in_record(member: Member, statement: str) -> list[Any]:
    """Stops the member for that."""
    member.kill(signal.SIGTERM)
    with contextlib.closing(sqlite3.connect(Path(member.directory, "sightings.db"))) as db, db:
        return db.execute(statement).fetchall()


def a_damaged_record_is_made_anew_of_what_is_left() -> None:
    with Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        host, record = Host(member, "mail", role="report,own"), Path(member.directory, "sightings.db")
        host.post("192.0.2.1\n192.0.2.2\n192.0.2.3\n192.0.2.4")
        member.post(f"/{TOPIC}/unbans", "192.0.2.4", kind="text/plain")
        assert len(reported(member)) == 3
        in_record(member, "UPDATE bans SET step = 99 WHERE subject = '192.0.2.1'")
        start(member)
        await_cause(member, "file_damaged", "made anew")
        own = member.get(f"/{TOPIC}/own")
        assert [b"192.0.2.%d" % k in own for k in range(1, 5)] == [True, True, True, False], own
        Path(f"{record}.damaged").unlink()
        await_health(member)

        record.unlink()
        cluster.wait_until(record.exists, "the vanished file is back")
        host.post("192.0.2.5")
        assert sorted(in_record(member, "SELECT subject FROM bans")) == [(f"192.0.2.{k}",) for k in (2, 3, 5)]
        assert in_record(member, "SELECT subject FROM lifts") == [("192.0.2.4",)]

        os.truncate(record, record.stat().st_size // 2)
        Path(member.directory, "sources.db").write_bytes(b"damage" * 1000)
        start(member)
        assert host.post("192.0.2.6")["accepted"] == 1 and {"192.0.2.1", "192.0.2.6"} <= reported(member).keys()
        cluster.run("import", member.directory, "-", "--source", "list", text="198.51.100.1\n")
        member.kill(signal.SIGTERM)
        start(member)
        assert "list" in sources(member)


def without_its_record_a_member_says_so_and_its_hosts_obey() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "host") as follower:
        member = cluster.members[0]
        host = Host(member, "mail", role="report,own")
        host.post("192.0.2.1\n192.0.2.2\n192.0.2.3")
        assert len(reported(member)) == 3
        in_record(member, "UPDATE format SET version = 99")
        start(member)
        await_cause(member, "file_unusable", "written by a newer release")
        with contextlib.suppress(Refused):
            host.post("192.0.2.4")
            raise AssertionError("a ban was taken without a record")
        follower.start(f"{host.url},{host.token_file}", "--own", "-o", str(follower.output))
        follower.await_listed("192.0.2.1")
        cluster.run("allow", member.directory, "--add", "192.0.2.1")
        follower.await_listed("192.0.2.1", False)
        member.post(f"/{TOPIC}/unblocks", "192.0.2.2", kind="text/plain")
        follower.await_listed("192.0.2.2", False)
        assert follower.listed() == ["192.0.2.3"]

        tokens = Path(member.directory, "tokens.json")
        good = tokens.read_bytes()
        tokens.write_bytes(good[:50])
        await_cause(member, "file_unusable", "tokens.json")
        tokens.write_bytes(good)
        await_cause(member, "file_unusable", "sightings.db")


def a_follower_says_what_it_does_not_apply_and_mends_its_files() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "edge") as follower:
        member, folder, broken = cluster.members[0], follower.www / TOPIC, follower.directory / "broken"
        tell([member], ["192.0.2.1"])
        outlets = ("-o", str(follower.output), "--hook", f"test ! -e {broken}", "--publish", str(follower.www))
        follower.start(source(member), *outlets)
        follower.await_listed("192.0.2.1")
        cluster.wait_until((folder / "head").exists, "the mirror is there")
        shutil.rmtree(follower.www / "v1")
        cluster.wait_until((folder / "head").exists, "the mirror is back")
        assert b"192.0.2.1" in (folder / "certificate").read_bytes()

        broken.touch()
        tell([member], ["192.0.2.2"])
        cluster.wait_until(lambda: follower.metric("trouble") == 1, "the hook fails")
        follower.process.send_signal(signal.SIGHUP)
        await_cause(member, "follower_failing", "it does not take the list")
        (visit,) = member.get("/v1/followers")["followers"]
        assert visit["state"] == "behind" and str(follower.directory) not in visit["trouble"], visit

    with Cluster(1, engine="native") as ours, Cluster(1, engine="native") as theirs, Follower(ours, "lost") as follower:
        tell(theirs.members, ["192.0.2.1"])
        follower.start(source(theirs.members[0]), "-o", str(follower.output))
        await_cause(theirs.members[0], "follower_failing", "its answer is refused")


def a_file_is_made_anew_also_in_the_pause_after_writing_it() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "edge") as follower:
        member, broken = cluster.members[0], follower.directory / "broken"
        tell([member], ["192.0.2.1"])
        follower.start(source(member), "-o", str(follower.output))
        for _ in range(3):
            follower.await_listed("192.0.2.1")
            follower.output.unlink()
        follower.stop()

        # What happens while the hook runs counts as the hook's work. Its trouble ends just when the pause begins.
        for spoil in (follower.output.unlink, lambda: follower.output.write_text("")):
            broken.touch()
            follower.start(source(member), "-o", str(follower.output), "--hook", f"test ! -e {broken}")
            cluster.wait_until(lambda: follower.metric("trouble") == 1, "the hook fails")
            broken.unlink()
            cluster.wait_until(lambda: follower.metric("trouble") == 0, "the hook has taken the file")
            spoil()
            follower.await_listed("192.0.2.1")
            follower.stop()

        broken.touch()
        follower.start(source(member), "-o", str(follower.output), "--hook", f"test ! -e {broken}")
        cluster.wait_until(lambda: follower.metric("trouble") == 1, "the hook fails")
        follower.output.write_text("")
        follower.await_listed("192.0.2.1")


def followers_that_say_nothing_are_found_out() -> None:
    if not skips.can_try("silent followers", clocks.no_library()):
        return
    with clocks.FastForward() as cluster:
        member = cluster.members[0]
        host, line = Host(member, "mail", role="report,own"), Host(member, "line", "--topics", "threats", role="enrol")
        member.post("/v1/hosts/unseen", {"sha256": hashlib.sha256(b"0" * 64).hexdigest()}, token=line.token)

        def visit(since: int, token: str | bool = host.token) -> None:
            member.request("GET", f"/{TOPIC}/certificate?since={since}", token=token)

        def report(address: str) -> int:
            tell([member], [address])
            return int(member.status()["final_height"])

        assert b"credimus_cause{" not in member.get("/metrics"), "a host that is awaited is no problem"
        heights = [report(f"192.0.2.{k}") for k in (1, 2, 3)]
        for since in heights[:2]:
            visit(heights[0], False)
            visit(since)
            cluster.skip(600 if since == heights[0] else 40)
            assert causes(member) == {}, "a follower that is slow, or has no token, is no cause"
        metrics = member.get("/metrics")
        assert b'"host_overdue"' in metrics and b'"host_silent"' not in metrics, "the alert waits for 15 minutes"
        visit(heights[1])
        await_cause(member, "follower_failing", "mail at 127.0.0.1 keeps asking")
        visit(member.status()["final_height"])
        await_health(member)

        member.request("GET", f"/{TOPIC}/own?version=2", token=host.token, headers={"Credimus-Held": "0 0 0"})
        cluster.skip(600)
        await_cause(member, "host_silent", "unseen has not asked")
        cluster.run("token", "revoke", member.directory, "unseen")
        await_health(member)
        cluster.skip(600)
        await_cause(member, "host_silent", "mail has not asked")


def a_regular_backup_that_fails_is_named_until_one_succeeds() -> None:
    with Cluster(1, engine="native") as cluster:
        member, folder = cluster.members[0], Path(cluster.directory, "backups")
        words = ("backup", member.directory, str(folder / "m0.tar"), "--all")
        cluster.run(*words, expect=1)
        assert causes(member) == {}, "whoever types the command sees it fail"
        cluster.run(*words, "--keep", "2", expect=1)
        await_cause(member, "backup_failed", "backup has failed")
        folder.mkdir()
        cluster.run(*words, "--keep", "2")
        assert causes(member) == {}
        with tarfile.open(folder / "m0.tar") as archive:
            assert not {"member/backup-begun", "member/reserve"} & set(archive.getnames())


def a_damaged_record_of_imports_is_made_anew() -> None:
    with Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        record, words = Path(member.directory, "imports.db"), ("import", member.directory, "-", "--ack", "final")

        def query(statement: str) -> int:
            with contextlib.closing(sqlite3.connect(record)) as db:
                return int(db.execute(statement).fetchone()[0])

        cluster.run(*words, text="192.0.2.1\n")
        good = record.read_bytes()
        pages = (f"SELECT rootpage - 1 FROM sqlite_schema WHERE name = '{name}'" for name in ("chain", "report"))
        early, late = (good[: page * 4096] + b"\xff" * 4096 + good[(page + 1) * 4096 :] for page in map(query, pages))
        for number, damaged in enumerate((b"damage" * 1000, good[: len(good) // 2], early, late), 2):
            record.write_bytes(damaged)
            if damaged in (early, late):
                assert "run this again" in cluster.run(*words, text=f"192.0.2.{number}\n", expect=1)
            cluster.run(*words, text=f"192.0.2.{number}\n")
            assert query("SELECT count(*) FROM report") == 1
        assert cluster.run("export", member.directory, "--format", "list").count("192.0.2.") == 5


def a_new_member_has_a_bound_and_an_old_one_keeps_its_history() -> None:
    with Cluster(1, engine="native") as cluster:
        root, words = Path(cluster.directory, "root"), ("setup", "member", f"127.0.0.1:{free_port()}", "--member", "a")
        config = root / "var/lib/credimus/a/config.json"
        root.mkdir()
        cluster.run(*words, "--root", str(root))
        settings = json.loads(config.read_text())
        assert settings.pop("retain") == "21d"
        config.write_text(json.dumps(settings))
        shutil.copy(Path(cluster.members[0].directory, "started"), config.parent)
        cluster.run(*words, "--root", str(root))
        assert "retain" not in config.read_text()


def an_address_is_no_option() -> None:
    with Cluster(1, engine="native") as cluster:
        root = Path(cluster.directory, "root")
        root.mkdir()
        for word in ("-h", "--help", "-x"):
            assert "is not an address" in cluster.run("setup", "member", "--root", str(root), "--", word, expect=2)
        assert not (root / "var/lib/credimus/first").exists()


def only_a_member_that_answers_has_a_status() -> None:
    """Scripts wait for a member until `status` prints something."""
    with Cluster(1, engine="native") as cluster:
        member = cluster.members[0]
        member.kill(signal.SIGTERM)
        done = subprocess.run([cluster.binary, "status", member.directory], capture_output=True, text=True, check=False)
        assert (done.returncode, done.stdout) == (1, ""), done
        assert done.stderr.startswith("CRITICAL: the member does not answer\n"), done


STORIES = [
    a_damaged_record_is_made_anew_of_what_is_left,
    without_its_record_a_member_says_so_and_its_hosts_obey,
    a_follower_says_what_it_does_not_apply_and_mends_its_files,
    a_file_is_made_anew_also_in_the_pause_after_writing_it,
    a_regular_backup_that_fails_is_named_until_one_succeeds,
    a_damaged_record_of_imports_is_made_anew,
    a_new_member_has_a_bound_and_an_old_one_keeps_its_history,
    followers_that_say_nothing_are_found_out,
    an_address_is_no_option,
    only_a_member_that_answers_has_a_status,
]

for story in STORIES:
    if sys.argv[1:] in ([], [story.__name__]):
        story()
        print(story.__name__.replace("_", " "), flush=True)
