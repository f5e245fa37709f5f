"""Writes certificates of topics as docs/clients/formats.md describes them, with the keys of an invented group.
Nothing here is taken from the C."""

import functools
import json
from base64 import b64encode
from dataclasses import dataclass, field
from typing import Any

import cbor
import covers
import ed25519
import readers
from readers import bit_of, halves, leaf, root, sha256, trie_root

NAMES = ["north", "east", "south", "west"]
SEEDS = [bytes([i + 1]) * 32 for i in range(4)]
KEYS = [ed25519.key_of(seed) for seed in SEEDS]
MEMBERS = [cbor.encode([15, i, NAMES[i], KEYS[i], 65536, 0, 65536, 0, 0, 0]) for i in range(4)]
PARAMETERS = cbor.encode([16, 3, 4, 0, None])
ZEROS = bytes(32)
HEIGHT = 1000
DAY_US = 86400 * 10**6
TIME_US = 1735689600 * 10**6
HYPOTHESES = ["malicious", "benign"]
TERMS = [[0, 0], 2297559925, 200, 1945910149, 0, 2, 1, 0, 0]

Leaves = list[tuple[bytes, bytes]]  # keys and values


def lines(word: str, *blobs: bytes) -> str:
    return "".join(f"{word} {b64encode(blob).decode()}\n" for blob in blobs)


def array(fields: dict[str, Any], changes: dict[str, Any]) -> list[Any]:
    """A record from its named fields. One that is `...` is left out."""
    values = (changes.get(name, value) for name, value in fields.items())
    return [array(value, changes) if isinstance(value, dict) else value for value in values if value is not ...]


def search(word: str, leaves: Leaves, key: bytes) -> tuple[str, Leaves]:
    """The lines of the path, and the leaf at its end."""
    path = ""
    while len(leaves) > 1:
        bit, sides = halves(leaves)
        path += lines(f"{word} {bit}", trie_root(sides[1 - bit_of(key, bit)]))
        leaves = sides[bit_of(key, bit)]
    return path, leaves


def id_of(topic: str | None, subject: str) -> bytes:
    """Verifiers don't derive ids, so any will do."""
    return sha256(f"{topic} {subject}".encode())[:16]


def belief(topic: str | None, entry: str, kind: int = 14, closed: int = 0) -> list[Any]:
    """The record behind a list's entry. Its verdict is ten days old."""
    subject, top, support, state = entry.split("\t")[:4]
    odds, reach = [-3 * 10**9 * (i != int(top)) for i in (0, 1)], [1, 10**9, 4 * 10**9]
    return [
        kind, id_of(topic, subject), subject, HYPOTHESES, 1, int(state == "decided"), int(top), odds, 3, 3, 2, 1, reach,
        reach, [3, 4], 7, ZEROS, None, None, [subject, [180 * DAY_US, closed, 7, TIME_US - 10 * DAY_US], None],
        TERMS, int(support), topic, int(state == "disputed"),
    ]  # fmt: skip


@functools.cache
def signatures(text: str) -> list[bytes]:
    return [ed25519.sign(seed, text.encode()) for seed in SEEDS[:3]]


@dataclass
class Group:
    """A group at one height. Only `threats` is marked green."""

    lists: dict[str, list[str]]
    name: str = "lookouts"
    later: list[Any] = field(default_factory=list)  # fields of every record that has room for them
    logged: list[Any] = field(default_factory=list)  # a verdict
    first_leaf: bytes = ZEROS  # of the log
    settled_us: int = TIME_US
    epoch: int = 0
    rules: int = 5  # of all epochs but the first
    miscount: int = 0
    witnesses: int = 0  # that an entry takes; 0 before rules 6
    has_covers: bool = False
    places: dict[int, int] = field(default_factory=dict)  # of the epochs that have more than four

    @functools.cached_property
    def genesis(self) -> str:
        return json.dumps({
            "credimus": 1, "name": self.name, "created": "2024-01-01T00:00:00.000000Z", "threshold": "3/4", "rules": 5,
            "state_bytes_max": 1 << 30, "members": [{"name": NAMES[i], "key": KEYS[i].hex()} for i in range(4)],
        })  # fmt: skip

    @functools.cached_property
    def chain(self) -> bytes:
        return readers.genesis_of(self.genesis)["chain"]

    def entries(self, topic: str) -> Leaves:
        return sorted((sha256(line.split("\t")[0].encode()), line.encode()) for line in self.lists[topic])

    @functools.cached_property
    def topics(self) -> Leaves:
        def record(name: str) -> list[Any]:
            terms = [HYPOTHESES, 1, 180 * DAY_US, int(name != "threats"), TERMS]
            more = [["list", [None, int(self.has_covers), 256], self.witnesses]] if self.witnesses else []
            return [23, name, terms, 1, trie_root(self.entries(name)), len(self.lists[name]) + self.miscount, *more]

        return [(sha256(name.encode()), cbor.encode(record(name) + self.later)) for name in self.lists]

    @functools.cached_property
    def subjects(self) -> Leaves:
        """Of long lists only the first, which spares time."""
        records = [belief(topic, entry) for topic, entries in self.lists.items() for entry in entries[:16]]
        return [(record[1] + bytes(16), cbor.encode(record + self.later)) for record in records]

    def members(self) -> list[bytes]:
        vacant = range(4, self.places.get(self.epoch, 4))
        return MEMBERS + [cbor.encode([15, i, None, ZEROS, 0, 0, 65536, 0, 0, 0]) for i in vacant]

    def state(self, height: int) -> bytes:
        trees = root([]), root([*map(leaf, self.members())]), leaf(PARAMETERS)
        tries = trie_root(self.subjects), trie_root(self.topics)
        return cbor.encode([13, height, ZEROS, TIME_US, *trees, *tries, self.settled_us, *self.later])

    def roster(self, epoch: int) -> bytes:
        seats = [[i, NAMES[i], KEYS[i]] for i in range(4)]
        return cbor.encode([20, epoch, epoch, [3, 4], self.places.get(epoch, 4), seats, self.rules])

    def roster_file(self, epoch: int) -> str:
        return "credimus/roster/1\n" + lines("chain", self.chain) + lines("roster", self.roster(epoch))

    def handover(self, ended: int) -> bytes:
        records = self.roster(ended + 1), self.state(ended + 1)
        checkpoint = [ended + 1, 3, root([ZEROS, *map(leaf, records)]), ended, 3, 4]
        signed = signatures(readers.checkpoint_text(self.chain, *checkpoint))
        return cbor.encode([21, checkpoint, [*enumerate(signed)], [ZEROS], *records])

    def log(self) -> list[bytes]:
        return [self.first_leaf, leaf(cbor.encode(self.logged)), leaf(self.state(HEIGHT))]

    def file(self, claim: str, tail: str = "", first_epoch: int = 0) -> str:
        text = readers.checkpoint_text(self.chain, HEIGHT, 3, root(self.log()), self.epoch, 3, 4)
        version = 3 if self.has_covers and claim.startswith("topic ") else 2
        return "".join([
            f"credimus/certificate/{version}\n", claim, lines("state", self.state(HEIGHT)), "state-index 2\n",
            lines("state-proof", *readers.path(2, self.log())), lines("parameters", PARAMETERS),
            lines("member", *self.members()), f"first-epoch {first_epoch}\n" if first_epoch else "",
            lines("handover", *map(self.handover, range(first_epoch, self.epoch))), tail, "\n", text, "\n",
            *(lines(f"{readers.DASH} {NAMES[i]}", readers.key_id(NAMES[i], KEYS[i]) + signature)
              for i, signature in enumerate(signatures(text))),
        ])  # fmt: skip

    def topic_lines(self, topic: str) -> str:
        path, [(_, record)] = search("topic-branch", self.topics, sha256(topic.encode()))
        return lines("topic", record) + path

    def entry_lines(self, topic: str) -> list[str]:
        return [f"entry {line.decode()}\n" for _, line in self.entries(topic)]

    def of_list(self, topic: str = "threats", first_epoch: int = 0) -> str:
        return self.file(self.topic_lines(topic), "".join(self.entry_lines(topic)), first_epoch)

    def lookup_lines(self, subject: str, topic: str = "threats", *, as_absent: bool = False) -> str:
        key = sha256(subject.encode())
        path, end = search("absent-branch", self.entries(topic), key)
        if end and end[0][0] == key and not as_absent:
            return f"found {end[0][1].decode()}\n" + path.replace("absent-branch", "found-branch")
        other, value = (end[0][0], sha256(end[0][1])) if end else (ZEROS, ZEROS)
        return path + lines("neighbour-key", other) + lines("neighbour-value", value)

    def nearest(self, subject: str, topic: str = "threats") -> tuple[str, str | None, list[str]]:
        """The subject's place, the entry that decides it, and the subjects that the search looks up."""
        entries, asked = {line.split("\t")[0]: line for line in self.lists[topic]}, []
        if not self.has_covers:
            return covers.place(entries[subject]) if subject in entries else "free", entries.get(subject), [subject]
        return *covers.nearest(subject, lambda one: asked.append(one) or entries.get(one)), asked

    def of_subject(self, subject: str, topic: str = "threats") -> str:
        path, [(_, record)] = search("branch", self.subjects, id_of(topic, subject) + bytes(16))
        entry = lines("later", self.lookup_lines(subject, topic).encode()) if self.witnesses else ""
        return self.file(lines("belief", record) + path + self.topic_lines(topic), entry)

    def of_absence(self, subject: str, topic: str = "threats", asked: list[str] | None = None) -> str:
        asked = self.nearest(subject, topic)[2] if asked is None else asked
        lookups = "".join(self.lookup_lines(one, topic, as_absent=not self.has_covers) for one in asked)
        return self.file(f"{self.topic_lines(topic)}absent {subject}\n{lookups}")

    def of_logged(self, present: str = "") -> str:
        proof = lines("proof", *readers.path(1, self.log()))
        return self.file(lines("belief", cbor.encode(self.logged)) + "index 1\n" + proof + present)
