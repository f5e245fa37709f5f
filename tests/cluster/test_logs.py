"""The files of judges and loggers go into a jury and a series as they are, and `combine` agrees with the group."""

import csv
import io
import json
import pathlib
import subprocess
import time

from cluster import Cluster, Member

HOUR = 3600
FIRST = int(time.time()) // HOUR * HOUR - 24 * HOUR
VOTES = {"a": ("pass",) * 4, "b": ("fail", "fail", "fail", "error"), "c": ("pass", "pass", "fail", "fail")}
# By hour. The last sensor is wrong at first, and later the third too.
LEVELS = ((2.004, 2.1, 1.9, 12.0), (3.0, 3.1, 3.05, 3.0), (4.0, 4.0, 14.0, 14.0))
SERIES = ("--unit", "m", "--decimals", "2", "--tolerance", "0.5", "--period", "1h")


def adopt(cluster: Cluster, name: str, *options: str) -> None:
    def all_have_it() -> bool:
        return all(name in [topic["topic"] for topic in each.get("/v1/topics")["topics"]] for each in cluster.members)

    for member in cluster.members[:3]:
        cluster.run("topic", "propose", member.directory, name, "--window", "1h", *options)
    cluster.wait_until(all_have_it, f"the topic {name}")


def write(cluster: Cluster, name: str, content: object) -> str:
    path = pathlib.Path(cluster.directory, name)
    path.write_text(content if isinstance(content, str) else json.dumps(content))
    return str(path)


def rows(text: str) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(text)))


def load(cluster: Cluster, member: Member, path: str, *options: str) -> dict[str, int]:
    return json.loads(cluster.run("import", member.directory, path, "--json", "--ack", "committed", *options))


def judges_files(cluster: Cluster) -> list[str]:
    results = [
        {"testIdx": i, "testCase": {"description": f"qa/{name}"}, "success": votes[0] == "pass"}
        for i, (name, votes) in enumerate(VOTES.items())
    ]
    samples = [
        {"id": name, "epoch": 1, "scores": {"match": {"value": "C" if votes[1] == "pass" else "I"}}}
        for name, votes in VOTES.items()
    ]
    tasks = [
        {"id": f"qa/{name}", "data": {}, "annotations": [{"result": [{"from_name": "v", "value": {"choices": [v]}}]}]}
        for name, (_, _, v, _) in VOTES.items()
    ]
    table = "test,verdict\n" + "".join(f"qa/{name},{votes[3]}\n" for name, votes in VOTES.items())
    files = {"foo.json": {"results": {"results": results}}, "log.json": {"eval": {"task": "qa"}, "samples": samples}}
    return [write(cluster, name, content) for name, content in (files | {"studio.json": tasks, "t.csv": table}).items()]


def four_kinds_of_judges_make_one_jury(cluster: Cluster) -> None:
    adopt(cluster, "review", "--kind", "jury")
    files = judges_files(cluster)
    for member, path in zip(cluster.members, files, strict=True):
        assert load(cluster, member, path, "--topic", "review")["accepted"] == 3
    cluster.settle()
    combined = rows(cluster.run("combine", *files))
    assert [(row["subject"], row["outcome"]) for row in combined] == [("qa/a", "pass"), ("qa/b", "fail"), ("qa/c", "")]
    for row in combined:
        belief = cluster.members[0].get(f"/v1/topics/review/question?subject={row['subject']}")
        shown = belief["status"], belief["outcome"] or "", str(belief["contributors"])
        assert shown == (row["status"], row["outcome"], row["contributors"]), (belief, row)
    again = load(cluster, cluster.members[3], files[3], "--topic", "review")
    assert (again["accepted"], again["abstentions"]) == (0, 1), again


def a_member_has_one_vote(cluster: Cluster) -> None:
    member, path = cluster.members[0], write(cluster, "wide.csv", "commit,ann,bob\nd,pass,fail\n")
    assert "--column vote=bob" in cluster.run("import", member.directory, path, "--topic", "review", expect=1)
    shown = cluster.run("import", member.directory, path, "--topic", "review", "--column", "vote=bob", "--dry-run")
    assert json.loads(shown) == {"topic": "review", "subject": "d", "vote": "fail"}
    assert "needs a jury or a series" in cluster.run("import", member.directory, path, "--subject", "d", expect=2)
    assert "is not for votes" in cluster.run("combine", path, "--kind", "jury", "--tolerance", "1", expect=2)


def loggers_files(cluster: Cluster) -> list[str]:
    def at(hour: int, sensor: int) -> int:
        return FIRST + hour * HOUR + 600 * sensor

    def written(form: str, seconds: int) -> str:
        return time.strftime(form, time.gmtime(seconds))

    toa5 = '"TOA5","pier"\n"TIMESTAMP","RECORD","BattV","Lvl"\n"TS","RN","Volts","meters"\n"","","Smp","Avg"\n'
    hobo = '"Plot Title: x"\n"#","Date Time, GMT-05:00","Depth, m (LGR S/N: 1)"\n'
    lines, pack = "", []
    for hour, levels in enumerate(LEVELS):
        toa5 += f'"{written("%Y-%m-%d %H:%M:%S", at(hour, 0))}",{hour},12.6,{levels[0]}\n'
        hobo += f"{hour},{written('%m/%d/%y %I:%M:%S %p', at(hour, 1) - 5 * HOUR)},{levels[1]}\n"
        lines += f"sea,site=buoy value={levels[2]} {at(hour, 2)}000000000\n"
        pack.append({"n": "level", "u": "m", "t": at(hour, 3), "v": levels[3]})
    files = {"a.dat": toa5, "b.csv": hobo, "c.lp": lines, "d.json": pack}
    return [write(cluster, name, content) for name, content in files.items()]


def four_kinds_of_loggers_make_one_series(cluster: Cluster) -> None:
    adopt(cluster, "sea", "--kind", "series", *SERIES)
    files, options = loggers_files(cluster), ("--subject", "harbour", "--dates", "mdy")
    for number, (member, path) in enumerate(zip(cluster.members, files, strict=True)):
        counts = load(cluster, member, path, "--topic", "sea", *options)
        assert (counts["accepted"], counts["rounded"]) == (3, int(number == 0)), counts
    cluster.settle()
    combined = rows(cluster.run("combine", *files, *SERIES, *options))
    sealed = rows(cluster.run("series", cluster.members[0].directory, "harbour", "--topic", "sea"))
    assert [row["status"] for row in combined] == ["decided", "decided", "undecided"], combined
    assert [{name: row[name] for name in combined[0]} for row in sealed] == combined, (sealed, combined)


def a_single_piped_number_is_from_now(cluster: Cluster) -> None:
    command = [cluster.binary, "import", cluster.members[0].directory, "-", "--topic", "sea", "--subject", "pier"]
    assert b"1 item accepted" in subprocess.run(command, input=b"2.5\n", capture_output=True, check=True).stdout
    assert b"has no time" in subprocess.run(command, input=b"2.5\n2.6\n", capture_output=True, check=False).stderr


def the_columns_of_one_table_are_compared(cluster: Cluster) -> None:
    text = "time,a,b,c,d\n2026-03-01 12:00:10,2.0,2.1,2.0,-9999\n2026-03-01 12:00:40,9,9,9,2.1\n"
    path = write(cluster, "wide.csv", text)
    (row,) = rows(cluster.run("combine", path, "--subject", "harbour", "--tolerance", "10%"))
    assert (row["time"], row["value"], row["contributors"]) == ("2026-03-01T12:00:00Z", "2.050", "4"), row
    assert "need --tolerance" in cluster.run("combine", path, expect=2)


def main() -> None:
    with Cluster(4) as cluster:
        for case in (
            four_kinds_of_judges_make_one_jury,
            a_member_has_one_vote,
            four_kinds_of_loggers_make_one_series,
            a_single_piped_number_is_from_now,
            the_columns_of_one_table_are_compared,
        ):
            print(case.__name__, flush=True)
            case(cluster)


main()
