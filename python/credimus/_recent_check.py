"""A case's certificate says nothing about its jury's spot checks, so a gate fetches their proofs for the judge."""

import math
import time
from collections.abc import Iterable
from datetime import datetime
from typing import Any, NamedTuple

from msgspec import Struct

from ._connection import LIST_BYTES_MAX, Connection, decode


class JuryProofs(NamedTuple):
    """The certificate of any table of a jury. With `since_s`, its last check must keep the bound from then on."""

    table: bytes = b""
    check: bytes = b""
    since_s: int = 0
    checkers: str | Iterable[str] | None = None
    answers: bytes = b""  # in a topic of questions, those since the seal
    demands: int = 0
    now_us: int = 0  # when the gate looked


class _LastCheck(Struct):
    number: int
    oldest_case: datetime


def fetch_proofs(connection: Connection, jury: str, within: float | None) -> JuryProofs:
    """`jury` is its path. The member's word only saves fetching what can't help."""
    table, path = connection.fetch(f"{jury}/table", {"limit": 1}), f"{jury}/spot-checks"
    if within is None:
        return JuryProofs(table)
    since_s = math.ceil(max(time.time() - within, 1))
    if decode(connection.fetch(path, {"limit": 1}), dict[str, Any]).get("finding") != "kept":
        return JuryProofs(table, b"", since_s)
    last = decode(connection.fetch(f"{path}/last", {}), _LastCheck)
    query = {"ballots": "true" if last.oldest_case.timestamp() < since_s else None}
    return JuryProofs(table, connection.fetch(f"{path}/{last.number}/certificate", query, most=LIST_BYTES_MAX), since_s)
