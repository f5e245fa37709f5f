"""A member's server-sent events, resumed where they broke off."""

import os
import time
from collections.abc import Iterator
from contextlib import suppress
from decimal import Decimal
from http import HTTPStatus
from typing import Any

import urllib3
from msgspec import Struct, field, structs

from ._connection import Connection, Fields, decode
from ._errors import BadAnswer, Refused, Unreachable

SILENCE_SECONDS_MAX = 45  # three of the member's heartbeats
RECONNECT_SECONDS = 1
EVENT_BYTES_MAX = 1 << 20


class Event(Struct, frozen=True):
    """Something that happened at a member.

    Attributes:
        type: "posterior", "verdict", "certificate", "partition", "misbehaviour", "suspicion", "lane" or "epoch";
            "gap" means that events may have been missed, so read again what you depend on.
        id: Pass it to `Member.events` as `after` to continue from here.
        outcome: Of a verdict, the hypothesis or number; None if there is none, or none any more.
        probabilities: Of a posterior, in the order of the hypotheses.
        value: Of a posterior of a number.
        data: All of the event's fields, as the API names them.
    """

    type: str = ""
    id: str | None = None
    question: str | None = None
    height: int | None = None
    outcome: str | None = field(default=None, name="hypothesis")
    flip_margin: int | None = field(default=None, name="margin")
    probabilities: tuple[float, ...] = ()
    value: Decimal | None = None
    data: dict[str, Any] = {}


class Events(Iterator[Event]):
    """The iterator that `Member.events` returns. Close it, or use it in a `with` statement."""

    def __init__(self, connection: Connection, query: Fields, after: str | None, timeout: float) -> None:
        self._connection, self._query, self._after, self._timeout = connection, query, after, timeout
        self._is_closed = False
        self._blocks: Iterator[bytes] = iter(())
        self._connect()

    def __enter__(self) -> "Events":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __next__(self) -> Event:
        deadline = time.monotonic() + self._timeout
        if self._process != os.getpid():  # The child of a fork would take its parent's events.
            self._blocks = iter(())
        while not self._is_closed:
            if (block := next(self._blocks, None)) is not None and (event := self._event(block)):
                return event
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no event from {self._connection.url} for {self._timeout:g} s")
            if block is None and self._reconnect() and self._after is None:
                return Event(type="gap")
        raise StopIteration

    def close(self) -> None:
        """Stop listening."""
        self._is_closed = True
        self._response.close()

    def _connect(self) -> None:
        headers = {"Last-Event-ID": self._after} if self._after else {}
        patience = min(self._timeout, SILENCE_SECONDS_MAX)
        self._connected_at, self._process = time.monotonic(), os.getpid()
        self._response = self._connection.open("/v1/events", self._query, headers=headers, timeout=patience)
        if not self._response.headers.get("Content-Type", "").startswith("text/event-stream"):
            self.close()
            raise BadAnswer(f"{self._connection.url} did not answer with a stream of events")
        self._blocks = _event_blocks(self._response)

    def _reconnect(self) -> bool:
        self._response.close()
        time.sleep(max(0, self._connected_at + RECONNECT_SECONDS - time.monotonic()))
        try:
            self._connect()
        except Unreachable:
            return False
        except Refused as refusal:
            if refusal.problem.get("status") in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE):
                return False
            raise
        return True

    def _event(self, block: bytes) -> Event | None:
        fields = {name: value.strip() for name, _, value in (line.partition(b":") for line in block.splitlines())}
        self._after = fields.get(b"id", b"").decode("latin-1") or self._after
        if (data := fields.get(b"data")) is None:
            return None
        name = fields.get(b"event", b"").decode("latin-1")
        return structs.replace(decode(data, Event), type=name, id=self._after, data=decode(data, dict[str, Any]))


def _event_blocks(response: urllib3.BaseHTTPResponse) -> Iterator[bytes]:
    """Whole events and heartbeats until the connection ends. Half an event is dropped: the member sends it again."""
    rest = b""
    with suppress(urllib3.exceptions.HTTPError):
        while piece := response.read1(1 << 16):
            *blocks, rest = (rest + piece).split(b"\n\n")
            yield from blocks
            if len(rest) > EVENT_BYTES_MAX:
                raise BadAnswer(f"an event is larger than {EVENT_BYTES_MAX >> 20} MiB")
