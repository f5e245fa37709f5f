"""`credimus station` and `answer` in real groups.

usage: test_station.py office | liars | files | answers | pipes | refusals | live

office: seven members replay an office's readings, through kills, and get the verdicts of `backtest`. liars: the same
with two loud liars. live: a real broker feeds four stations, and gets their verified verdicts back.
"""

import csv
import hashlib
import json
import os
import random
import shlex
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import datetime, timezone
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import skips
from cluster import SEED, WATCHDOG_S, Cluster, free_base_port
from stations import OFFICE, STATIONS, begin, command, decided, finish, minute, propose, verified, write

PUMPS = "--topic", "pumps"


def sealed(cluster: Cluster, topic: str) -> int:
    return cluster.members[0].get(f"/v1/topics/{topic}/cases?limit=1")["sealed"]


# The office.


def goes_on(stations: list["subprocess.Popen[str]"]) -> bool:
    for station in stations:
        assert not station.poll(), station.communicate()[0]
    return True


def replay_office(cluster: Cluster, liars: int) -> None:
    folder, files, topic = (
        Path(cluster.directory),
        [OFFICE / "readings" / f"{it}.csv" for it in STATIONS],
        ("--topic", "office"),
    )
    answers = OFFICE / "presence.csv"
    command(
        folder,
        "backtest",
        "--readings",
        *files,
        "--answers",
        answers,
        "--period",
        "1m",
        "--liars",
        liars,
        "-o",
        "tried.csv",
    )
    propose(cluster, "office", "empty,occupied", "1m", "--window", "1h")
    with open(folder / "tried.csv", encoding="utf-8") as file:
        lies = [f"{row['subject']},{'-50,0' if row['truth'] == 'empty' else '0,-50'}" for row in csv.DictReader(file)]
    write(folder, "lies.csv", ["subject,loglik_empty,loglik_occupied", *lies])
    for member in range(7 - liars, 7):
        command(folder, "import", f"m{member}", "lies.csv", *topic)
    lines = [("station", f"m{member}", files[member], *topic) for member in range(7 - liars)]
    stations = [begin(cluster, *line) for line in lines]
    checkers = [begin(cluster, "answer", f"m{member}", "--from", answers, "--wait", *topic) for member in range(3)]
    for count in range(700, 8000, 1200) if liars == 0 else ():
        cluster.wait_until(
            lambda count=count: goes_on(stations) and sealed(cluster, "office") > count, f"{count} sealed"
        )
        victim = random.Random(count).randrange(7)
        stations[victim].kill()
        stations[victim].communicate()
        stations[victim] = begin(cluster, *lines[victim])
        if count == 3100:
            cluster.members[2].kill()
            time.sleep(1)
            cluster.members[2].start()
    finish(stations + checkers)
    tried, got = decided(folder / "tried.csv"), verified(cluster, "office")
    assert len(tried) > 5000 and got == tried, (len(tried), len(got), sorted(got.items() ^ tried.items())[:5])


# Files.


def pump_rows(first: int, end: int, sensor: int = 0) -> list[str]:
    rows = (f"{minute(at)},{3 * (at % 20 >= 14) + (at * (7 + sensor)) % 5 / 4}" for at in range(first, end))
    return ["time,heat", *rows]


def pump_truths(minutes: range | list[int]) -> list[str]:
    return ["time,truth", *(f"{minute(at)},{'worn' if at % 20 >= 14 else 'sound'}" for at in minutes)]


def an_ambiguous_file_sends_nothing(cluster: Cluster, folder: Path) -> None:
    dates = write(folder, "dates.csv", ["time,heat", "2026-03-01 10:00,1", "02/03/2026 10:00,2"])
    assert "--dates dmy" in command(folder, "station", "m0", dates, *PUMPS, expect=1)
    pumps = write(folder, "two.csv", ["time,no,heat", *(f"{minute(at // 2)},{at % 2},{at % 7}" for at in range(20))])
    assert "--column asset=" in command(folder, "station", "m0", pumps, *PUMPS, expect=1)
    assert "with a period" in command(folder, "station", "m0", pumps, "--topic", "threats", expect=1)
    assert cluster.members[0].get("/v1/questions")["questions"] == []


def it_stays_a_batch_ahead_and_stalls_on_no_gap_and_no_short_file(cluster: Cluster, folder: Path) -> None:
    spans, paced = [(0, 1000), (0, 1000), (330, 1000), (0, 720)], (*PUMPS, "--answer-every", 60)
    files = [write(folder, f"s{m}.csv", pump_rows(*span, m)) for m, span in enumerate(spans)]
    stations = [begin(cluster, "station", f"m{m}", name, *paced) for m, name in enumerate(files)]
    cluster.wait_until(lambda: sealed(cluster, "pumps") == 60, "the first batch is sealed")
    assert "another station is using" in command(folder, "station", "m0", files[0], *PUMPS, expect=1)
    time.sleep(2)
    assert sealed(cluster, "pumps") == 60
    truths = write(folder, "truth.csv", pump_truths([*range(70, 400), *range(540, 1000)]))
    said = finish([*stations, *(begin(cluster, "answer", f"m{m}", "--from", truths, "--wait", *PUMPS) for m in (0, 1))])
    assert "1000 reported" in said[0] and "no truth for 210 due questions" in said[4], said
    assert sealed(cluster, "pumps") == 1000 and len(verified(cluster, "pumps")) > 100
    assert "0 reported" in command(folder, "station", "m0", files[0], *PUMPS)
    outages = "answer", "m0", "--from", truths, "--gaps", "outage", *PUMPS
    command(folder, "answer", "m0", minute(450), "worn", "--correct", *PUMPS)
    assert "--correct" in command(folder, *outages, expect=1)
    assert "139 answers accepted" in command(folder, *outages, "--correct")


def a_replay_that_the_group_does_not_take_fails(cluster: Cluster, folder: Path) -> None:
    """On one topic the member has reported otherwise. On the other, its partners have sealed the questions."""
    propose(cluster, "belts", "sound,worn", "1m", "--window", "1s")
    line = write(folder, "early.csv", pump_rows(0, 5)), "--topic", "belts", "--answer-every", 0
    finish([begin(cluster, "station", f"m{m}", *line) for m in range(3)])
    cluster.wait_until(lambda: sealed(cluster, "belts") == 5, "the questions are sealed")
    cluster.settle()
    said = command(folder, "station", "m3", *line, expect=1)
    assert "5 too late" in said and "another name" in said, said
    propose(cluster, "gears", "sound,worn", "1m", "--window", "1h")
    cluster.run("tell", cluster.members[0].directory, minute(2), "--topic", "gears", "--loglik", "sound=1,worn=0")
    said = command(folder, "station", "m0", "early.csv", "--topic", "gears", "--answer-every", 0, expect=1)
    assert "4 reported" in said and "another name" in said, said


def a_damaged_or_foreign_file_is_named(cluster: Cluster, folder: Path) -> None:
    state, line = folder / "m0" / "station-pumps.db", ("station", "m0", "s0.csv")
    whole = state.read_bytes()
    for damaged in b"", whole[:5000], b"x" * 100 + whole[100:]:
        state.write_bytes(damaged)
        assert "station-pumps.db: this station's file is damaged" in command(folder, *line, *PUMPS, expect=1)
        assert state.read_bytes() == damaged
    state.write_bytes(whole)
    with closing(sqlite3.connect(state)) as database, database:
        database.execute("UPDATE parts SET bytes = CAST(substr(bytes, 1, 60) || x'07' || substr(bytes, 62) AS BLOB)")
    assert "is damaged" in command(folder, *line, *PUMPS, expect=1)
    state.write_bytes(whole)
    propose(cluster, "fans", "sound,worn", "1m")
    assert "a station for the topic pumps" in command(folder, *line, "--topic", "fans", "--state", state, expect=1)


def it_learns_from_a_past_of_its_own_and_reports_only_after_it(cluster: Cluster, folder: Path) -> None:
    past = write(folder, "past.csv", pump_rows(0, 600))
    line = (
        "station",
        "m1",
        write(folder, "all.csv", pump_rows(500, 700)),
        "--topic",
        "fans",
        "--answer-every",
        0,
        "--learn",
        past,
    )
    assert "no period of past.csv has a truth" in command(folder, *line, expect=1)
    said = command(folder, *line, "--answers", write(folder, "then.csv", pump_truths(range(600))))
    assert "learned from 600 periods" in said and "100 reported" in said, said
    for at, favoured in (610, "sound"), (617, "worn"):
        assert f"favours {favoured}" in command(folder, "show", "m1", minute(at), "--topic", "fans")
    renamed = write(folder, "renamed.csv", ["time,temp,door", *(f"{row},{row[-1]}" for row in pump_rows(700, 705)[1:])])
    assert "is new" not in said
    said = command(folder, "station", "m1", renamed, "--topic", "fans", "--answer-every", 0)
    assert said.count("is new") == 2 and "the sensor door" in said and "that name: heat" in said, said


def files() -> None:
    with Cluster(4) as cluster:
        propose(cluster, "pumps", "sound,worn", "1m", "--window", "1h")
        for case in (
            an_ambiguous_file_sends_nothing,
            it_stays_a_batch_ahead_and_stalls_on_no_gap_and_no_short_file,
            a_replay_that_the_group_does_not_take_fails,
            a_damaged_or_foreign_file_is_named,
            it_learns_from_a_past_of_its_own_and_reports_only_after_it,
        ):
            print(case.__name__, flush=True)
            case(cluster, Path(cluster.directory))


# Answers by time.


def answers() -> None:
    with Cluster(4) as cluster:
        folder = Path(cluster.directory)
        propose(cluster, "pumps", "sound,worn", "1m", "--checker", "m0")
        rows = ["time,pump,heat", *(f"{minute(at)},{pump},{at % 3}" for at in range(10) for pump in ("=p1", "p2"))]
        line = write(folder, "fleet.csv", rows), "--column", "asset=pump", "--answer-every", 0, *PUMPS
        finish([begin(cluster, "station", f"m{m}", *line) for m in range(4)])
        cluster.settle()

        def answer(lines: list[str], *options: object, expect: int = 0) -> str:
            return command(
                folder, "answer", "m0", "--from", write(folder, "log.csv", lines), *PUMPS, *options, expect=expect
            )

        def given() -> dict[str, str]:
            cluster.settle()
            return {
                it["subject"]: it["answer"]
                for it in cluster.members[1].get("/v1/topics/pumps/cases")["cases"]
                if it.get("answer")
            }

        events, usual = ["datetime,machine", f"{minute(2.5)},p2"], ("--otherwise", "sound", "--until", minute(4))
        assert "--column asset=" in answer(events, *usual, expect=1)
        usual += "--column", "asset=machine"
        assert '"P 2"' in answer([events[0], f"{minute(2.5)},P 2"], *usual, expect=1)
        assert "--map 1=" in answer(["time,asset,truth", f"{minute(0)},p2,1"], expect=1)
        unsealed = ["time,asset,truth", f"{minute(90)},p2,worn"]
        assert "--wait" in answer(unsealed, expect=1)
        assert f"p2/{minute(90)},worn" in answer(unsealed, "--dry-run", expect=1)
        said = answer(events, *usual, "--dry-run")
        assert f"p2/{minute(2)},worn" in said and f"'=p1/{minute(3)},sound" in said and "8 answers would be" in said, (
            said
        )
        assert given() == {}
        answer(events, *usual)
        assert [subject for subject, truth in given().items() if truth != "sound"] == [f"p2/{minute(2)}"] and len(
            given()
        ) == 8

        measured = ["time;asset;truth", f"{minute(4)};p2;3,0", f"{minute(5)};p2;-200", f"{minute(6)};p2;3,1"]
        said = answer(measured, "--limits", 3, "--missing", -200)
        assert "no truth for 4 due questions" in said and 'up to 3 is "sound", and more is "worn"' in said, said
        answer(measured, "--limits", 3, "--missing", -200, "--gaps", "outage")
        assert [given()[f"p2/{minute(at)}"] for at in (4, 5, 6)] == ["sound", "outage", "worn"]

        interval = ["start,end,asset,truth", f"{minute(6)},{minute(30)},p2,sound"]
        assert "20 periods have no sealed question" in answer(interval, expect=1)
        answer(interval, "--correct")
        assert {given()[f"p2/{minute(at)}"] for at in range(6, 10)} == {"sound"}

        later = f"p2/{minute(11)}"
        waiting = begin(
            cluster,
            "answer",
            "m0",
            "--from",
            write(folder, "named.csv", ["subject,truth", f"{later},worn"]),
            "--wait",
            *PUMPS,
        )
        for member in cluster.members:
            cluster.run("tell", member.directory, later, *PUMPS, "--loglik", "sound=0,worn=0")
        assert "1 answer accepted" in finish([waiting])[0] and given()[later] == "worn"

        for member in cluster.members[:3]:
            cluster.run("topic", "propose", member.directory, "pumps", "--checkers", "all")
        cluster.settle()
        later = write(folder, "log.csv", ["time,asset", f"{minute(7)},p2"]), *PUMPS, "--otherwise", "sound"
        for since, votes_on_fault in ((), False), (("--since", minute(0)), True):
            said = command(folder, "answer", "m1", "--from", *later, "--until", minute(9), "--dry-run", *since)
            assert f"p2/{minute(8)},sound" in said and (f"p2/{minute(2)}," in said) == votes_on_fault, said


# Live.

FLEET, PERIOD_S = 30, 2


def is_worn(pump: int, seconds: float) -> bool:
    return (pump + int(seconds) // (2 * PERIOD_S)) % 3 == 0


def stamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def publish_readings(publishers: list["subprocess.Popen[str]"], stop: threading.Event) -> None:
    """Each station hears of every pump twice a period, among messages that are no readings."""
    chance = random.Random(SEED)
    while not stop.wait(PERIOD_S / 2):
        for publisher in publishers:
            now = time.time()
            rows = [
                {"pump": f"p{i}", "time": stamp(now), "heat": 4 * is_worn(i, now) + chance.random()}
                for i in range(FLEET)
            ]
            rows += [
                {"pump": "p0", "time": when, "heat": 99} for when in (stamp(7), stamp(now - 600), stamp(now + 7200))
            ]
            rows += [{"pump": "p0", "time": stamp(now + 0.001), "heat": "unavailable"}]
            assert publisher.stdin is not None
            publisher.stdin.write("".join(f"{json.dumps(row)}\n" for row in rows) + '{"broken": \n')
            publisher.stdin.flush()


def live() -> None:
    os.environ["PATH"] += ":/usr/sbin"
    skips.require(skips.missing("mosquitto", "mosquitto_sub", "mosquitto_pub"))
    with Cluster(4) as cluster, ExitStack() as stack:
        folder, port, stop = Path(cluster.directory), free_base_port(1), threading.Event()
        at = "-h", "127.0.0.1", "-p", str(port)

        def keep(process: "subprocess.Popen[str]") -> "subprocess.Popen[str]":
            stack.enter_context(process)
            stack.callback(process.kill)
            return process

        def run(*line: str, **pipes: int) -> "subprocess.Popen[str]":
            return keep(subprocess.Popen(line, cwd=folder, text=True, **pipes))

        def output_of(process: "subprocess.Popen[str]") -> int:
            assert process.stdout is not None
            return process.stdout.fileno()

        def begin_station(member: int) -> "subprocess.Popen[str]":
            subscriber = run("mosquitto_sub", *at, "-v", "-t", f"plant/{member}", stdout=subprocess.PIPE)
            return keep(
                begin(
                    cluster, "station", f"m{member}", "-", *PUMPS, "--column", "asset=pump", stdin=output_of(subscriber)
                )
            )

        run(
            "mosquitto",
            "-c",
            write(folder, "broker.conf", [f"listener {port} 127.0.0.1", "allow_anonymous true"]),
            stderr=subprocess.DEVNULL,
        )
        cluster.wait_until(lambda: socket.create_connection(("127.0.0.1", port)).close() is None, "the broker")
        propose(cluster, "pumps", "sound,worn", f"{PERIOD_S}s")
        first = int(time.time()) // (2 * PERIOD_S) * 2 * PERIOD_S
        truths = [
            f"{stamp(t)},{stamp(t + 2 * PERIOD_S)},p{i},{'worn' if is_worn(i, t) else 'sound'}"
            for t in range(first, first + 1200, 2 * PERIOD_S)
            for i in range(FLEET)
        ]
        for member in 0, 1:
            keep(
                begin(
                    cluster,
                    "answer",
                    f"m{member}",
                    "--from",
                    write(folder, f"t{member}.csv", ["start,end,asset,truth", *truths]),
                    "--wait",
                    *PUMPS,
                )
            )
        stations = [begin_station(member) for member in range(4)]
        watcher = run(
            os.path.abspath(cluster.binary), "watch", "m2", *PUMPS, "--genesis", "genesis.json", stdout=subprocess.PIPE
        )
        run("mosquitto_pub", *at, "-l", "-t", "verdicts", stdin=output_of(watcher))
        with open(folder / "heard", "w", encoding="utf-8") as heard:
            run("mosquitto_sub", *at, "-t", "verdicts", stdout=heard.fileno())
        publishers = [run("mosquitto_pub", *at, "-l", "-t", f"plant/{m}", stdin=subprocess.PIPE) for m in range(4)]
        feeder = threading.Thread(target=publish_readings, args=(publishers, stop))
        feeder.start()
        stack.callback(feeder.join)
        stack.callback(stop.set)

        def verdicts() -> list[dict[str, str]]:
            rows = map(json.loads, (folder / "heard").read_text().split("\n")[:-1])
            return [row for row in rows if row.get("outcome")]

        def await_verdicts(more: int) -> None:
            wanted = len(verdicts()) + more
            cluster.wait_until(lambda: len(verdicts()) >= wanted, f"{wanted} verdicts have come back", 600)

        await_verdicts(60)
        cluster.members[3].kill()
        await_verdicts(60)
        cluster.members[3].start()
        stations[1].kill()
        stations[1] = begin_station(1)
        await_verdicts(120)
        for station in stations:
            station.send_signal(signal.SIGTERM)
        said = finish(stations)
        for words in "1970", "its period is over", "lies ahead", "no value", "can't be read", "answers learned":
            assert words in said[0], (words, said[0])
        assert "its reports wait" in said[3] and "answers again" in said[3], said[3]
        for row in verdicts():
            pump, _, start = row["subject"].partition("/")
            seconds = datetime.fromisoformat(start.replace("Z", "+00:00")).timestamp()
            assert (row["outcome"] == "worn") == is_worn(int(pump[1:]), seconds), row


# Pipes.

PIPED = "-", "--topic", "fast"


def feed(station: "subprocess.Popen[str]", *lines: str, pause_s: float = 0) -> None:
    assert station.stdin is not None
    for line in lines:
        station.stdin.write(f"{line}\n")
        station.stdin.flush()
        time.sleep(pause_s)


def await_words(station: "subprocess.Popen[str]", words: str) -> str:
    """All that it says up to them."""
    assert station.stdout is not None
    said = ""
    while words not in said:
        assert (line := station.stdout.readline()), (words, said)
        said += line
    return said


@contextmanager
def watched(station: "subprocess.Popen[str]") -> Iterator[None]:
    """Kills it at the end, or if that does not come."""
    timer = threading.Timer(WATCHDOG_S, station.kill)
    timer.start()
    try:
        yield
    finally:
        timer.cancel()
        station.kill()


def begin_piped(cluster: Cluster, state: str, *first: str, topic: str = "fast") -> "subprocess.Popen[str]":
    station = begin(cluster, "station", "m0", "-", "--topic", topic, "--state", state, stdin=subprocess.PIPE)
    feed(station, *first)
    await_words(station, "the sensor is")
    return station


def assets_that_come_one_by_one_are_not_taken_for_one(cluster: Cluster) -> None:
    station = begin_piped(cluster, "words.db", '{"pump": "p1", "heat": 1}', topic="slow")
    said = station.communicate('{"pump": "p2", "heat": 9}\n', timeout=WATCHDOG_S)[0]
    assert station.returncode == 1 and "--column asset=" in said, said


def assets_that_come_late_are_not_taken_for_one(cluster: Cluster) -> None:
    """Their names differ only in the end."""
    one, other = (json.dumps({"pump": f"{'urn:plant:' * 7}{n}", "heat": n}) for n in (1, 2))
    station = begin_piped(cluster, "late.db", one)
    feed(station, *[one] * 3, pause_s=1)
    said = station.communicate(f"{other}\n", timeout=WATCHDOG_S)[0]
    assert station.returncode == 1 and "--column asset=" in said, said


def words_of_named_assets_stop_nothing(cluster: Cluster) -> None:
    station = begin_piped(cluster, "named.db", '{"asset": "p1", "heat": 1, "mode": "eco"}')
    feed(station, '{"asset": "p1", "heat": 1, "mode": "boost"}', '{"heat": 3}')
    finish([station])


def broken_first_lines_cost_only_themselves(cluster: Cluster) -> None:
    message, now = '{"heat": 1}', stamp(time.time())
    beginnings = {
        "line 1, before": ['{"heat": ', message],
        "1 value, line 1": ['at": 1}', message],
        "2 values, such as line 1": ["a\0b", "booting", "heat,site=a level=1"],
        "line 1 (this is neither": ["plant/status is now online", "plant/lwt went away", "plant/heat 1"],
        "line 2 (3 fields": ["time,heat", "1,2,3", f"{now},1"],
        "line 1 (time": ['{"time": "soon", "heat": 1}', message],
        "line 2 (": ["plant/heat 1", "plant/status is online", "plant/heat 1"],
    }
    for number, (words, lines) in enumerate(beginnings.items()):
        station = begin(cluster, "station", "m0", *PIPED, "--state", f"first{number}.db", stdin=subprocess.PIPE)
        with station, watched(station):
            feed(station, *lines)
            said = await_words(station, "can't be read")
            said += "" if "the sensor is" in said else await_words(station, "the sensor is")
            assert words in said and "heat" in said.partition("the sensor is")[2], (lines, said)
            assert station.poll() is None


def a_first_message_of_words_is_no_header(cluster: Cluster) -> None:
    station = begin(cluster, "station", "m0", *PIPED, "--state", "header.db", stdin=subprocess.PIPE)
    with station, watched(station):
        feed(station, "plant/status is online", pause_s=2)
        feed(station, "plant/heat 1")
        await_words(station, "the sensor is plant/heat")


def a_first_line_that_needs_an_option_is_refused(cluster: Cluster) -> None:
    for written, option in ("02/03/2026 10:00", "--dates dmy"), ("2026-03-02 24:00", "--midnight end"):
        station = begin(cluster, "station", "m0", *PIPED, "--state", "option.db", stdin=subprocess.PIPE)
        with station, watched(station):
            feed(station, "time,heat", f"{written},2")
            await_words(station, option)
            assert station.wait() == 1


def a_slow_document_is_read_whole(cluster: Cluster) -> None:
    line = "-", "--topic", "slow", "--state", "document.db", "--answer-every", 0
    station = begin(cluster, "station", "m0", *line, stdin=subprocess.PIPE)
    one, other = (json.dumps({"time": minute(at), "heat": at}) for at in (9000, 9060))
    feed(station, f"[\n{one},\n{other}", pause_s=2)
    feed(station, "]")
    assert (said := finish([station])[0]).endswith("2 reported, 0 too late, and 0 answers learned\n"), said
    assert "left out" not in said, said


def a_past_without_end_is_refused(cluster: Cluster) -> None:
    station = begin(cluster, "station", "m0", *PIPED, "--state", "endless.db", stdin=subprocess.PIPE)
    cells = ",2" * 250
    feed(station, "time" + "".join(f",s{n}" for n in range(250)), minute(0) + cells)
    await_words(station, "older than a day")
    said = station.communicate("".join(f"{minute(at)}{cells}\n" for at in range(1, 41000)), timeout=WATCHDOG_S)[0]
    assert station.returncode == 1 and "more than 10,000,000 readings" in said, said


def the_sensor_past_the_limit_is_named(cluster: Cluster) -> None:
    station = begin_piped(cluster, "full.db", "plant/s0 1")
    feed(station, *(f"plant/s{n} 1" for n in range(1, 257)))
    said = finish([station])[0]
    assert "1 value, plant/s256" in said and "256 other sensors" in said and "--state" in said, said


def a_sensor_that_counts_is_named_or_kept(cluster: Cluster) -> None:
    for options in (), ("--sensors", "starts"):
        state = "--state", f"counts{len(options)}.db"
        station = begin(cluster, "station", "m0", *PIPED, *state, *options, stdin=subprocess.PIPE)
        feed(station, '{"starts": 0}')
        await_words(station, "the sensor is")
        feed(station, *(json.dumps({"starts": n}) for n in range(1, 8)))
        said = finish([station])[0]
        assert ("starts: it has risen by 1" in said and "--sensors" in said) == (not options), said
    past = write(Path(cluster.directory), "counts.csv", ["time,starts", *(f"{minute(n)},{n}" for n in range(9))])
    line = past, "--topic", "slow", "--state", "counts.db", "--answer-every", 0, "--sensors", "starts"
    assert "the sensor is starts" in command(Path(cluster.directory), "station", "m0", *line)


def a_number_in_another_spelling_costs_only_its_line(cluster: Cluster) -> None:
    station = begin_piped(cluster, "commas.db", "time;heat", f"{stamp(time.time())};2,5")
    feed(station, *(f"{stamp(time.time() + at / 10)};{heat}" for at, heat in enumerate(["1.234", "2,6", "2,7"])))
    said = station.communicate(timeout=WATCHDOG_S)[0]
    assert "line 3" in said and "line 4" not in said, said


def a_file_that_is_moved_away_after_a_kill_leaves_nothing_behind(cluster: Cluster) -> None:
    folder = Path(cluster.directory)
    station = begin_piped(cluster, "killed.db", '{"heat": 1}')
    feed(station, *['{"heat": 2}'] * 3, pause_s=1)
    cluster.wait_until(lambda: (folder / "killed.db-wal").stat().st_size > 0, "it has committed")
    station.kill()
    station.communicate()
    (folder / "killed.db").unlink()
    past = write(folder, "past.csv", pump_rows(0, 5))
    line = "station", "m0", past, "--topic", "slow", "--state", "killed.db", "--answer-every", 0
    assert "1 reported" in command(folder, *line)


def a_resumed_station_goes_on_after_a_first_message_without_a_reading(cluster: Cluster) -> None:
    propose(cluster, "quiet", "sound,worn", "1s", "--window", "1h")
    finish([begin_piped(cluster, "resumed.db", '{"heat": 1}', topic="quiet")])
    line = "station", "m0", "-", "--topic", "quiet", "--state", "resumed.db"
    station, first_s = begin(cluster, *line, stdin=subprocess.PIPE), int(time.time())

    def has_reported() -> bool:
        questions = cluster.members[0].get("/v1/questions?limit=1000")["questions"]
        return any(it.get("topic") == "quiet" and it["subject"] > stamp(first_s + 3) for it in questions)

    with watched(station):
        feed(station, '{"heat": "unavailable"}')
        cluster.wait_until(has_reported, "it reports on periods without readings")


def a_past_of_its_own_is_not_held_into_the_present(cluster: Cluster) -> None:
    folder = Path(cluster.directory)
    past = write(folder, "then.csv", ["time,asset,heat,truth", *(f"{minute(at)},old,{at},sound" for at in range(3))])
    later = write(folder, "later.csv", ["time,asset,heat", f"{minute(6000)},new,1"])
    line = "--topic", "slow", "--state", "past.db", "--answer-every", 0, "--since", minute(6000)
    command(folder, "station", "m0", later, "--learn", past, *line)
    with closing(sqlite3.connect(folder / "past.db")) as database:
        assert database.execute("SELECT key FROM reports").fetchall() == [(f"{minute(6000)}new/",)]


def it_goes_on_after_a_clock_that_was_ahead(cluster: Cluster) -> None:
    path, ahead_us = Path(cluster.directory) / "ahead.db", (int(time.time()) + 86400) * 10**6
    finish([begin_piped(cluster, path.name, '{"heat": 1}')])
    with closing(sqlite3.connect(path)) as database, database:
        part, trends = database.execute("SELECT part, bytes FROM parts ORDER BY part").fetchone()
        at = trends.index(b"\n") + 17
        body = trends[:at] + ahead_us.to_bytes(8, "big") + trends[at + 8 : -32]
        database.execute("UPDATE parts SET bytes = ? WHERE part = ?", (body + hashlib.sha256(body).digest(), part))
        database.execute("UPDATE station SET until_us = ?", (ahead_us,))
    station = begin_piped(cluster, path.name, '{"heat": 1}')
    feed(station, *['{"heat": 2}'] * 3, pause_s=1)
    said = finish([station])[0]
    assert "clock was set back" in said and "\n0 reported" not in said, said


def the_service_reports_with_its_token_and_ends_with_its_station(cluster: Cluster) -> None:
    unit = (OFFICE.parents[1] / "packaging/systemd/credimus-station@.service.in").read_text()
    line = shlex.split(unit.partition("ExecStart=")[2].partition("\n")[0].replace("$$", "$"))
    member, past = cluster.members[0], write(Path(cluster.directory), "served.csv", pump_rows(12000, 12005))
    given = {"CREDIMUS": os.path.abspath(cluster.binary), "CREDIMUS_TOKEN": member.token}
    given |= {"STATE_DIRECTORY": ".", "RUNTIME_DIRECTORY": "."}
    for source, topic, code in (f"cat {past}", "slow", 0), ("cat", "none", 1):
        options = f"--topic {topic} --genesis genesis.json --answer-every 0"
        environment = {**os.environ, **given, "MEMBER": f"http://{member.config['api']}", "SOURCE": source}
        with subprocess.Popen(
            line, cwd=cluster.directory, env=environment | {"OPTIONS": options}, stdin=subprocess.PIPE, umask=0o077
        ) as service:
            assert service.wait(WATCHDOG_S) == code


def lines_without_a_time_that_waited_for_the_member_are_left_out(cluster: Cluster) -> None:
    cluster.members[0].kill()
    station = begin(cluster, "station", "m0", *PIPED, "--state", "waited.db", stdin=subprocess.PIPE)
    await_words(station, "the station goes on")
    feed(station, '{"heat": 1}', pause_s=6)
    cluster.members[0].start()
    said = station.communicate(timeout=WATCHDOG_S)[0]
    assert "has waited in the pipe" in said and "reported," not in said, said


def pipes() -> None:
    with Cluster(4) as cluster:
        propose(cluster, "fast", "sound,worn", "1s")
        propose(cluster, "slow", "sound,worn", "1h")
        for case in (
            assets_that_come_one_by_one_are_not_taken_for_one,
            assets_that_come_late_are_not_taken_for_one,
            words_of_named_assets_stop_nothing,
            broken_first_lines_cost_only_themselves,
            a_first_message_of_words_is_no_header,
            a_first_line_that_needs_an_option_is_refused,
            a_slow_document_is_read_whole,
            a_past_without_end_is_refused,
            the_sensor_past_the_limit_is_named,
            a_sensor_that_counts_is_named_or_kept,
            a_number_in_another_spelling_costs_only_its_line,
            a_file_that_is_moved_away_after_a_kill_leaves_nothing_behind,
            a_resumed_station_goes_on_after_a_first_message_without_a_reading,
            a_past_of_its_own_is_not_held_into_the_present,
            it_goes_on_after_a_clock_that_was_ahead,
            the_service_reports_with_its_token_and_ends_with_its_station,
            lines_without_a_time_that_waited_for_the_member_are_left_out,
        ):
            print(case.__name__, flush=True)
            case(cluster)


# Refusals.


def refusals() -> None:
    """Each station's relay spoils one route: for a few requests, as a restart does, or for ever."""
    with Cluster(4) as cluster, ExitStack() as stack:
        member, folder = cluster.members[0], Path(cluster.directory)
        refusal = json.dumps({"status": 409, "error": "OLDER_RULES", "detail": "not today"}).encode()

        def begin_behind_relay(topic: str, route: str, status: int, body: bytes, times: int) -> "subprocess.Popen[str]":
            spoiled = iter(range(times))

            class Relay(BaseHTTPRequestHandler):
                def relay(self) -> None:
                    sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                    with closing(HTTPConnection(member.config["api"])) as connection:
                        headers = {name: value for name, value in self.headers.items() if name != "Host"}
                        connection.request(self.command, self.path, sent or None, headers)
                        reply = connection.getresponse()
                        code, text = reply.status, reply.read()
                    if route in self.path and next(spoiled, None) is not None:
                        code, text = status, body
                    self.send_response_only(code)
                    self.end_headers()
                    self.wfile.write(text)

                do_GET = do_POST = relay

            relay = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Relay))
            threading.Thread(target=relay.serve_forever, daemon=True).start()
            stack.callback(relay.shutdown)
            propose(cluster, topic, "sound,worn", "1m", "--window", "1h")
            line = "--topic", topic, "--genesis", "genesis.json", "--state", f"{topic}.db", "--answer-every"
            url, batch = f"http://127.0.0.1:{relay.server_port}", 5 if times > 9 else 0
            station = begin(cluster, "station", url, "heat.csv", "--token", "m0/token", *line, batch)
            stack.enter_context(watched(station))
            return station

        write(folder, "heat.csv", pump_rows(0, 20))
        lasting = {
            "not today": begin_behind_relay("refused", "/answers/table", 409, refusal, 10**6),
            "answers from": begin_behind_relay("forged", "/answers/table", 200, b"x", 10**6),
            "today": begin_behind_relay("unlisted", "status=open", 409, refusal, 10**6),
        }
        passing = [
            begin_behind_relay("cut", "/evidence", 200, b"{", 3),
            begin_behind_relay("early", "/evidence", 409, refusal, 3),
        ]
        for said in finish(passing):
            assert said.count("trying again") == 1 and "20 reported" in said, said
        for words, station in lasting.items():
            said = station.communicate()[0]
            assert station.returncode == 1 and said.count("trying again") == 1 and said.count(words) == 2, said


def main() -> None:
    if sys.argv[1] in ("office", "liars"):
        with Cluster(7) as cluster:
            replay_office(cluster, 2 * (sys.argv[1] == "liars"))
    else:
        {"files": files, "answers": answers, "pipes": pipes, "refusals": refusals, "live": live}[sys.argv[1]]()


main()
