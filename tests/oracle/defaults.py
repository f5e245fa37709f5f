"""A row for each default and each waiver of the judge, for the command, libcredimus, Python and the page.

usage: defaults.py OUTPUT.json

Every file is valid. `now` is the reader's clock in seconds, and `terms` are named as Python's arguments. A row without
a `code` passes; otherwise its refusal names the `waiver`.
"""

import json
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import checks
import claims
import dockets
import stakes
import tracks
from claims import ABSENCE, DECIDE_AT, GROUP, LIST, SUBJECT, UNKNOWN, promised
from dockets import SECONDS
from topics import DAY_US, Group, array, belief

Row = dict[str, Any]
HOUR, DAY = 3600, 86400
EVERY_WAIVER = dict.fromkeys(["allow_independent", "allow_unpromised", "allow_broken_bound"], True)


def row(about: str, file: str, refusal: str = "", claim: str = "belief", age: int = 60, **terms: object) -> Row:
    code, _, waiver = refusal.partition(" ")
    said = {"code": code or None, "waiver": waiver or None}
    return {"about": about, "file": file, "claim": claim, "now": SECONDS + age, "terms": terms, **said}


def refused(about: str, file: str, refusal: str, waived: dict[str, Any] | None = None, **more: object) -> Iterator[Row]:
    yield row(about, file, refusal, **more)
    yield row(f"{about}, as merely valid", file, **more, valid_only=True)
    if waived:
        yield row(f"{about}, with its waiver", file, **more | waived)


def logged(fields: list[Any]) -> str:
    return replace(GROUP, logged=fields).of_logged()


def verdicts() -> Iterator[Row]:
    undecided = promised(status=2, lead=0, odds=[0, 0])
    yield from refused("an undecided question", undecided, "NO_VERDICT valid-only")
    yield row("an undecided question, with the other waivers", undecided, "NO_VERDICT valid-only", **EVERY_WAIVER)
    yield from refused("a disputed subject", GROUP.of_subject(claims.DISPUTED), "NO_VERDICT valid-only")
    yield from refused("an open case", dockets.in_state(**dockets.OPEN), "NO_VERDICT valid-only")
    questions = {one["about"]: one["file"] for one in tracks.vectors()}
    yield from refused(
        "a topic's question without credit", questions["no verdict for low_credit"], "NO_VERDICT valid-only"
    )
    lone, unnamed = questions["a verdict with {}"], "CHECKER_NOT_NAMED checker"
    yield from refused("a topic's question at 1 in 20", lone, unnamed, {"checker": "east"})
    yield row("a lone checker's verdict, with others named", lone, unnamed, checker="eas", allow_refuted=True)
    yield row("a jury's case at 1 in 20", dockets.logged())


def promises() -> Iterator[Row]:
    yield row("a promise at 1 in 99, a year later", promised(), age=365 * DAY)
    weak, independent = promised(decide_at=DECIDE_AT - 1), promised(mode=5)
    yield from refused("a promise at 1 in 98", weak, "WEAK_PROMISE one-in", {"one_in": 98})
    yield row("a promise at 1 in 98, with the other waivers", weak, "WEAK_PROMISE one-in", **EVERY_WAIVER)
    claimed = "CLAIMS_INDEPENDENCE allow-independent"
    yield from refused("a claim of independence", independent, claimed, {"allow_independent": True})
    yield row("a claim of independence, where no promise would do", independent, claimed, allow_unpromised=True)
    yield from refused("a promise of one member", promised(members=1, totals=[6 * 10**9]), "FEWER_LIARS valid-only")
    yield from refused("a subject with an owner", promised(about=["a.example", None, None]), "HAS_OWNER valid-only")
    yield row("a subject without an owner", promised(about=["a.example", None, None], later=1))
    pool = belief(None, "a.example\t0\t2\tdecided", 12, 1)
    lacking = "NO_PROMISE allow-unpromised"
    yield from refused("a pool", logged(pool), lacking, {"allow_unpromised": True})
    yield row("a pool with a high probability", logged(pool), lacking, min_probability="0.9")
    yield row("an undecided pool", logged(checks.put(pool, 5, 2)), "NO_VERDICT valid-only", allow_unpromised=True)


def ages() -> Iterator[Row]:
    for claim, file in ("list", LIST), ("absence", ABSENCE), ("belief", SUBJECT):
        yield row(f"a {claim} of 59 minutes", file, claim=claim, age=HOUR - 60)
        stale = {"claim": claim, "age": HOUR + 60}
        yield from refused(f"a {claim} of 61 minutes", file, "STALE max-age", {"max_age": 2 * HOUR}, **stale)
        yield from refused(f"a {claim} from the future", file, "CLOCK_AHEAD valid-only", claim=claim, age=-HOUR)
    yield row("a list that is older than was named", LIST, "STALE", "list", 600, max_age=300)
    case = dockets.in_state(since_us=SECONDS * 10**6 - 10 * DAY_US)
    yield row("an old verdict in a new state", case)
    yield from refused("an old verdict in a new state, at most a day old", case, "STALE", max_age=DAY)
    yield row("an old verdict in a new state, at most 11 days old", case, max_age=11 * DAY)
    asked = promised(later=0, ended_us=SECONDS * 10**6 - 10 * DAY_US)
    yield row("an old asked verdict with new signatures", asked)
    yield row("an old asked verdict, at most a day old", asked, "STALE", max_age=DAY)
    yield row("an old asked verdict, at most 11 days old", asked, max_age=11 * DAY)
    pool = promised(mode=1, cap=2 * 10**9, window_us=1, promise=0, later=SECONDS * 10**6 - 10 * DAY_US)
    yield row("an old pool, at most a day old", pool, "STALE", max_age=DAY, allow_unpromised=True)
    yield row("an old pool, at most 11 days old", pool, max_age=11 * DAY, allow_unpromised=True)
    yield from refused("a verdict without a time, at most a day old", promised(), "AGE_UNKNOWN valid-only", max_age=DAY)


def table(**changes: object) -> str:
    return checks.with_late([], **{"sealed": 5} | changes)


def tables() -> Iterator[Row]:
    more = {"claim": "table"}
    yield row("a table, a year later", table(), age=365 * DAY, **more)
    yield row("a table with open and lapsed cases", table(pending=3, expired=2), **more)
    yield from refused(
        "a table that ends early", table(sealed=6), "CUT_SHORT allow-partial", {"allow_partial": True}, **more
    )
    yield row("a table from before cases were counted", dockets.table(dockets.ROWS), **more)
    group = Group({}, logged=array(dockets.CASE, {"before": dockets.hashes(dockets.ROWS)[-2]}), epoch=1, rules=12)
    stripped = dockets.with_rows(dockets.as_version(4, group.of_logged()), dockets.ROWS)
    both = {"allow_partial": True, "allow_broken_bound": True}
    yield from refused("a table without its count", stripped, "NOT_COUNTED allow-partial", both, **more)
    yield row("a part without its count", stripped, "CHECKS_UNKNOWN allow-broken-bound", allow_partial=True, **more)


def bounds() -> Iterator[Row]:
    more, broken, refusal = {"claim": "table"}, table(broken=3, finding=2), "BOUND_BROKEN allow-broken-bound"
    yield from refused("a table under a broken bound", broken, refusal, {"allow_broken_bound": True}, **more)
    yield row("a broken bound, with other terms", broken, refusal, max_age=DAY, allow_partial=True, **more)
    yield row("a lapse after a broken bound", table(broken=2, last_final=2, finding=1), refusal, **more)
    yield row("an unclear check after a broken bound", table(broken=2, finding=3), **more)
    yield row("a jury without checkers", table(checks=...), **more)
    yield row(
        "the check that broke the bound", checks.Check().file(of_topic={"broken": 3, "finding": 2}), claim="spot_check"
    )


def presents() -> Iterator[Row]:
    """The verdict is "fraud". Two of three checkers make an answer."""
    waived, ended, broken = {"allow_refuted": True}, "RECORD_ENDED allow-refuted", "BOUND_BROKEN allow-broken-bound"
    yield row("a verdict with stakes, a year later", stakes.logged(), age=365 * DAY)
    yield from refused("a contradicted verdict", stakes.logged(answers={}), "CONTRADICTED allow-refuted", waived)
    yield row("a confirmed verdict", stakes.logged(answers={"rows": f"{stakes.ROWS[1]}\n".encode()}))
    yield from refused("a verdict of an ended topic", stakes.ended("other"), ended, waived)
    yield from refused("a verdict of an ended record", stakes.logged({"began": 8}), ended, waived)
    over = {"legit_wrong": 60, "fraud_mistaken": 60}
    yield from refused("a verdict whose rival is over", stakes.logged(over), broken, {"allow_broken_bound": True})
    yield row("a verdict whose rival is over, with the other waiver", stakes.logged(over), broken, **waived)
    own = {"fraud_wrong": 300, "legit_mistaken": 300}
    yield row("a verdict whose own truth is over", stakes.logged(own))
    for about, changes, refusal in ("as it is", {}, ""), ("over", own, broken), ("ended", {"began": 8}, ended):
        file = dockets.with_rows(
            stakes.logged(changes | {"sealed": 5}, before=dockets.hashes(tracks.ROWS)[-2]), tracks.ROWS
        )
        yield row(f"a table of both outcomes, with its record {about}", file, refusal, "table")


if __name__ == "__main__":
    rows = [*verdicts(), *promises(), *ages(), *tables(), *bounds(), *presents()]
    vectors = {"genesis": GROUP.genesis, "absent": UNKNOWN, "rows": rows}
    Path(sys.argv[1]).write_text(json.dumps(vectors), encoding="utf-8")
