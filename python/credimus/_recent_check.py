"""A verdict's bound assumes that cases don't drift. A gate can demand proof that a recent spot check found it kept."""

import math
import time
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, NamedTuple

from msgspec import Struct

from . import _library
from ._checked_table import FINDINGS, MILLION, demand_checker, finding_since
from ._connection import Connection, FilePath, decode
from ._errors import UnexpectedVerdict
from ._trust import Trust
from ._verify import _demand, _judge, _policy, _time

# An older state could hide a later check.
STATE_SECONDS_MAX = 600
# A state that is further ahead of this machine's clock has an unknown age.
AHEAD_SECONDS_MAX = 300


class RecentCheck(NamedTuple):
    """The certificates of any table of a jury and of its last final check. Only cases from `since_s` on count."""

    table: bytes
    check: bytes
    since_s: int


class _LastCheck(Struct):
    number: int
    oldest_case: datetime


def fetch_recent_check(connection: Connection, jury: str, within: float, most: int) -> RecentCheck:
    """`jury` is its path. The member's word only saves fetching what can't help."""
    since_s, path = max(math.ceil(time.time() - within), 0), f"{jury}/spot-checks"
    table = connection.fetch(f"{jury}/table", {"limit": 1})
    if decode(connection.fetch(path, {"limit": 1}), dict[str, Any]).get("finding") != "kept":
        return RecentCheck(table, b"", since_s)
    last = decode(connection.fetch(f"{path}/last", {}), _LastCheck)
    query = {"ballots": "true" if last.oldest_case.timestamp() < since_s else None}
    return RecentCheck(table, connection.fetch(f"{path}/{last.number}/certificate", query, most=most), since_s)


def demand_recent_check(
    case: bytes,
    recent: RecentCheck,
    genesis: bytes | FilePath | Trust,
    checkers: str | Iterable[str] | None,
    demands: Mapping[str, Any],
) -> None:
    """Takes the certificate of a verdict, and the gate's arguments for `verify`."""

    def judge(file: bytes, kind: int, topic: str | None) -> tuple[_library.Findings, _library.Audit]:
        demand, audit = _demand(kind, _policy(None, None, 0, demands.get("threshold")), topic), _library.Audit()
        return _judge(file, genesis, demands.get("roster"), demand, None, audit=audit)[0], audit

    verdict, sealed = judge(case, _library.BELIEF, None)
    topic = verdict.claim.topic.decode()
    found, jury = judge(recent.table, _library.TABLE, topic)
    signed, history, one_in = found.claim.belief.verdict, jury.history, demands.get("one_in") or verdict.jury.one_in
    last, finding = f"spot check {history.ended}", FINDINGS[history.finding]
    age = time.time() - signed.time_us / MILLION
    is_fresh = sealed.case_height <= signed.height and age <= STATE_SECONDS_MAX
    newest = _time(history.newest_s * MILLION)
    _insist(
        (jury.has_checkers, "the member proves no spot checks of this jury"),
        (jury.jury_height <= sealed.case_height, "it is from an earlier jury of that name"),
        (age >= -AHEAD_SECONDS_MAX, "the member's proof of the jury's spot checks is from the future"),
        (is_fresh, "the member's proof of the jury's spot checks is out of date"),
        (finding, "none of the jury's spot checks has ended yet"),
        (finding != "lapsed", f"{last} has lapsed"),
        (finding == "kept", f"{last} calls the jury's bound {finding}"),
        (history.one_in >= one_in, f"{last} tested only 1 in {history.one_in}, not 1 in {one_in}"),
        (history.newest_s >= recent.since_s, f"the newest case of {last} dates from {newest.isoformat()}"),
        (recent.check, "the member has not served the last spot check"),
    )
    audit = judge(recent.check, _library.CHECKED_TABLE, topic)[1]
    check, is_of_jury = audit.check, audit.jury_height == jury.jury_height
    is_last = is_of_jury and check.number >= history.ended and check.immediate.one_in >= history.one_in
    _insist((is_last, f"the member has served another spot check than number {history.ended}"))
    demand_checker(check, checkers)
    last, finding = f"spot check {check.number}", FINDINGS[check.immediate.finding]
    if finding == "kept" and check.oldest_s < recent.since_s:
        _insist((check.boxes.size, f"{last} has older cases too, and came without its ballots"))
        finding = finding_since(check, recent.since_s)
    _insist((finding == "kept", f"on its cases from within that time, {last} calls the jury's bound {finding}"))


def _insist(*demands: tuple[object, str]) -> None:
    for holds, otherwise in demands:
        if not holds:
            raise UnexpectedVerdict(f"the certificate is valid, but {otherwise}")
