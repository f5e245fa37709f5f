"""A service that waits for a verdict must get its thread back, also from a member that is down or silent."""

import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, wait
from http import HTTPStatus
from typing import TypeVar

from ._connection import Connection
from ._errors import Refused, Unreachable

PAUSE_SECONDS_FIRST, PAUSE_SECONDS_MAX = 0.02, 1
GRACE_SECONDS = 1  # for a look that is under way when the time is up

Awaited = TypeVar("Awaited")


class NotYet(Exception):
    """Says what is still missing."""


def await_answer(
    connection: Connection, timeout: float, look: Callable[[Connection], Awaited], patience: float | None = None
) -> Awaited:
    """Looks until there is one. A member that is restarting, or has not heard of the subject, is worth waiting for.

    `patience` is the caller's whole time, if `timeout` is only what is left of it."""
    end, pause = time.monotonic() + timeout, PAUSE_SECONDS_FIRST
    while True:
        began = time.monotonic()
        try:
            return _look_until(connection, end, look)
        except (NotYet, Unreachable, Refused) as why:
            if isinstance(why, Refused) and not _passes(why):
                raise
            if time.monotonic() >= end:
                raise TimeoutError(f"no verdict within {patience or timeout:g} s: {why}") from None
        if time.monotonic() < began + pause:
            time.sleep(max(min(began + pause, end) - time.monotonic(), 0))
            pause = min(1.25 * pause, PAUSE_SECONDS_MAX)
        else:  # It has waited at the member.
            pause = PAUSE_SECONDS_FIRST


def _look_until(connection: Connection, end: float, look: Callable[[Connection], Awaited]) -> Awaited:
    """A socket's timeout covers neither the lookup of a name nor an answer that trickles, so a thread does this."""
    found: Future[Awaited] = Future()

    def work() -> None:
        try:
            found.set_result(look(connection.until(end)))
        except Exception as why:
            found.set_exception(why)

    threading.Thread(target=work, daemon=True).start()
    if not wait([found], min(max(end - time.monotonic(), 0) + GRACE_SECONDS, threading.TIMEOUT_MAX)).done:
        raise Unreachable(f"{connection.url} answers too slowly")
    return found.result()


def _passes(refusal: Refused) -> bool:
    is_busy = refusal.problem.get("status") in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE)
    may_begin = refusal.error == "UNKNOWN_QUESTION" and refusal.problem.get("verdict") != "dropped"
    return is_busy or may_begin or refusal.problem.get("spot_check") == "fetching"
