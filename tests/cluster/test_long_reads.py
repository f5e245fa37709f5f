"""Reads that take several turns of the loop: others are served meanwhile, and every answer is right."""

import json
import os
import pathlib
import signal
import subprocess

from cluster import Cluster, Member

TITLES = [f"host{n * 7919 % 10007}.example" for n in range(5000)]


def read_together(member: Member, paths: list[str]) -> list[dict]:
    """All requests arrive in one turn, between two for the metrics. One of those must see a read under way."""
    connections = [member.connection() for _ in range(len(paths) + 2)]
    for connection in connections:
        member.request("GET", "/healthz", connection=connection)
    member.process.send_signal(signal.SIGSTOP)
    os.waitpid(member.process.pid, os.WUNTRACED)
    for connection, path in zip(connections, ["/metrics", *paths, "/metrics"], strict=True):
        connection.request("GET", path)
    member.process.send_signal(signal.SIGCONT)
    first, *answers, last = (connection.getresponse().read() for connection in connections)
    assert any(b"\ncredimus_http_waiting_requests 0\n" not in metrics for metrics in (first, last)), "no read yielded"
    return [json.loads(answer) for answer in answers]


def check_lists(member: Member) -> None:
    expected = {
        "order=title": sorted(TITLES),
        "order=title&offset=3000": sorted(TITLES)[3000:],
        "order=newest&text=HOST7": [title for title in reversed(TITLES) if "host7" in title],
        "text=example&offset=4990": TITLES[4990:],
    }
    pages = read_together(member, [f"/v1/questions?limit=50&{query}" for query in expected])
    for page, (query, titles) in zip(pages, expected.items(), strict=True):
        assert [question["title"] for question in page["questions"]] == titles[:50], query


def check_export(cluster: Cluster) -> None:
    """It is written in pieces, which must make the document that one piece would. An interruption leaves nothing."""
    folder = pathlib.Path(cluster.directory, "exports")
    folder.mkdir()
    command = ["export", cluster.members[0].directory, "-o", str(folder / "all.json")]
    with subprocess.Popen([cluster.binary, *command]) as export:
        cluster.wait_until(lambda: any(folder.iterdir()), "the export has begun")
        export.terminate()
    assert [file.name for file in folder.iterdir()] in ([], ["all.json"])
    summary = json.loads(cluster.run(*command, "--json"))
    text = (folder / "all.json").read_text()
    document = json.loads(text)
    assert [belief["title"] for belief in document["questions"]] == TITLES
    assert all(len(belief["certificate_sha256"]) == 64 for belief in document["questions"])
    assert text.startswith('{\n  "chain"') and text.count('\n    {\n      "question"') == len(TITLES)
    assert summary == {"questions": len(TITLES), "passed": 0, "bytes": len(text)}


def tell_many(member: Member, question: str, first: int, count: int) -> list[str]:
    names = [f"{n:0120}" for n in range(first, first + count)]
    member.tell_lines([{"question": question, "observation": name, "llr": "0.000001"} for name in names], "committed")
    return names


def read_evidence(member: Member, question: str, limit: int) -> list[list[str]]:
    """The observations on each page."""
    pages, cursor = [], ""
    while cursor is not None:
        page = member.get(f"/v1/questions/{question}/evidence?limit={limit}{cursor and '&cursor=' + cursor}")
        pages.append([report["observation"] for report in page["evidence"]])
        cursor = page["next"]
    return pages


def check_evidence(cluster: Cluster) -> None:
    """The large question has more evidence than one page may read."""
    reader = cluster.members[0]
    small, large = (reader.ask(title=title, hypotheses=["yes", "no"], mode="pool") for title in ("small", "large"))
    cluster.settle()
    few, many = [], []
    for member in cluster.members:
        for count in (600, 6000, 6000, 6000):
            many += tell_many(member, large, len(many), count)
            few += tell_many(member, small, len(few), 1)
    cluster.settle()
    assert read_evidence(reader, small, 100) == [few], "batches without the question were read"
    for page in read_together(reader, [f"/v1/questions/{large}/evidence?limit=1000"] * 2):
        assert [report["observation"] for report in page["evidence"]] == many[:1000]
    assert sum(read_evidence(reader, large, 1000), []) == many
    assert sum(read_evidence(reader, small, 3), []) == few
    reader.kill(signal.SIGTERM)
    reader.start()
    cluster.wait_until(lambda: cluster.answers(reader), "it answers")
    few += tell_many(cluster.members[-1], small, len(few), 1)
    cluster.settle()
    assert sum(read_evidence(reader, small, 100), []) == few
    assert read_evidence(reader, small, 100) == [few], "batches from before the start were read twice"


with Cluster(4, rules=3) as group:
    asks = [{"title": title, "hypotheses": ["yes", "no"], "mode": "pool"} for title in TITLES]
    group.members[0].post("/v1/questions", asks)
    group.settle()
    check_lists(group.members[0])
    check_export(group)
    check_evidence(group)
