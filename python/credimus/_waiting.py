"""A service that waits for a verdict must get its thread back, also from a member that is down or silent."""

import time
from collections.abc import Callable
from http import HTTPStatus
from typing import TypeVar

from ._connection import Connection
from ._errors import Refused, Unreachable

PAUSE_SECONDS_FIRST, PAUSE_SECONDS_MAX = 0.02, 1

Awaited = TypeVar("Awaited")


class NotYet(Exception):
    """Says what is still missing."""


def await_answer(connection: Connection, timeout: float, look: Callable[[Connection], Awaited]) -> Awaited:
    """Looks until there is one. A member that is restarting, or has not heard of the subject, is worth waiting for."""
    end, pause = time.monotonic() + timeout, PAUSE_SECONDS_FIRST
    while True:
        try:
            return look(connection.until(end))
        except (NotYet, Unreachable, Refused) as why:
            if isinstance(why, Refused) and not _passes(why):
                raise
            if (left := end - time.monotonic()) <= 0:
                raise TimeoutError(f"no verdict within {timeout:g} s: {why}") from None
        time.sleep(min(pause, left))
        pause = min(1.25 * pause, PAUSE_SECONDS_MAX)


def _passes(refusal: Refused) -> bool:
    is_busy = refusal.problem.get("status") in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE)
    return is_busy or refusal.error == "UNKNOWN_QUESTION"
