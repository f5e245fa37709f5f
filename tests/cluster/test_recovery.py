"""Every recovery procedure of docs/operate/backup.md, on every engine, in a group that has every kind of question.
Afterwards
the member answers as an undisturbed one does, certifies every verdict, forgotten ones too, and can take back what
it said before.

Without an argument each procedure runs on one engine. `all` runs the whole table, with the procedures that need the
snapshot of height 1024; the name of an engine or a procedure runs that column or row. The column of CometBFT
runs if $COMETBFT names that program, or if it is asked for; then it is skipped without the program."""

import glob
import json
import os
import pathlib
import shutil
import signal
import sqlite3
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import cometbft
import skips
from cluster import Cluster, Member, Refused

ENGINES = ("native", "cometbft") if os.environ.get("COMETBFT") or "cometbft" in sys.argv else ("native",)
SNAPSHOT_HEIGHT = 1024
# So many large questions crowd older ones out of so small a state.
FILLERS, STATE_BYTES = 24, 1 << 20
KEPT_OFFLINE = ("key", "genesis.json", "founding", "config.json", "token", "started", "log")
NODE_HOME = "cometbft"  # a ledger can be restored only beside a node that has its blocks
THREAT = {"hypotheses": ["malicious", "benign"], "mode": "pool"}
YES_OR_NO = {"hypotheses": ["yes", "no"], "mode": "pool"}
# The terms of each kind of question, and what every member reports on it.
KINDS: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "open": ({**YES_OR_NO, "decide_at": 40000}, {"llr": "0.5", "content": "a note"}),
    "decided": ({**THREAT, "subject": "old.example"}, {"llr": "3"}),
    "closed": ({**YES_OR_NO, "decide_at": 40000}, {"llr": "0.1"}),
    "standing": ({**THREAT, "subject": "standing.example", "standing": True}, {"llr": "3"}),
    "three": ({"hypotheses": ["a", "b", "c"], "mode": "pool"}, {"loglik": [0, -9, -9]}),
    "canary": ({**YES_OR_NO, "canary": "yes"}, {"llr": "3"}),
    "number": ({"mode": "number", "decimals": 1, "tolerance": "0.5", "unit": "m", "standing": True}, {"value": "3.1"}),
}
READ_AT = time.time_ns() // 1000
BALLOT = {"topic": "models", "subject": "bygone-image", "vote": "pass", "odds": 90}
LISTED = {"topic": "threats", "subject": "listed.example", "observation": "feed"}
TOPICS = {
    "review": {"kind": "jury", "hypotheses": ["pass", "fail"], "secret": True, "window": 86400},
    "sea": {"kind": "series", "tolerance": "0.5", "unit": "m", "decimals": 1, "period": 3600, "window": 86400},
}
# What a member says about itself, or about the moment.
PERSONAL = ("notes", "in_vain", "exported_at", "certificate_sha256")
AFTER_THE_VERDICT = ("opening", "height")


@dataclass
class Group:
    cluster: Cluster
    questions: dict[str, str]
    forgotten: dict[str, str] = field(default_factory=dict)
    rounds: int = 0

    def path(self, name: str) -> str:
        return os.path.join(self.cluster.directory, f"{name}-{self.rounds}")

    def go_on(self, member: Member) -> None:
        """Something that a copy made before does not have."""
        tell = {"question": self.questions["open"], "observation": os.urandom(8).hex(), "llr": "0.001"}
        member.post("/v1/evidence?ack=committed", tell)
        self.cluster.settle()


def tell_all(cluster: Cluster, tell: dict[str, Any]) -> None:
    for member in cluster.members:
        try:
            member.post("/v1/evidence?ack=committed", tell)
        except Refused as late:  # decided without this member
            assert json.loads(late.body)["error"] in ("QUESTION_CLOSED", "SEALED"), late


def verdict_on(member: Member, subject: str) -> dict[str, Any]:
    return member.get(f"/v1/topics/review/question?subject={subject}")


def adopt(cluster: Cluster, topics: dict[str, Any]) -> None:
    cluster.settle()
    for name, terms in topics.items():
        for member in cluster.members[:3]:
            member.post(f"/v1/topics/{name}/proposals", terms)
    cluster.settle()


def forget_some(cluster: Cluster) -> dict[str, str]:
    """A question and the rounds of a jury and a series, all of which then leave the state."""
    asker = cluster.members[1]
    gone = {"question": asker.ask(title="Forgotten", subject="forgotten.example", **THREAT)}
    topics = {"panel": {**TOPICS["review"], "secret": False}, "tide": TOPICS["sea"]}
    topics["models"] = {"kind": "jury", "one_in": 20}
    adopt(cluster, topics)
    tell_all(cluster, BALLOT)
    for question in gone.values():
        tell_all(cluster, {"question": question, "observation": "first", "llr": "9"})
    tell_all(cluster, {"topic": "panel", "subject": "bygone-case", "vote": "pass"})
    tell_all(cluster, {"topic": "tide", "subject": "bygone-ebb", "value": "2.5", "observed_at": READ_AT})
    cluster.settle()
    for question in gone.values():
        asker.post(f"/v1/questions/{question}/reveal", None)
    gone |= {one["topic"]: one["question"] for one in asker.get("/v1/questions?text=bygone")["questions"]}
    adopt(cluster, {name: {"end": True} for name in topics})
    hypotheses = [f"{number:060}" for number in range(64)]
    for number in range(FILLERS):
        filler = asker.post("/v1/questions", {"title": f"filler {number}", "hypotheses": hypotheses, "mode": "pool"})
        asker.post("/v1/close?ack=committed", {"question": filler["question"]})
    adopt(cluster, topics)  # an export needs their markings
    assert len(gone) == 4 and all(asker.show(question)["asker"] is None for question in gone.values()), "in the state"
    return gone


def populate(cluster: Cluster) -> Group:
    asker, forgotten = cluster.members[0], forget_some(cluster)
    questions = {kind: asker.ask(title=f"A {kind} question", **terms) for kind, (terms, _) in KINDS.items()}
    cluster.settle()
    for kind, (_, report) in KINDS.items():
        tell_all(cluster, {"question": questions[kind], "observation": "first", **report})
    tell_all(cluster, {**LISTED, "llr": "3"})
    adopt(cluster, TOPICS)
    tell_all(cluster, {"topic": "review", "subject": "judged", "vote": "pass"})
    tell_all(cluster, {"topic": "sea", "subject": "waves", "value": "2.5", "observed_at": READ_AT})
    cluster.wait_until(lambda: verdict_on(asker, "judged")["outcome"] == "pass", "the ballots are opened")
    questions["jury"] = verdict_on(asker, "judged")["question"]
    questions["series"] = asker.get("/v1/questions?text=waves")["questions"][0]["question"]
    cluster.settle()
    asker.post("/v1/close?ack=committed", {"question": questions["closed"]})
    asker.post(f"/v1/questions/{questions['canary']}/reveal", None)
    cluster.settle()
    return Group(cluster, questions, forgotten)


# The procedures. Each leaves the member stopped, and returns the options to start it with.


def lose_disk(member: Member, *but: str) -> None:
    member.kill()
    for name in set(os.listdir(member.directory)) - {*KEPT_OFFLINE, *but}:
        path = os.path.join(member.directory, name)
        (shutil.rmtree if os.path.isdir(path) else os.remove)(path)


def crash(group: Group, member: Member) -> list[str]:
    member.kill()
    return []


def damage(group: Group, member: Member) -> list[str]:
    group.go_on(member)
    member.kill(signal.SIGTERM)
    with sqlite3.connect(os.path.join(member.directory, "ledger.db")) as ledger:
        newest = "SELECT max(id) FROM batch WHERE height IS NOT NULL"
        assert ledger.execute(f"UPDATE body SET items = zeroblob(length(items)) WHERE batch = ({newest})").rowcount
    ledger.close()
    return []


def ledger_moved_aside(group: Group, member: Member) -> list[str]:
    member.kill()
    for path in glob.glob(os.path.join(member.directory, "ledger.db*")):
        os.remove(path)
    return []


def backup(group: Group, member: Member) -> list[str]:
    group.cluster.run("backup", member.directory, group.path("backup"))
    group.go_on(member)
    lose_disk(member, NODE_HOME)
    group.cluster.run("restore", group.path("backup"), member.directory)
    return []


def old_directory(group: Group, member: Member) -> list[str]:
    member.kill(signal.SIGTERM)
    shutil.copytree(member.directory, group.path("copy"), ignore=shutil.ignore_patterns("*.sock"))
    come_back(group, member, [])
    group.go_on(member)
    member.kill()
    shutil.rmtree(member.directory)
    os.rename(group.path("copy"), member.directory)
    return ["--recover"]


def key_and_history(group: Group, member: Member) -> list[str]:
    lose_disk(member)
    return ["--history"]


def reach_snapshot(group: Group) -> None:
    first = group.cluster.members[0]
    while first.status()["snapshot_height"] < SNAPSHOT_HEIGHT:
        for _ in range(50):
            tell = {"question": group.questions["open"], "observation": os.urandom(8).hex(), "llr": "0"}
            first.post("/v1/evidence?ack=committed", tell)
    group.cluster.settle()


def key_and_snapshot(group: Group, member: Member) -> list[str]:
    reach_snapshot(group)
    lose_disk(member)
    return []


def snapshot_file(group: Group, member: Member) -> list[str]:
    cluster = group.cluster
    if cluster.members[0].status()["snapshot_height"] == 0:
        reach_snapshot(group)
    cluster.run(
        "snapshot", "save", group.path("state"), "--genesis", cluster.genesis, "--member", cluster.members[0].directory
    )
    lose_disk(member, NODE_HOME)
    cluster.run("snapshot", "restore", group.path("state"), member.directory)
    return []


def acknowledge_during_a_halt(group: Group, first: Member) -> None:
    """Every kind of item that a member can submit without the others."""
    first.post("/v1/questions?ack=local", {"title": "Asked during the halt", **YES_OR_NO, "canary": "no"})
    first.post("/v1/evidence", {"question": group.questions["open"], "observation": "late", "llr": "1", "content": "x"})
    first.post("/v1/evidence", {"question": group.questions["number"], "observation": "late", "value": "4.2"})
    first.post("/v1/evidence", {**LISTED, "subject": "late.example", "llr": "1"})
    first.post("/v1/evidence", {"topic": "review", "subject": "pending", "vote": "fail"})
    first.post("/v1/evidence", {"topic": "sea", "subject": "swell", "value": "1.5", "observed_at": READ_AT})
    first.post("/v1/retract", {"question": group.questions["standing"], "observation": "first"})
    first.post("/v1/close", {"question": group.questions["unfinished"]})
    first.post(f"/v1/questions/{group.questions['decided']}/reveal?ack=local", None)
    first.post("/v1/topics/late/proposals?ack=local", {})


def halted_items_have_arrived(group: Group, first: Member) -> None:
    assert [one["title"] for one in first.get("/v1/questions?text=halt")["questions"]] == ["Asked during the halt"]
    for kind in ("open", "number"):
        assert "late" in [one["observation"] for one in evidence_of(first, group.questions[kind])], kind
    for subject in ("late.example", "pending", "swell"):
        assert first.get(f"/v1/questions?text={subject}")["matched"] == 1, subject
    assert first.show(group.questions["standing"])["contributors"] == 3
    assert first.show(group.questions["unfinished"])["status"] == "undecided"
    assert first.show(group.questions["decided"])["opening"] == "ordinary"
    assert "late" in json.dumps(first.get("/v1/topics"))


def bring_the_old_log(group: Group, first: Member, file: str) -> None:
    """Nobody has the forgotten verdicts until one member gets the file. A forged file is of no use."""
    cluster = group.cluster
    said = cluster.run("export", first.directory, expect=1)
    assert "--allow-incomplete" in said and first.get("/v1/questions")["questions"][0]["title"] in said, said
    assert cluster.run("export", first.directory, "--topic", "threats")
    whole = pathlib.Path(file).read_bytes()
    for content in (whole.replace(b"Forgotten", b"Forged it"), whole):
        exported = cluster.run("export", first.directory, "--allow-incomplete")
        assert group.forgotten["question"] not in exported and "incomplete_below" in first.get("/v1/questions")
        first.kill(signal.SIGTERM)
        pathlib.Path(first.directory, "founding-log").write_bytes(content)
        come_back(group, first, [])


def refound(group: Group, member: Member) -> list[str]:
    cluster, successor = group.cluster, group.path("successor")
    first = cluster.members[0]
    group.questions["unfinished"] = first.ask(title="An unfinished question", **YES_OR_NO)
    cluster.settle()
    before = {question: impersonal(first.show(question)) for question in group.questions.values()}
    for other in cluster.members[1:]:
        other.kill()
    acknowledge_during_a_halt(group, first)
    first.kill()
    cluster.run("refound", first.directory, successor, "--also", cluster.members[3].directory)
    cluster.genesis = os.path.join(successor, "genesis.json")
    for each in cluster.members:
        lose_disk(each)
        os.remove(os.path.join(each.directory, "started"))
        for name in ("genesis.json", "founding"):
            shutil.copy(os.path.join(successor, name), each.directory)
        each.start()
    cluster.settle()
    bring_the_old_log(group, first, os.path.join(successor, "founding-log"))
    assert before == {question: impersonal(member.show(question)) for question in before}
    for _ in range(2):  # repeating it is safe
        cluster.run("resubmit", first.directory, os.path.join(successor, "lost-0.items"))
        halted_items_have_arrived(group, first)
    for other in cluster.members[1:]:
        other.post("/v1/evidence", {"topic": "review", "subject": "pending", "vote": "fail"})
    cluster.wait_until(lambda: verdict_on(first, "pending")["contributors"] == 4, "the carried ballot is opened")
    member.kill()
    return []


@dataclass(frozen=True)
class Procedure:
    run: Callable[[Group, Member], list[str]]
    keeps_history: bool = True
    is_long: bool = False
    is_native: bool = False


# In this order, since history that is gone stays gone. A successor has a snapshot from its start.
PROCEDURES = (
    Procedure(crash),
    Procedure(damage),
    Procedure(ledger_moved_aside),
    Procedure(backup),
    Procedure(old_directory),
    Procedure(key_and_history),
    # CometBFT fetches snapshots by state sync: tests/cometbft/test_state_sync.py.
    Procedure(key_and_snapshot, keeps_history=False, is_long=True, is_native=True),
    Procedure(refound, keeps_history=False),
    Procedure(snapshot_file, keeps_history=False),
)


# The comparison.


def impersonal(value: object) -> object:
    if isinstance(value, dict):
        return {name: impersonal(part) for name, part in value.items() if name not in PERSONAL}
    return [impersonal(each) for each in value] if isinstance(value, list) else value


def evidence_of(member: Member, question: str) -> list[dict[str, Any]]:
    return member.get(f"/v1/questions/{question}/evidence?limit=1000")["evidence"]


def certified(group: Group, member: Member, path: str) -> tuple[Any, ...]:
    with open(group.path("certificate"), "wb") as file:
        file.write(member.get(path))
    options = "--genesis", group.cluster.genesis, "--valid-only", "--json"
    said = json.loads(group.cluster.run("verify", file.name, *options))
    return tuple(said.get(name) for name in ("ok", "question", "status", "outcome", "log_odds_quanta"))


def verdicts(beliefs: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """The log alone tells neither the order of asking, nor a reveal after the verdict."""
    plain = [{name: part for name, part in belief.items() if name not in AFTER_THE_VERDICT} for belief in beliefs]
    return sorted(plain, key=lambda belief: belief["question"])


def reads(group: Group, member: Member, keeps_history: bool) -> dict[str, Any]:
    paths = ["/v1/topics", "/v1/proofs"]
    paths += [f"/v1/topics/threats/{what}" for what in ("list", "lookup?subject=listed.example")]
    paths += [f"/v1/questions/{question}?read=final" for question in group.questions.values()]
    claims = [f"/v1/certificates/{question}" for question in (*group.questions.values(), *group.forgotten.values())]
    claims += ["/v1/topics/threats/certificate"]
    if keeps_history:
        paths += [f"/v1/questions/{question}/evidence" for question in group.questions.values()]
    found = {path: impersonal(member.get(path)) for path in paths}
    found |= {path: certified(group, member, path) for path in claims}
    exported = json.loads(group.cluster.run("export", member.directory))
    assert set(group.forgotten.values()) < {one["question"] for one in exported["questions"]}
    assert all(one["certificate_sha256"] for one in exported["questions"]), exported
    stix = ("export", member.directory, "--format", "stix")
    named = (group.questions["decided"], group.forgotten["question"])
    indicators = [one for ids in ((), named) for one in json.loads(group.cluster.run(*stix, *ids))["objects"]]
    patterns = sorted(one["pattern"] for one in indicators if "pattern" in one)
    assert all(f"[domain-name:value = '{name}.example']" in patterns for name in ("old", "forgotten")), patterns
    for name, whole in (("list", member.get("/v1/questions?limit=500")), ("export", exported)):
        found[name] = impersonal(whole | {"questions": verdicts(whole["questions"])})
    return found | {"stix": patterns}


def come_back(group: Group, member: Member, options: list[str]) -> None:
    member.start(*options)
    marks = [os.path.join(member.directory, name) for name in ("forgetful", "lane-closed")]
    group.cluster.wait_until(
        lambda: member.get("/readyz")["causes"] == [] and not os.path.exists(marks[1]), "the member is ready"
    )
    group.cluster.settle()
    while os.path.exists(marks[0]):  # until then, no other member may forget
        group.go_on(group.cluster.members[0])


def expect_whole(group: Group, member: Member, procedure: Procedure) -> None:
    cluster, witness = group.cluster, group.cluster.members[0]
    for each in (member, witness):
        cluster.wait_until(lambda each=each: "incomplete_below" not in each.get("/v1/questions"), "the log is whole")
    again = member.post("/v1/evidence?atomic=false", [BALLOT, BALLOT | {"vote": "fail"}, BALLOT | {"odds": 91}])
    assert (again["duplicates"], again["different"]) == (3, 2), again
    member.post("/v1/retract?ack=committed", LISTED)
    assert member.get("/v1/questions?text=listed.example")["questions"][0]["contributors"] == 3
    member.post("/v1/evidence?ack=committed", {**LISTED, "llr": "3"})
    while True:  # a block may come in between, with a partition level or the answer to a challenge
        root = cluster.settle()
        ours, theirs = (reads(group, each, procedure.keeps_history) for each in (member, witness))
        if cluster.settle() == root:
            break
    for path, answer in theirs.items():
        assert ours[path] == answer, f"{path}:\n{ours[path]}\n{answer}"
    assert theirs["/v1/proofs"]["proofs"] == []
    if not procedure.keeps_history:
        cluster.run("backup", member.directory, group.path("checked"))


def run_column(engine: str, procedures: list[Procedure]) -> None:
    cluster = Cluster(4, engine=engine)
    for genesis in (pathlib.Path(cluster.genesis), *pathlib.Path(cluster.directory).glob("m*/genesis.json")):
        genesis.write_text(json.dumps({**json.loads(genesis.read_text()), "state_bytes_max": STATE_BYTES}))
    with cluster:
        cluster.damages = True
        group = populate(cluster)
        for procedure in procedures:
            print(f"{engine}: {procedure.run.__name__}", flush=True)
            group.rounds += 1
            member = cluster.members[1 + group.rounds % 3]
            come_back(group, member, procedure.run(group, member))
            expect_whole(group, member, procedure)


def main() -> None:
    if "cometbft" not in ENGINES:
        skips.skip_part("the other engine", "COMETBFT is not set")
    wanted = set(sys.argv[1:])
    assert wanted <= {"all", *ENGINES, *(each.run.__name__ for each in PROCEDURES)}, __doc__
    if "cometbft" in wanted:
        os.environ["COMETBFT"] = cometbft.program()
    for column, engine in enumerate(ENGINES):
        procedures = [
            procedure
            for row, procedure in enumerate(PROCEDURES)
            if wanted & {"all", engine, procedure.run.__name__}
            or (not wanted and not procedure.is_long and row % len(ENGINES) == column)
        ]
        procedures = [procedure for procedure in procedures if engine == "native" or not procedure.is_native]
        if procedures:
            run_column(engine, procedures)


main()
