"""libcredimus-client reports, answers, votes and follows in the topics of a real group, and `gate`, `certificate` and
`verify` show the same questions.

usage: test_client_topics.py TOPIC_DRIVER
"""

import json
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

from cluster import WATCHDOG_S, Cluster, Member
from topic_calls import FINAL, Calls, adopt

TIMEOUT, REFUSED, UNTRUSTED, ARGUMENT, UNEXPECTED = 101, 103, 104, 106, 109
NAMES = ["worn", "sound"]
QUESTIONS = {"kind": "question", "hypotheses": NAMES, "one_in": 20, "checker": "m0"}


def all_find_worn(members: list[Calls], subjects: list[str]) -> None:
    """Every other member names the hypotheses the other way round."""
    for m, calls in enumerate(members):
        names, row = (NAMES, [1000, "-inf"]) if m % 2 else (NAMES[::-1], [-9.5, -1.25])
        sent = calls.report(names, ([subject, *row] for subject in subjects), FINAL)
        assert (sent.code, sent.counts) == (0, {"accepted": len(subjects)}), sent
    if len(members) == len(members[0].member.cluster.members):
        members[0].member.cluster.settle()


def see_the_rival(members: list[Calls]) -> None:
    """No verdict comes before the other hypothesis has been the answer so often."""
    subjects = [f"s{i}" for i in range(20)]
    for calls in members:
        calls.report(NAMES, ([subject, -9, 0] for subject in subjects), FINAL)
    members[0].member.cluster.settle()
    assert members[0].answer([subject, "sound"] for subject in subjects).counts["accepted"] == len(subjects)


def check_earning(members: list[Calls]) -> str:
    """Returns the position after it."""
    checker, subjects = members[0], ['=a "b" \\ \u00e4', *(f"p{i}" for i in range(59))]
    assert checker.follow("now")[:2] == (TIMEOUT, "OPEN") and checker.follow("now").followed[0] == "0"
    all_find_worn(members, subjects)
    first = members[1].results("", 60)
    assert [row[:3] for row in first] == [[subject, "", "low_credit"] for subject in subjects], first
    assert members[2].follow(first[9][-1], 5).rows == first[10:15]

    assert members[1].answer([["p0", "worn"]])[:2] == (REFUSED, "NOT_CHECKER")
    members[0].report(NAMES, [["open", 0, -1]])
    assert members[0].report(NAMES, [["open", 0, -1]]).code == 0
    again = members[0].report(NAMES, [["open", -1, 0]])
    assert (again.code, again.counts) == (REFUSED, {"repeated": 1, "different": 1}), again
    with mock.patch.dict("os.environ", KEEPS_EARLIER="1"):
        assert members[0].report(NAMES, [["open", -1, 0]]).code == 0
    rows = [["p0", "sound"], ["nothing", "worn"], ["p1", "rusty"], ["open", "worn"], ["p2", "?"]]
    said = checker.answer(rows)
    assert said[:3] == (REFUSED, "UNKNOWN_QUESTION", 1), said
    assert said.rows == [["1", "UNKNOWN_QUESTION"], ["2", "UNKNOWN_HYPOTHESIS"], ["3", "NOT_SEALED"]], said
    assert said.counts == {"accepted": 2, "refused": 3, "calls": 1, "contradicted": 1}, said
    assert checker.answer([["p0", "worn"]]).rows == [["0", "ANSWERED"]]
    said = checker.answer(([subject, "worn"] for subject in subjects), correct=True)
    assert (said.code, said.counts["accepted"]) == (0, 60), said
    assert checker.answer([["p0", "worn"]]).counts == {"repeated": 1}

    see_the_rival(members)
    before = members[3].results(first[-1][-1], 20)[-1][-1]
    all_find_worn(members, ["earned"])
    got = members[3].follow(before, one_in=20, wait_ms=1000 * WATCHDOG_S)
    assert [row[:4] for row in got.rows] == [["earned", "worn", "", "0"]], got
    assert got.followed[:2] == [got.rows[0][-1], "m0"] and int(got.followed[2]) > 0
    weak = members[3].follow(before, one_in=21)
    assert (weak.code, weak.rows, weak.followed[0]) == (UNEXPECTED, [], before), weak
    assert members[3].follow("now").followed[0] == got.followed[0]
    return got.followed[0]


def check_commands(cluster: Cluster) -> None:
    home, file = cluster.members[1].directory, f"{cluster.directory}/saved.cert"
    trust = "--topic", "pumps", "--genesis", cluster.genesis, "--checker", "m0"
    said = cluster.run("gate", home, "earned", *trust, "--expect", "worn", "--one-in", "20", "-o", file)
    assert "if m0 answers truly" in said and "Of 60 checked questions that were worn, it called 0 sound" in said, said
    assert Path(file).read_text().startswith("credimus/certificate/9\n")
    said = json.loads(cluster.run("gate", home, "earned", *trust, "--any", "--json"))
    assert (said["outcome"], said["reason"], said["record"]["checker"]) == ("worn", None, "m0"), said
    assert "too few answers had confirmed" in cluster.run("gate", home, "p3", *trust, "--any", expect=3)
    assert "had been answered" in cluster.run(
        "gate", home, "earned", *trust, "--any", "--min-accuracy", "0.5", expect=3
    )
    assert "no probability" in cluster.run("gate", home, "later", *trust, "--any", "--min-probability", "0.5", expect=2)
    assert "reports of m1" in cluster.run("gate", home, "open", *trust, "--any", "--timeout", "1s", expect=1)
    for subject, words in {"open": "open\n", "p3": "undecided, since", "earned": "decided: worn"}.items():
        cluster.run("certificate", home, subject, "--topic", "pumps", "-o", file)
        assert f"\n  {words}" in cluster.run("verify", file, *trust, "--subject", subject, "--valid-only")
    cluster.run("certificate", home, "--topic", "pumps", "--after", "0", "-o", file)
    rows = cluster.run("verify", file, *trust, "--one-in", "20", "--format", "csv").splitlines()
    assert (len(rows), rows[2], rows[-1]) == (82, "p0,undecided,,low_credit,4", "earned,decided,worn,,4"), rows
    assert "ballots" in cluster.run("certificate", home, "--topic", "pumps", "--ballots", "-o", file, expect=1)


def check_bad_rows(members: list[Calls]) -> None:
    calls = members[1]
    for row in ["b", "nan", 0], ["b", 0, "inf"], ["b", "-inf", "-inf"], ["", 0, 0], ["x" * 401, 0, 0]:
        assert calls.report(NAMES, [["a", 0, 0], row])[:3] == (ARGUMENT, "ARGUMENT", 1), row
    assert calls.report(["worn", "rusty"], [["a", 0, 0]])[::2][:2] == (REFUSED, 0)
    assert calls.vote([["a", "worn"]]).code == ARGUMENT
    assert calls.report(NAMES, [["a", 0, 0]]).counts == {"accepted": 1}, "something of those was sent"
    again = calls.report(NAMES, [["a", 0, 0], ["earned", 0, 0]])
    assert (again.code, again.counts) == (REFUSED, {"repeated": 2, "different": 1}), again
    assert calls._replace(topic="absent").follow()[:2] == (REFUSED, "UNKNOWN_TOPIC")
    assert calls._replace(topic="threats").follow().code == REFUSED
    assert calls.follow("3-00000000", wait_ms=1000 * WATCHDOG_S, timeout_ms=1000)[:2] == (REFUSED, "CONFLICT")


@contextmanager
def lying(member: Member, change: Callable[[str], str]) -> Iterator[str]:
    """The URL of a server that passes on the member's answers, with its tables changed."""

    class Liar(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            said = member.get(self.path.replace("after=0", change("after=0")))
            body = change(said.decode()).encode() if isinstance(said, bytes) else json.dumps(said).encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with ThreadingHTTPServer(("127.0.0.1", 0), Liar) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def check_lies(calls: Calls) -> None:
    later = calls.follow(capacity=3).followed[0]
    for code, old, new in [
        (0, "", ""), (UNTRUSTED, "p1\t-\tlow_credit", "p1\t1\t-"), (UNTRUSTED, "case p2", "case p9"),
        (UNTRUSTED, "after=0", f"after={later}"),
    ]:  # fmt: skip
        with lying(calls.member, lambda text, old=old, new=new: text.replace(old, new)) as url:
            got = calls._replace(url=url).follow()
        assert got.code == code and (got.rows == []) == (code != 0), (new, got)


def check_waiting(cluster: Cluster, members: list[Calls], position: str) -> None:
    """A follower that waits asks for no table meanwhile, and goes on across its member's restart."""
    follower = members[3]
    began = time.monotonic()
    assert follower.follow(position, wait_ms=300)[:2] == (TIMEOUT, "OPEN") and time.monotonic() - began >= 0.3
    tables = []
    with (
        ThreadPoolExecutor() as pool,
        lying(follower.member, lambda text: tables.append(len(text) > 99) or text) as url,
    ):
        waiting = pool.submit(follower._replace(url=url).results, position, 1)
        cluster.wait_until(lambda: any(tables), "the follower has looked")
        time.sleep(0.5)
        all_find_worn(members, ["awaited"])
        ((subject, *_, position),) = waiting.result()
        assert (subject, sum(tables)) == ("awaited", 2), tables
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(follower.results, position, 2)
        follower.member.kill()
        all_find_worn(members[:3], ["r0", "r1"])
        follower.member.start()
        cluster.wait_until(lambda: follower.report(NAMES, [["r0", 0, -9], ["r1", 0, -9]]).code == 0, "it is back")
        assert [row[:2] for row in waiting.result()] == [["r0", "worn"], ["r1", "worn"]]


def check_late_and_many(cluster: Cluster) -> None:
    members = adopt(cluster, "hasty", **QUESTIONS, window=0.2)
    all_find_worn(members[:3], ["a"])
    assert members[3].results("", 1)[0][0] == "a"
    assert members[3].report(NAMES, [["a", 0, -1]]).counts == {"late": 1}
    said = members[3].report(NAMES, [["a", 0, -1], *([f"n{i}", 0, -1] for i in range(10_001))])
    assert (said.code, said.counts) == (0, {"accepted": 10_001, "late": 1}), said
    said = members[0].answer([*([f"n{i}", "worn"] for i in range(10_001)), ["a", "worn"]])
    assert (said.counts["accepted"], len(said.rows), said.rows[-1][0]) == (1, 10_001, "10000"), said.counts


def check_waiting_max(cluster: Cluster) -> None:
    """A table that ends with the last verdict that had room must pass the verifier's own test."""
    members, known = adopt(cluster, "few", **QUESTIONS, waiting_max=2), [f"k{i}" for i in range(50)]
    all_find_worn(members, known)
    members[0].answer([subject, "worn"] for subject in known)
    see_the_rival(members)
    all_find_worn(members, ["a", "b", "c"])
    assert members[0].follow(capacity=72).rows[-1][:3] == ["b", "worn", ""]
    assert members[0].follow().rows[-1][:3] == ["c", "", "too_many_waiting"]


def check_juries(cluster: Cluster) -> None:
    plain = adopt(cluster, "review", kind="jury")
    assert plain[0].vote([["c1", "pass"], ["c2", "pas"]])[:3] == (ARGUMENT, "ARGUMENT", 1)
    for calls in plain:
        assert calls.vote([["c1", "fail"], ["c2", "?"]]).counts == {"accepted": 2}
    cluster.run(
        "gate",
        cluster.members[0].directory,
        "c1",
        "--topic",
        "review",
        "--expect",
        "fail",
        "--genesis",
        cluster.genesis,
    )
    for topic, terms, gap in ("cats", {}, []), ("checked", {"checkers": ["m0"]}, ["inf"]):
        jury = adopt(cluster, topic, kind="jury", hypotheses=["cat", "dog"], one_in=20, **terms)
        for calls in jury:
            said = calls.vote([["a", "dog", 90, *gap], ["b", "cat", 2, *gap], ["c", "?"]])
            assert (said.code, said.counts) == (0, {"accepted": 3}), said
        assert [row[:4] for row in jury[0].results("", 3)] == [
            ["a", "dog", "", "60"],
            ["b", "", "", "1"],
            ["c", "", "", "0"],
        ]


with Cluster(4) as group:
    pumps = adopt(group, "pumps", **QUESTIONS)
    reached = check_earning(pumps)
    check_commands(group)
    check_bad_rows(pumps)
    check_lies(pumps[1])
    check_waiting(group, pumps, reached)
    check_waiting_max(group)
    check_juries(group)
    check_late_and_many(group)
