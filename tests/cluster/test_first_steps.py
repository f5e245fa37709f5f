"""What a user of block lists meets first: the help, a list without options, the status, and JSON with odd names."""

import json
import os
import pathlib
import re
import subprocess

from cluster import WATCHDOG_S, Cluster

ENTRIES = ["198.51.100.1", "198.51.100.2", "203.0.113.0/24"]


def run(cluster: Cluster, *arguments: str | bytes, expect: int = 0, **variables: str) -> tuple[str, str]:
    done = subprocess.run([cluster.binary, *arguments], capture_output=True, cwd=cluster.directory,
                          env=os.environ | variables, timeout=WATCHDOG_S, check=False)
    assert done.returncode == expect, (arguments, done.returncode, done.stdout, done.stderr)
    return done.stdout.decode(), done.stderr.decode(errors="replace")


def write(cluster: Cluster, name: str, text: str) -> str:
    pathlib.Path(cluster.directory, name).write_text(text)
    return name


def the_help_fits_one_screen(cluster: Cluster) -> None:
    def names(text: str) -> list[str]:
        return re.findall(r"^  ([\w-]+(?: \w+)?)  ", text, re.M)

    short, whole = cluster.run("help"), names(cluster.run("help", "all"))
    assert len(short.splitlines()) < 24 and max(map(len, short.splitlines())) <= 80, short
    assert names(short)[:6] == ["demo", "backtest", "testnet up", "topic propose", "station", "answer"], short
    assert {"gate", "backup", "spot-check", "setup host", "ask", "verify"} <= set(names(short)) < set(whole), short
    for name in whole:
        text = cluster.run("help", *name.split())
        assert len(re.findall(r"(?im)^exit status(?::| 0:)", text)) == 1, text
    assert "\n3: " in cluster.run("help", "verify")
    assert "|ipset|rbldnsd" in cluster.run("help", "export"), "the longest list of values is cut"


def a_plain_list_needs_no_option(cluster: Cluster) -> None:
    files = ["\n".join(ENTRIES), json.dumps(ENTRIES), "# ours\n" + "".join(f"{entry} ; scans\n" for entry in ENTRIES)]
    for number, text in enumerate(files):
        out, notes = run(cluster, "import", f"m{number}", write(cluster, "list", text), "--ack", "final")
        assert out == "3 items accepted: certified by the group\n", out
        assert notes.endswith(": 3 added, 0 removed, 0 unchanged\n"), notes
    cluster.settle()
    status = run(cluster, "status", "m0")[0]
    health, purpose, topics, *_ = status.split("\n\n")
    assert health == "OK: all is well" and purpose.startswith("This group keeps one block list.\n"), status
    assert topics.startswith("list threats: 3 listed, 0 disputed, of 3 reported\n"), status
    assert "question" not in status, status
    run(cluster, "retract", "m0", ENTRIES[0], "unknown", "--topic", "threats")


def other_files_are_not_taken_for_lists(cluster: Cluster) -> None:
    rows = "".join(f"{entry},-2\n" for entry in ENTRIES)
    assert "question" in run(cluster, "import", "m3", write(cluster, "a.csv", "observation,llr\n" + rows), expect=1)[1]
    table = write(cluster, "b.csv", "ip,confidence\n198.51.100.1,80\n")
    assert re.search(r"b.csv:1: if this is .* add --source NAME", run(cluster, "import", "m3", table, expect=1)[1])
    run(cluster, "import", "m3", write(cluster, "c.txt", "\n".join(ENTRIES)), "--no-atomic", expect=1)


def a_source_says_what_changed(cluster: Cluster) -> None:
    def replace(entries: list[str]) -> tuple[str, str]:
        file = write(cluster, "daily.txt", "\n".join(entries))
        return run(cluster, "import", "m3", file, "--source", "daily", "--replace", "--ack", "final")

    replace(ENTRIES)
    out, notes = replace(ENTRIES[:1])
    assert out.endswith("; 2 retracted\n") and notes.endswith(": 0 added, 2 removed, 1 unchanged\n"), (out, notes)
    run(cluster, "retract", "m3", ENTRIES[0], "daily", "--topic", "threats")
    assert "--source" in run(cluster, "retract", "m3", ENTRIES[0], "weekly", "--topic", "threats", expect=1)[1]
    assert replace(ENTRIES[:2])[1].endswith(": 2 added, 0 removed, 0 unchanged\n")


def subjects_are_taken_as_meant(cluster: Cluster) -> None:
    url = f"http://{cluster.members[1].config['api']}/login"
    tell = ["--topic", "threats", "--observation", "seen", "--llr", "2", "--ack", "committed"]
    assert run(cluster, "tell", url, *tell, CREDIMUS_MEMBER="m0")[1] == ""
    for command in ("lookup", "why"):
        assert url in run(cluster, command, url, CREDIMUS_MEMBER="m0")[0]
    assert "1.2.3.400\" is no address" in run(cluster, "tell", "m0", "1.2.3.400", *tell)[1]
    assert "can't reach a host at 0.0.0.0" in run(cluster, "member", "new", "any", "--address", "0.0.0.0")[1]


def json_takes_any_name(cluster: Cluster) -> None:
    name = 'CORP\\"soc'
    card = run(cluster, "member", "new", "odd", "--name", name, "--no-address", "--json")[0]
    assert name in json.loads(card)["card"]
    for command in (["backup", "m0", b"\xff.db"], ["debug", "bundle", "m0", "-o", b"\xff.tar"]):
        assert json.loads(run(cluster, *command, "--json")[0])["file"].endswith(command[-1][1:].decode())
    seed = 2**64 - 1
    assert json.loads(run(cluster, "sim", "--seed", str(seed), "--seconds", "1", "--json")[0])["seed"] == seed


def no_group_is_founded_that_would_halt(cluster: Cluster) -> None:
    places = [["--no-address"]] * 3 + [["--address", f"192.0.2.{i}"] for i in (1, 2, 3)]
    made = (run(cluster, "member", "new", f"f{i}", *place, "--json")[0] for i, place in enumerate(places))
    cards = [json.loads(each)["card"] for each in made]
    assert "at least 3 of the 5 need one" in run(cluster, "group", "new", "halts.json", *cards[:5], expect=1)[1]
    run(cluster, "group", "new", "works.json", *cards[1:])


def main() -> None:
    with Cluster(4) as cluster:
        the_help_fits_one_screen(cluster)
        a_plain_list_needs_no_option(cluster)
        other_files_are_not_taken_for_lists(cluster)
        a_source_says_what_changed(cluster)
        subjects_are_taken_as_meant(cluster)
        json_takes_any_name(cluster)
        no_group_is_founded_that_would_halt(cluster)


main()
