"""`backtest --readings`: files as people save them give one result, or a refusal that names the cause.

usage: test_readings.py [public]

With `public`, READINGS names a folder of NAME.csv.xz with the columns time, truth and STATION:SENSOR, and below it
published/ with files as their owners wrote them.
"""

import json
import lzma
import os
import random
import re
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import skips
from cluster import SEED
from stations import command, decided, minute, write

SENSORS, MINUTES = ("heat", "hum", "flow", "door"), 1500
CHANCE = random.Random(SEED)
TRUTHS = ["worn" if at % 50 >= 35 else "sound" for at in range(MINUTES)]
VALUES = [
    [
        *(round(2 * (it == "worn") + CHANCE.random() * 2.2, 2) for _ in range(3)),
        int((it == "worn") != (CHANCE.random() < 0.1)),
    ]
    for it in TRUTHS
]
ANSWERS = ["time,truth", *(f"{minute(at)},{truth}" for at, truth in enumerate(TRUTHS))]
LONG = [(at, sensor, value) for at, row in enumerate(VALUES) for sensor, value in zip(SENSORS, row, strict=True)]


def table(head: str = "time", time: Callable[[int], str] = minute, separator: str = ",") -> list[str]:
    return [
        separator.join([head, *SENSORS]),
        *(separator.join([time(at), *map(str, row)]) for at, row in enumerate(VALUES)),
    ]


def backtest(folder: Path, lines: list[str], *options: object, answers: list[str] = ANSWERS, expect: int = 0) -> str:
    files = write(folder, "in.csv", lines), "--answers", write(folder, "answers.csv", answers)
    return command(folder, "backtest", "--readings", *files, "--period", "1m", "-o", "out.csv", *options, expect=expect)


def spellings() -> dict[str, tuple[list[str], tuple[str, ...]]]:
    plain, seconds = table(), 1772409600
    ended = table(time=lambda at: minute(at, "%Y-%m-%d %H:%M") if at % 1440 else minute(at - 1, "%Y-%m-%d 24:00"))
    started = table("Date,Time", lambda at: minute(at, "%Y-%m-%d,%H:%M").replace(",00:", ",24:"))
    hobo = ['"Plot Title: pump"', '"#","Date Time, GMT+01:00",' + ",".join(f'"{it}, V (LGR S/N: 1)"' for it in SENSORS)]
    return {
        "semicolons": ([line.replace(".", ",") for line in table(separator=";")], ()),
        "a title and empty rows": (["Pump 7,,,,", "", *(f"{line}\r\n,,,,\r" for line in table("TIMESTAMP"))], ()),
        "newest first": ([plain[0], *plain[:0:-1]], ()),
        "shuffled and repeated": ([plain[0], *CHANCE.sample(plain[1:] + plain[100:200], MINUTES + 100)], ()),
        "date and clock": (table("Date\tTime", lambda at: minute(at, "%d/%m/%Y\t%H.%M.%S"), "\t"), ("--dates", "dmy")),
        "local time": (
            table("created_at", lambda at: minute(at + 60, "%Y-%m-%d %H:%M")),
            ("--timezone", "Europe/Berlin"),
        ),
        "a counter, a serial and a second time": (
            table(",serial,time,epoch", lambda at: f"{at},77,{minute(at)},{seconds + 60 * at}"),
            (),
        ),
        "other columns, in other spellings": (
            table("time;count;total;site", lambda at: f"{minute(at)};1.234;{at},5;north", ";"),
            ("--sensors", ",".join(SENSORS)),
        ),
        "flags": (
            table("time,heat flag,hum flag (code)", lambda at: f"{minute(at)},{'AB'[at % 2]},{'AE'[at % 3 == 0]}"),
            ("--column", "ignore=*flag*"),
        ),
        "24:00 ends the day": (ended, ("--midnight", "end")),
        "24:00 starts the day": (started, ("--midnight", "start")),
        "R's row names": (table("date", lambda at: f'"{at + 1}","{minute(at)}"'), ()),
        "HOBO": (
            [*hobo, *table("", lambda at: f"{at + 1},{minute(at + 60, '%m/%d/%y %I:%M:%S %p')}")[1:]],
            ("--dates", "mdy"),
        ),
        "Campbell": (
            [
                '"TOA5","pump","CR1000"',
                '"TIMESTAMP","RECORD",' + ",".join(SENSORS),
                '"TS","RN","V","V","V",""',
                '"","","Avg","Avg","Avg","Smp"',
                *table("", lambda at: f'"{minute(at, "%Y-%m-%d %H:%M:%S")}",{at}')[1:],
            ],
            (),
        ),
        "Home Assistant": (
            [
                "entity_id,state,last_changed",
                *(
                    f"sensor.{name},{('off', 'on')[value] if name == 'door' else value},{minute(at)}"
                    for at, name, value in sorted(LONG, key=lambda it: SENSORS.index(it[1]))
                ),
                f"sensor.heat,unavailable,{minute(3.5)}",
            ],
            (),
        ),
        "InfluxDB's CSV": (
            [
                ",result,_start,_time,_value,_field,_measurement",
                *(f",_result,{minute(0)},{minute(at)},{value},{name},pump" for at, name, value in LONG),
            ],
            ("--column", "sensor=_field", "--column", "time=_time", "--column", "value=_value"),
        ),
        "line protocol": ([f"pump,site=a {name}={value} {seconds + 60 * at}000000000" for at, name, value in LONG], ()),
        "JSON Lines": (
            [
                json.dumps({"ts": seconds + 60 * at, **dict(zip(SENSORS, row, strict=True))})
                for at, row in enumerate(VALUES)
            ],
            (),
        ),
        "bad readings": (
            [*plain, "1970-01-01T00:07:00Z,9,9,9,9", f"{minute(7.5)},NaN,inf,-200,error", ",9,9,9,9"],
            ("--missing", "-200"),
        ),
    }


def every_spelling_gives_the_same_verdicts(folder: Path) -> None:
    said = backtest(folder, table())
    expected = decided(folder / "out.csv")
    assert len(expected) > 700 and "the sensors are heat, hum, flow, door" in said, said
    for name, (lines, options) in spellings().items():
        said = backtest(folder, lines, *options)
        assert decided(folder / "out.csv") == expected, (name, said)
    assert all(words in said for words in ("1970", "no value", "has no time")), said
    runs = [(at, at + (15 if at % 50 else 35), truth) for at, truth in enumerate(TRUTHS) if at % 50 in (0, 35)]
    events = ["datetime", *(minute(at + 0.9) for at, truth in enumerate(TRUTHS) if truth == "worn")]
    for answers, options in [
        (["Repairs", "Time;Truth", *(line.replace(",", ";").upper() for line in ANSWERS[:0:-1])], ()),
        (
            ["time,ok", *(line.replace("worn", "0.0").replace("sound", "1.0") for line in ANSWERS[1:])],
            ("--column", "truth=ok", "--map", "0=worn", "--map", "1=sound"),
        ),
        (["time,truth", *(line.replace("worn", "3.1").replace("sound", "3") for line in ANSWERS[1:])], ("--limits", 3)),
        (events, ("--otherwise", "sound", "--until", minute(MINUTES))),
    ]:
        backtest(folder, table(), "--hypotheses", "sound,worn", *options, answers=answers)
        assert decided(folder / "out.csv") == expected, answers[:2]
    intervals = ["start,end,truth", *(f"{minute(a)},{minute(b)},{truth}" for a, b, truth in runs)]
    assert "up to 35 periods" in backtest(folder, table(), "--answer-every", 10, answers=intervals)
    assert "up to 35 periods" not in backtest(folder, table(), answers=intervals)
    assert len(decided(folder / "out.csv").items() & expected.items()) > 0.9 * len(expected)


def what_is_ambiguous_is_refused_with_its_option(folder: Path) -> None:
    pumps = ["time,pump,heat", *(f"{minute(at // 2 + at % 2 / 10)},p{at % 2},{at % 7}" for at in range(20))]
    flags = [line.replace("worn", "1").replace("sound", "0") for line in ANSWERS]
    for lines, options, answers, words in [
        (table(time=lambda at: minute(at, "%d/%m/%Y %H:%M")), (), ANSWERS, "--dates dmy"),
        (["time,heat", "2026-03-01 23:00,1", "2026-03-01 24:00,3"], (), ANSWERS, "--midnight end"),
        (["time,heat", "2026-03-01 24:30,1"], ("--midnight", "end"), ANSWERS, "--midnight start"),
        (["logged,heat", "01/03/2026 24:00,1"], (), ANSWERS, "--dates dmy"),
        (table(), (), [*ANSWERS, "2026-03-09 24:00,worn"], "--midnight end"),
        (pumps, (), ANSWERS, "--column asset="),
        (table("time,a,b", lambda at: f"{minute(at)},x{at % 2},y{at % 2}"), (), ANSWERS, "have words too: b"),
        (pumps, ("--sensors", "heat"), ANSWERS, "--column asset="),
        (pumps, ("--station", "a=heat"), ANSWERS, "--column asset="),
        (pumps, ("--column", "asset=pump"), ANSWERS, "if it has another name here"),
        ([*table(), f"{minute(5)},9,9,9,9"], (), ANSWERS, "--column asset="),
        (table("fitted,logged", lambda at: f"{minute(at - 9)},{minute(at)}"), (), ANSWERS, "both have times"),
        (["heat,hum", "1,2", "2,1"], (), ANSWERS, "--column time="),
        (table(), ("--hypotheses", "sound,worn"), flags, "--map 0="),
        (table(), (), ["time,truth", *(f"{minute(at)},{at / 10}" for at in range(40))], "--limits"),
        (table(), (), [*ANSWERS, f"{minute(5)},worn"], "different answers"),
        (table(), (), ["time,truth", "2020-01-01,a", "2020-01-02,b"], "--timezone"),
        (table(), ("--sensors", "heat,wind"), ANSWERS, 'no file has a sensor "wind"'),
        (["time;heat", f"{minute(0)};1.234", f"{minute(1)};987,5"], (), ANSWERS, "thousands"),
        (
            ["time,sensor,value", *(f"{minute(at % 2)},s{at // 2},{at}" for at in range(600))],
            (),
            ANSWERS,
            "at most 256",
        ),
        (["time,asset,heat", *(f"{minute(0)},p{at},1" for at in range(50_001))], (), ANSWERS, "50,000 assets"),
    ]:
        said = backtest(folder, lines, *options, answers=answers, expect=1)
        assert words in said, (words, said)
    assert "only with --readings" in command(folder, "backtest", "in.csv", "--liars", 1, expect=2)
    assert "--period 1m" in command(folder, "backtest", "--readings", "in.csv", expect=2)


def the_summary_counts_what_the_table_has(folder: Path) -> None:
    said = backtest(folder, table(), "--liars", 1, "--compare", "--report", "report.html")
    verdicts = decided(folder / "out.csv")
    for name in "sound", "worn":
        named = [TRUTHS[at] for at in range(MINUTES) if verdicts.get(minute(at)) == name]
        got = [verdicts.get(minute(at)) for at in range(MINUTES) if TRUTHS[at] == name]
        counts = (
            len(named),
            len(named) - named.count(name),
            len(got),
            got.count(name),
            len(got) - got.count(name) - got.count(None),
            got.count(None),
        )
        assert re.search(rf"^{name} +" + " +".join(f"{it:,}" for it in counts) + "$", said, re.M), (counts, said)
        assert "".join(f"<td>{it:,}" for it in counts) in (folder / "report.html").read_text()
    assert all(words in said for words in ("the plain sum", "one trusted model", "worth founding")), said
    comparison = json.loads(backtest(folder, table(), "--liars", 1, "--compare", "--json").partition("\n")[0])[
        "comparison"
    ]
    assert sum(comparison["plain_sum"]["wrong"]) > 5 * sum(
        TRUTHS[at] != verdicts.get(minute(at), TRUTHS[at]) for at in range(MINUTES)
    )
    assert "--hold" in backtest(folder, table()[::9])
    assert re.search(
        r"1: a [\d.]+, b [\d.]+\. ", backtest(folder, table(), "--station", "a=h*", "--station", "b=flow,door")
    )
    said = backtest(folder, [*table(), f"{minute(0.5)},,,NaN,"], "--station", "a=heat", "--station", "b=hum")
    assert "the sensors are heat, hum; not used: flow, door" in said and "NaN" not in said, said
    spare = write(folder, "spare.csv", ["time,wind", f"{minute(0)},1", f"{minute(1)},3"])
    counted = table("time,hid,hold", lambda at: f"{minute(at)},{at},7")
    assert "the sensors are heat, hum; " in backtest(folder, counted, spare, "--station", "a=h*")
    assert "the sensors are flow, door; " in backtest(folder, table(), "--station", "a=*o*")
    assert "the sensor is heat; " in backtest(folder, table(), "--sensors", "*at")
    twins = table("time,heat.1,pump1", lambda at: f"{minute(at)},{at % 3},{at % 5}")
    assert "the sensors are pump1, heat, " in backtest(folder, twins, "--column", "ignore=*.1")
    assert "the sensors are heat.1, heat; " in backtest(folder, twins, "--sensors", "heat*")


def a_level_of_the_topic_names_the_asset_as_the_manual_says(folder: Path) -> None:
    manual = Path(__file__).resolve().parents[2] / "packaging" / "man" / "credimus-station.in"
    (option,) = set(re.findall(r"asset=topic\S+", manual.read_text()))
    lines = [
        f"plant/p{at % 2}/heat " + json.dumps({"time": minute(at // 2), "v": at % 7, "truth": TRUTHS[at]})
        for at in range(200)
    ]
    options = "--period", "1m", "--column", option, "-o", "out.csv"
    command(folder, "backtest", "--readings", write(folder, "messages.txt", lines), *options)
    assert all(f"p{pump}/{minute(9)}," in (folder / "out.csv").read_text() for pump in (0, 1))


def an_asset_that_is_far_worse_is_named(folder: Path) -> None:
    """The sensors of one pump in thirty see nothing of its wear. Its name is a formula."""
    lines = ["time,asset,truth," + ",".join(SENSORS)]
    for at, pump in ((at, pump) for at in range(600) for pump in range(30)):
        is_worn = (at + 7 * pump) % 50 >= 35
        values = (f"{3 * is_worn * (pump > 0) + CHANCE.random():.2f}" for _ in SENSORS)
        lines.append(f"{minute(at)},{f'p{pump}' if pump else '=1+1'},{('sound', 'worn')[is_worn]},{','.join(values)}")
    line = "backtest", "--readings", write(folder, "fleet.csv", lines), "--period", "1m", "--answer-every", 5
    said = command(folder, *line, "-o", "out.csv")
    assert "=1+1" in said and "p1" not in said and "\n'=1+1/" in (folder / "out.csv").read_text(), said
    assert "p29" in command(folder, *line, "--by-asset")
    assets = json.loads(command(folder, *line, "--json").partition("\n")[0])["assets"]
    assert [it["asset"] for it in assets] == ["=1+1"] and assets[0]["hypotheses"][1]["far_over_bound"]


def public_files_need_only_options(folder: Path) -> None:
    skips.require(skips.unset("READINGS"))
    air = (
        "--column",
        "truth=CO(GT)",
        "--hypotheses",
        "normal,high",
        "--limits",
        3,
        "--missing",
        -200,
        "--sensors",
        "PT08*",
        "--dates",
        "dmy",
    )
    for name, least, options in [
        ("office-datatraining.txt", 6000, ("--period", "1m", "--column", "truth=Occupancy")),
        (
            "Occupancy_Estimation.csv",
            5000,
            ("--period", "30s", "--column", "truth=Room_Occupancy_Count", "--gaps", "outage"),
        ),
        ("AirQualityUCI.csv", 5000, ("--period", "1h", "--answer-every", 24, "--gaps", "outage", *air)),
    ]:
        (folder / name).write_bytes(
            lzma.decompress(Path(os.environ["READINGS"], "published", f"{name}.xz").read_bytes())
        )
        command(folder, "backtest", "--readings", name, *options, "-o", "out.csv")
        assert len(decided(folder / "out.csv")) > least, name


def main() -> None:
    own = (
        every_spelling_gives_the_same_verdicts,
        what_is_ambiguous_is_refused_with_its_option,
        the_summary_counts_what_the_table_has,
        a_level_of_the_topic_names_the_asset_as_the_manual_says,
        an_asset_that_is_far_worse_is_named,
    )
    for case in [public_files_need_only_options] if "public" in sys.argv else own:
        print(case.__name__, flush=True)
        with tempfile.TemporaryDirectory() as folder:
            case(Path(folder))


main()
