"""Any sequence of pages, repeats and restarts ends in the same evidence as one import of the source's last state.

usage: test_feed_order.py [SEED [ROUNDS]]

A source changes at random while one member follows it. Then another member imports what is left, as one file."""

import contextlib
import copy
import random
import sqlite3
import subprocess
import sys
import time

from cluster import Cluster, dice
from feed_reader import Reader
from feed_servers import Events, Json, Misp, Taxii, indicator, stix, uuid_of

STEPS = 12
RED = "marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"


def moment(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1_600_000_000 + seconds))


class StixSource:
    """Few subjects, sources and ids, so that changes meet."""

    def __init__(self, chance: random.Random, ending: str) -> None:
        self.chance, self.ending, self.clock = chance, ending, 0
        self.server = Taxii()
        self.server.has_cursors = chance.random() < 0.5
        self.versions: list[Json] = []

    def pick(self, kind: str, count: int) -> str:
        return f"{kind}--{uuid_of(f'{self.chance.randrange(count)}{kind}{self.ending}')}"

    def make(self) -> Json:
        chance = self.chance
        kind = chance.choice(["indicator", "indicator", "sighting", "sighting", "sighting", "opinion"])
        if kind == "indicator":
            thing = indicator(f"h{chance.randrange(3)}{self.ending}", id=self.pick(kind, 4))
            odd = [{"valid_until": moment(0)}, {"indicator_types": ["benign"]}, {"labels": ["benign", "malicious"]}]
        elif kind == "sighting":
            thing = stix(kind, "", id=self.pick(kind, 8), sighting_of_ref=self.pick("indicator", 4))
            thing |= {"count": chance.randrange(4), "first_seen": moment(chance.randrange(5))}
            odd = [{"summary": True}, {"summary": True}, {"x_opencti_negative": True}]
        else:
            refs = [self.pick(chance.choice(["indicator"] * 3 + ["malware"]), 4) for _ in range(chance.randint(1, 3))]
            thing = stix(kind, "", id=self.pick(kind, 2), object_refs=refs, opinion="agree")
            odd = [{"opinion": "disagree"}]
        odd += [{"revoked": True}, {"revoked": True, "valid_until": moment(0)}, {"object_marking_refs": [RED]}]
        self.clock += 1
        thing |= {"modified": moment(self.clock), "confidence": chance.choice([100, 60])}
        return (
            thing | {"created_by_ref": self.pick("identity", 2)} | (chance.choice(odd) if chance.random() < 0.4 else {})
        )

    def change(self, deletes: bool) -> None:
        if deletes and self.server.rows and self.chance.random() < 0.15:
            self.server.delete(self.chance.choice(self.server.rows)["object"])
        else:
            self.versions.append(self.make())
            self.server.add(self.versions[-1])

    def state(self) -> object:
        return [row["object"] for row in self.server.rows]


class MispSource:
    def __init__(self, chance: random.Random, ending: str, server: Misp) -> None:
        self.chance, self.ending, self.server = chance, ending, server
        self.clock = int(time.time()) - 250
        self.versions: list[Json] = []

    def change(self, deletes: bool) -> None:
        chance, rows = self.chance, self.server.rows
        self.clock += 1
        value = f"h{chance.randrange(3)}{self.ending}"
        what = chance.choice(
            ["add", "sight", "sight", "sight", "to_ids", "deleted", "value"] + deletes * ["drop", "unsight"]
        )
        if not rows or (what == "add" and len(rows) < 6):
            event = chance.choice(rows)["Event"] if rows and chance.random() < 0.5 else None
            row = self.server.add(value, uuid=uuid_of(f"{self.clock}{self.ending}"))
            row["Event"] = event or row["Event"]
        else:
            row = chance.choice(rows)
        if what == "sight":
            seen = self.server.sight(row, chance.choice("0001"))
            seen |= {
                "uuid": uuid_of(f"seen {self.clock}{self.ending}"),
                "date_sighting": str(self.clock - chance.randrange(9)),
            }
        elif what in ("to_ids", "deleted"):
            row[what] = not row[what]
        elif what == "value":
            row["value"] = value
        elif what == "drop":
            rows.remove(row)
        elif what == "unsight":
            row["Sighting"] = row["Sighting"][1:]
        row["timestamp"] = row["Event"]["publish_timestamp"] = str(self.clock)
        self.versions.append({"Attribute": copy.deepcopy(row)})

    def state(self) -> object:
        if isinstance(self.server, Events):
            return [{"Event": event} for event in self.server.events().values()]
        return {"response": {"Attribute": self.server.rows}}


Source = StixSource | MispSource


def change_past(reader: Reader, sql: str) -> None:
    with contextlib.closing(sqlite3.connect(f"{reader.member.directory}/imports.db")) as past:
        past.executescript(sql)


def poll(reader: Reader, source: Source, chance: random.Random) -> None:
    """One run, which may stop after a page, meet a failing server, or die between sending and saving."""
    mishap = chance.choice(["none", "none", "pages", "server", "death", "rescan"])
    options = ["--page-size", str(chance.randint(1, 4)), "--retries", "0"]
    options += {"pages": ["--max-pages", "1"], "rescan": ["--rescan", "0"]}.get(mishap, [])
    if mishap == "server":
        source.server.faults = [None] * chance.randrange(3) + [lambda request: request.send(b"", 503)]
    if mishap == "death":
        change_past(reader, "CREATE TRIGGER death BEFORE DELETE ON unsettled BEGIN SELECT RAISE(FAIL, 'death'); END")
    done = subprocess.run(
        [reader.cluster.binary, *reader.command, *source.server.options, *options], capture_output=True
    )
    assert done.returncode == 0 or (done.returncode == 1 and mishap not in ("none", "rescan")), (mishap, done)
    source.server.faults = []
    change_past(reader, "DROP TRIGGER IF EXISTS death")


def follow(reader: Reader, source: Source, chance: random.Random, deletes: bool) -> None:
    """Only what a server deletes without a word needs a rescan."""
    reader.run(*source.server.options)
    for _ in range(STEPS):
        for _ in range(chance.randint(1, 6)):
            source.change(deletes)
        poll(reader, source, chance)
    reader.run(*source.server.options)
    if deletes:
        reader.run(*source.server.options, "--rescan", "0")


def shuffle(reader: Reader, source: Source, chance: random.Random) -> None:
    """Every version that there ever was, some twice, in files of any order."""
    for _ in range(3 * STEPS):
        source.change(False)
    versions = source.versions + chance.sample(source.versions, STEPS)
    chance.shuffle(versions)
    while versions:
        count = chance.randint(1, 6)
        load(reader, versions[:count])
        del versions[:count]


def load(reader: Reader, content: object) -> None:
    """A file may be refused for holding nothing that counts, so each has something."""
    is_stix = isinstance(content, list) and all("type" in thing for thing in content)
    filler = {"Attribute": {"uuid": uuid_of("filler"), "type": "domain", "value": "filler.test", "to_ids": True}}
    if is_stix:
        reader.load([*content, indicator("filler.test")], "--skip-unknown", "--format", "stix")
    else:
        reader.load([content, filler], "--skip-unknown", "--format", "misp")


def main() -> None:
    seeds = dice()
    compared = 0
    with Cluster(4) as cluster:
        follower, witness = Reader(cluster), Reader(cluster, 1)
        for number in range(8 * (int(sys.argv[2]) if sys.argv[2:] else 1)):
            chance, ending, kind = random.Random(seeds.random()), f".round{number}.example", number % 8
            server = Events() if kind in (5, 6) else Misp() if kind >= 3 else None
            source = MispSource(chance, ending, server) if server else StixSource(chance, ending)
            if kind in (2, 7):
                shuffle(follower, source, chance)
            else:
                follow(follower, source, chance, deletes=kind in (1, 4, 6))
            load(witness, source.state())
            cluster.settle()
            expected = witness.held(ending)
            assert follower.held(ending) == expected, (number, source.state(), follower.held(ending), expected)
            compared += sum(map(len, expected.values()))
            source.server.shutdown()
    assert compared > 0
    print(f"{compared} reports are the same")


if __name__ == "__main__":
    main()
