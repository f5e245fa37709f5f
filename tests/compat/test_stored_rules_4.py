"""A group on rules 4, with every kind of question, a snapshot, large batches and side files, is opened by today's
program: it says the same, moves to the newest rules and keeps every verdict.

usage: test_stored_rules_4.py ARCHIVE
"""

import pathlib
import shutil
import signal
import sys

from stored import Stored, keeps_every_verdict, lacks

# isort: split
from roster import in_epoch, settled

PUBLISHED = "/taxii2/root/collections/verdicts/objects/?match%5Bversion%5D=all"
# These say how the member happens to stand, or are words for people.
PASSING = ("finality", "threshold", "detail")


def lasting(said: object) -> object:
    if isinstance(said, dict):
        return {key: lasting(value) for key, value in said.items() if key not in PASSING}
    return [lasting(one) for one in said] if isinstance(said, list) else said


def files_hold(cluster: Stored) -> None:
    for path in pathlib.Path(cluster.said).glob("*.cert"):
        cluster.run("verify", path, "--genesis", cluster.genesis, "--valid-only")
    for command, name in ((["restore"], "m1.backup"), (["snapshot", "restore"], "m0.snapshot")):
        copy = pathlib.Path(cluster.directory, name)
        shutil.copytree(cluster.members[1].directory, copy, ignore=shutil.ignore_patterns("ledger.db*"))
        cluster.run(*command, cluster.file(name), copy)


def says_the_same(cluster: Stored, ids: dict[str, str]) -> None:
    first, shown = cluster.members[0], cluster.json("show.json")
    wrong = lacks([first.show(one["question"]) for one in shown], lasting(shown), "show")
    published, stored = first.get(PUBLISHED)["objects"], lasting(cluster.json("taxii.json")["objects"])
    wrong += lacks(published[: len(stored)], stored, "TAXII")
    last = {one["id"]: one for one in published if one["type"] == "indicator"}
    assert last and all(one.get("revoked") for one in last.values()), "asked questions are no indicators"
    wrong += lacks(first.get(f"/v1/questions/{ids['turned']}/history"), lasting(cluster.json("turned-history.json")))
    assert not wrong, "\n".join(wrong)


def main() -> None:
    cluster = Stored(sys.argv[1])
    ids = dict(line.split() for line in pathlib.Path(cluster.file("ids")).read_text().splitlines())
    files_hold(cluster)
    with cluster:
        first = cluster.members[0]
        says_the_same(cluster, ids)
        newest = first.status()["rules_known"]
        for member in cluster.members[:3]:
            cluster.run("member", "propose", member.directory, "rules", str(newest), "--ack", "local")
        in_epoch(cluster, cluster.members, 2)
        first.post("/v1/evidence?ack=final", {"question": ids["open"], "observation": "after", "llr": "0.1"})
        settled(cluster, cluster.members)
        assert first.status()["rules"] == newest
        keeps_every_verdict(cluster, cluster.members[2])
        for member in cluster.members:
            member.kill(signal.SIGTERM)
            cluster.run("log", "--check", member.directory)


main()
