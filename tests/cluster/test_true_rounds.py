"""Juries and series say only what holds: stations that are off, rounding, units, times, the gate's mistakes, and what a
group on rules 5 does about a round that is sealed twice."""

import json
import os
import subprocess
import time
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, Member, Refused
from encoded import MEDIA_TYPE, cbor

BINARY = os.environ.get("CREDIMUS", "build/credimus")
AT = "2025-05-01T10:00:00Z"
ANSWERS = {"pass": {"verdicts": 58, "right": 20}, "fail": {"verdicts": 342, "right": 337}}


def adopt(cluster: Cluster, name: str, *options: str) -> None:
    for member in cluster.members[:3]:
        cluster.run("topic", "propose", member.directory, name, *options)
    cluster.settle()


def adopt_fitted(cluster: Cluster, name: str) -> None:
    path = Path(cluster.directory) / "terms.json"
    path.write_text(json.dumps({"kind": "jury", "track_record": {"verdicts": 400, "right": 357, "by_answer": ANSWERS}}))
    adopt(cluster, name, "--terms", str(path))


def run(folder: str, text: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    """FILE among the arguments is one with this text."""
    path = Path(folder) / "input"
    path.write_text(text)
    line = [str(path) if argument == "FILE" else argument for argument in arguments]
    return subprocess.run([BINARY, *line], capture_output=True, text=True, timeout=WATCHDOG_S)


def a_station_that_is_off_is_named(cluster: Cluster) -> None:
    first = cluster.members[0]
    for number, member in enumerate(cluster.members):
        times = [(1746093600 + 60 * minute) * 10**6 for minute in range(30)]
        value = 70.5 if number == 2 else 20 + number / 10
        member.tell_lines([{"topic": "heat", "subject": "room", "value": value, "observed_at": at} for at in times])
    cluster.wait_until(lambda: first.get("/v1/members")["members"][2]["alarmed"], "the station is alarmed")
    cluster.settle()
    words = "off by more than the tolerance in 30 of its last 30 rounds of room (topic heat)"
    rows = cluster.run("members", first.directory).split("  WHY\n")[1].splitlines()
    assert [words in line for line in rows[:4]] == [0, 0, 1, 0]
    assert f"m2 was {words}" in run(cluster.directory, "", "series", first.directory, "--topic", "heat").stderr
    metric = 'credimus_series_missed_rounds{topic="heat",subject="room",member="2",name="m2"} 30\n'
    assert metric in first.get("/metrics").decode()
    assert first.get("/v1/topics/heat/rounds?subject=hall")["straying"] == []


def misleading_readings_are_refused(cluster: Cluster) -> None:
    def said(topic: str, text: str) -> subprocess.CompletedProcess[str]:
        where = cluster.members[0].directory
        return run(cluster.directory, text, "import", where, "FILE", "--topic", topic, "--subject", "x", "--dry-run")

    def local(hours: int) -> str:
        return "time,value\n" + time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() + 3600 * hours)) + ",20\n"

    tasmota = '{"Time":"2025-05-01T10:00:00","AM2301":{"Temperature":70.5,"Humidity":40},"TempUnit":"F"}\n'
    for topic, text, words in (
        ("prices", f"time,value\n{AT},0.0000123\n", "--decimals"),
        ("heat", '{"fields":{"temp":70.5},"tags":{"unit":"F"},"timestamp":1746093600}\n', "F, but the series uses °C"),
        ("heat", tasmota, "in F, but the series uses °C"),
        ("heat", local(2), "--timezone"),
    ):
        done = said(topic, text)
        assert done.returncode == 1 and words in done.stderr and not done.stdout, done
    for topic, text, words in (
        ("prices", f"time,value\n{AT},1.0000123\n", "rounded"),
        ("heat", local(-5), "name no zone"),
        ("heat", f"open_time,value\n{AT},20\n", "time (open_time)"),
    ):
        done = said(topic, text)
        assert done.returncode == 0 and words in done.stderr, done


def verify_gives_the_range_and_the_real_tolerance(cluster: Cluster) -> None:
    path = os.path.join(cluster.directory, "split.cert")
    for member, value in zip(cluster.members, (100, 100, 110, 110), strict=True):
        member.tell_lines([{"topic": "prices", "subject": "split", "value": value, "observed_at": AT}], "final")
    cluster.settle()
    cluster.run("certificate", cluster.members[0].directory, "split", "--topic", "prices", "-o", path)
    shown = cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only")
    assert "within" not in shown and "which is 1 in this round" in shown, shown
    got = json.loads(cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only", "--json"))
    assert (got["tolerance"], got["low"], got["high"]) == ("1.000", "100.000", "110.000"), got


def the_gate_judges_the_answer_and_the_job(cluster: Cluster) -> None:
    def gate(topic: str, *options: str, expect: int) -> str:
        where = cluster.members[0].directory
        return cluster.run("gate", where, "c1", "--topic", topic, "--genesis", cluster.genesis, *options, expect=expect)

    assert 'no topic "reviw"' in gate("reviw", expect=2)
    assert "one of: pass, fail" in gate("review", "--expect", "pas", expect=2)
    for member in cluster.members:
        cluster.run("vote", member.directory, "c1", "pass", "--topic", "review")
    assert "20 right in 58" in gate("review", "--min-accuracy", "0.8", expect=3)
    assert "its probability is" in gate("review", "--min-probability", "0.99", expect=3)


def combine_says_what_it_knows(folder: str) -> None:
    def combine(values: list[float], *options: str) -> subprocess.CompletedProcess[str]:
        text = "time,sensor,value\n" + "".join(f"{AT},s{i},{value}\n" for i, value in enumerate(values))
        return run(folder, text, "combine", "FILE", "--subject", "x", *options)

    for values, status in ([10, 20, 90], "undecided"), ([10, 20], "undecided"), ([20, 20.1, 90], "decided"):
        assert f",{status}," in combine(values, "--tolerance", "0.5").stdout, values
    assert "with --tolerance 0.43" in combine([20, 20.2, 20.421, 90]).stderr
    assert "--decimals" in combine([0.0000123] * 4, "--tolerance", "1%").stderr
    assert ',"-1",' in run(folder, "item,a,b,c\nx,-1,-1,-1\ny,1,1,1\n", "combine", "FILE").stdout


def rules_5_warn_and_keep_the_first_verdict(cluster: Cluster) -> None:
    honest, liar = cluster.members[0], cluster.members[3]
    adopt(cluster, "review", "--kind", "jury", "--min-contributors", "1", "--window", "1s", "--decide-at", "0.1")
    assert "1 of 4 members alone can seal a round" in cluster.run("topic", "list", honest.directory)
    adopt(cluster, "review", "--window", "10m")
    for member in cluster.members:
        cluster.run("vote", member.directory, "c1", "fail", "--topic", "review")
    adopt(cluster, "review", "--window", "1s")
    question = honest.get("/v1/topics/review/question?subject=c1")["question"]
    assert "QUESTION_CLOSED" not in vote_unchecked(liar, question, 0)
    cluster.wait_until(lambda: "QUESTION_CLOSED" in vote_unchecked(liar, question, 1), "the round is sealed again")
    cluster.settle()
    gate = "gate", honest.directory, "c1", "--topic", "review", "--genesis", cluster.genesis
    assert 'the verdict is "fail"' in cluster.run(*gate, expect=3)
    honest.kill()
    for file in Path(honest.directory).glob("index.db*"):
        file.unlink()
    honest.start()
    assert 'the verdict is "fail"' in cluster.run(*gate, expect=3)


def vote_unchecked(member: Member, question: str, vote: int) -> str:
    """Only the state can refuse an encoded item. Returns its refusal, if any."""
    item = cbor([2, bytes.fromhex(question), "vote", vote, None, 0, ["review", "c1"]])
    try:
        member.request("POST", "/v1/items?ack=committed", item, kind=MEDIA_TYPE)
    except Refused as refusal:
        return str(refusal)
    return ""


def main() -> None:
    with Cluster(4) as cluster:
        adopt_fitted(cluster, "review")
        assert cluster.members[0].get("/v1/topics/review")["track_record_by_answer"] == ANSWERS
        adopt(cluster, "heat", "--kind", "series", "--unit", "°C", "--tolerance", "0.5")
        adopt(cluster, "prices", "--kind", "series", "--tolerance", "1%")
        misleading_readings_are_refused(cluster)
        verify_gives_the_range_and_the_real_tolerance(cluster)
        the_gate_judges_the_answer_and_the_job(cluster)
        a_station_that_is_off_is_named(cluster)
        combine_says_what_it_knows(cluster.directory)
    with Cluster(4, rules=5) as cluster:
        rules_5_warn_and_keep_the_first_verdict(cluster)
        adopt_fitted(cluster, "fitted")
        assert "all answers together" in cluster.members[1].get("/v1/topics/fitted")["warning"]


main()
