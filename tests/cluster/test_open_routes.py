"""Without a token, no route that is open to all shows a subject, a value or a hypothesis of a topic that is marked
stricter than TLP:GREEN."""

import re
from pathlib import Path

from cluster import Cluster, Member, Refused

TABLES = sorted((Path(__file__).resolve().parents[2] / "src").rglob("routes.c"))
MARKINGS = ("green", "amber", "amber+strict", "red")


def open_paths() -> list[str]:
    """Read from the tables of routes, so that a new open route is tried too."""
    rows = re.findall(r'\{"GET", "([^"{]*)", (ROLE_\w+)(.*)', "".join(table.read_text() for table in TABLES))
    return [path for path, role, rest in rows if role == "ROLE_NONE" or ".is_probe" in rest]


def without_token(member: Member, path: str) -> str:
    try:
        return str(member.request("GET", path, token=False))
    except Refused as refusal:
        return str(refusal)


def fill(cluster: Cluster, number: int, marking: str) -> list[str]:
    """Makes a series with a stray station and a topic of questions. Returns the words that their marking protects."""
    subject, value, hypothesis = f"bid-of-{number}", f"7{number}54.5", f"worn-{number}"
    for member in cluster.members[:3]:
        propose = ("topic", "propose", member.directory, "--tlp", marking)
        cluster.run(*propose, f"bids{number}", "--kind", "series", "--tolerance", "1", "--period", "1m")
        cluster.run(
            *propose, f"pumps{number}", "--kind", "question", "--hypotheses", f"{hypothesis},sound", "--checker", "m0"
        )
    cluster.settle()
    times = [(1746093600 + 60 * minute) * 10**6 for minute in range(30)]
    for member in cluster.members:
        reading = {"topic": f"bids{number}", "subject": subject, "value": "1" if member.number == 2 else value}
        member.tell_lines([reading | {"observed_at": at} for at in times], ack="committed")
    return [
        f'credimus_series_value{{topic="bids{number}",subject="{subject}",unit=""}} {value}',
        subject,
        value,
        hypothesis,
    ]


def main() -> None:
    with Cluster(4) as cluster:
        member = cluster.members[0]
        words = {marking: fill(cluster, number, marking) for number, marking in enumerate(reversed(MARKINGS))}
        cluster.wait_until(
            lambda: all(word in member.metrics() for each in words.values() for word in each), "a token shows all"
        )
        assert "credimus_series_missed_rounds{" in member.metrics()
        assert {"/metrics", "/readyz"} <= set(open_paths())
        shown = "".join(without_token(member, path).replace('\\"', '"') for path in open_paths())
        for marking, each in words.items():
            assert [word in shown for word in each] == [marking == "green"] * len(each), marking
        assert 'credimus_track_questions{topic="pumps0"' in shown


main()
