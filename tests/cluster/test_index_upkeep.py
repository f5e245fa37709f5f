"""The index catches up on what it leaves undone for the subjects of a list: sort keys, and their remains."""

import contextlib
import pathlib
import signal
import sqlite3

from cluster import Cluster, Member

SUBJECTS = [f"host{number}.example" for number in range(3000)]
KEPT = SUBJECTS[:3]


def lines(subjects: list[str], **more: object) -> list[dict[str, object]]:
    return [{"topic": "threats", "subject": subject, "observation": "list", **more} for subject in subjects]


def first_sort_sees_reports_that_changed_no_verdict(cluster: Cluster) -> None:
    for subject in KEPT:
        cluster.members[0].tell_lines(lines([subject], llr=3), "committed")
    cluster.settle()
    for member, text in ((cluster.members[1], ""), (cluster.members[2], "&text=example")):
        page = member.get(f"/v1/questions?order=changed&limit=3{text}")
        assert [question["title"] for question in page["questions"]] == KEPT[::-1], page


def bytes_in_runs(member: Member) -> list[int]:
    member.kill(signal.SIGTERM)
    sizes = []
    for name in ("index.db", "history.db"):
        with contextlib.closing(sqlite3.connect(pathlib.Path(member.directory, name))) as file:
            sizes.append(file.execute("SELECT total(length(bytes)) FROM chunk").fetchone()[0])
    member.start()
    member.cluster.wait_until(lambda: member.get("/v1/questions?limit=1"), "the member is back")
    return sizes


def forgotten_subjects_leave_no_mentions_or_history(cluster: Cluster) -> None:
    member = cluster.members[3]
    before = bytes_in_runs(member)
    cluster.members[0].post("/v1/retract?ack=committed", lines(SUBJECTS[len(KEPT) :]))
    cluster.settle()
    cluster.wait_until(lambda: member.get("/v1/questions?limit=1")["total"] == len(KEPT), "the rows are gone")
    cluster.wait_until(
        lambda: all(now < then / 5 for now, then in zip(bytes_in_runs(member), before, strict=True)),
        "the runs are swept",
    )
    for question in member.get("/v1/questions")["questions"]:
        path = f"/v1/questions/{question['question']}"
        assert len(member.get(f"{path}/history")["points"]) == len(member.get(f"{path}/evidence")["evidence"]) == 2


with Cluster(4) as group:
    group.members[0].tell_lines(lines(SUBJECTS, llr=2), "committed")
    first_sort_sees_reports_that_changed_no_verdict(group)
    forgotten_subjects_leave_no_mentions_or_history(group)
