"""Good and tampered proofs of reports and of misbehaviour, written from docs/clients/formats.md.

The group is that of topics.py. Its last place changes hands twice, since that is where an author can be mistaken."""

import functools
import re
from base64 import b64encode
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

import cbor
import ed25519
import readers
from readers import leaf, root, sha256
from topics import KEYS, NAMES, PARAMETERS, SEEDS, TIME_US, ZEROS, Group, lines, signatures

CHAIN = Group({}).chain
QUESTION, CONTENT = bytes(range(16)), sha256(b"a reading")
HOLDS, INVALID, UNEXPECTED, NOT_CHECKED = "holds", "invalid", "unexpected", "not checked"
Case = dict[str, Any]
Holder = tuple[str, bytes]  # a name and a seed
FOUNDERS = [*zip(NAMES, SEEDS, strict=True)]
HARBOUR, ISLAND, IMPOSTOR = ("harbour", b"h" * 32), ("island", b"i" * 32), ("north-west", b"x" * 32)
LAST_PLACE = FOUNDERS[3], HARBOUR, ISLAND, ISLAND  # by epoch
key_of = functools.cache(ed25519.key_of)
sign = functools.cache(ed25519.sign)


def tell(observation: str, said: object = (7 * 10**9,), *more: object, question: bytes = QUESTION) -> bytes:
    return cbor.encode([2, question, observation, [*said] if isinstance(said, tuple) else said, CONTENT, 5, *more])


@dataclass(frozen=True)
class Batch:
    place: int
    seq: int
    items: tuple[bytes, ...]
    seed: bytes
    has_signed_leaf: bool = False  # as before rules 4
    chain: bytes = CHAIN

    def header(self, *, is_signed: bool = True) -> bytes:
        deps, size = [[0, 9, sha256(b"north")], [2, 2**32 + 4, sha256(b"south")]], sum(map(len, self.items)) + 1
        fields = [self.place, self.seq, TIME_US - 1, sha256(b"before"), deps, root([*map(leaf, self.items)])]
        payload = cbor.encode([1, *fields, len(self.items), size])
        protected = cbor.encode({1: -19, 4: self.place.to_bytes(2, "big")})
        signature = sign(self.seed, cbor.encode(["Signature1", protected, self.chain, payload]))
        return cbor.encode(cbor.Tag(18, [protected, {}, payload, signature if is_signed else bytes(64)]))

    def leaf(self) -> bytes:
        return leaf(self.header(is_signed=self.has_signed_leaf))


KINDS = (
    tell("heat"), tell("flow", (-1, 0, -3 * 10**9)), tell("level", -215), cbor.encode([3, QUESTION, "heat"]),
    tell("vote", 1, ["fraud", "case 7"], 40, 5), tell("ban", (1,), ["threats", "a.example"], [1, 0, 1]),
    tell("loud", (51 * 10**9,)), tell("long") + b"\0",
)  # fmt: skip
BY_EAST = Batch(1, 2, KINDS, SEEDS[1])
OF_OLD_RULES = Batch(1, 3, (tell("heat"),), SEEDS[1], has_signed_leaf=True)
BY_WEST, BY_HARBOUR, BY_ISLAND = (
    Batch(3, epoch << 32 | 2, (tell("heat"),), LAST_PLACE[epoch][1]) for epoch in range(3)
)
FROM_THE_FUTURE = replace(BY_ISLAND, seq=4 << 32 | 2)
BATCHES = BY_EAST, OF_OLD_RULES, BY_WEST, BY_HARBOUR, BY_ISLAND, FROM_THE_FUTURE


@dataclass(frozen=True)
class Story:
    """A log with all batches, then a roster and a state for each change, and then the state that is signed."""

    epoch: int = 0
    holders: tuple[Holder, ...] = LAST_PLACE
    guilty: int | None = None
    has_topics: bool = True

    def seats(self, epoch: int) -> list[list[Any]]:
        return [[i, name, key_of(seed)] for i, (name, seed) in enumerate([*FOUNDERS[:3], self.holders[epoch]])]

    def members(self, epoch: int) -> list[bytes]:
        return [
            cbor.encode([15, *seat, 65536, 0, 65536, 0, 0, int(seat[0] == self.guilty)]) for seat in self.seats(epoch)
        ]

    def state(self, epoch: int) -> bytes:
        trees = root([]), root([*map(leaf, self.members(epoch))]), leaf(PARAMETERS)
        return cbor.encode([13, epoch + 1, ZEROS, TIME_US, *trees, *([ZEROS, ZEROS, TIME_US] * self.has_topics)])

    def roster(self, epoch: int) -> bytes:
        return cbor.encode([20, epoch, epoch, [3, 4], 4, self.seats(epoch), 5])

    def roster_file(self, epoch: int) -> str:
        return "credimus/roster/1\n" + lines("chain", CHAIN) + lines("roster", self.roster(epoch))

    def log_until(self, epoch: int) -> list[bytes]:
        """Two more leaves make the batches a complete subtree."""
        changes = [leaf(record) for ended in range(epoch) for record in (self.roster(ended + 1), self.state(ended))]
        return [ZEROS, *map(Batch.leaf, BATCHES), ZEROS, *changes]

    def handover(self, ended: int) -> bytes:
        log, peaks = self.log_until(ended + 1), []
        before = log[:-2]
        while before:
            low = len(before) & -len(before)
            peaks, before = [*peaks, root(before[-low:])], before[:-low]
        checkpoint = [ended + 1, len(log), root(log), ended, 3, 4]
        signed = [*enumerate(signatures(readers.checkpoint_text(CHAIN, *checkpoint)))]
        return cbor.encode([21, checkpoint, signed, peaks, self.roster(ended + 1), self.state(ended)])

    def file(self, batch: Batch = BY_EAST, index: int = 0, *, has_roster_proof: bool = True) -> str:
        log = [*self.log_until(self.epoch), leaf(self.state(self.epoch))]
        at, began = 1 + BATCHES.index(batch), batch.seq >> 32
        text = readers.checkpoint_text(CHAIN, self.epoch + 1, len(log), root(log), self.epoch, 3, 4)
        proves_roster = has_roster_proof and 0 < began < self.epoch
        return "".join([
            "credimus/certificate/7\n", lines("item", batch.items[index]), f"item-index {index}\n",
            lines("item-proof", *readers.path(index, [*map(leaf, batch.items)])), lines("header", batch.header()),
            f"index {at}\n", lines("proof", *readers.path(at, log)),
            lines("roster-proof", *readers.path(len(self.log_until(began)) - 2, log)) if proves_roster else "",
            lines("state", self.state(self.epoch)), f"state-index {len(log) - 1}\n",
            lines("state-proof", *readers.path(len(log) - 1, log)), lines("parameters", PARAMETERS),
            lines("member", *self.members(self.epoch)), lines("handover", *map(self.handover, range(self.epoch))),
            "\n", text, "\n",
            *(lines(f"{readers.DASH} {NAMES[i]}", readers.key_id(NAMES[i], KEYS[i]) + signature)
              for i, signature in enumerate(signatures(text))),
        ])  # fmt: skip


YOUNG, OLD = Story(), Story(3)
GOOD = YOUNG.file()


def case(about: str, answer: str, file: str, name: str = "east", pinned: int = 0, **demand: str) -> Case:
    roster = OLD.roster_file(pinned) if pinned else None
    return {"about": about, "answer": answer, "file": file, "name": name, "roster": roster, "demand": demand}


def swapped(file: str, word: str, *blobs: bytes) -> str:
    """With other lines in the place of all that have this word."""
    return re.sub(rf"(?m)(^{word} .*\n)+", lambda _: lines(word, *blobs), file, count=1)


def kinds() -> Iterator[Case]:
    yield case("a report", HOLDS, GOOD, question=QUESTION.hex(), observation="heat")
    for about, index in {"three hypotheses": 1, "a number": 2, "a ballot": 4, "a list's report": 5}.items():
        yield case(about, HOLDS, YOUNG.file(index=index))
    yield case("a report from before rules 4", HOLDS, Story(has_topics=False).file(OF_OLD_RULES))
    for about, index in {"a retraction": 3, "a report beyond the limit": 6, "an item with a byte after it": 7}.items():
        yield case(f"{about} that was logged", INVALID, YOUNG.file(index=index))
    yield case("a report on another question", UNEXPECTED, GOOD, question="ff" * 16)
    yield case("a report on another observation", UNEXPECTED, GOOD, observation="hea")
    yield case("a list as a report", UNEXPECTED, Group({"threats": []}).of_list())
    yield case("a report in a newer format", NOT_CHECKED, GOOD.replace("certificate/7", "certificate/10"))


def tampered() -> Iterator[Case]:
    louder = tell("heat", (8 * 10**9,))
    rewritten = replace(BY_EAST, items=(louder, *KINDS[1:]))
    head, note = GOOD.split("\n\n", 1)
    for about, file in {
        "a changed value": swapped(GOOD, "item", louder),
        "a changed value, signed anew by its author": swapped(
            swapped(GOOD, "item", louder), "header", rewritten.header()
        ),
        "a changed question": swapped(GOOD, "item", tell("heat", question=bytes(16))),
        "a changed author, who signs it": swapped(GOOD, "header", replace(BY_EAST, place=3, seed=SEEDS[3]).header()),
        "another member's signature": swapped(GOOD, "header", replace(BY_EAST, seed=SEEDS[3]).header()),
        "a signature for another group": swapped(GOOD, "header", replace(BY_EAST, chain=ZEROS).header()),
        "the leaf in place of the signed header": swapped(GOOD, "header", BY_EAST.header(is_signed=False)),
        "another place in the batch": GOOD.replace("item-index 0", "item-index 1"),
        "a place beyond the batch": GOOD.replace("item-index 0", f"item-index {2**32}"),
        "another place in the log": GOOD.replace("\nindex 1\n", "\nindex 2\n"),
        **{f"a changed {word}": swapped(GOOD, word, ZEROS, ZEROS, ZEROS) for word in ("item-proof", "proof")},
        **{f"no {word}": swapped(GOOD, word) for word in ("item", "item-proof", "header", "proof", "state-proof")},
        "a proof of the founders": GOOD.replace("\nstate ", f"\nroster-proof {b64encode(ZEROS).decode()}\nstate "),
        "a signer left out": GOOD[: GOOD.rindex(readers.DASH)],
        "a signer renamed": GOOD.replace(f"{readers.DASH} south", f"{readers.DASH} west"),
        "a convicted signer": Story(guilty=0).file(),
        "a later line": f"{head}\nlater AA==\n\n{note}",
        "a first epoch": OLD.file().replace(lines("handover", OLD.handover(0)), "first-epoch 1\n"),
        **{f"the version {number}": GOOD.replace("certificate/7", f"certificate/{number}") for number in range(1, 7)},
    }.items():
        yield case(f"a report with {about}", INVALID, file)


def changes() -> Iterator[Case]:
    for name, batch in {"west": BY_WEST, "harbour": BY_HARBOUR, "island": BY_ISLAND}.items():
        for pinned in range(4):
            yield case(f"a report by {name}, and roster {pinned}", HOLDS, OLD.file(batch), name, pinned)
    for name, batch in {"west": BY_WEST, "harbour": BY_HARBOUR}.items():
        claimed = swapped(OLD.file(batch), "header", replace(batch, seed=ISLAND[1]).header())
        yield case(f"a report by {name} that its successor signs", INVALID, claimed)
    yield case("a batch from an epoch to come", INVALID, OLD.file(FROM_THE_FUTURE))
    yield case("a changed roster-proof", INVALID, swapped(OLD.file(BY_HARBOUR), "roster-proof", *[ZEROS] * 4))
    bare = OLD.file(BY_HARBOUR, has_roster_proof=False)
    for pinned, answer in enumerate([HOLDS, HOLDS, NOT_CHECKED, NOT_CHECKED]):
        yield case(f"a retired key without its proof, and roster {pinned}", answer, bare, "harbour", pinned)
    yield case("a present key without its proof", HOLDS, OLD.file(BY_ISLAND, has_roster_proof=False), "island", 3)
    # The founders' keys sign a second epoch 1, in which the last place has another name.
    second = replace(OLD, holders=(FOUNDERS[3], IMPOSTOR, ISLAND, ISLAND))
    for file, answer in (bare, NOT_CHECKED), (OLD.file(BY_HARBOUR), INVALID):
        framed = swapped(file, "header", replace(BY_HARBOUR, seed=IMPOSTOR[1]).header())
        framed = swapped(framed, "handover", second.handover(0), OLD.handover(1), OLD.handover(2))
        yield case(f"an author whom retired keys have invented: {answer}", answer, framed, pinned=3)


def vote(place: int, seed: bytes, epoch: int, block: bytes) -> bytes:
    signed = b"credimus/vote/1" + CHAIN + epoch.to_bytes(8, "big") + (5).to_bytes(8, "big") + b"\1" + block
    return cbor.encode([epoch, 5, 1, block, place, sign(seed, signed)])


def misbehaviour() -> Iterator[Case]:
    """`history` is what the trust follows first, and `reason` is libcredimus's name for its answer."""

    def one(about: str, reason: str, kind: int, pair: list[bytes], history: str = "", place: int = 3) -> Case:
        file = lines("credimus/proof/1", cbor.encode([kind, *sorted(pair)]))
        return {"about": about, "reason": reason, "file": file, "history": history, "member": place}

    def fork(batch: Batch) -> list[bytes]:
        return [batch.header(), replace(batch, items=KINDS).header()]

    def votes(seed: bytes, epoch: int) -> list[bytes]:
        return [vote(3, seed, epoch, sha256(block)) for block in (b"one", b"other")]

    later = lines("handover", *map(OLD.handover, range(3)))
    yield one("a fork", "OK", 1, fork(BY_WEST))
    yield one("a newcomer's fork", "OK", 1, fork(BY_ISLAND), later)
    yield one("a fork by a key that the trust has not met", "BAD_SIGNATURE", 1, fork(BY_ISLAND))
    yield one("a fork by the place's former holder", "BAD_SIGNATURE", 1, fork(BY_WEST), later)
    yield one("two batches in a row", "NOT_PROOF", 1, [BY_EAST.header(), OF_OLD_RULES.header()])
    yield one(
        "a fork of which another has signed half",
        "BAD_SIGNATURE",
        1,
        [BY_WEST.header(), fork(replace(BY_WEST, seed=SEEDS[0]))[1]],
    )
    yield one("two votes", "OK", 2, votes(SEEDS[3], 0))
    yield one("two votes of an earlier epoch", "OK", 2, votes(ISLAND[1], 2), later)
    yield one("two votes of an unknown epoch", "MISSING", 2, votes(SEEDS[3], 1))
    shrunk = lines("handover", *map(Shrinking(2).handover, range(2)))
    for epoch, reason in (1, "NOT_PROOF"), (2, "OK"):
        pair = [vote(0, SEEDS[0], epoch, sha256(block)) for block in (b"one", b"other")]
        yield one(f"two votes in epoch {epoch}, of which the first had three members", reason, 2, pair, shrunk, 0)


class Shrinking(Story):
    """The last place is vacant in epoch 1."""

    def roster(self, epoch: int) -> bytes:
        return cbor.encode([20, epoch, epoch, [3, 4], 4, self.seats(epoch)[: 3 if epoch == 1 else 4], 6])


def vectors() -> list[Case]:
    return [*kinds(), *tampered(), *changes()]
