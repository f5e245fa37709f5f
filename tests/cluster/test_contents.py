"""Equal contents of a large batch are stored once, and can still be read, erased, repaired and backed up one by one."""

import contextlib
import signal
import sqlite3
from pathlib import Path

from cluster import Cluster, Member

SUBJECTS = [f"host{number}.example" for number in range(90)]
TEXTS = ["listed by one and two", "listed by two and three", "listed by nobody else"]
CONTENTS = {subject: TEXTS[number % 2 if number < 89 else 2] for number, subject in enumerate(SUBJECTS)}


def sql(path: Path, text: str) -> list[tuple[object, ...]]:
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as file:
        return file.execute(text).fetchall()


def stopped_ledger(member: Member) -> Path:
    member.kill(signal.SIGTERM)
    return Path(member.directory, "ledger.db")


def start(member: Member) -> None:
    member.start()
    member.cluster.wait_until(lambda: member.cluster.answers(member), "the member is back")


def shown(member: Member, ids: dict[str, str]) -> dict[str, str | None]:
    found = {s: member.get(f"/v1/questions/{question}/evidence")["evidence"] for s, question in ids.items()}
    attached = {subject: reports[0]["attachment"] for subject, reports in found.items() if reports}
    return {s: member.get(each["url"]).decode() if each["state"] == "kept" else None for s, each in attached.items()}


def a_backup_has_each_in_full(member: Member) -> None:
    ledger, copy = stopped_ledger(member), Path(member.cluster.directory, "copy.db")
    assert sql(ledger, "SELECT count(*) FROM content WHERE typeof(bytes) = 'blob'") == [(len(TEXTS),)]
    assert sql(ledger, "PRAGMA user_version") == [(6,)]
    member.cluster.run("log", member.directory, "--check")
    member.cluster.run("backup", member.directory, str(copy))
    assert sql(copy, "SELECT bytes FROM content ORDER BY item") == [(text.encode(),) for text in CONTENTS.values()]
    start(member)


def erasing_one_leaves_the_others(member: Member, ids: dict[str, str], subject: str) -> None:
    stopped_ledger(member)
    assert "attached to 44 other reports" in member.cluster.run("erase", member.directory, ids[subject], "list")
    member.cluster.run("log", member.directory, "--check")
    start(member)
    assert shown(member, ids) == CONTENTS | {subject: None}


def damage_is_found_and_repaired(member: Member, ids: dict[str, str], harm: str) -> None:
    sql(stopped_ledger(member), harm)
    assert "content" in member.cluster.run("log", member.directory, "--check", expect=1)
    start(member)
    member.cluster.wait_until(lambda: shown(member, ids) == CONTENTS, "the contents are repaired")
    stopped_ledger(member)
    member.cluster.run("log", member.directory, "--check")
    start(member)


with Cluster(4, engine="native") as group:
    group.damages = True
    first, second, third, fourth = group.members
    lines = [
        {"topic": "threats", "subject": s, "observation": "list", "llr": 3, "content": CONTENTS[s]} for s in SUBJECTS
    ]
    first.tell_lines(lines, "final")
    group.settle()
    questions = {each["title"]: each["question"] for each in first.get("/v1/questions?limit=100")["questions"]}
    a_backup_has_each_in_full(first)
    assert shown(first, questions) == CONTENTS
    damage_is_found_and_repaired(second, questions, "UPDATE content SET bytes = x'00' WHERE item = 0")
    damage_is_found_and_repaired(third, questions, "UPDATE content SET bytes = 5000 WHERE item = 7")
    erasing_one_leaves_the_others(fourth, questions, SUBJECTS[0])
    erasing_one_leaves_the_others(first, questions, SUBJECTS[2])
