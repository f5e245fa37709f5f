"""Can a verifier be written from docs/clients/formats.md alone? This one was, and each part is named for the section
or step that it follows. If it can't be kept right without reading src/, the page has a gap: mend the page first.

`trust` gives a roster, `verify` checks a certificate against it, and `apply` brings a list up to date with a delta.
They raise Refused or NotChecked."""

import functools
import re
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from fractions import Fraction
from math import ceil
from typing import Any

import cbor
import covers
import group_check
import readers
import records
from readers import Refused, bit_of, demand, leaf, sha256, unbase64
from records import ascending_places

ZEROS = bytes(32)
Path = list[tuple[int, bytes]]


class NotChecked(Exception):
    """The file needs a newer verifier, or a later roster."""


# Text files


def number(text: str, most: int = 2**64 - 1) -> int:
    demand(re.fullmatch("0|[1-9][0-9]{0,19}", text) and int(text) <= most, "a number")
    return int(text)


def digest(text: str) -> bytes:
    demand(len(data := unbase64(text)) == 32, "a hash")
    return data


class Lines:
    def __init__(self, file: bytes) -> None:
        self.file, self.at = file, 0

    def line(self) -> str:
        start, self.at = self.at, self.file.find(b"\n", self.at) + 1
        demand(self.at > 0, "a line that ends")
        try:
            return self.file[start : self.at - 1].decode()
        except UnicodeDecodeError:
            raise Refused("UTF-8") from None

    def rest(self) -> str:
        return "".join(self.line() + "\n" for _ in self.file[self.at :].removesuffix(b"\n").split(b"\n"))

    def version(self, name: str, newest: int) -> int:
        start, _, digits = self.line().rpartition("/")
        demand(start == f"credimus/{name}" and number(digits) > 0, f"a {name}")
        if int(digits) > newest:
            raise NotChecked(f"a newer {name}")
        return int(digits)

    def has(self, word: str) -> bool:
        return self.file.startswith(f"{word} ".encode(), self.at)

    def take(self, word: str) -> str:
        demand(self.has(word), f"a line `{word}`")
        return self.line()[len(word) + 1 :]

    def all(self, word: str) -> list[str]:
        return [self.take(word) for _ in iter(lambda: self.has(word), False)]

    def path(self, word: str) -> Path:
        return [(number(bit, 255), digest(other)) for bit, _, other in (it.partition(" ") for it in self.all(word))]

    def with_path(self, word: str) -> tuple[str, Path]:
        return self.take(word), self.path(f"{word}-branch")


# Tries


def key_of(text: str) -> bytes:
    return sha256(text.encode())


def climb(key: bytes, here: bytes, path: Path) -> bytes:
    for bit, other in reversed(path):
        here = sha256(bytes([3, bit]), *((other, here) if bit_of(key, bit) else (here, other)))
    return here


def trie_has(root: bytes, key: bytes, value: bytes, path: Path) -> bool:
    return climb(key, sha256(b"\2", key, sha256(value)), path) == root


def trie_lacks(root: bytes, key: bytes, path: Path, neighbour: bytes, value_hash: bytes) -> bool:
    if root == ZEROS:
        return (path, neighbour, value_hash) == ([], ZEROS, ZEROS)
    return neighbour != key and climb(key, sha256(b"\2", neighbour, value_hash), path) == root


# Rosters and handovers


@dataclass(frozen=True)
class Roster:
    chain: bytes
    epoch: int
    height: int
    base: Fraction
    places: int
    members: dict[int, list[Any]]  # name and key, by place
    rules: int
    founders: "Roster | None" = None  # of a roster that is trusted in their place

    @property
    def quorum(self) -> int:
        return ceil(len(self.members) * self.base)

    def has_places_after(self, before: int) -> bool:
        return self.places == before or (self.places > before and self.rules >= 5)


def roster_after(old: Roster, data: bytes) -> Roster:
    _, epoch, height, base, places, listed, *rules = records.read(data, 20)
    members = {place: member for place, *member in listed}
    new = Roster(old.chain, epoch, height, Fraction(*base), places, members, rules[0] if rules else 1)
    demand(len(listed) >= (1 if new.rules >= 6 else 4), "enough members")
    demand(listed == sorted(listed) and max(members) < places, "places in order")
    demand(all(len(set(column)) == len(listed) for column in zip(*listed, strict=True)), "distinct members")
    demand(new.has_places_after(old.places), "as many places")
    return new


def trust(genesis_json: str, roster_file: str | None = None) -> Roster:
    genesis = readers.genesis_of(genesis_json)
    members = {place: member for place, member in enumerate(genesis["places"]) if member}
    places = len(genesis["places"])
    first = Roster(genesis["chain"], 0, genesis["height"], genesis["threshold"], places, members, genesis["rules"])
    if roster_file is None:
        return first
    lines = Lines(roster_file.encode())
    demand(lines.line() == "credimus/roster/1" and digest(lines.take("chain")) == first.chain, "a roster of this chain")
    return replace(roster_after(first, unbase64(lines.take("roster"))), founders=first)


def root_after(peaks: list[bytes], count: int, leaves: Iterable[bytes]) -> bytes:
    demand(len(peaks) == count.bit_count(), "a peak for each bit")
    for at, data in enumerate(leaves, count):
        top = leaf(data)
        while at & 1:
            top, peaks, at = sha256(b"\1", peaks[0], top), peaks[1:], at >> 1
        peaks = [top, *peaks]
    return functools.reduce(lambda right, left: sha256(b"\1", left, right), peaks)


def handover(old: Roster, data: bytes) -> Roster:
    _, checkpoint, signatures, peaks, roster, state = records.read(data, 21)
    height, size, root, epoch, *threshold = checkpoint
    places, text = [place for place, _ in signatures], readers.checkpoint_text(old.chain, *checkpoint).encode()
    demand(records.threshold(threshold) and places == sorted(set(places) & set(old.members)), "a handover")
    demand(epoch == old.epoch and height > old.height, "handover, 1")
    demand(len(places) >= old.quorum, "handover, 2")
    demand(all(readers.is_signed(old.members[at][1], text, signature) for at, signature in signatures), "handover, 2")
    demand(root_after(peaks, size - 2, [roster, state]) == root, "handover, 3")
    new = roster_after(old, roster)
    demand(records.read(state, 13)[1] == new.height == height, "handover, 4")
    demand(new.epoch == epoch + 1, "handover, 5")
    return new


def raised(base: Fraction) -> Fraction:
    value = max(base, min(Fraction(9, 10), base + Fraction(15, 100)))
    return value if value.denominator <= 1000 else Fraction(ceil(value * 1000), 1000)


# The signed state


@dataclass(frozen=True)
class Signed:
    roster: Roster
    signers: list[str]
    size: int
    root: bytes
    state: list[Any]
    later: list[bytes]
    entries: list[str]
    table: tuple[int, bytes, list[str]] | None  # where it begins, and its rows
    calls: tuple[bytes, list[tuple[str, list[str]]]] | None  # where they begin; jurors, each with their ballots
    rows: list[str]  # of a spot check
    boxes: list[bytes]
    handovers: list[bytes]


def last_roster(lines: Lines, version: int, trusted: Roster) -> tuple[Roster, list[bytes]]:
    first = number(lines.take("first-epoch")) if version not in (1, 7) and lines.has("first-epoch") else None
    handovers, known = [unbase64(text) for text in lines.all("handover")], trusted.epoch - (first or 0)
    demand(first != 0 and all(handovers) and (version > 1 or len(handovers) <= 256), "the lines of handovers")
    if known < 0:
        raise NotChecked("a later roster")
    demand(known <= len(handovers), "step 1")
    return functools.reduce(handover, handovers[known:], trusted), handovers


def note(text: str, roster: Roster) -> tuple[list[str], int, bytes, int, Fraction]:
    """The signers, the log's size and root, the height, and the threshold in force."""
    text, signers = readers.read_note(text, roster.members.values())
    match = re.fullmatch(r".*\n(.*)\n(.*)\nheight (.*)\nepoch .*\nthreshold (.*)/(.*)\n", text)
    if not match:
        raise Refused("a checkpoint")
    size, root, height, *threshold = number(match[1]), digest(match[2]), *map(number, match.groups()[2:])
    demand(text == readers.checkpoint_text(roster.chain, height, size, root, roster.epoch, *threshold), "step 2")
    demand(height > roster.height and records.threshold(threshold), "step 2")
    share = Fraction(*threshold)
    demand(share >= roster.base and len(signers) >= ceil(len(roster.members) * share), "step 4")
    return signers, size, root, height, share


def check_signers(roster: Roster, members: list[list[Any]], signers: list[str], share: Fraction) -> None:
    apart, signed = sum(it[5] >= 2 for it in members), [it for it in members if it[2] in signers]
    demand(apart <= len(roster.members) - roster.quorum or share >= raised(roster.base), "step 7")
    if roster.rules == 1:
        demand(sum(it[4] for it in signed) >= share * sum(it[4] for it in members), "step 8")
    else:
        demand(sum(it[9] == 0 for it in signed) >= roster.quorum, "step 8")


def signed_state(lines: Lines, version: int, trusted: Roster, row: str = "case") -> Signed:
    """Reads from the line `state` to the end of the file."""
    state_data, index = unbase64(lines.take("state")), number(lines.take("state-index"))
    proof = [digest(text) for text in lines.all("state-proof")]
    parameters_data, members_data = unbase64(lines.take("parameters")), [*map(unbase64, lines.all("member"))]
    roster, handovers = last_roster(lines, version, trusted)
    later, entries = ([], []) if version in (1, 7) else ([*map(unbase64, lines.all("later"))], lines.all("entry"))
    has_table, calls = version == 5 or (version in (4, 8, 9) and lines.has("after")), None
    table = (number(lines.take("after")), digest(lines.take("after-hash")), lines.all(row)) if has_table else None
    if version == 5:
        start, runs = digest(lines.take("ballots-hash")), iter(lambda: lines.has("jurors"), False)
        calls = start, [(lines.take("jurors"), lines.all("ballots")) for _ in runs]
    rows, boxes = (lines.all("row"), [*map(unbase64, lines.all("box"))]) if version == 6 else ([], [])
    demand(all(0 < len(data) <= 48 * 1024 for data in later) and lines.line() == "", "the lines before the note")
    signers, size, root, height, share = note(lines.rest(), roster)

    state, parameters = records.read(state_data, 13), records.read(parameters_data, 16)
    demand(len(state_data) <= 512 and (len(state) == 7 or state[9] <= state[3]), "a state record")
    demand(version == 7 or (version > 1) == (len(state) > 7), "step 5")
    demand(state[1] == height and index == size - 1, "step 5")
    demand(readers.walk(leaf(state_data), index, size, proof) == root, "step 5")

    members = [records.read(data, 15) for data in members_data]
    places = [[at, *roster.members.get(at, [None, ZEROS])] for at in range(roster.places)]
    demand([it[1:4] for it in members] == places and readers.root([*map(leaf, members_data)]) == state[5], "step 6")
    demand(leaf(parameters_data) == state[6] and (parameters[4] or [0])[0] <= height, "step 6")
    demand(records.threshold(parameters[1:3]) and Fraction(*parameters[1:3]) == share, "step 6")
    check_signers(roster, members, signers, share)
    return Signed(roster, signers, size, root, state, later, entries, table, calls, rows, boxes, handovers)


# Topics and entries


@dataclass(frozen=True)
class Topic:
    name: str
    hypotheses: list[str]
    is_list: bool
    root: bytes
    count: int
    has_covers: bool
    witnesses: int | None  # from rules 6 on
    cases: list[int] | None = None  # from rules 10 on
    may_be_early: bool = False
    checks_ended: int = 0
    is_tracked: bool = False
    track: list[Any] | None = None  # the field after the cases, from rules 14 on


def checks_ended(later: list[Any]) -> int:
    if not records.fits(later[1:2], [["checks", lambda _: True, lambda _: True]]):
        return 0
    demand(records.fits(later[1], records.CHECKS_FIELD), "a jury's checks")
    _, (names, _), (opened, ended, lapsed, _, last_final, broken, *_) = later[1]
    demand(names and names == sorted(set(names)), "the checkers")
    demand(opened - ended in (0, 1) and max(lapsed, last_final, broken) <= ended, "a history of checks")
    return ended


def topic_in(signed: Signed, text: str, path: Path) -> Topic:
    _, name, terms, _, root, count, *later = records.read(unbase64(text), 23)
    demand(trie_has(signed.state[8], key_of(name), unbase64(text), path), "the topic's path")
    if later and records.fits(later[0], ["cases", *[lambda _: True] * 5]):
        demand(len(terms[4]) == 11 and records.fits(later[0], records.CASES_FIELD), "a jury's cases")
        jury = Topic(
            name, terms[0], False, root, count, False, None, later[0][2:], later[0][1][1] == 1, checks_ended(later)
        )
        return replace(jury, is_tracked=terms[1] == 6, track=later[1] if later[1:] else None)
    if not later or not records.fits(later[0], ["list", lambda _: True, lambda _: True]):
        return Topic(name, terms[0], terms[1] == 1, root, count, False, None)
    demand(terms[1] == 1 and records.fits(later[0], records.LIST_FIELD), "a list's terms")
    return Topic(name, terms[0], True, root, count, later[0][1][1] == 1, later[0][2])


@dataclass(frozen=True)
class Entry:
    text: str
    subject: str
    state: str
    witnesses: int
    below: str | None
    witnesses_below: int


def entry(text: str, topic: Topic) -> Entry:
    columns = text.split("\t")
    demand(len(text.encode()) <= 1024 and len(columns) >= 4 and all(map(records.text(1024), columns)), "an entry")
    subject, outcome, support, state, by, below, *_ = *columns, "", ""
    demand(records.SUBJECT(subject) and state in covers.PLACES, "an entry")
    number(outcome, len(topic.hypotheses) - 1 if state == "decided" else 0)
    found = Entry(text, subject, state, number(support, 256), None, 0)
    demand(state != "free" or (by.startswith("by=") and topic.witnesses), "a free entry")
    if not by.startswith("by="):
        return found
    found = replace(found, witnesses=number(by[3:], 256))
    if not below.startswith("below="):
        return found
    parts = below[6:].split(",")
    demand(len(parts) == 3 and parts[0] in covers.PLACES and number(parts[1], 256) >= 0, "below=")
    return replace(found, below=parts[0], witnesses_below=number(parts[2], 256))


def entry_in(topic: Topic, subject: str, text: str, path: Path) -> Entry:
    found = entry(text, topic)
    demand(found.subject == subject and trie_has(topic.root, key_of(subject), text.encode(), path), "an entry's path")
    return found


# The claims


@dataclass(frozen=True)
class Answer:
    question: str
    number: int
    verdict: str
    answer: str
    earlier: str
    checkers: list[str]


@dataclass(frozen=True)
class Claim:
    kind: str  # question, calibration, subject, absence, list, table, answers, spot check or report
    signed: Signed
    belief: list[Any] = field(default_factory=list)
    topic: Topic | None = None
    subject: str | None = None
    entries: dict[str, Entry] = field(default_factory=dict)  # all of a list, or those that are shown
    caseload: list[int] | None = None  # pending, lapsed, and sealed after a table
    late: list[Any] | None = None  # each roll call's number of ballots, and how many may lack late ones
    author: str | None = None
    present: list[Any] | None = None  # the topic's track record as it is now
    has_ended: bool = False
    answers: list[Answer] = field(default_factory=list)

    @property
    def height(self) -> int:
        return self.signed.state[1]

    def place(self, subject: str) -> str:
        """In a list: listed, disputed or free."""
        if self.topic and self.topic.has_covers:
            return covers.nearest(subject, lambda it: self.entries[it].text if it in self.entries else None)[0]
        return covers.place(self.entries[subject].text) if subject in self.entries else "free"

    def capped(self) -> int:
        """In a pool: the members whose evidence its cap has cut off."""
        is_said = len(self.belief) > 24 and self.belief[4] == 1 and self.belief[22] is None
        return self.belief[24] if is_said and records.fits(self.belief[24], range(self.belief[8] + 1)) else 0

    def kept(self) -> list[int]:
        """With a promise: the places whose totals count, unless they are silent."""
        n, _, _, _, totals = self.belief[24]
        told = [(total, place) for place, total in enumerate(totals) if total is not None]
        ranked, f = sorted(told + [(0, len(totals))] * (n - len(told))), (n - 1) // 3
        kept = ranked[f : n - f] if self.belief[4] == 5 else [ranked[-(n // 2 + 1)]]
        return [place for _, place in kept if place < len(totals)]

    def witnesses(self) -> int | None:
        if not self.topic or not self.topic.witnesses:
            return None
        if self.kind == "subject":
            return next((it.witnesses for it in self.entries.values()), self.belief[21])
        listed = [it.witnesses for it in self.entries.values() if covers.place(it.text) == "listed"]
        below = [it.witnesses_below for it in self.entries.values() if it.below == "decided" and self.topic.has_covers]
        return min([self.topic.witnesses, *listed, *below])


def belief_in(signed: Signed, data: bytes, *kinds: int) -> list[Any]:
    belief = records.read(data, *kinds)
    demand(belief[11 if belief[0] == 18 else 15] <= signed.state[1], "the record's height")
    return belief


def a_question(data: bytes, lines: Lines, version: int, roster: Roster) -> Claim:
    index, proof = number(lines.take("index")), [digest(text) for text in lines.all("proof")]
    present = present_lines(lines) if version == 9 else None
    questions = number(lines.take("questions")) if not present and lines.has("questions") else None
    signed = signed_state(lines, version, roster)
    belief = belief_in(signed, data, *((12, 18) if questions is None else (14,)))
    size, root = (signed.size, signed.root) if questions is None else (questions, signed.state[4])
    demand(readers.walk(leaf(data), index, size, proof) == root, "the record's proof")
    if belief[0] == 18:
        demand(signed.roster.has_places_after(len(belief[9])), "a skill for each place")
        return Claim("calibration", signed, belief)
    standing = belief[19][1] if len(belief) > 19 else None
    demand(belief[0] == 14 or not standing or standing[1] == 1, "a verdict that is still current")
    return with_present(Claim("question", signed, belief), present) if present else Claim("question", signed, belief)


def a_subject(data: bytes, lines: Lines, version: int, roster: Roster) -> Claim:
    path, topic_lines = lines.path("branch"), lines.with_path("topic") if lines.has("topic") else None
    signed = signed_state(lines, version, roster)
    belief, topic = belief_in(signed, data, 14), topic_lines and topic_in(signed, *topic_lines)
    demand(trie_has(signed.state[7], belief[1] + bytes(16), data, path), "the subject's path")
    demand((topic and topic.name) == (belief[22] if len(belief) > 22 else None), "the subject's topic")
    subject, own, entries = belief[19][0] if len(belief) > 19 else None, Lines((signed.later or [b""])[0]), {}
    if topic and topic.witnesses and own.has("found"):
        entries[subject] = entry_in(topic, subject or "", *own.with_path("found"))
        demand(own.at == len(own.file), "nothing after the subject's entry")
    if version == 9:
        demand(topic, "an open question's topic")
        return Claim("subject", signed, belief, topic, subject, present=present_of(topic)[0])
    return Claim("subject", signed, belief, topic, subject, entries)


def lookup_lines(lines: Lines) -> tuple[Any, ...]:
    if lines.has("found"):
        return lines.with_path("found")
    return lines.path("absent-branch"), digest(lines.take("neighbour-key")), digest(lines.take("neighbour-value"))


def an_absence(topic_lines: tuple[str, Path], lines: Lines, version: int, roster: Roster) -> Claim:
    subject, lookups = lines.take("absent"), [lookup_lines(lines) for _ in iter(lambda: lines.has("state"), True)]
    signed = signed_state(lines, version, roster)
    topic, entries = topic_in(signed, *topic_lines), {}

    def lookup(text: str) -> str | None:
        demand(lookups, "a lookup for each step")
        if len(step := lookups.pop(0)) == 3:
            demand(trie_lacks(topic.root, key_of(text), *step), "a neighbour's path")
            return None
        entries[text] = entry_in(topic, text, *step)
        return step[0]

    demand(records.SUBJECT(subject) and topic.is_list and (version == 3) == topic.has_covers, "an absence")
    demand(covers.nearest(subject, lookup)[0] == "free" if topic.has_covers else not lookup(subject), "a free subject")
    demand(not lookups and (subject not in entries or entries[subject].state == "free"), "an absence")
    return Claim("absence", signed, topic=topic, subject=subject, entries=entries)


def check_record(record: list[Any], hypotheses: int) -> None:
    terms, _, _, waiting, counts, *more = record
    demand(len(counts) == hypotheses and not any(terms[5:6]), "a record's counts and terms")
    demand(all(wrong + right <= answered for answered, wrong, right, *_ in counts), "possible counts")
    demand(sum(it[1] for it in counts) == sum(it[3] for it in counts), "possible counts")
    if not more:
        demand(sum(it[4] for it in counts) <= waiting, "possible counts")
        return
    demand(sum(it[4] + it[7] for it in counts) == waiting, "possible counts")
    demand(all(it[7] <= it[10] and it[6] >= -it[10] for it in counts), "possible stakes")


def check_trusted(terms: list[Any], trusted: list[str], members: int) -> None:
    faulty = (members - 1) // 3
    checkers, needed = ([terms[0]], 1) if len(terms) == 4 else (terms[0], terms[4])
    demand(not 0 < needed <= faulty or set(checkers) <= set(trusted), "checkers who can answer alone are trusted")


def check_stakes(counts: list[list[int]], call: int, one_in: int) -> None:
    _, _, _, mistaken, overdue, forfeited, credit, awaited, excused, confirmed, staked = counts[call]
    demand(confirmed >= 4 * (mistaken + overdue + forfeited + excused + awaited + 1), "enough confirmed calls")
    demand(credit >= max(20, 4 * (staked + 1)), "credit for the stakes")
    demand(all(it[0] >= one_in for rival, it in enumerate(counts) if rival != call), "rivals that have been seen")


def check_track(question: list[Any], version: int) -> None:
    _, is_sealed, *sealed_at = question[19][1]
    if not is_sealed:
        return
    shapes = (records.RECORD_13, records.RECORD_14) if version == 9 else records.RECORD_13
    demand(question[0] == 12 and records.fits(question[27:28], [shapes]), "a track record")
    check_record(question[27], len(question[3]))
    terms, began, began_us, waiting, counts, *stakes = question[27]
    demand(began <= sealed_at[0] and began_us <= sealed_at[1], "a record that is older than its verdict")
    if stakes:
        check_trusted(terms, stakes[0], question[25])
    if question[5] != 1:
        return
    call, one_in = question[6], question[20][9]
    demand(not 0 < terms[3] <= waiting, "room to wait")
    if stakes:
        check_stakes(counts, call, one_in)
    else:
        demand(counts[call][6] >= 50, "credit")
    for rival in set(range(len(counts))) - {call}:
        unconfirmed = sum(it[4] + it[5] for other, it in enumerate(counts) if other != rival)
        demand((counts[rival][1] + unconfirmed) * one_in <= counts[rival][0] + unconfirmed, "the bound")


# The present of a topic of questions


@dataclass(frozen=True)
class PresentLines:
    topic: tuple[str, Path] | None
    absence: tuple[Any, ...] = ()
    answers: tuple[bytes, int, list[bytes]] | None = None


def present_lines(lines: Lines) -> PresentLines:
    if not lines.has("topic"):
        demand(len(absence := lookup_lines(lines)) == 3, "a topic, or its absence")
        return PresentLines(None, absence)
    topic = lines.with_path("topic")
    if not lines.has("answers"):
        return PresentLines(topic)
    data, index = unbase64(lines.take("answers")), number(lines.take("answers-index"))
    return PresentLines(topic, (), (data, index, [*map(digest, lines.all("answers-proof"))]))


def present_of(topic: Topic) -> tuple[list[Any], bytes]:
    """The track record, and the hash of the list of answers."""
    demand(topic.is_tracked and records.fits(topic.track, ["track", records.RECORD_14, records.HASH]), "a present")
    _, record, running = topic.track
    check_record(record, len(topic.hypotheses))
    return record, running


def answer(text: str, hypotheses: int) -> Answer:
    demand(text.count("\t") >= 6, "an answer's columns")
    question, case, verdict, given, earlier, seconds, *checkers = text.split("\t")
    truths = [*map(str, range(hypotheses))]
    demand(re.fullmatch("[0-9a-f]{32}", question) and number(case) > 0 and verdict in [*truths, "-"], "an answer")
    demand(given in [*truths, "?", "outage"] and earlier in {*truths, "?", "outage", "-"} - {given}, "an answer")
    demand(number(seconds) in records.SECONDS and records.fits(checkers, records.many(records.NAME)), "an answer")
    return Answer(question, int(case), verdict, given, earlier, checkers)


def logged_answers(
    signed: Signed, topic: Topic, data: bytes, index: int, proof: list[bytes]
) -> tuple[int, bytes, list[str]]:
    """Where a record's rows begin, and the rows."""
    demand(readers.walk(leaf(data), index, signed.size, proof) == signed.root, "the answers' proof")
    _, name, first_height, _, _, _, before, running, rows = records.read(data, 26)
    demand([name, first_height] == [topic.name, topic.cases[0]] and rows.endswith(b"\n"), "the topic's own answers")
    return before, running, Lines(rows).rest().split("\n")[:-1]


def with_present(claim: Claim, present: PresentLines) -> Claim:
    signed, verdict = claim.signed, claim.belief
    demand(records.is_case(verdict) and not (signed.table and present.answers), "a question, or a table")
    if not present.topic:
        demand(trie_lacks(signed.state[8], key_of(verdict[22]), *present.absence), "the topic's absence")
        return replace(claim, has_ended=True)
    topic = topic_in(signed, *present.topic)
    demand(topic.name == verdict[22], "the question's topic")
    if not topic.is_tracked or topic.cases[0] > verdict[19][1][2]:
        demand(not present.answers, "no answer from a later topic")
        return replace(claim, has_ended=True)
    claim = replace(claim, topic=topic, present=present_of(topic)[0])
    if not present.answers:
        return claim
    rows = [answer(text, len(verdict[3])) for text in logged_answers(signed, topic, *present.answers)[2]]
    own = [it for it in rows if records.fits(verdict[26][:1], [it.number]) and it.question == verdict[1].hex()]
    demand(own, "the question's own answer")
    return replace(claim, answers=own[-1:])


def a_list_of_answers(lines: Lines, roster: Roster) -> Claim:
    present, signed = present_lines(lines), signed_state(lines, 9, roster, "answer")
    demand(signed.table and signed.roster.rules >= 14, "a list of answers")
    topic, (after, running, texts), answers = topic_in(signed, *present.topic), signed.table, []
    record, newest = present_of(topic)
    for subject, _, text in (it.partition("\t") for it in texts):
        answers.append(answer(text, len(topic.hypotheses)))
        named = sha256(f"credimus/question/3{topic.name}\n{subject}".encode())[:16].hex()
        demand(not subject or (records.SUBJECT(subject) and answers[-1].question == named), "an answer's subject")
        running = sha256(running, text.encode())
    until = after + len(texts)
    end = (record[6], newest) if until else (0, ZEROS)
    if present.answers:
        before, start, rows = logged_answers(signed, topic, *present.answers)
        rows = rows[: max(0, until - before)]
        end = before + len(rows), functools.reduce(sha256, map(str.encode, rows), start)
    demand(after <= record[6] and (until, running) == end, "all answers")
    return Claim("answers", signed, topic=topic, present=record, answers=answers)


def check_row(text: str, classes: int, is_tracked: bool) -> None:
    demand(text.count("\t") == 6, "a row's columns")
    subject, top, grounds, *rest = text.split("\t")
    items, members, one_in, seconds = map(number, rest)
    demand(records.SUBJECT(subject) and one_in in records.ONE_IN, "a row")
    demand(not is_tracked or grounds in records.REASONS, "a row's reason")
    is_decided = grounds == "-" if is_tracked else number(grounds, 2**32 - 1) >= one_in
    demand(1 <= items <= members <= 256 and seconds * 10**6 in records.UINT, "a row")
    demand(number(top) < classes if is_decided else top == "-", "a row's verdict")


def words_of(text: str, pattern: str) -> list[re.Match[str]]:
    words = [match for word in text.split(" ") if (match := re.fullmatch(f"([0-9]+){pattern}", word))]
    demand(len(words) == text.count(" ") + 1 and ascending_places([number(it[1]) for it in words]), "a roll call")
    return words


def jurors_hash(text: str) -> bytes:
    demand(all(records.NAME(it[2]) for it in words_of(text, "[:!](.+)")), "a juror's name")
    return sha256(text.encode())


def seal_of(case: list[Any]) -> list[bytes]:
    shape = [records.HASH, records.HASH, records.many(range(256))]
    demand(records.fits(case[27:28], [shape]) and ascending_places(case[27][2]), "a seal")
    return case[27][:2]


def check_calls(case: list[Any], rows: int, running: bytes, runs: list[tuple[str, list[str]]]) -> None:
    called = sum(len(texts) for _, texts in runs)
    demand(called == rows or (called < rows and running == ZEROS), "a roll call for each row")
    for jurors, texts in runs:
        demand(texts, "ballots after jurors")
        for text in texts:
            for it in words_of(text, ":(.+):(.+)"):
                demand((it[2] == "-" or number(it[2]) < len(case[3])) and number(it[3]) in records.ODDS, "a ballot")
            running = sha256(running, jurors_hash(jurors), text.encode())
    last = " ".join(f"{place}:{'-' if vote < 0 else vote}:{odds}" for place, vote, odds in case[26][5])
    demand(running == sha256(*seal_of(case), last.encode()), "all roll calls")


def jury_in(signed: Signed, name: str) -> Topic | None:
    if not (lines := Lines((signed.later or [b""])[0])).has("topic"):
        return None
    topic = topic_in(signed, *lines.with_path("topic"))
    demand(lines.at == len(lines.file) and topic.name == name, "the table's jury")
    return topic


def caseload_of(claim: Claim, end: int) -> list[int] | None:
    if claim.has_ended or not (topic := claim.topic or jury_in(claim.signed, claim.belief[22])):
        return None
    since, sealed, *missing = topic.cases or [0, 0]
    return [*missing, sealed - end] if since <= claim.belief[19][1][2] and sealed >= end else None


def check_jurors(claim: Claim) -> None:
    if (lines := Lines((claim.signed.later or [b""])[0])).has("jurors"):
        demand(jurors_hash(lines.take("jurors")) == seal_of(claim.belief)[1] and lines.at == len(lines.file), "jurors")


def boxed_cases(signed: Signed, jury: Topic | None) -> dict[int, group_check.Case]:
    if not jury or not (lines := Lines(b"".join(signed.later[1:2]))).has("boxes"):
        return {}
    count, index = number(lines.take("boxes")), number(lines.take("box-index"))
    proof, leaves = [*map(digest, lines.all("box-proof"))], signed.later[2:]
    demand(lines.at == len(lines.file) and len(leaves) >= max(count, 1), "the lines of boxes")
    demand(readers.walk(leaf(leaves[0]), index, signed.size, proof) == signed.root, "the newest box's proof")
    newest = records.read(leaves[0], 24)
    _, boxes = group_check.walk_back([newest[6] + newest[10], leaf(leaves[0])], leaves[:count])
    demand(all(box[1:3] == [jury.name, jury.cases[0]] for box in boxes), "the jury's own boxes")
    return {case[0]: case for box in boxes for case in group_check.cases_in(box, len(jury.hypotheses))}


def late_ballots(claim: Claim, end: int) -> list[Any]:
    jury = jury_in(claim.signed, claim.belief[22]) if claim.caseload else None
    calls = [(jurors, text) for jurors, texts in claim.signed.calls[1] for text in texts]
    boxed, counts, unsettled = boxed_cases(claim.signed, jury), [], 0
    for at, (jurors, text) in enumerate(calls, end - len(calls) + 1):
        cast = {int(it[1]) for it in words_of(text, ":.+")}
        silent = [it[2] for it in words_of(jurors, "([:!]).+") if int(it[1]) not in cast]
        counts.append(len(cast.union(group_check.ballots_of(boxed[at]) if at in boxed else ())))
        unsettled += at not in boxed and ":" in silent and len(cast) > 2 * len(silent)
    return [counts, unsettled if not jury or jury.may_be_early else 0]


def a_table(claim: Claim, after: int, running: bytes, rows: list[str]) -> Claim:
    case, uint = claim.belief, records.UINT
    ballot = [range(256), range(-1, len(case[3])), records.ODDS]
    shape = [records.POSITIVE, uint, records.HASH, uint, uint, records.many(ballot)]
    demand(case[0] == 12 and records.fits(case[26:27], [shape]), "a docket field")
    (count, decided, before, _, _, ballots), (subject, standing, _) = case[26], case[19]
    demand(decided <= count and [it[0] for it in ballots] == sorted({it[0] for it in ballots}), "a docket field")
    grounds = records.REASONS[case[24]] if case[4] == 6 else case[24]
    last = subject, case[6] if case[5] == 1 else "-", grounds, case[9], case[25], case[20][9], standing[3] // 10**6
    for row in rows:
        check_row(row, len(case[3]), case[4] == 6)
        running = sha256(running, row.encode())
    demand((after + len(rows), running) == (count, sha256(before, "\t".join(map(str, last)).encode())), "all rows")
    if claim.signed.calls:
        check_calls(case, len(rows), *claim.signed.calls)
    claim = replace(claim, kind="table", caseload=caseload_of(claim, count))
    return replace(claim, late=late_ballots(claim, count)) if claim.signed.calls else claim


def checked_row(text: str, check: group_check.Record) -> tuple[str, str]:
    demand(text.count("\t") == 5, "a row's columns")
    subject, case, status, outcome, odds, ballots = text.split("\t")
    demand(records.SUBJECT(subject) and number(case) >= 0 and number(ballots) in records.COUNT, "a row")
    is_decided = number(odds, 2**32 - 1) >= check.one_in
    if status != "checked":
        demand(status == ("decided" if is_decided else "undecided"), "a row's status")
        demand(number(outcome) < len(check.classes) if is_decided else outcome == "-", "a row's verdict")
    return status, outcome


def a_spot_check(lines: Lines, roster: Roster) -> Claim:
    data, index = unbase64(lines.take("belief")), number(lines.take("index"))
    proof, signed = [*map(digest, lines.all("proof"))], signed_state(lines, 6, roster)
    demand(readers.walk(leaf(data), index, signed.size, proof) == signed.root, "the record's proof")
    check = group_check.read(data)
    jury, rows = jury_in(signed, check.topic), [checked_row(text, check) for text in signed.rows]
    demand(jury and jury.checks_ended >= check.number and jury.cases[0] == check.jury, "the jury's history")
    demand(sha256(group_check.row_lines(signed.rows).encode()) == check.summary[0], "the digest")
    demand(
        [it for status, it in rows if status == "checked"] == [*map(group_check.spelt, check.answers)], "the answers"
    )
    decided = sum(status == "decided" for status, _ in rows)
    demand((len(rows), decided) == (check.until - check.after, check.summary[3]), "the counts")
    if signed.boxes:
        group_check.repeat(check, signed.boxes)
    return Claim("spot check", signed, topic=jury)


def author_of(header: bytes, signed: Signed, trusted: Roster, proof: list[bytes]) -> str:
    _, place, seq, *_ = cbor.decode(cbor.decode(header).value[2])
    before = signed.handovers[: seq >> 32]
    roster = functools.reduce(handover, before, trusted.founders or trusted)
    demand(roster.epoch == seq >> 32 and place in roster.members, "the author's epoch")
    readers.read_header(header, roster.members, roster.chain)
    if proof:
        demand(before, "a roster-proof of the founders")
        _, checkpoint, _, _, record, _ = records.read(before[-1], 21)
        demand(readers.walk(leaf(record), checkpoint[1] - 2, signed.size, proof) == signed.root, "the roster-proof")
    elif 0 < roster.epoch <= trusted.epoch and trusted.members.get(place) != roster.members[place]:
        raise NotChecked("the proof of a retired key")
    return str(roster.members[place][0])


def a_report(lines: Lines, roster: Roster) -> Claim:
    item, item_index = unbase64(lines.take("item")), number(lines.take("item-index"))
    item_proof, header = [*map(digest, lines.all("item-proof"))], unbase64(lines.take("header"))
    index, proof = number(lines.take("index")), [*map(digest, lines.all("proof"))]
    roster_proof, signed = [*map(digest, lines.all("roster-proof"))], signed_state(lines, 7, roster)
    leaves = header[:-64] + bytes(64), header
    demand(signed.root in (readers.walk(leaf(one), index, signed.size, proof) for one in leaves), "the header's proof")
    *_, items_root, count, _ = cbor.decode(cbor.decode(header).value[2])
    demand(readers.walk(leaf(item), item_index, count, item_proof) == items_root, "the item's proof")
    tell, end = cbor.take(item, 0)
    demand(tell[0] == 2 and end == len(item), "a tell")
    logs = tell[3] + [0] * (len(tell[3]) == 1) if isinstance(tell[3], list) else [0]
    demand(max(logs) - min(logs) <= 50 * 10**9, "the limit of a report")
    return Claim("report", signed, author=author_of(header, signed, roster, roster_proof))


def certificate(lines: Lines, roster: Roster) -> Claim:
    """Checks all but the entries of a list."""
    version = lines.version("certificate", 9)
    if version == 7:
        return a_report(lines, roster)
    if version == 6:
        return a_spot_check(lines, roster)
    if version == 9 and lines.has("topic"):
        return a_list_of_answers(lines, roster)
    if version != 3 and lines.has("belief"):
        data = unbase64(lines.take("belief"))
        claim = (a_question if version == 1 or lines.has("index") else a_subject)(data, lines, version, roster)
        demand((version >= 4) == records.is_case(claim.belief), "the version of a case")
        demand((version >= 8) == (claim.belief[0] != 18 and claim.belief[4] == 6), "the version of a question")
        if version >= 8:
            demand((version == 9) == (claim.signed.roster.rules >= 14), "the version of the group's rules")
            check_track(claim.belief, version)
        if version in (4, 8, 9) and claim.kind == "question" and not claim.signed.table:
            check_jurors(claim)
        return a_table(claim, *claim.signed.table) if claim.signed.table else claim
    demand(version in (2, 3), "the version of a topic")
    topic_lines = lines.with_path("topic")
    if lines.has("absent"):
        return an_absence(topic_lines, lines, version, roster)
    signed = signed_state(lines, version, roster)
    topic = topic_in(signed, *topic_lines)
    demand(topic.is_list and (topic.witnesses if version == 3 else not topic.has_covers), "a list of this version")
    return Claim("list", signed, topic=topic)


def ascend(subjects: list[str]) -> bool:
    keys = [*map(key_of, subjects)]
    return keys == sorted(set(keys))


def whole_list(claim: Claim, topic: Topic, entries: list[Entry]) -> Claim:
    root = readers.trie_root([(key_of(it.subject), it.text.encode()) for it in entries])
    demand((root, len(entries)) == (topic.root, topic.count), "the whole list")
    return replace(claim, entries={it.subject: it for it in entries})


def verify(file: bytes, roster: Roster) -> Claim:
    claim = certificate(Lines(file), roster)
    if claim.kind != "list" or not claim.topic:
        demand(not claim.signed.entries, "entries only in a list")
        return claim
    entries = [entry(text, claim.topic) for text in claim.signed.entries]
    demand(ascend([it.subject for it in entries]), "ascending keys")
    return whole_list(claim, claim.topic, entries)


def apply(delta: bytes, roster: Roster, copy: Claim | None) -> Claim:
    """Without a copy, to the empty list of height 0."""
    lines, changes = Lines(delta), []
    lines.version("delta", 1)
    since = number(lines.take("since"))
    while lines.has("entry") or lines.has("gone"):
        changes.append(lines.line().partition(" "))
    claim = certificate(lines, copy.signed.roster if copy else roster)
    if claim.kind != "list" or not claim.topic or claim.signed.entries:
        raise Refused("a list without entries")
    old, height, topic = (copy.entries, copy.height, copy.topic) if copy else ({}, 0, claim.topic)
    demand(topic and topic.name == claim.topic.name and since <= height <= claim.height, "a delta that fits")
    new = [entry(text, claim.topic) if word == "entry" else None for word, _, text in changes]
    subjects = [it.subject if it else text for it, (_, _, text) in zip(new, changes, strict=True)]
    demand(len(subjects) <= 65536 and all(map(records.SUBJECT, subjects)) and ascend(subjects), "the changes")
    entries = [it for it in (old | dict(zip(subjects, new, strict=True))).values() if it]
    return whole_list(claim, claim.topic, sorted(entries, key=lambda it: key_of(it.subject)))
