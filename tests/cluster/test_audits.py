"""What a jury's saved tables prove, across new rules and members: its missing cases, its ballots, and its bound."""

import json
import os
import shutil
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import roster
from cluster import Cluster, Member, free_base_port

SIX = [f"m{i}" for i in range(6)]


def names(prefix: str, count: int) -> list[str]:
    return [f"{prefix}{k}" for k in range(count)]


def cast(members: Iterable[Member], subjects: list[str], vote: str = "legit") -> None:
    ballots = [{"topic": "t", "subject": subject, "vote": vote, "odds": 500} for subject in subjects]
    for member in members:
        member.post("/v1/evidence?ack=final", ballots)


def adopt(**terms: object) -> None:
    for member in cluster.members[:5]:
        member.post("/v1/topics/t/proposals?ack=final", terms)
    cluster.settle()


def change(**what: object) -> None:
    roster.propose(cluster, cluster.members, first.status()["epoch"], **what)
    cluster.settle()


def admit(name: str) -> None:
    """It never starts."""
    line = cluster.run("member", "new", name, "--address", f"127.0.0.1:{free_base_port(1)}").splitlines()[0]
    epoch = first.status()["epoch"]
    for member in cluster.members[:-1]:
        cluster.run("member", "propose", member.directory, "add", line)
    roster.in_epoch(cluster, cluster.members, epoch + 1)
    cast([first], [f"signed with {name}"])
    cluster.settle()


def sealed(count: int) -> None:
    cluster.wait_until(lambda: first.get("/v1/juries")["juries"][0]["sealed"] == count, f"{count} cases are sealed")


def save(file: str, *arguments: str, expect: int = 0) -> str:
    return cluster.run("certificate", first.directory, "--topic", "t", *arguments, "-o", file, expect=expect)


def offline(*arguments: str, expect: int = 0) -> str:
    return cluster.run(*arguments, "--genesis", cluster.genesis, expect=expect)


def report(*arguments: str, expect: int = 0) -> dict[str, Any]:
    return json.JSONDecoder().raw_decode(offline(*arguments, "--json", expect=expect))[0]


def older_rules_claim_only_the_sealed_cases() -> None:
    cast(cluster.members, names("old", 20))
    sealed(20)
    save("old.cert", "--after", "0")
    assert report("verify", "old.cert")["caseload"] is None and "Check that yours" in offline("verify", "old.cert")
    assert "rules 10" in save("none.cert", "--ballots", expect=1)


def cases_without_a_row_are_counted() -> None:
    change(change="rules", rules=10)
    cast(cluster.members[:1], names("lone", 5))
    cast(cluster.members[:2], names("stuck", 7))
    cast(cluster.members[:5], names("a", 300))
    cast(cluster.members[5:], names("a", 300), "fraud")
    sealed(320)
    save("a.cert", "--after", "0", "--limit", "300")
    assert "--allow-partial" in offline("verify", "a.cert", expect=3)
    caseload = report("verify", "a.cert", "--allow-partial")["caseload"]
    assert caseload == {"missing": 7, "pending": 7, "lapsed": 0, "sealed_later": 20}
    assert "7 cases have begun and have no row" in offline("verify", "a.cert", "--allow-partial")


def a_busy_group_serves_counted_tables() -> None:
    def load(member: Member) -> None:
        for subject in names("busy", 40):
            cast([member], [subject])

    with ThreadPoolExecutor(6) as pool:
        jobs = [pool.submit(load, member) for member in cluster.members]
        for _ in range(5):
            assert b"\nlater " in first.get("/v1/topics/t/table?after=300&ballots=true")
        assert not any(job.exception() for job in jobs)
    sealed(360)


def a_service_gets_through_growth() -> None:
    admit("seventh")
    demand = "--one-in", "20"
    offline("gate", first.directory, "a0", "--topic", "t", "--expect", "legit", *demand)
    save("grown.cert", "--after", "0")
    for more in (), ("--remember", "history"), ("--remember", "history"):
        offline("verify", "grown.cert", *demand, *more)
    assert "weakest bound" in offline("verify", "grown.cert", "--one-in", "21", *more, expect=3)
    assert "older than the roster" in offline("verify", "a.cert", *demand, *more, expect=1)
    cluster.run("roster", "save", first.directory, "--with-genesis", "-o", "seven.json")
    assert "fewer liars" in cluster.run("verify", "grown.cert", "--genesis", "seven.json", *demand, expect=3)
    save("empty.cert", "--after", "360")
    cluster.run("verify", "empty.cert", "--genesis", "seven.json", *demand)
    change(change="remove", member="seventh")


def ballots_have_the_names_of_their_time() -> None:
    leaving = cluster.members.pop()
    change(change="remove", member="m5")
    leaving.kill()
    admit("heir")
    adopt(window=0.2, one_in=50)
    cast(cluster.members, names("b", 100))
    sealed(460)
    save("all.cert", "--ballots")
    cases = {one["subject"]: one.get("jurors") for one in report("verify", "all.cert")["cases"]}
    assert cases["old0"] is None and "except on the first 20" in offline("verify", "all.cert")
    assert cases["a0"][5] == {"member": 5, "name": "m5", "vote": "fraud", "odds": 500, "cast": True, "proof": False}
    assert cases["b0"][5] == {"member": 5, "name": "heir", "vote": None, "odds": 0, "cast": False, "proof": False}
    save("one.cert", "a0")
    for case in (
        report("verify", "one.cert"),
        *(first.get(f"/v1/topics/t/question?subject={it}0") for it in ("a", "old")),
    ):
        assert [ballot["name"] for ballot in case["ballots"]] == SIX, case
    assert "sealed at 2" in offline("verify", "one.cert")
    Path("forged.cert").write_bytes(Path("all.cert").read_bytes().replace(b" 5:1:500", b" 5:0:500", 1))
    offline("verify", "forged.cert", expect=1)


def one_case_is_cut_out() -> None:
    assert offline("verify", "all.cert", "--case", "a7", "--format", "csv").split()[1:] == ["a7,decided,legit,300,6"]
    assert "had cast no ballot" in offline("verify", "all.cert", "--case", "b7")
    offline("verify", "all.cert", "--case", "stuck0", expect=3)


def the_bound_is_checked_on_what_was_certified() -> None:
    truth = dict.fromkeys(names("old", 20) + names("a", 300) + names("busy", 40) + names("b", 100), "legit")
    drift = [one["subject"] for one in report("verify", "all.cert")["cases"][380:410]]
    truth |= dict.fromkeys(drift, "fraud")
    Path("truth.csv").write_text("id,truth\n" + "".join(f"{case},{answer}\n" for case, answer in truth.items()))
    answers = "--answers", "truth.csv"
    cluster.run("export", first.directory, "--topic", "t", "--format", "ballots", "-o", "ballots.csv")
    assert "sealed_as" not in cluster.run("combine", "ballots.csv")
    exported = json.loads(cluster.run("fit", "ballots.csv", *answers, "--json", expect=1))
    for found in exported, report("fit", "a.cert", "all.cert", "old.cert", *answers, expect=1):
        rows = [(it["one_in"], it["cases"], it["wrong"], it["check"]["finding"]) for it in found["odds"]]
        assert rows == [(20, 360, 0, "kept"), (50, 100, 30, "broken")], rows
        assert [found["odds"][1]["worst_stretch"][end]["subject"] for end in ("first", "last")] == drift[::29]
    assert [it["judge"] for it in found["judges"]] == [*SIX, "heir"] and found["sealed"]["missing"] == 7
    assert "not a certificate" in offline("fit", "ballots.csv", *answers, expect=1)
    Path("ballots.csv").write_text(Path("ballots.csv").read_text().replace("decided: ", "", 1))
    assert "ballots.csv:2: the columns" in cluster.run("fit", "ballots.csv", *answers, expect=1)
    drawn = report("spot-check", "all.cert", "--draw", "440", *answers)
    assert (drawn["left_out"], drawn["jury"]["wrong"]) == (20, 30), drawn


def a_successor_names_the_voters_that_it_can() -> None:
    for member in cluster.members:
        member.kill()
    cluster.run("refound", first.directory, "successor")
    cluster.genesis = os.path.abspath("successor/genesis.json")
    for member in cluster.members:
        old = Path(member.directory).rename(f"{member.directory}.old")
        os.mkdir(member.directory, 0o700)
        for file in *(old / it for it in ("key", "config.json", "token")), *Path("successor").glob("[fg]*"):
            shutil.copy(file, member.directory)
        member.start()
    cluster.settle()
    cast(cluster.members, names("c", 10))
    sealed(470)
    cluster.wait_until(lambda: first.get("/v1/topics/t/cases?limit=1")["kept_after"] == 0, "the old log is there")
    save("next.cert", "--after", "360", "--limit", "100", "--ballots")
    table = report("verify", "next.cert", "--allow-partial")
    assert [one["jurors"][5]["name"] for one in table["cases"]] == ["heir"] * 100 and table["caseload"]["missing"] == 7
    assert "only after position 360" in save("none.cert", "--ballots", expect=1)
    save("one.cert", "b0")
    assert [ballot["name"] for ballot in report("verify", "one.cert")["ballots"]] == SIX[:5]
    exported = cluster.run("export", first.directory, "--topic", "t", "--format", "ballots")
    assert all(f"\n{case},{name}," in exported for case in ("old0", "a0") for name in ("m0", "place 5"))


with Cluster(6, vacant=1, rules=9) as cluster:
    os.chdir(cluster.directory)
    first = cluster.members[0]
    adopt(kind="jury", one_in=20, hypotheses=["legit", "fraud"], window=3600)
    older_rules_claim_only_the_sealed_cases()
    cases_without_a_row_are_counted()
    a_busy_group_serves_counted_tables()
    a_service_gets_through_growth()
    ballots_have_the_names_of_their_time()
    one_case_is_cut_out()
    the_bound_is_checked_on_what_was_certified()
    a_successor_names_the_voters_that_it_can()
