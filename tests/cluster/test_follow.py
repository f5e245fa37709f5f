"""`credimus follow` against members, web servers and sources that lie. The cases run side by side."""

import gzip
import hashlib
import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from itertools import chain, count, pairwise
from pathlib import Path

from cluster import Cluster
from following import TOPIC, Follower, Handler, Server, certificate, entries, relay, source, tell, verified

ROOT = Path(__file__).resolve().parents[2]


def listed(cluster: Cluster, *subjects: str) -> None:
    tell(cluster.members[:3], list(subjects))
    for member in cluster.members:
        cluster.wait_until(lambda m=member: f"entry {subjects[-1]}\t".encode() in certificate(m), "it is certified")


def static(file: bytes) -> Server:
    return Server(answer=lambda request: request.send_file(file))


def a_change_arrives_as_a_delta_and_runs_the_hook(cluster: Cluster) -> None:
    with Follower(cluster, "hook") as follower:
        loaded, broken = follower.directory / "loaded", follower.directory / "broken"
        follower.start(
            source(cluster.members[0]),
            "--format",
            "rpz",
            "-o",
            str(follower.output),
            "--hook",
            f'test ! -e {broken} && cp "$LIST" {loaded}',
        )
        cluster.wait_until(loaded.exists, "the hook runs at the start")
        whole = follower.metric("source_bytes_total")
        broken.touch()
        listed(cluster, "hook.example")
        cluster.wait_until(lambda: follower.metric("trouble", "file") == 1, "the failing hook shows")
        assert "hook.example" not in loaded.read_text()
        broken.unlink()
        cluster.wait_until(lambda: "hook.example" in loaded.read_text(), "it is tried again")
        cluster.wait_until(lambda: follower.metric("trouble") == 0, "all is well")
        assert " hostmaster.localhost. 1 " not in loaded.read_text(), "the serial counts on"
        assert whole > 100_000 and follower.metric("source_bytes_total") - whole < whole / 2


def a_restart_needs_no_network_and_trusts_no_file(cluster: Cluster) -> None:
    member = cluster.members[1]
    with Follower(cluster, "restart") as follower, Server(answer=lambda request: request.send_file(b"", 503)) as down:
        follower.once(source(member))
        stored = (follower.state / "list.cert").read_bytes()
        for subject in ("first.example", "second.example"):
            listed(cluster, subject)
            follower.once(source(member))
        assert (follower.state / "list.cert").read_bytes() == stored, "a change rewrote the list"
        journal = (follower.state / "changes").read_bytes()
        forged = journal.replace(b"entry second.example", b"entry forged.example")
        for text, newest in ((journal, "second"), (journal[:-9], "first"), (forged, "first")):
            (follower.state / "changes").write_bytes(text)
            follower.output.unlink()
            assert "503" in follower.once(down.url, expect=1)
            assert {"first.example", f"{newest}.example"} == {"first.example", "second.example", "forged.example"} & {
                *follower.listed()
            }
        follower.once(source(member))
        follower.once(down.url, expect=1)
        assert "second.example" in follower.listed(), "the journal goes on after a damaged end"
        (follower.state / "list.cert").write_bytes(stored.replace(entries(stored)[0] + b"\n", b""))
        follower.output.unlink()
        assert "is not used" in follower.once(down.url, expect=1) and not follower.output.exists()
        follower.start(source(member))
        assert "is in use" in follower.once(source(member), expect=1)


def endless(request: Handler) -> None:
    request.send_response(200)
    request.end_headers()
    request.wfile.write(b"credimus/delta/1\nsince 1\n")
    while True:
        request.wfile.write(b"gone a.example\n" * 10000)


def bomb(request: Handler) -> None:
    request.send_response(200)
    request.send_header("Content-Encoding", "gzip")
    request.end_headers()
    request.wfile.write(gzip.compress(bytes(2 << 20)))


def lies_are_refused_and_the_next_source_is_asked(cluster: Cluster, foreign: bytes) -> None:
    member = cluster.members[2]
    with Follower(cluster, "lied") as follower:
        listed(cluster, "replayed.example")
        old = certificate(member)
        tell(cluster.members[3:], ["replayed.example"])
        cluster.wait_until(lambda: not {*entries(old)} <= {*entries(certificate(member))}, "the entry changes")
        follower.once(source(member))
        kept = follower.output.read_text()
        since = int((follower.state / "list.cert").read_bytes().split(b"\nheight ")[-1].split()[0])
        listed(cluster, "true.example")
        delta = certificate(member, f"?since={since}")
        whole = certificate(member)

        def changed(without: bytes = b"\0", more: bytes = b"") -> bytes:
            head, rest = delta.split(b"credimus/certificate/")
            lines = [line for line in head.splitlines()[2:] if without not in line] + ([more] if more else [])
            lines.sort(key=lambda line: hashlib.sha256(line.split(b" ", 1)[1].split(b"\t")[0]).digest())
            return b"\n".join([*head.splitlines()[:2], *lines, b"credimus/certificate/" + rest])

        (replayed,) = (line for line in entries(old) if b"replayed" in line)
        misfit = "don't lead to the list"
        for file, words in (
            (changed(more=replayed.replace(b"replayed", b"added")), misfit),
            (changed(b"true.example"), misfit),
            (changed(b"replayed", replayed), misfit),
            (changed(more=b"gone bulk7.example"), misfit),
            (whole.replace(b"entry true.example", b"entry fake.example"), "not the list the members signed"),
            (foreign, "another group"),
            (delta[:-30], "refused"),
            (b"<html>", "not a certificate"),
            (delta.replace(b"\nsince ", b"\nsince 99", 1).replace(b"since 990", b"since 999"), "begin after"),
        ):
            with static(file) as liar:
                assert words in (said := follower.once(liar.url, expect=1)), (words, said)
            assert follower.output.read_text() == kept
        for answer in (endless, bomb):
            with Server(answer=answer) as liar:
                assert "larger than" in follower.once(liar.url, "--max-download", "1", expect=1)
        with static(old) as stale:
            follower.once(stale.url)
        assert follower.output.read_text() == kept
        # In one process, so that the honest delta meets the list from which the false one was taken back.
        is_over = threading.Event()
        with (
            static(changed(b"replayed", replayed)) as liar,
            Server(answer=lambda _: is_over.wait() and None) as mute,
            Server(answer=lambda _: is_over.wait() and None) as mute_too,
            static(old) as stale,
        ):
            follower.start(liar.url, mute.url, mute_too.url, stale.url, source(member), "-o", str(follower.output))
            follower.await_listed("true.example")
            is_over.set()
            assert follower.metric("source_failures_total", member.config["api"]) == 0


def an_allow_list_is_read_again(cluster: Cluster) -> None:
    with Follower(cluster, "allow") as follower:
        allow = follower.directory / "ours"
        allow.write_text("bulk1.example\n")
        follower.start(
            source(cluster.members[3]), "-o", str(follower.output), "--allow", str(allow), "--type", "domain"
        )
        follower.await_listed("bulk2.example")
        assert "bulk1.example" not in follower.listed() and "8.8.4.4" not in follower.listed()
        allow.write_text("bulk2.example\n")
        follower.await_listed("bulk1.example")
        allow.write_text("bulk3.example\nthis is no subject\n")
        assert follower.process is not None
        follower.process.send_signal(signal.SIGHUP)
        cluster.wait_until(lambda: follower.metric("trouble", "allow") == 1, "the bad allow list shows")
        listed(cluster, "later.example")
        follower.await_listed("later.example")
        assert "bulk2.example" not in follower.listed() and "bulk3.example" in follower.listed()


def an_old_list_is_kept_and_then_expires(cluster: Cluster) -> None:
    """It needs a quiet group."""
    with Follower(cluster, "old") as follower, Server(follower.www) as server:
        file, metrics = follower.www / TOPIC / "certificate", follower.output.with_name("metrics.prom")
        file.parent.mkdir(parents=True)
        file.write_bytes(certificate(cluster.members[0]))
        assert (
            "older than you allow" in follower.once(server.url, "--max-age", "0", expect=1)
            and not follower.output.exists()
        )
        follower.once(server.url)
        assert "stays in force" in follower.once(server.url, "--max-age", "0", "--metrics-file", str(metrics), expect=1)
        assert (
            follower.listed() == ["tls.example"] and 'credimus_follow_expired{topic="threats"} 0' in metrics.read_text()
        )
        follower.start(server.url, "-o", str(follower.output), "--max-age", "0", "--expire", "1")
        cluster.wait_until(lambda: follower.listed() == [] and follower.metric("expired") == 1, "it has expired")
        assert follower.metric("list_age_seconds") >= 1
        reports = (f"again{n}.example" for n in range(10000))

        def is_back() -> bool:
            listed(cluster, next(reports))
            follower.output.with_name("new").write_bytes(certificate(cluster.members[0]))
            follower.output.with_name("new").replace(file)
            return "tls.example" in follower.listed()

        cluster.wait_until(is_back, "a fresh list brings every entry back")


def a_mirror_serves_followers_and_the_timer(cluster: Cluster) -> None:
    member = cluster.members[0]
    with Follower(cluster, "mirror") as mirror, Follower(cluster, "below") as below, Server(mirror.directory) as server:
        publish = (source(member), "--publish", str(mirror.www))
        mirror.once(*publish)
        below.once(f"{server.url}/www")
        for subject in ("near.example", "far.example"):
            listed(cluster, subject)
            mirror.once(*publish)
        server.paths.clear()
        below.once(f"{server.url}/www")
        assert below.output.read_text() == mirror.output.read_text() and "far.example" in below.listed()
        assert [path.split("/")[5] for path in server.paths] == ["head", "deltas", "deltas"], server.paths
        with Server(mirror.www) as plain:
            timer = below.directory / "timer"
            subprocess.run(
                [ROOT / "packaging/update-list", timer],
                check=True,
                capture_output=True,
                env={
                    **os.environ,
                    "CREDIMUS": cluster.binary,
                    "MEMBERS": plain.url,
                    "GENESIS": cluster.genesis,
                    "LOAD": "true",
                },
            )
        assert (timer / "list").read_text() == mirror.output.read_text()


def a_damaged_mirror_holds_nobody_up(cluster: Cluster) -> None:
    member = cluster.members[0]
    with Follower(cluster, "damaged") as mirror, Follower(cluster, "patient") as below, Server(mirror.www) as server:

        def publish(subject: str) -> None:
            listed(cluster, subject)
            mirror.once(source(member), "--ca", f"{member.directory}/tls-ca.crt", "--publish", str(mirror.www))

        publish("sound.example")
        below.once(server.url)
        old = (mirror.www / TOPIC / "certificate").read_bytes()
        publish("rotten.example")
        (delta,) = (mirror.www / TOPIC / "deltas").iterdir()
        delta.write_bytes(delta.read_bytes().replace(b"rotten", b"rot\0\0\0"))
        new = (mirror.www / TOPIC / "certificate").read_bytes()
        (mirror.www / TOPIC / "certificate").write_bytes(old)
        assert "the delta is damaged" in below.once(server.url, expect=1)
        (mirror.www / TOPIC / "certificate").write_bytes(new)
        below.once(server.url)
        assert "rotten.example" in below.listed()

        head = (mirror.www / TOPIC / "head").rename(mirror.www / "away")
        below.start(server.url)
        cluster.wait_until(lambda: any("since=" in path for path in server.paths), "it is taken for a lone file")
        head.rename(mirror.www / TOPIC / "head")
        publish("again.example")
        cluster.wait_until(lambda: all("/head" in path for path in server.paths[-3:]), "it is a mirror again")


def a_mirror_and_a_state_stay_small(cluster: Cluster) -> None:
    """The mirror is given an invented past, and the journal deltas that it has already."""
    member = cluster.members[0]
    with Follower(cluster, "bounded") as mirror:
        publish, folder = (source(member), "--publish", str(mirror.www)), mirror.www / TOPIC
        mirror.once(*publish)
        listed(cluster, "bounded.example")
        mirror.once(*publish)
        head = (folder / "head").read_text().split()
        oldest, journal = int(head[2]), (mirror.state / "changes").read_bytes()
        (folder / "head").write_text(f"{head[0]}\nheight 1\nheight {oldest}\nheight {head[4]}\n")
        (folder / f"deltas/1-{oldest}").write_bytes(bytes(1 << 20))
        (folder / "deltas/7-8.part").touch()
        (mirror.state / "changes").write_bytes(
            journal * (1 + (mirror.state / "list.cert").stat().st_size // len(journal))
        )
        listed(cluster, "pruned.example")
        mirror.once(*publish)
        heights = (folder / "head").read_text().split()[2::2]
        assert heights[:2] == head[2::2] and {*os.listdir(folder / "deltas")} == {*map("-".join, pairwise(heights))}
        assert (mirror.state / "changes").stat().st_size == 0 and b"pruned" in (mirror.state / "list.cert").read_bytes()


def a_mirror_drops_its_unsynced_deltas_after_a_reboot(cluster: Cluster) -> None:
    with Follower(cluster, "rebooted") as mirror:
        publish, folder = (source(cluster.members[0]), "--publish", str(mirror.www)), mirror.www / TOPIC
        mirror.once(*publish)
        listed(cluster, "rebooted.example")
        mirror.once(*publish)
        (delta,) = (folder / "deltas").iterdir()
        delta.write_bytes(b"")
        os.utime(folder / "head", (1, 1))
        mirror.once(*publish)
        assert not delta.exists() and delta.name.split("-")[0] not in (folder / "head").read_text().split()
        assert b"rebooted" in (folder / "certificate").read_bytes()


def a_mirror_passes_on_nothing_that_is_unsigned(cluster: Cluster) -> None:
    member = cluster.members[0]

    def padded(request: Handler) -> None:
        body, status = relay(member, request)
        last = b"\n\n" if body.startswith(b"credimus/delta") else b"\nentry "
        request.send_file(body.replace(last, b"\nlater SlVOSw==" + last, 1), status)

    with Follower(cluster, "padded") as mirror, Server(answer=padded) as server:
        mirror.once(server.url, "--publish", str(mirror.www))
        listed(cluster, "padded.example")
        mirror.once(server.url, "--publish", str(mirror.www))
        files = [path.read_bytes() for path in mirror.www.rglob("*") if path.is_file()]
        assert len(files) == 3 and not any(b"SlVOSw==" in file for file in files)


def a_mirror_withdraws_a_list_that_becomes_confidential(cluster: Cluster) -> None:
    def adopt(marking: str) -> None:
        for member in cluster.members[:3]:
            cluster.run("topic", "propose", member.directory, "secrets", "--tlp", marking)
        cluster.wait_until(
            lambda: (
                marking.upper()
                in verified(
                    cluster,
                    cluster.members[0].get("/v1/topics/secrets/certificate"),
                    "--format",
                    "list",
                    "--topic",
                    "secrets",
                )
            ),
            "it is adopted",
        )

    with Follower(cluster, "marked") as mirror:
        publish = (source(cluster.members[0]), "--topic", "secrets", "--publish", str(mirror.www))
        adopt("green")
        mirror.once(*publish)
        assert (mirror.www / "v1/topics/secrets/certificate").exists()
        adopt("amber")
        assert "TLP:AMBER" in mirror.once(*publish, expect=1)
        assert not any(path.is_file() for path in mirror.www.rglob("*")) and "TLP:AMBER" in mirror.output.read_text()
        mirror.once(*publish, "--publish-marking", "amber")


def sources_without_deltas_are_polled(cluster: Cluster) -> None:
    with Follower(cluster, "polled") as follower, Server(follower.www) as server:
        file = follower.www / TOPIC / "certificate"
        file.parent.mkdir(parents=True)
        file.write_bytes(certificate(cluster.members[1]))
        os.utime(file, (time.time() - 60,) * 2)
        follower.start(server.url, "-o", str(follower.output))
        cluster.wait_until(lambda: server.statuses.count(304) >= 2, "it asks whether the file has changed")
        assert server.statuses.count(200) == 1
        listed(cluster, "static.example")
        (follower.www / "new").write_bytes(certificate(cluster.members[1]))
        shutil.move(follower.www / "new", file)
        follower.await_listed("static.example")
        follower.stop()


def it_gives_up_its_rights(cluster: Cluster) -> None:
    def status(pid: int) -> dict[str, str]:
        return dict(
            line.split(":\t", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines() if ":\t" in line
        )

    with Follower(cluster, "rights") as follower:
        follower.start(source(cluster.members[0]), source(cluster.members[1]))
        cluster.wait_until(
            lambda: all(follower.metric("source_bytes_total", one.config["api"]) for one in cluster.members[:2]),
            "both have answered",
        )
        itself, *fetchers = map(status, follower.processes())
        assert itself["NoNewPrivs"] == "1" and int(itself["CapPrm"], 16) < 16
        assert [(one["Seccomp"], int(one["CapPrm"], 16) < 8) for one in fetchers] == [("2", True)] * 2
        os.kill(follower.processes()[1], signal.SIGKILL)
        cluster.wait_until(
            lambda: "its fetcher has ended" in follower.log() and len(follower.processes()) == 3, "it is replaced"
        )


def a_new_cause_of_failure_is_logged(cluster: Cluster) -> None:
    statuses = chain([502] * 4, count(520))
    with (
        Follower(cluster, "causes") as follower,
        Server(answer=lambda request: request.send_file(b"", next(statuses))) as server,
    ):
        follower.start(server.url, interval="0.01")
        cluster.wait_until(lambda: follower.metric("source_failures_total") > 10, "it has failed often")
        assert (follower.log().count("status 502"), follower.log().count("answers with status")) == (1, 8)


def mistakes_are_named(cluster: Cluster) -> None:
    with Follower(cluster, "mistakes") as follower:
        member = source(cluster.members[0])
        for words, line in (
            ("not a valid", [cluster.members[0].directory]),
            ("missing", [member + ".missing"]),
            ("twice", [member, member]),
            ("needs a file", [member, "--hook", "true"]),
            ("alarm comes first", [member, "--expire", "1m"]),
            ("a file or a directory", [member, "--allow", "-"]),
            ("not a directory", [member, "-o", f"{follower.www}/list"]),
        ):
            assert words in (said := cluster.run(*follower.line(*line), expect=2)), said
        assert "status 404" in follower.once(member, "--topic", "unknown", expect=1)
        follower.state.chmod(0o777)
        assert "other users can write" in follower.once(member, expect=1)


def tls_needs_the_authority(cluster: Cluster) -> bytes:
    member = cluster.members[0]
    with Follower(cluster, "tls") as follower:
        assert "--ca FILE" in follower.once(source(member), expect=1)
        listed(cluster, "tls.example")
        follower.once(source(member), "--ca", f"{member.directory}/tls-ca.crt")
        assert follower.listed() == ["tls.example"]
    return certificate(member, "?since=1")


def in_a_quiet_group(cluster: Cluster) -> None:
    an_old_list_is_kept_and_then_expires(cluster)
    a_damaged_mirror_holds_nobody_up(cluster)


CASES: tuple[Callable[[Cluster], None], ...] = (
    an_allow_list_is_read_again,
    a_change_arrives_as_a_delta_and_runs_the_hook,
    a_restart_needs_no_network_and_trusts_no_file,
    a_mirror_serves_followers_and_the_timer,
    sources_without_deltas_are_polled,
    a_mirror_and_a_state_stay_small,
    a_mirror_drops_its_unsynced_deltas_after_a_reboot,
    a_mirror_passes_on_nothing_that_is_unsigned,
    a_mirror_withdraws_a_list_that_becomes_confidential,
    it_gives_up_its_rights,
    a_new_cause_of_failure_is_logged,
    mistakes_are_named,
)

other = Cluster(1)
other.members[0].use_tls("127.0.0.1")
with other, Cluster(4, rules=6) as group, ThreadPoolExecutor(4) as pool:
    foreign_delta = tls_needs_the_authority(other)
    listed(group, "8.8.4.4", *(f"bulk{n}.example" for n in range(4000)))
    runs = [
        pool.submit(lies_are_refused_and_the_next_source_is_asked, group, foreign_delta),
        pool.submit(in_a_quiet_group, other),
    ]
    for run in runs + [pool.submit(case, group) for case in CASES]:
        run.result()
