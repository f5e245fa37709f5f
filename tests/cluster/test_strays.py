"""What a file says in a column that no heading names is read, or refuses the file. Each kind of advice is then
followed as it was printed, and must give the right result."""

import csv
import io
import json
import pathlib
import re
import shlex
import subprocess
import time
from collections.abc import Sequence

from cluster import Cluster

Readings = list[tuple[str, str, float]]
DAY = "2026-02-14"
AIR = "--subject", "air"
TWO_HOURS = [("air", "06:00", 3.0), ("air", "16:00", 4.0)]
CHANNELS = f"time,channel,value\n{DAY}T06:00Z,humidity,86\n{DAY}T06:00Z,air,3\n"


def advice(said: str, start: str) -> list[str]:
    """The first run of options that begins so."""
    found = re.search(rf"(?={re.escape(start)})(--[a-z-]+ ('[^']*'|[^ ;,\n]+) ?)+", said)
    assert found, (start, said)
    return shlex.split(found[0])


class Desk:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.member = cluster, str(cluster.members[0].directory)

    def write(self, name: str, text: str) -> str:
        pathlib.Path(self.cluster.directory, name).write_text(text, encoding="utf-8")
        return str(pathlib.Path(self.cluster.directory, name))

    def call(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.cluster.binary, *words], capture_output=True, encoding="utf-8", check=False)

    def load(self, text: str, *options: str) -> subprocess.CompletedProcess[str]:
        return self.call("import", self.member, self.write("log.csv", text), "--topic", "site", *options)

    def read(self, text: str, *options: str) -> Readings:
        done = self.load(text, "--dry-run", *options)
        assert done.returncode == 0, (text, options, done.stderr)
        return [
            (it["subject"], time.strftime("%H:%M", time.gmtime(it["observed_at"] // 10**6)), float(it["value"]))
            for it in map(json.loads, done.stdout.splitlines())
        ]

    def refusal(self, text: str, cause: str, *options: str) -> str:
        done = self.load(text, *options)
        assert done.returncode == 1 and cause in done.stderr, (text, done.stderr)
        return done.stderr

    def obey(self, text: str, cause: str, start: str, *options: str) -> Readings:
        return self.read(text, *options, *advice(self.refusal(text, cause, *options), start))

    def outcomes(self, *words: str) -> list[str]:
        done = self.call("spot-check", *words, "--draw", "100", "--seed", "1", "--one-in", "10")
        assert done.returncode == 0, done.stderr
        return [row["outcome"] for row in csv.DictReader(io.StringIO(done.stdout))]


def hours_are_not_dropped(desk: Desk) -> None:
    text = f"date,h,value\n{DAY},06:00,3\n{DAY},16:00,4\n"
    assert desk.obey(text, "midnight", "--column time", *AIR) == TWO_HOURS
    text = f"date,value,logged\n{DAY},3,{DAY}T06:00Z\n{DAY},4,{DAY}T16:00Z\n"
    assert desk.obey(text, "midnight", "--column time", *AIR) == TWO_HOURS
    assert desk.obey(f"date,sunrise,value\n{DAY},07:12,3\n", "midnight", "--column ignore", *AIR)[0][1] == "00:00"
    assert desk.read(f"time,sunrise,value\n{DAY}T06:00Z,07:12,3\n", *AIR) == TWO_HOURS[:1]
    for clock in "24:00", "24:30":
        desk.refusal(f"date,ending,value\n{DAY},{clock},3\n", "would be dropped", *AIR)
    text = f"logged,value\n{DAY} 24:00,3\n"
    desk.refusal(text, "--midnight start", *AIR)
    text += f"{DAY} 24:30,4\n"
    assert desk.read(text, "--midnight", "start", *AIR) == desk.read(text.replace(" 24:", " 00:"), *AIR)
    desk.refusal(f"date,hour,value\n{DAY},6,3\n", "write the hours like 06:00", *AIR)
    desk.refusal(f"date,h,value\n{DAY},6,3\n{DAY},16,4\n", "second, different value at the same time", *AIR)
    assert "ignore" not in desk.refusal("time,value\nnoon,3\n", "is not a time", *AIR)


def zones_are_not_dropped(desk: Desk) -> None:
    for zone in "America/New_York", "-05:00", "UTC-5":
        assert desk.obey(f"time,z,value\n{DAY} 01:00,{zone},3\n", "UTC", "--timezone", *AIR) == TWO_HOURS[:1]
    named = (f"time,z,value\n{DAY} 01:00,{zone},3\n" for zone in ("EST", "Eastern Standard Time"))
    for text in *named, f"time_EST,value\n{DAY} 01:00,3\n":
        desk.refusal(text, "--timezone ZONE", *AIR)
        assert desk.read(text, *AIR, "--timezone", "America/New_York") == TWO_HOURS[:1]
    desk.refusal(f"time,z,value\n{DAY} 01:00,-05:00,3\n{DAY} 02:00,+01:00,3\n", "several zones", *AIR)
    for row in f"{DAY} 06:00,UTC", f"{DAY} 06:00,+00:00", f"{DAY}T06:00Z,EST":
        assert desk.read(f"time,z,value\n{row},3\n", *AIR) == TWO_HOURS[:1]


def units_are_not_dropped(desk: Desk) -> None:
    for heading in "Temp °F", "temp_f", "TempF", "Temp (deg F) avg", "Temp/°F", "Temp （°F）":
        desk.refusal(f"time,{heading}\n{DAY}T06:00Z,68\n", "not converted", *AIR)
    for heading in "flow (cfs)", "flow (cfs) avg", "value [L/s]", "warming (°C/h)":
        desk.refusal(f"time,{heading}\n{DAY}T06:00Z,68\n", "not converted", *AIR)
    for heading in "air (avg)", "air (north)", "air (B)", "temp_c (box)", "temp (DHT) (°C)":
        assert desk.read(f"time,{heading}\n{DAY}T06:00Z,3\n", *AIR) == TWO_HOURS[:1]
    flow = desk.write("flow.csv", f"time,sensor,flow (m³/hr)\n{DAY}T06:00Z,a,3\n{DAY}T06:00Z,b,3\n")
    for unit, code in ("m3/h", 0), ("m3/d", 1):
        assert desk.call("combine", flow, "--kind=series", "--tolerance=1", f"--unit={unit}").returncode == code
    for heading in "Temp °C", "temp_c", "temp_in", "sensor A", "harbour_bar":
        assert desk.read(f"time,{heading}\n{DAY}T06:00Z,3\n") == [(heading, "06:00", 3)]
    text = f"time,value,scale\n{DAY}T06:00Z,3,C\n{DAY}T07:00Z,68,F\n"
    assert desk.obey(text, "not converted", "--column unit", *AIR) == TWO_HOURS[:1]
    assert desk.read(f"time,value,code\n{DAY}T06:00Z,3,A\n", *AIR) == TWO_HOURS[:1]
    assert desk.read(f"time,air\nUTC,[°C]\n{DAY}T06:00Z,3\n") == TWO_HOURS[:1]
    desk.refusal(f"time,air\n,degF\n{DAY}T06:00Z,68\n", "not converted")


def quantities_stay_apart(desk: Desk) -> None:
    influx = f"table,_time,_value,_field\n0,{DAY}T06:00:05Z,86,humidity\n1,{DAY}T06:00:09Z,3,air\n"
    both = desk.obey(influx, "one of several quantities", "--column subject", "--column", "value=_value")
    assert [(subject.split("/")[0], value) for subject, _, value in both] == [("humidity", 86), ("air", 3)], both
    desk.refusal(influx, "--only", "--column", "value=_value", "--subject", "temperature")
    assert desk.obey(CHANNELS, "no subject", "--") == [("humidity", "06:00", 86), ("air", "06:00", 3)]
    assert desk.obey(CHANNELS.replace("00Z,h", "01Z,h"), "another quantity", "--only", *AIR) == TWO_HOURS[:1]
    desk.refusal(CHANNELS, "--only channel=VALUE (of: humidity, air)", "--subject", "temperature")
    assert desk.read(f"time,air\n{DAY}T06:00Z,3\n{DAY}T06:00Z,3.0\n")[0] == TWO_HOURS[0]
    desk.refusal(f"#time    wind  air\n{DAY}T06:00Z  3  4\n", "blanks don't separate", "--column", "value=air")


def spellings_are_noticed(desk: Desk) -> None:
    text = f"time,subject,value\n{DAY}T06:00Z,air,3\n{DAY}T16:00Z,Air,4\n"
    assert desk.obey(text, "another series", "--map") == TWO_HOURS
    files = [desk.write(f"{i}.csv", f"time,{it}\n{DAY}T06:00Z,3\n") for i, it in enumerate(("höhe", "HÖHE"))]
    said = desk.call("combine", *files, "--tolerance", "1").stderr
    assert "1 of 1 rounds" in desk.call("combine", *files, "--tolerance", "1", *advice(said, "--map")).stderr, said
    assert not desk.cluster.members[0].get("/v1/questions")["questions"], "a refused file has sent something"
    assert "warning" not in desk.load(f"time,air\n{DAY}T06:00Z,3\n", "--ack", "final").stderr
    text = f"time,Air\n{DAY}T16:00Z,4\n"
    assert desk.read(text, *advice(desk.load(text, "--dry-run").stderr, "--map")) == TWO_HOURS[1:]


def table(header: str, rows: Sequence[Sequence[object]]) -> str:
    return header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in rows)


def advice_on_votes_works(desk: Desk) -> None:
    def refusal(*words: str) -> str:
        done = desk.call("spot-check", *words, "--dry-run")
        assert done.returncode == 1, done.stdout
        return done.stderr

    truth = ["dog" if i % 3 else "cat" for i in range(400)]
    answers = "--answers", desk.write("truth.csv", table("id,truth", list(enumerate(truth))))
    # The label is wrong just where it is unsure, so only its score lets anything be decided.
    rows = [(i, it, 0.9 + i / 5000) if i % 4 else (i, "cat", 0.51) for i, it in enumerate(truth)]
    model = desk.write("model.csv", table("id,predicted,prediction", rows))
    assert sum(map(bool, desk.outcomes(model, *answers, *advice(refusal(model), "--column confidence")))) > 250

    bare = desk.write("bare.csv", "0\n0\n1\n" * 20)
    assert desk.call("spot-check", bare, "--dry-run", *advice(refusal(bare, "--hypotheses=0,1"), "--")).returncode == 0
    assert "--subject" not in refusal(desk.write("null.jsonl", '{"id": null, "label": "cat"}\n' * 9))
    assert "inside their cells" in refusal(
        desk.write("nested.csv", table("id,vote", [(i, f'"[{{""value"":""{it}""}}]"') for i, it in enumerate(truth)]))
    )
    for tail in "", " It goes on." * 40:
        letters = [(f"Letter {i}.{tail * (i == 7)}", it) for i, it in enumerate(truth)]
        files = desk.write("a.csv", table("note,vote", letters)), desk.write("b.csv", table("note,vote", letters[::-1]))
        said = refusal(*files)
        assert ("--column subject" in said) == (not tail), said
        assert tail or desk.call("spot-check", *files, "--dry-run", *advice(said, "--column subject")).returncode == 0

    files = [desk.write(it, table("id,label", list(enumerate(truth)))) for it in "abc"]
    for odd in table("id,label", [(0, "*Cat"), *list(enumerate(truth))[1:]]), table("id,CAT,DOG", [(0, 0.9, 0.1)]):
        done = desk.call("spot-check", *files, desk.write("d", odd), "--dry-run")
        assert 'classes: ["cat", "dog"]' in done.stdout, (done.stdout, done.stderr)


def main() -> None:
    with Cluster(1) as cluster:
        desk = Desk(cluster)
        terms = "--kind series --unit C --decimals 1 --tolerance 0.5 --period 1h --window 10m"
        cluster.run("topic", "propose", desk.member, "site", *terms.split())
        cluster.wait_until(lambda: "site" in str(cluster.members[0].get("/v1/topics")), "the series")
        for case in (
            hours_are_not_dropped,
            zones_are_not_dropped,
            units_are_not_dropped,
            quantities_stay_apart,
            spellings_are_noticed,
            advice_on_votes_works,
        ):
            print(case.__name__, flush=True)
            case(desk)


main()
