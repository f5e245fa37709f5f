"""Members that are linked without any service reach a verdict, and can be monitored.

usage: test_no_services.py PROGRAM, a credimus-member with an empty array of services."""

import json
import os
import shutil
import sys
import tempfile
from pathlib import Path

from cluster import Cluster, Member, Refused


def code_of(member: Member, method: str, path: str) -> int:
    try:
        member.request(method, path)
    except Refused as refusal:
        return int(refusal.code)
    return 200


def check_verdict(cluster: Cluster) -> None:
    first = cluster.members[0]
    question = first.ask(title="Is the pump worn?", hypotheses=["worn", "sound"])
    cluster.settle()
    for member in cluster.members:
        member.tell_lines([{"question": question, "observation": f"by {member.number}", "llr": "9"}], ack="local")
    cluster.wait_until(lambda: first.show(question, "final")["status"] == "decided", "the verdict is final")
    path = os.path.join(cluster.directory, "certificate")
    cluster.run("certificate", first.directory, question, "-o", path)
    said = json.loads(cluster.run("verify", path, "--genesis", cluster.genesis, "--json"))
    assert (said["ok"], said["question"], said["outcome"]) == (True, question, "worn"), said


def check_routes(member: Member) -> None:
    assert member.status()["height"] > 0
    assert "troubles" in member.get("/v1/health")
    assert "credimus_height " in member.metrics() and "credimus_host_" not in member.metrics()
    assert code_of(member, "GET", "/v1/topics/threats/witnesses") == 200
    for method, path in ("GET", "/v1/hosts"), ("POST", "/v1/topics/threats/sightings"), ("GET", "/taxii2/"):
        assert code_of(member, method, path) == 404, path


def main() -> None:
    with tempfile.TemporaryDirectory() as programs:
        shutil.copy(sys.argv[1], Path(programs, "credimus-member"))
        with Cluster(4, binary=shutil.copy(os.environ["CREDIMUS"], programs)) as cluster:
            check_verdict(cluster)
            for member in cluster.members:
                check_routes(member)


main()
