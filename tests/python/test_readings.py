"""credimus.backtest_readings gives the command's verdicts from frames, and a Station learns from a real group."""

import csv
import os
import pickle
import random
import subprocess
import tempfile
import warnings
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from unittest import mock

import pandas
import polars

import credimus
from cluster import Cluster

OFFICE = Path(__file__).resolve().parents[2] / "examples" / "sensors"
FILES = [OFFICE / "readings" / f"{name}.csv" for name in ("light", "co2", "lighthum", "tempco2")]
FRAMES = {path.stem: pandas.read_csv(path, parse_dates=["time"]) for path in FILES}
PRESENCE = pandas.read_csv(OFFICE / "presence.csv", parse_dates=["time"])
FIRST_S, PUMPS = 1_700_000_040, 20


def refuses(words: str, attempt: Callable[[], object]) -> None:
    try:
        attempt()
    except ValueError as error:
        assert words in str(error), error
    else:
        raise AssertionError(f"not refused: {words}")


def it_is_the_commands_code(folder: Path) -> None:
    line = [os.path.abspath(os.environ["CREDIMUS"]), "backtest", "--readings", *FILES, "--period", "1m", "--liars", "1"]
    line += ["--answers", OFFICE / "presence.csv", "--compare", "-o", "out.csv"]
    said = subprocess.run(line, cwd=folder, capture_output=True, text=True, check=True).stdout
    wanted = list(csv.reader((folder / "out.csv").read_text().splitlines()))[1:]
    assert sum(row[1] == "decided" for row in wanted) > 3000
    for frames, answers in (
        (FRAMES, PRESENCE),
        ({name: frame.set_index("time").sample(frac=1, random_state=1) for name, frame in FRAMES.items()}, PRESENCE),
        (
            {
                name: frame.set_index("time").tz_localize("UTC").tz_convert("Asia/Tokyo")
                for name, frame in FRAMES.items()
            },
            PRESENCE,
        ),
        ({path.stem: polars.read_csv(path, try_parse_dates=True) for path in FILES}, PRESENCE.to_dict("list")),
    ):
        got = credimus.backtest_readings(frames, answers=answers, period=60, liars=1, compare=True)
        assert [[cell or "" for cell in row] for row in got] == wanted
        assert got.text == said, (got.text, said)
    assert list(pickle.loads(pickle.dumps(got))) == list(got)


def is_worn(pump: int, minute: int) -> bool:
    return (minute + 3 * pump) % 10 < 3


def fleet(minutes: int) -> pandas.DataFrame:
    chance = random.Random(1)
    rows = [
        (FIRST_S + 60 * minute, f"p{pump}", is_worn(pump, minute)) for minute in range(minutes) for pump in range(PUMPS)
    ]
    frame = pandas.DataFrame(rows, columns=["time", "asset", "truth"])
    for sensor in "abcd":
        frame[sensor] = [6 * worn + chance.gauss(0, 1) for worn in frame["truth"]]
    return frame.assign(
        time=pandas.to_datetime(frame["time"], unit="s"), truth=frame["truth"].map(["sound", "worn"].__getitem__)
    )


def a_fleet_in_one_frame() -> None:
    frame = fleet(200)
    got = credimus.backtest_readings(frame, period=60, answer_every=5)
    assert got[0].subject == "p0/2023-11-14T22:14:00Z" and list(got.reputations) == [*"abcd"]
    assert got.counts["worn"].right > 800 and got.counts["worn"].wrong < 12, got
    run = partial(credimus.backtest_readings, period=60)
    refuses("asset=", lambda: run(frame.drop(columns="asset")))
    staggered = frame.assign(time=frame["time"] + pandas.to_timedelta(frame.index % PUMPS, unit="s"))
    pumps = staggered.assign(pump=frame["asset"].str.replace("p", "1_")).drop(columns="asset")
    refuses("tell assets apart", lambda: run(pumps, sensors="ab"))
    assert list(run(frame.assign(note=frame["asset"]), sensors="ab").reputations) == [*"ab"]
    one = frame[frame["asset"] == "p0"].drop(columns="asset")
    assert list(run(one.assign(c=["unavailable", *map(str, one["c"][1:])]), sensors="ab").reputations) == [*"ab"]
    assert list(run(one.assign(note=["nan", *["ok"] * (len(one) - 1)]), sensors="ab").reputations) == [*"ab"]
    assert list(run(one.assign(site="north"), stations={"both": ["a", "b"]}).reputations) == ["both"]
    refuses("truth=", lambda: run(frame.drop(columns="truth")))
    refuses("no column 'e'", lambda: run(frame, sensors="abe"))
    refuses("none of", lambda: run(frame, hypotheses=["sound", "broken"]))
    refuses("period", lambda: credimus.backtest_readings(frame, period=0.5))


def stations_earn_verdicts(cluster: Cluster) -> None:
    members = [credimus.Member(member.directory) for member in cluster.members]
    trust, chance = credimus.Trust(Path(cluster.directory) / "genesis.json"), random.Random(2)
    for member in members[1:]:
        member.propose_topic("pumps", ["sound", "worn"], kind="question", period=60, ack="final")
    cluster.settle()
    stations = [credimus.Station.for_topic(member, "pumps") for member in members]
    truths = {}
    for minute in range(30):
        for member, station in zip(members, stations, strict=True):
            for pump in range(PUMPS):
                heat = 6 * is_worn(pump, minute) + chance.gauss(0, 1)
                station.read({"heat": heat, "noise": None}, FIRST_S + 60 * minute, asset=f"p{pump}")
            sent = station.exchange(member, "pumps", trust, until=FIRST_S + 60 * (minute + 1))
        new = {it.subject: "worn" if is_worn(int(it.subject[1:-21]), minute) else "sound" for it in sent}
        cluster.wait_until(lambda: cluster.members[0].get("/v1/topics/pumps/record")["due"] == PUMPS, "it is sealed")
        cluster.settle()
        assert not any(member.answer("pumps", new, ack="final").refused for member in members[:2])
        truths |= new
        stations[0] = pickle.loads(pickle.dumps(stations[0]))
    verdicts = [result for result in members[3].results("pumps", trust) if result.outcome]
    assert {result.outcome for result in verdicts} == {"sound", "worn"} and len(verdicts) > 150, len(verdicts)
    assert sum(result.outcome != truths[result.subject] for result in verdicts) < 5
    stations[0].read({"heat": 1}, FIRST_S, asset="p0")
    stations[0].read({"heat": float("inf")}, asset="p0")
    stations[0].read({"heat": 1}, 4_000_000_000, asset="p0")
    assert sum(stations[0].left_out.values()) == len(stations[0].left_out) == 3, stations[0].left_out
    it_outlasts_pruned_answers_and_a_member_that_takes_nothing(cluster, members, trust)


def it_outlasts_pruned_answers_and_a_member_that_takes_nothing(
    cluster: Cluster, members: list[credimus.Member], trust: credimus.Trust
) -> None:
    member, station, start_s = members[0], credimus.Station(["sound", "worn"], 60), FIRST_S + 6000
    fetch = member._connection.fetch

    def pruned(path: str, query: dict[str, object], *more: object, **named: object) -> bytes:
        if query.get("after") == "0":
            raise credimus.Refused({"error": "NOT_FOUND", "detail": "it is pruned", "status": 404})
        return fetch(path, query, *more, **named)

    with warnings.catch_warnings(record=True) as said, mock.patch.object(member._connection, "fetch", pruned):
        warnings.simplefilter("always")
        station.read({"heat": 1}, start_s, asset="late")
        (report,) = station.exchange(member, "pumps", trust, until=start_s + 60)
        assert len(said) == 1 and "from now on" in str(said[0].message), said
        for other in members[1:]:
            other.tell_questions("pumps", [report.subject], [report.loglik], ack="final")
        cluster.settle()
        assert not any(it.answer("pumps", {report.subject: "worn"}, ack="final").refused for it in members[:2])
        cluster.settle()
        (report,) = station.exchange(member, "pumps", trust, until=start_s + 120)
        assert report.loglik["worn"] > report.loglik["sound"], report

        with mock.patch("credimus._station.UNSENT_MAX", 2):
            with mock.patch.object(member, "tell_questions", side_effect=credimus.Unreachable):
                for minute in range(3, 8):
                    with suppress(credimus.Unreachable):
                        station.exchange(member, "pumps", trust, until=start_s + 60 * minute)
            assert len(station.exchange(member, "pumps", trust, until=start_s + 60 * minute)) == 2
        assert len(said) == 4 and "gave up 1 reports" in str(said[-1].message), said

        station.read({f"s{n}": 1 for n in range(300)})
        assert len(said) == 5 and "'s255' is left out" in str(said[-1].message), said


with tempfile.TemporaryDirectory() as scratch:
    it_is_the_commands_code(Path(scratch))
a_fleet_in_one_frame()
with Cluster(4) as group:
    stations_earn_verdicts(group)
