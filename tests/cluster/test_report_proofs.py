"""Real members prove single reports: after an erasure and a new key too, as far as they have the history."""

import json
import signal
from pathlib import Path
from typing import Any

from aged import aged_cluster
from cluster import ENGINE, Cluster, Member, Refused
from growth import INTERVAL, same_root, until_height
from roster import handed_over, in_epoch, log_of, next_key, propose, rotate, settled

ODD = "heat & <b>100%</b> \u00e4+?"
CONTENT = '{"celsius": 91}'


def saved(member: Member, question: str, author: str, observation: str, *more: str) -> str:
    path = str(Path(member.cluster.directory, "report.cert"))
    named = "--report", author, "--observation", observation
    member.cluster.run("certificate", member.directory, question, *named, *more, "-o", path)
    return path


def verified(cluster: Cluster, path: str, *more: str, trust: str | None = None) -> dict[str, Any]:
    said: dict[str, Any] = json.loads(
        cluster.run("verify", path, "--genesis", trust or cluster.genesis, "--report", "--json", *more)
    )
    return said


def refusal(member: Member, question: str, query: str) -> tuple[str, str]:
    try:
        member.get(f"/v1/certificates/{question}/report?{query}")
    except Refused as refused:
        problem = json.loads(refused.body)
        return problem["error"], problem["detail"]
    raise AssertionError(f"{query} was served")


def each_link_proves_its_row(cluster: Cluster, question: str) -> None:
    path = Path(cluster.directory, "linked.cert")
    rows = cluster.members[2].get(f"/v1/questions/{question}/evidence")["evidence"]
    assert [("proof" in row) for row in rows] == [row["kind"] == "tell" for row in rows] and len(rows) == 5
    for row in (row for row in rows if "proof" in row):
        path.write_bytes(cluster.members[2].get(row["proof"]))
        said = verified(cluster, str(path), "--question", question, "--author", row["name"])
        shown = row["observation"], row["llr"], row["seq"], row["index"], row["content"]
        assert (
            said["observation"],
            float(said["loglik"][0]),
            said["clock"]["seq"],
            said["item_index"],
            said["content"],
        ) == shown


def the_newest_is_the_default(cluster: Cluster, question: str, first_seq: int) -> None:
    member = cluster.members[0]
    newest = verified(cluster, saved(member, question, "m1", "flow"))
    replaced = verified(cluster, saved(member, question, "1", "flow", "--seq", str(first_seq)))
    assert (replaced["loglik"], newest["loglik"]) == (["1"], ["-0.25"]) and replaced["log_index"] < newest["log_index"]
    assert "no verdict" in cluster.run(
        "verify", saved(member, question, "m1", "flow"), "--genesis", cluster.genesis, expect=3
    )


def mistakes_are_named(cluster: Cluster, question: str, other: str, seq: int) -> None:
    member = cluster.members[0]
    for query, error in {
        "author=1&observation=flo": "UNKNOWN_OBSERVATION",
        "author=2&observation=flow": "UNKNOWN_OBSERVATION",
        "author=1&observation=filler%201": "UNKNOWN_OBSERVATION",
        f"author=1&seq={seq}&index=1": "UNKNOWN_OBSERVATION",
        f"author=1&seq={seq}&index=65535": "UNKNOWN_OBSERVATION",
        "author=1&seq=99999&index=0": "UNKNOWN_OBSERVATION",
        "author=9&observation=flow": "UNKNOWN_MEMBER",
        "observation=flow": "MISSING",
        "author=1": "MISSING",
        "author=1&index=0": "MISSING",
        "author=1&observation=": "BAD_VALUE",
        f"author=1&observation={'x' * 129}": "BAD_VALUE",
        "author=1&seq=0&index=0": "BAD_VALUE",
    }.items():
        assert refusal(member, question, query)[0] == error, (query, refusal(member, question, query))
    assert refusal(member, "0" * 32, "author=1&observation=flow")[0] == "UNKNOWN_QUESTION"
    assert verified(cluster, saved(member, other, "m1", "filler 599"))["item_index"] == 600
    start = "certificate", member.directory, question, "-o", str(Path(cluster.directory, "none.cert"))
    assert "at place 2" in cluster.run(*start, "--report", "m2", "--observation", "flow", expect=1)
    assert "no member" in cluster.run(*start, "--report", "m9", "--observation", "flow", expect=1)
    for options in (
        ["--report", "m1"],
        ["--observation", "flow"],
        ["--report", "m1", "--observation", "flow", "--ballots"],
    ):
        cluster.run(*start, *options, expect=2)
    assert not Path(start[-1]).exists()


def content_comes_through_a_pipe(cluster: Cluster, question: str) -> None:
    member, piped = cluster.members[0], ("--content", "/dev/stdin")
    told = "tell", member.directory, question, "--observation", "piped", "--llr", "1", "--ack", "final", *piped
    cluster.run(*told, text=CONTENT)
    check = "verify", saved(member, question, "m0", "piped"), "--genesis", cluster.genesis, "--report", *piped
    assert "which your file has" in cluster.run(*check, text=CONTENT)
    for other in "", CONTENT + "\n", CONTENT * 100_000:
        assert "content is not" in cluster.run(*check, text=other, expect=3)


def a_list_report_shows_its_reach_and_end(cluster: Cluster) -> None:
    member, about = cluster.members[0], {"topic": "threats", "subject": "a.example", "observation": "feed"}
    member.tell_lines([about | {"llr": "1", "reach": "only-below", "for": 3600}], "final")
    path = saved(member, "a.example", "m0", "feed")
    said = verified(cluster, path)
    assert said["reach"] == "only-below" and said["until_us"] > said["clock"]["wall_us"], said
    assert "only the names below\n  until 2" in cluster.run("verify", path, "--genesis", cluster.genesis, "--report")


def a_pending_report_does_not_hide_a_logged_one(cluster: Cluster, question: str) -> None:
    author, away = cluster.members[1], cluster.members[2:]
    for member in away:
        member.kill(signal.SIGTERM)
    author.tell_lines([{"question": question, "observation": name, "llr": "-0.25"} for name in ("flow", "pending")])
    cluster.wait_until(lambda: refusal(author, question, "author=1&observation=pending")[0] == "NOT_FINAL", "a batch")
    logged = verified(cluster, saved(author, question, "m1", "flow"))
    for member in away:
        member.start()
    cluster.await_links(cluster.members)
    author.tell_lines([{"question": question, "observation": "after", "llr": "1"}], "final")
    cluster.settle()
    assert verified(cluster, saved(author, question, "m1", "flow"))["log_index"] > logged["log_index"]


def erasing_the_content_leaves_the_proof(cluster: Cluster, question: str) -> None:
    member, content = cluster.members[3], Path(cluster.directory, "reading.json")
    content.write_text(CONTENT)
    member.kill(signal.SIGTERM)
    cluster.run("erase", member.directory, question, ODD)
    member.start()
    cluster.await_links(cluster.members)
    cluster.settle()
    rows = member.get(f"/v1/questions/{question}/evidence")["evidence"]
    assert [row["attachment"]["state"] for row in rows if row["observation"] == ODD] == ["erased"]
    assert verified(cluster, saved(member, question, "m3", ODD), "--content", str(content))["content_compared"]


def retired_keys_stay_the_authors(cluster: Cluster, question: str) -> None:
    author, trust, keys = cluster.members[3], str(Path(cluster.directory, "trust.json")), {}
    before = Path(saved(author, question, "m3", ODD)).rename(Path(cluster.directory, "before.cert"))
    keys[ODD] = verified(cluster, str(before))["key"]
    for epoch in 1, 2:
        rotate(cluster, author, cluster.members, epoch - 1)
        in_epoch(cluster, cluster.members, epoch)
        handed_over(cluster, cluster.members, epoch)
        tell = {"question": question, "observation": f"epoch {epoch}", "llr": "0.1"}
        cluster.wait_until(
            lambda tell=tell: author.post("/v1/evidence?ack=final", tell), "it reports under its new key"
        )
        keys[tell["observation"]] = cluster.run("key", "show", f"{author.directory}/key").strip()
    cluster.settle()
    cluster.run("roster", "save", author.directory, "--with-genesis", "-o", trust)
    assert verified(cluster, str(before))["key"] == keys[ODD] and len(set(keys.values())) == 3
    for observation, key in keys.items():
        path = saved(cluster.members[0], question, "m3", observation)
        assert verified(cluster, path)["key"] == verified(cluster, path, trust=trust)["key"] == key


def only_history_has_old_reports(cluster: Cluster, question: str, ballast: str) -> None:
    late = cluster.members[2]
    until_height(cluster, cluster.members[:1], ballast, INTERVAL + 5, "committed")
    for options in [], ["--history"]:
        same_root(cluster, cluster.members)
        late.kill(signal.SIGTERM)
        for file in Path(late.directory).glob("*.db*"):
            file.unlink()
        late.start(*options)
        same_root(cluster, cluster.members)
        if options:
            assert verified(cluster, saved(late, question, "m1", "flow"))["loglik"] == ["-0.25"]
            continue
        assert "started from the snapshot" in log_of(late)
        cluster.wait_until(lambda: "try again" not in refusal(late, question, "author=1&seq=1&index=0")[1], "recovery")
        for query in "author=1&observation=flow", "author=1&seq=1&index=0":
            error, detail = refusal(late, question, query)
            assert error == "NOT_FOUND" and "history begins at height" in detail and "--history" in detail, detail
        cluster.members[3].tell_lines([{"question": question, "observation": "recent", "llr": "0.1"}], "final")
        same_root(cluster, cluster.members)
        assert verified(cluster, saved(late, question, "m3", "recent"))["name"] == "m3"


def ask(member: Member, title: str, **more: object) -> str:
    return str(member.ask(title=title, hypotheses=["worn", "sound"], mode="pool", cap=1000, decide_at=10000, **more))


def older_rules_have_proofs_too() -> None:
    with Cluster(4, rules=1) as cluster:
        question = ask(cluster.members[0], "old")
        cluster.members[0].tell_lines([{"question": question, "observation": "heat", "llr": "2"}], "final")
        assert verified(cluster, saved(cluster.members[0], question, "m0", "heat"))["loglik"] == ["2"]


def a_second_report_does_not_hide_the_first() -> None:
    """A place changes hands, which is how honest members come to log one observation twice."""
    with Cluster(5) as cluster:
        *others, last = cluster.members
        question = ask(last, "Is the pump worn?")
        tell = {"question": question, "observation": "heat"}
        last.tell_lines([tell | {"llr": "2"}], "final")
        fresh = next_key(cluster, last)
        propose(cluster, others, 0, change="remove", member="m4")
        handed_over(cluster, others, 1)
        assert verified(cluster, saved(others[0], question, "m4", "heat"))["loglik"] == ["2"]
        propose(cluster, others, 1, change="add", place=4, name="newcomer", key=fresh)
        in_epoch(cluster, cluster.members, 2)
        cluster.wait_until(lambda: last.tell_lines([tell | {"llr": "3"}], "final"), "it reports")
        seq = last.tell_lines([tell | {"llr": "3"}], "final")["seq"]
        settled(cluster, cluster.members)
        assert verified(cluster, saved(others[0], question, "m4", "heat"))["loglik"] == ["2"]
        named = "--report", "newcomer", "--observation", "heat", "-o", str(Path(cluster.directory, "none.cert"))
        assert "is by m4" in cluster.run("certificate", last.directory, question, *named, expect=1)
        assert verified(cluster, saved(last, question, "newcomer", "heat", "--seq", str(seq)))["loglik"] == ["3"]


def main() -> None:
    with aged_cluster() as cluster:
        first, second, _, last = cluster.members
        question, other = ask(first, "Is the pump worn?", lifetime=86400), ask(first, "Is the valve worn?")
        cluster.settle()
        flow = {"question": question, "observation": "flow"}
        fillers = [{"question": other, "observation": f"filler {i}", "llr": "0.001"} for i in range(600)]
        seq = second.tell_lines([flow | {"llr": "1"}, *fillers], "final")["seq"]
        second.tell_lines([flow | {"llr": "-0.25"}, flow | {"observation": "flow 2", "llr": "3"}], "final")
        second.post("/v1/retract?ack=final", flow | {"observation": "flow 2"})
        last.tell_lines([{"question": question, "observation": ODD, "llr": "7", "content": CONTENT}], "final")
        cluster.settle()
        each_link_proves_its_row(cluster, question)
        the_newest_is_the_default(cluster, question, seq)
        mistakes_are_named(cluster, question, other, seq)
        content_comes_through_a_pipe(cluster, other)
        a_list_report_shows_its_reach_and_end(cluster)
        erasing_the_content_leaves_the_proof(cluster, question)
        if ENGINE == "native":
            a_pending_report_does_not_hide_a_logged_one(cluster, question)
            retired_keys_stay_the_authors(cluster, question)
            cluster.damages = True
            only_history_has_old_reports(cluster, question, other)
    if ENGINE == "native":
        older_rules_have_proofs_too()
        a_second_report_does_not_hide_the_first()


main()
