"""Following a list change by change.

A delta is not believed. It is worked into the last certificate, and `verify_blocklist` judges the result as a whole.
"""

import hashlib
import logging
import math
import re
import threading
import time
from bisect import bisect_left
from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime, timezone
from queue import Empty, SimpleQueue
from urllib.parse import quote

from msgspec import Struct

from ._amounts import Duration, seconds
from ._blocklist import Blocklist, verify_blocklist
from ._connection import LIST_BYTES_MAX, Connection, FilePath
from ._errors import Error, InvalidCertificate, Refused, Unreachable
from ._member import Member
from ._trust import Trust, _trust_of

DELTA = re.compile(rb"credimus/delta/1\nsince \d+\n((?:(?:entry|gone) .*\n)*)")
# A source without deltas is asked so seldom that its answers stay below this rate.
BYTES_PER_SECOND = 64000
# After this long, a source that is still sending counts as silent.
PATIENCE_SECONDS = 120
# A first list waits for the other sources' histories for an interval, and at least this long.
CANVASS_SECONDS = 2


class Update(Struct, frozen=True):
    """A newer list, verified as a whole.

    Attributes:
        blocklist: All of it. Ask it about a subject, since a cover may decide.
        changed: The subjects whose entry is new or different; at first, all. Both are empty if it is only fresher.
        gone: The subjects that no longer have an entry.
    """

    blocklist: Blocklist
    changed: tuple[str, ...]
    gone: tuple[str, ...]


class Parts(Struct, frozen=True):
    """A list's certificate, taken apart without any check."""

    head: list[bytes]
    first_epoch: int
    handovers: list[bytes]
    entries: list[bytes]
    note: bytes

    @property
    def epoch(self) -> int:
        return self.first_epoch + len(self.handovers)

    def file(self) -> bytes:
        first = [b"first-epoch %d" % self.first_epoch] if self.first_epoch else []
        file = b"\n".join([*self.head, *first, *self.handovers, *self.entries, b"", self.note])
        is_left_over = file.startswith(b"credimus/certificate/2\n") and re.search(rb"\tfree[\t\n]", file)
        return file.replace(b"/2", b"/3", 1) if is_left_over else file


def _parts(file: bytes) -> Parts:
    text, _, note = file.partition(b"\n\n")
    kinds: dict[bytes, list[bytes]] = {b"first-epoch": [], b"handover": [], b"later": [], b"entry": []}
    head: list[bytes] = []
    for line in text.split(b"\n"):
        kinds.get(line.partition(b" ")[0], head).append(line)
    first = re.fullmatch(rb"first-epoch (\d{1,19})", b"".join(kinds[b"first-epoch"]))
    return Parts(head, int(first[1]) if first else 0, kinds[b"handover"], kinds[b"entry"], note)


def _subject(line: bytes) -> bytes:
    return line.partition(b" ")[2].partition(b"\t")[0]


def _key(line: bytes) -> bytes:
    return hashlib.sha256(_subject(line)).digest()


def _applied(entries: list[bytes], changes: list[bytes]) -> list[bytes]:
    result: list[bytes] = []
    done = 0
    for line in changes:
        place = bisect_left(entries, _key(line), done, key=_key)
        result += entries[done:place]
        done = place + (place < len(entries) and _subject(entries[place]) == _subject(line))
        if line.startswith(b"entry "):
            result.append(line)
    return result + entries[done:]


def _joined(held: Parts | None, answer: bytes) -> Parts:
    """The handovers that were verified stay, so that the keys of an earlier epoch no longer count."""
    delta = DELTA.match(answer)
    new = _parts(answer[delta.end() :] if delta else answer)
    if held is None:
        return new
    if not new.first_epoch <= held.epoch <= new.epoch:
        raise InvalidCertificate("the certificate does not go on from the members that are known")
    entries = _applied(held.entries, delta[1].split(b"\n")[:-1]) if delta else new.entries
    handovers = held.handovers + new.handovers[held.epoch - new.first_epoch :]
    return Parts(new.head, held.first_epoch, handovers, entries, new.note)


class Follower:
    """The updates of one list, from `follow`. It can be iterated further after an error."""

    def __init__(
        self,
        connections: list[Connection],
        trust: Trust,
        topic: str,
        max_age: float,
        interval: float,
        timeout: float = math.inf,
    ) -> None:
        self._connections, self._trust, self._topic = connections, trust, topic
        self._votes: dict[Connection, Trust] = {}
        self._has_history = self._has_warned = False
        self._max_age, self._interval, self._timeout = max_age, interval, timeout
        self._parts: Parts | None = None
        self._blocklist: Blocklist | None = None
        self._answers: SimpleQueue[tuple[Connection, int, bytes | Error]] = SimpleQueue()
        self._closed = threading.Event()
        for connection in connections:
            self._ask(connection, 0)

    def __iter__(self) -> "Follower":
        return self

    def __enter__(self) -> "Follower":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def fork(self) -> bytes | None:
        """The proof that sources have shown two histories, for `credimus proof verify`. It is also logged."""
        return self._trust.fork

    def close(self) -> None:
        """Asks no more. Requests that are waiting end by themselves."""
        self._closed.set()

    def __next__(self) -> Update:
        reasons: dict[Connection, str] = {}
        end, deadline = time.monotonic() + PATIENCE_SECONDS, time.monotonic() + self._timeout
        while not self._closed.is_set():
            with suppress(Empty):
                connection, since, answer = self._answers.get(timeout=min(1, max(0, deadline - time.monotonic())))
                outcome = self._hear(connection, since, answer)
                if isinstance(outcome, Update):
                    return outcome
                reasons[connection] = f"{connection.url}: {outcome}"
            if (len(reasons) == len(self._connections) or time.monotonic() > end) and not self._is_fresh():
                raise Unreachable("; ".join(["no source has a list that is fresh enough", *reasons.values()]))
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no newer list for {self._timeout:g} s")
        raise StopIteration

    def _is_fresh(self) -> bool:
        now = datetime.now(timezone.utc)
        return self._blocklist is not None and (now - self._blocklist.topic.as_of).total_seconds() <= self._max_age

    def _height(self) -> int:
        return 0 if self._blocklist is None else self._blocklist.topic.height

    def _hear(self, connection: Connection, since: int, answer: bytes | Error) -> Update | str:
        """Without an update, why there is none."""
        pause = max(self._interval, len(answer) / BYTES_PER_SECOND) if isinstance(answer, bytes) else self._interval
        try:
            if isinstance(answer, Error):
                raise answer
            if not self._has_history and len(self._connections) > 1:
                self._canvass(connection, answer)
            self._trust._compare(answer)
            parts = _joined(self._parts, answer)
            max_age = self._max_age if self._parts is None else None
            found = verify_blocklist(parts.file(), self._trust, topic=self._topic, max_age=max_age, valid_only=True)
            if found.topic.height > since and (since == 0 or DELTA.match(answer)):
                pause = 0
            return self._adopt(parts, found) if found.topic.height > self._height() else "it has nothing newer"
        except Error as why:
            # Another source may have brought us past this delta.
            if isinstance(answer, bytes) and DELTA.match(answer) and since < self._height():
                pause = 0
            return str(why)
        finally:
            self._ask(connection, pause)
            if self.fork is not None and not self._has_warned:
                self._has_warned = True
                logging.getLogger("credimus").error("keys of this group have signed two histories; see Follower.fork")

    def _vote(self, connection: Connection, answer: bytes | Error) -> None:
        if isinstance(answer, bytes):
            self._trust._compare(answer)
            verify_blocklist(answer, twin := self._trust._twin(), topic=self._topic, valid_only=True)
            self._votes[connection] = twin

    def _leader(self) -> tuple[Trust | None, bool]:
        """The newest history that more sources bear out than any rival, and whether most of all sources have it."""
        votes = self._votes.values()
        rivals = {a: {b: proof for b in votes if (proof := a._proof(b._file()))} for a in votes}
        sides = [vote for vote in votes if rivals[vote]]
        if sides:
            self._trust._keep(next(iter(rivals[sides[0]].values())))
        leaders = [a for a in sides or votes if all(len(rivals[b]) > len(rivals[a]) for b in rivals[a])]
        best = max(leaders, key=lambda vote: vote.epoch, default=None)
        backers = [vote for vote in votes if best and vote not in rivals[best] and vote.epoch == best.epoch]
        return best, 2 * len(backers) > len(self._connections)

    def _canvass(self, first: Connection, answer: bytes) -> None:
        """The first history stays, so it must not be simply the fastest source's."""
        self._vote(first, answer)
        end, held = time.monotonic() + max(self._interval, CANVASS_SECONDS), []
        silent = set(self._connections) - set(self._votes)
        with suppress(Empty):
            while silent and not self._leader()[1]:
                held.append(heard := self._answers.get(timeout=max(0, end - time.monotonic())))
                silent.discard(heard[0])
                with suppress(Error):
                    self._vote(heard[0], heard[2])
        for heard in held:
            self._answers.put(heard)
        if (best := self._leader()[0]) is None:
            raise InvalidCertificate("as many sources show another history, so neither is taken; get a trust file")
        self._trust._learn(best._file())
        self._has_history = True

    def _adopt(self, parts: Parts, found: Blocklist) -> Update:
        before, after = set(self._parts.entries if self._parts else ()), set(parts.entries)
        changed = {_subject(line).decode() for line in after - before}
        gone = {_subject(line).decode() for line in before - after} - changed
        self._parts, self._blocklist = parts, found
        return Update(found, tuple(sorted(changed)), tuple(sorted(gone)))

    def _ask(self, connection: Connection, pause: float) -> None:
        def wait_and_fetch() -> None:
            if self._closed.wait(pause):
                return
            since, parts = self._height(), self._parts
            try:
                self._answers.put((connection, since, self._fetch(connection, since, parts)))
            except Error as why:
                self._answers.put((connection, since, why))

        threading.Thread(target=wait_and_fetch, daemon=True).start()

    def _fetch(self, connection: Connection, since: int, parts: Parts | None) -> bytes:
        path = f"/v1/topics/{quote(self._topic, safe='')}/certificate"
        try:
            query = {"since": since, "first_epoch": parts.epoch, "wait": "true"} if parts else {}
            return connection.fetch(path, query, most=LIST_BYTES_MAX)
        except Refused as refused:
            if refused.error == "TOO_EARLY":  # it may be in a shorter history
                with suppress(Refused):
                    self._trust._compare(connection.fetch(path, {"subject": "-"}, most=LIST_BYTES_MAX))
            raise


def follow(
    members: Iterable[Member],
    genesis: bytes | FilePath | Trust,
    *,
    topic: str = "threats",
    max_age: Duration = 3600,
    roster: bytes | FilePath | None = None,
    interval: Duration = 5,
    timeout: Duration = math.inf,
) -> Follower:
    """Wait for changes of a list, and iterate over them, each verified. The height never falls.

    Args:
        members: All are asked at once, so that none can hold the list up. A mirror's URL works too.
        genesis: The group's trust file or genesis.json, from somebody you trust; or a `Trust`.
        topic: Whose list to follow.
        max_age: While the list is older and no member has a newer one, iterating raises `Unreachable`.
        roster: A file from `credimus roster save`, to trust its members instead of the founders.
        interval: The least pause after an answer that failed, was no delta or had no news.
        timeout: Iterating raises TimeoutError after so long without a newer list.
    """
    connections = list(dict.fromkeys(member._connection for member in members))
    if not connections:
        raise ValueError("name at least one member")
    times = (float(seconds(it)) for it in (max_age, interval, timeout))
    return Follower(connections, _trust_of(genesis, roster), topic, *times)
