"""What the group's present state refutes passes no reader by default, and each refusal names its waiver."""

import csv
import json
import pathlib

from cluster import Cluster
from tracked import adopt, answer, rival_of, seal, subjects


def trust(cluster: Cluster) -> tuple[str, ...]:
    return "--topic", "pumps", "--genesis", cluster.genesis


def gate(cluster: Cluster, subject: str, *options: str, expect: int = 0) -> str:
    where = cluster.members[1].directory
    return cluster.run("gate", where, subject, *trust(cluster), "--any", "--timeout", "20s", *options, expect=expect)


def table(cluster: Cluster, *options: str, expect: int = 0) -> str:
    file = str(pathlib.Path(cluster.directory, "all.cert"))
    cluster.run("certificate", cluster.members[1].directory, "--topic", "pumps", "--after", "0", "-o", file)
    return cluster.run("verify", file, *trust(cluster), *options, expect=expect)


def watched(cluster: Cluster, *options: str) -> dict[str, tuple[str, str | None, str | None]]:
    said = cluster.run("watch", cluster.members[1].directory, *trust(cluster), "--once", "--after", "start", *options)
    return {it["subject"]: (it["status"], it["outcome"], it["reason"]) for it in map(json.loads, said.splitlines())}


def a_lone_checker_must_be_named(cluster: Cluster) -> None:
    adopt(cluster, "pumps")
    seal(cluster, "pumps", subjects("a", 1000))
    answer(cluster, "pumps", subjects("a", 1000))
    seal(cluster, "pumps", subjects("b", 80))
    for options in ((), ("--checker", "m1,m00")):
        for said in (gate(cluster, "b0", *options, expect=3), table(cluster, *options, expect=3)):
            assert "the checker m0" in said and "--checker can accept" in said, said
    cluster.run("watch", cluster.members[1].directory, *trust(cluster), "--once", "--after", "start", expect=3)
    assert 'It has said "worn" 40 times' in gate(cluster, "b78", "--checker", "m1,m0")
    table(cluster, *NAMED)


def a_contradicted_verdict_is_refused(cluster: Cluster) -> None:
    answer(cluster, "pumps", ["b2"], rival_of)
    answer(cluster, "pumps", ["b4"])
    assert "--allow-refuted can accept" in (said := gate(cluster, "b2", *NAMED, expect=3)) and "sound" in said, said
    gate(cluster, "b2", *NAMED, "--allow-refuted")
    gate(cluster, "b4", *NAMED)
    answer(cluster, "pumps", ["b2"], correct=True)
    gate(cluster, "b2", *NAMED)


def partners_list_the_answers(cluster: Cluster) -> None:
    home = cluster.members[2].directory
    seal(cluster, "pumps", [" =1+2"])
    rows = list(csv.DictReader(cluster.run("export", home, "--topic", "pumps", "--format", "csv").splitlines()))
    said = {it["subject"]: (it["outcome"], it["answer"], it["answered_by"]) for it in rows}
    assert (said["a1"], said["b2"], said["b3"]) == (("", "sound", "m0"), ("worn", "worn", "m0"), ("sound", "", ""))
    assert list(said)[-1] == "' =1+2" and len(said) == 1081
    lines = cluster.run("watch", home, *trust(cluster), "--answers", "--once", "--after", "start").splitlines()
    last = json.loads(lines[-1])
    assert [last[it] for it in ("subject", "answer", "earlier", "answered_by")] == ["b2", "worn", "sound", ["m0"]], last
    assert len(lines) == 1003 and 1000 <= cluster.run("show", home).count("\n") < 1010


def a_record_over_its_bound_stops_the_rivals(cluster: Cluster) -> None:
    answer(cluster, "pumps", subjects("b", 80)[1:-2:2], rival_of)
    for said in (gate(cluster, "b79", *NAMED, expect=3), table(cluster, *NAMED, expect=3)):
        assert "over its bound of 1 in 20: 39 of" in said and "--allow-broken-bound can accept" in said, said
    gate(cluster, "b79", *NAMED, "--allow-broken-bound")
    assert "0 were right, 39 wrong" in table(cluster, *NAMED, "--allow-broken-bound")
    gate(cluster, "b78", *NAMED)
    lines = watched(cluster, *NAMED)
    assert (lines["b79"], lines["b78"]) == (("refuted", None, "over_bound"), ("decided", "worn", None))


def an_ended_record_is_refused(cluster: Cluster) -> None:
    for member in cluster.members[:3]:
        cluster.run("topic", "propose", member.directory, "pumps", "--new-record")
    cluster.settle()
    for said in (gate(cluster, "b78", *NAMED, expect=3), table(cluster, *NAMED, expect=3)):
        assert "has ended; --allow-refuted can accept" in said, said
    gate(cluster, "b78", *NAMED, "--allow-refuted")
    assert watched(cluster, *NAMED)["b78"] == ("refuted", None, "record_ended")
    assert watched(cluster, *NAMED, "--allow-refuted")["b78"][1] == "worn"


NAMED = "--checker", "m0"
with Cluster(4) as group:
    for test in (
        a_lone_checker_must_be_named,
        a_contradicted_verdict_is_refused,
        partners_list_the_answers,
        a_record_over_its_bound_stops_the_rivals,
        an_ended_record_is_refused,
    ):
        test(group)
        print("ok", test.__name__)
