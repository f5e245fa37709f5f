"""The index catches up on what it leaves undone for the subjects of a list: their rows, sort keys and remains."""

import contextlib
import pathlib
import signal
import sqlite3

from cluster import Cluster, Member

SUBJECTS = [f"host{number}.example" for number in range(3000)]
KEPT = SUBJECTS[:3]
WITHOUT_LISTS = "/v1/questions?limit=1&topics=false"


def lines(subjects: list[str], **more: object) -> list[dict[str, object]]:
    return [{"topic": "threats", "subject": subject, "observation": "list", **more} for subject in subjects]


def first_sort_sees_reports_that_changed_no_verdict(cluster: Cluster) -> None:
    for subject in KEPT:
        cluster.members[0].tell_lines(lines([subject], llr=3), "committed")
    cluster.settle()
    for member, text in ((cluster.members[1], ""), (cluster.members[2], "&text=example")):
        page = member.get(f"/v1/questions?order=changed&limit=3{text}")
        assert [question["title"] for question in page["questions"]] == KEPT[::-1], page


def bytes_in_runs(member: Member, table: str = "chunk") -> list[int]:
    member.kill(signal.SIGTERM)
    sizes = []
    for name in ("index.db", "history.db") if table == "chunk" else ("index.db",):
        with contextlib.closing(sqlite3.connect(pathlib.Path(member.directory, name))) as file:
            sizes.append(file.execute(f"SELECT total(length(bytes)) FROM {table}").fetchone()[0])
    member.start()
    member.cluster.wait_until(lambda: member.get(WITHOUT_LISTS), "the member is back")
    return sizes


def forgotten_subjects_leave_no_mentions_or_history(cluster: Cluster) -> None:
    """Whether or not they have rows."""
    members = cluster.members[2:]
    before = [bytes_in_runs(member) for member in members]
    assert [member.get(WITHOUT_LISTS)["total"] for member in members] == [len(SUBJECTS)] * 2
    cluster.members[0].post("/v1/retract?ack=committed", lines(SUBJECTS[len(KEPT) :]))
    cluster.settle()
    for member, sizes in zip(members, before, strict=True):
        cluster.wait_until(lambda m=member: m.get(WITHOUT_LISTS)["total"] == len(KEPT), "the subjects are gone")
        cluster.wait_until(
            lambda m=member, s=sizes: all(now < then / 5 for now, then in zip(bytes_in_runs(m), s, strict=True)),
            "the runs are swept",
        )
    assert [bytes_in_runs(member, "shelf") == [0] for member in members] == [False, True], "only a search makes rows"
    for member in members:
        for question in member.get("/v1/questions")["questions"]:
            path = f"/v1/questions/{question['question']}"
            assert len(member.get(f"{path}/history")["points"]) == len(member.get(f"{path}/evidence")["evidence"]) == 2


def a_late_first_search_finds_what_an_early_one_does(cluster: Cluster) -> None:
    """It is cut short by a kill, and reports go on meanwhile."""
    late, early = cluster.members[:2]
    more = [f"more{number}.example" for number in range(20000)]
    for member in cluster.members[1:]:
        member.tell_lines(lines(more if member is early else more[::50], llr=2), "committed")
    cluster.settle()
    bytes_in_runs(late)
    with contextlib.closing(late.connection()) as connection:
        connection.request("GET", "/v1/questions", headers={"Authorization": f"Bearer {late.token}"})
        early.post("/v1/retract?ack=local", lines(more[::3]))
        late.kill()
    late.start()
    early.tell_lines(lines(SUBJECTS, llr=2), "committed")
    cluster.settle()
    for query in ("order=oldest", "order=newest", "order=title", "status=decided", "text=more77", "offset=9000"):
        pages = [member.get(f"/v1/questions?limit=500&{query}") for member in (late, early)]
        assert pages[0] == pages[1] and pages[0]["questions"], query


with Cluster(4) as group:
    group.members[0].tell_lines(lines(SUBJECTS, llr=2), "committed")
    first_sort_sees_reports_that_changed_no_verdict(group)
    forgotten_subjects_leave_no_mentions_or_history(group)
    a_late_first_search_finds_what_an_early_one_does(group)
