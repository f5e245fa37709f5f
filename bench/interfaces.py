"""Times each step of an asked question, and of a topic with a track record, through the command, HTTP, C and Python.

Each interface gets a new group of four, and works as the manual says: first on one item at a time, and then on many. A
step is timed at m0, whose report is the one that decides or seals. Reports wait until they are final, and asks and
answers until they are committed. Files, request bodies and C's arrays are made before the clock runs. HTTP can't
verify, so it leaves that to the Python module. Each asked question has a certificate of its own, so a sample of the
many is timed and scaled up, and the cell has a star. Cells are the median (least .. most). The members' CPU includes
background work from the step before.

It needs the installed module: python3 bench/interfaces.py build
"""

import argparse
import collections
import contextlib
import csv
import ctypes
import gc
import json
import pathlib
import random
import statistics
import struct
import subprocess
import time
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple, TypeVar

from groups import Cluster, cpu_seconds
from jury import commands_cpu_seconds, cpu_seconds_at_rest

import credimus

HYPOTHESES = ("worn", "sound")
TOPIC = "pumps"
HISTORY = 1000  # answered questions, after which there are verdicts
REQUEST_ROWS = 10_000  # the most answers that a request takes
WORDS = (
    "pump bearing north gate line Kühler valve 7 intake shaft night-shift Überdruck seal #12 depot 水泵 (spare) east "
    "compressor rotor, hall B sensor's outlet 0915 station"
).split()
STEPS = {
    "ask": "question: ask",
    "tell": "question: report",
    "verdict": "question: verified verdict",
    "report": "topic: report",
    "results": "topic: verified verdicts",
    "answer": "topic: answer",
}
SAMPLED = "verdict"  # It takes a call for each item, in every interface.

Found = TypeVar("Found")


class Item(NamedTuple):
    """Serves as an asked question, and as a subject of the topic."""

    title: str
    subject: str
    truth: str
    llrs: tuple[float, ...]  # each member's on the question, which they all decide
    logliks: tuple[tuple[float, float], ...]  # each member's in the topic, from noisy sensors


class Cost(NamedTuple):
    """In seconds."""

    clock: float
    client_cpu: float
    members_cpu: float


def make_items(chance: random.Random, count: int) -> list[Item]:
    def text(most_words: int) -> str:
        words = chance.choices(WORDS, k=chance.randint(1, most_words))
        return " ".join([*words, f"{chance.getrandbits(56):x}"])

    def item() -> Item:
        sign = chance.choice((1, -1))
        shared = chance.gauss(2 * sign, 1)
        llrs = tuple(round(sign * chance.uniform(5, 20), 6) for _ in range(4))
        ratios = (round(3 * chance.gauss(shared, 1), 6) for _ in range(4))
        logliks = tuple((min(it, 0.0), min(-it, 0.0)) for it in ratios)
        return Item(f"Is {text(12)} worn?", text(4), HYPOTHESES[sign < 0], llrs, logliks)

    return [item() for _ in range(count)]


class Http:
    """A step prepares its input, and returns the work to be timed, which gives the ids or a count.

    Only `verdict` works at once. It fails unless the question has a verified verdict. The other interfaces are alike.
    """

    def __init__(self, cluster: Cluster, place: int = 0) -> None:
        self.cluster, self.place, self.member = cluster, place, cluster.members[place]
        self.link, self.trust = self.member.connection(), credimus.Trust(cluster.genesis)

    def close(self) -> None:
        self.link.close()

    def get(self, path: str, **headers: str) -> Any:  # noqa: ANN401
        return self.member.request("GET", path, connection=self.link, headers=headers)

    def posting(self, path: str, rows: list[dict[str, Any]], field: str = "") -> Callable[[], list[dict[str, Any]]]:
        parts = (rows[at : at + REQUEST_ROWS] for at in range(0, len(rows), REQUEST_ROWS))
        bodies = [json.dumps({field: part} if field else part, ensure_ascii=False).encode() for part in parts]
        self.link.close()  # The member may have closed an idle one.
        self.link.connect()
        return lambda: [self.member.post(path, body, connection=self.link) for body in bodies]

    def counting(self, path: str, rows: list[dict[str, Any]], field: str = "") -> Callable[[], int]:
        post = self.posting(path, rows, field)
        return lambda: sum(reply["accepted"] for reply in post())

    def ask(self, items: list[Item]) -> Callable[[], list[str]]:
        rows = [{"title": it.title, "subject": it.subject, "hypotheses": HYPOTHESES, "one_in": 99} for it in items]
        post = self.posting("/v1/questions?ack=committed", rows)
        return lambda: [asked["question"] for reply in post() for asked in reply["questions"]]

    def tell(self, items: list[Item], ids: list[str]) -> Callable[[], int]:
        pairs = zip(items, ids, strict=True)
        rows = [{"question": id, "observation": "hum", "llr": it.llrs[self.place]} for it, id in pairs]
        return self.counting("/v1/evidence?ack=final", rows)

    def verdict(self, question: str) -> None:
        self.get(f"/v1/questions/{question}", **{"Credimus-Wait": "20000"})
        credimus.verify(self.get(f"/v1/certificates/{question}"), self.trust, question=question)

    def report(self, items: list[Item]) -> Callable[[], int]:
        logliks = (dict(zip(HYPOTHESES, it.logliks[self.place], strict=True)) for it in items)
        rows = [{"topic": TOPIC, "subject": it.subject, "loglik": row} for it, row in zip(items, logliks, strict=True)]
        return self.counting("/v1/evidence?ack=final&atomic=false", rows)

    def results(self, items: list[Item], after: int) -> Callable[[], int]:
        path = f"/v1/topics/{TOPIC}/table?after={after}"
        return lambda: len(credimus.verify_table(self.get(path), self.trust, topic=TOPIC, after=after, checker="m0"))

    def answer(self, items: list[Item]) -> Callable[[], int]:
        rows = [{"subject": it.subject, "truth": it.truth} for it in items]
        return self.counting(f"/v1/topics/{TOPIC}/answers?ack=committed", rows, "answers")


class Command:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.home = cluster, cluster.members[0].directory
        self.certificate, self.trust = f"{cluster.directory}/saved.cert", ("--genesis", cluster.genesis)

    def close(self) -> None:
        pass

    def table(self, header: Iterable[str], rows: Iterable[Iterable[object]]) -> str:
        with open(f"{self.cluster.directory}/rows.csv", "w", newline="", encoding="utf-8") as file:
            csv.writer(file).writerows([header, *rows])
        return file.name

    def counting(self, verb: str, *words: str) -> Callable[[], int]:
        return lambda: json.loads(self.cluster.run(verb, self.home, *words, "--json"))["accepted"]

    def ask(self, items: list[Item]) -> Callable[[], list[str]]:
        words = ("ask", self.home, "--hypotheses", ",".join(HYPOTHESES), "--one-in", "99")
        if len(items) == 1:
            return lambda: self.cluster.run(*words, "--title", items[0].title, "--about", items[0].subject).split()
        file = pathlib.Path(self.cluster.directory, "titles.txt")
        file.write_text("".join(f"{it.title}\t{it.subject}\n" for it in items), encoding="utf-8")
        return lambda: self.cluster.run(*words, "--from", str(file)).split()

    def tell(self, items: list[Item], ids: list[str]) -> Callable[[], int]:
        if len(items) == 1:
            return self.counting("tell", ids[0], "--observation", "hum", f"--llr={items[0].llrs[0]}", "--ack", "final")
        rows = ((id, "hum", it.llrs[0]) for it, id in zip(items, ids, strict=True))
        return self.counting("import", self.table(("question", "observation", "llr"), rows), "--ack", "final")

    def verdict(self, question: str) -> None:
        self.cluster.run("certificate", self.home, question, "-o", self.certificate)
        self.cluster.run("verify", self.certificate, *self.trust, "--question", question)

    def report(self, items: list[Item]) -> Callable[[], int]:
        words = ("--topic", TOPIC, "--ack", "final")
        if len(items) == 1:
            loglik = ",".join(f"{name}={it:f}" for name, it in zip(HYPOTHESES, items[0].logliks[0], strict=True))
            return self.counting("tell", items[0].subject, "--loglik", loglik, *words)
        header = ("subject", *(f"loglik_{name}" for name in HYPOTHESES))
        return self.counting("import", self.table(header, ((it.subject, *it.logliks[0]) for it in items)), *words)

    def results(self, items: list[Item], after: int) -> Callable[[], int]:
        def gate() -> int:
            words = [self.cluster.binary, "gate", self.home, items[0].subject, "--topic", TOPIC, *self.trust, "--any"]
            words += ["--checker", "m0"]
            return subprocess.run(words, capture_output=True, check=False).returncode in (0, 3)  # 3: undecided

        def table() -> int:
            where = ("--topic", TOPIC, "--after", str(after))
            self.cluster.run("certificate", self.home, *where, "-o", self.certificate)
            wanted = "--checker", "m0", "--format", "csv"
            return self.cluster.run("verify", self.certificate, *self.trust, *where, *wanted).count("\n") - 1

        return gate if len(items) == 1 else table

    def answer(self, items: list[Item]) -> Callable[[], int]:
        if len(items) == 1:
            return self.counting("answer", items[0].subject, items[0].truth, "--topic", TOPIC)
        file = self.table(("subject", "truth"), ((it.subject, it.truth) for it in items))
        return self.counting("answer", "--from", file, "--topic", TOPIC)


class C:
    """libcredimus-client through ctypes, which adds microseconds to a call."""

    # As in <credimus/client.h>.
    OPTIONS, QUESTION, READING = struct.Struct("N5PIQP"), struct.Struct("N4PQ4I"), struct.Struct("N4PQI0Q")
    BATCH, FOLLOWING, RESULT = struct.Struct("N2PNP9N"), struct.Struct("NP32sI3P"), struct.Struct("NQ4I32s401s129s0Q")
    COMMITTED, FINAL, ID_BYTES, PATIENCE_MS = 0, 2, 16, 60_000

    def __init__(self, cluster: Cluster) -> None:
        path = pathlib.Path(cluster.binary).parent / "src/engine/application/session/libcredimus-client.so"
        self.library, self.client = ctypes.CDLL(str(path)), ctypes.c_void_p()
        self.library.credimus_client_error.restype = ctypes.c_char_p
        self.kept: list[ctypes.Array[ctypes.c_char]] = []
        home = self.keep(cluster.members[0].directory.encode())
        options = self.OPTIONS.pack(self.OPTIONS.size, home, 0, 0, 0, 0, self.PATIENCE_MS, 0, self.keep(b"m0"))
        assert self.library.credimus_client_open(options, ctypes.byref(self.client)) == 0
        self.topic, self.hypotheses = self.keep(TOPIC.encode()), self.texts(HYPOTHESES)

    def close(self) -> None:
        self.library.credimus_client_close(self.client)

    def keep(self, data: bytes) -> int:
        self.kept.append(ctypes.create_string_buffer(data))
        return ctypes.addressof(self.kept[-1])

    def texts(self, texts: Iterable[str]) -> int:
        return self.keep(b"".join(struct.pack("P", self.keep(text.encode())) for text in texts))

    def call(self, name: str, *arguments: object) -> None:
        code = getattr(self.library, f"credimus_client_{name}")(self.client, *arguments)
        assert code == 0, self.library.credimus_client_error(self.client, None, None)

    def counting(self, name: str, items: list[Item], *arguments: object) -> Callable[[], int]:
        fields = self.topic, self.texts(it.subject for it in items), len(items), *[0] * 10
        batch = ctypes.create_string_buffer(self.BATCH.pack(self.BATCH.size, *fields))
        return lambda: self.call(name, batch, *arguments) or self.BATCH.unpack_from(batch)[6]

    def ask(self, items: list[Item]) -> Callable[[], list[str]]:
        texts = ((self.keep(it.title.encode()), self.keep(it.subject.encode())) for it in items)
        asks = b"".join(self.QUESTION.pack(self.QUESTION.size, *it, self.hypotheses, 0, 0, 2, 99, 0, 0) for it in texts)
        ids = ctypes.create_string_buffer(self.ID_BYTES * len(items))
        call = ("ask", asks, ids) if len(items) == 1 else ("ask_many", asks, ctypes.c_size_t(len(items)), ids)
        return lambda: self.call(*call) or ids.raw.hex(" ", self.ID_BYTES).split()

    def tell(self, items: list[Item], ids: list[str]) -> Callable[[], int]:
        name, quanta = self.keep(b"hum"), (struct.pack("q", round(it.llrs[0] * 1e9)) for it in items)
        rows = ((self.keep(bytes.fromhex(id)), name, self.keep(it)) for id, it in zip(ids, quanta, strict=True))
        readings = b"".join(self.READING.pack(self.READING.size, *it, 0, 0, 1) for it in rows)
        return lambda: self.call("tell", readings, ctypes.c_size_t(len(items)), self.FINAL) or len(items)

    def verdict(self, question: str) -> None:
        self.call("wait", bytes.fromhex(question), None, self.PATIENCE_MS, None, None, None)

    def report(self, items: list[Item]) -> Callable[[], int]:
        loglik = b"".join(struct.pack("2d", *it.logliks[0]) for it in items)
        return self.counting("report", items, ctypes.c_void_p(self.hypotheses), 2, loglik, self.FINAL)

    def results(self, items: list[Item], after: int) -> Callable[[], int]:
        fields = self.FOLLOWING.pack(self.FOLLOWING.size, self.topic, str(after).encode(), 0, 0, 0, 0)
        following, room = ctypes.create_string_buffer(fields), ctypes.c_size_t(min(len(items), REQUEST_ROWS))
        results = ctypes.create_string_buffer(struct.pack("N", self.RESULT.size), room.value * self.RESULT.size)

        def follow() -> int:
            count, got = 0, ctypes.c_size_t()
            while count < len(items):
                self.call("follow", following, self.PATIENCE_MS, results, room, ctypes.byref(got))
                count += got.value
            return count

        return follow

    def answer(self, items: list[Item]) -> Callable[[], int]:
        return self.counting("answer", items, ctypes.c_void_p(self.texts(it.truth for it in items)), 0, self.COMMITTED)


class Python:
    def __init__(self, cluster: Cluster) -> None:
        self.member, self.trust = credimus.Member(cluster.members[0].directory), credimus.Trust(cluster.genesis)

    def close(self) -> None:
        self.member.__exit__()

    def ask(self, items: list[Item]) -> Callable[[], list[str]]:
        titles, subjects = [it.title for it in items], [it.subject for it in items]
        if len(items) == 1:
            return lambda: [self.member.ask(titles[0], HYPOTHESES, subject=subjects[0], one_in=99)]
        return lambda: self.member.ask_many(titles, HYPOTHESES, subjects=subjects, one_in=99)

    def tell(self, items: list[Item], ids: list[str]) -> Callable[[], int]:
        if len(items) == 1:
            return lambda: self.member.tell(ids[0], "hum", llr=items[0].llrs[0], ack="final").accepted
        evidence = (credimus.Evidence(id, "hum", llr=it.llrs[0]) for it, id in zip(items, ids, strict=True))
        return lambda: self.member.tell_many(evidence, ack="final").accepted

    def verdict(self, question: str) -> None:
        credimus.verify(self.member.certificate(question), self.trust, question=question)

    def report(self, items: list[Item]) -> Callable[[], int]:
        subjects, rows = [it.subject for it in items], [it.logliks[0] for it in items]
        return lambda: self.member.tell_questions(TOPIC, subjects, rows, hypotheses=HYPOTHESES, ack="final").accepted

    def results(self, items: list[Item], after: int) -> Callable[[], int]:
        return lambda: sum(1 for _ in self.member.results(TOPIC, self.trust, after, checker="m0"))

    def answer(self, items: list[Item]) -> Callable[[], int]:
        truths = {it.subject: it.truth for it in items}
        return lambda: self.member.answer(TOPIC, truths).accepted


INTERFACES = {"command": Command, "HTTP": Http, "C": C, "Python": Python}


class Trial:
    """One interface in one group. The other members go through HTTP, untimed."""

    def __init__(self, cluster: Cluster, way: Command | Http | C | Python, history: list[Item], sample: int) -> None:
        self.cluster, self.way, self.sample, self.sealed = cluster, way, sample, len(history)
        self.pids = [member.process.pid for member in cluster.members]
        self.peers = [Http(cluster, place) for place in range(4)]
        self.costs: dict[tuple[str, int], list[Cost]] = collections.defaultdict(list)  # by step and items
        terms = ("--kind", "question", "--hypotheses", ",".join(HYPOTHESES), "--checker", "m0")
        for member in cluster.members[:3]:
            cluster.run("topic", "propose", member.directory, TOPIC, *terms, "--waiting-max", "1000000")
        cluster.settle()
        for peer in reversed(self.peers):
            peer.report(history)()
        self.peers[0].answer(history)()

    def time(self, step: str, count: int, work: Callable[[], Found]) -> Found:
        scale = max(1, count / self.sample) if step == SAMPLED else 1
        members, client, began = cpu_seconds(self.pids), client_cpu(), time.perf_counter()
        found = work()
        cost = time.perf_counter() - began, client_cpu() - client, cpu_seconds(self.pids) - members
        self.costs[step, count].append(Cost(*(scale * it for it in cost)))
        return found

    def questions(self, portions: list[list[Item]]) -> None:
        asked = [self.time("ask", len(items), self.way.ask(items)) for items in portions]
        self.cluster.settle()
        for peer in self.peers[1:3]:
            peer.tell([it for items in portions for it in items], [id for ids in asked for id in ids])()
        self.cluster.settle()
        for items, ids in zip(portions, asked, strict=True):
            assert self.time("tell", len(items), self.way.tell(items, ids)) == len(items)
            if len(ids) > self.sample:
                cpu_seconds_at_rest(self.pids)  # Their background work must not be scaled up with the sample.
            sample = ids[:: max(1, len(ids) // self.sample)][: self.sample]
            self.time("verdict", len(items), lambda some=sample: list(map(self.way.verdict, some)))

    def topic(self, portions: list[list[Item]]) -> None:
        for peer in self.peers[1:]:
            peer.report([it for items in portions for it in items])()
        self.cluster.settle()
        for items in portions:
            assert self.time("report", len(items), self.way.report(items)) == len(items)
            assert self.time("results", len(items), self.way.results(items, self.sealed)) == len(items)
            shuffled = random.Random(self.sealed).sample(items, len(items))  # The truth comes in an order of its own.
            assert self.time("answer", len(items), self.way.answer(shuffled)) == len(items)
            self.sealed += len(items)


def client_cpu() -> float:
    """Of this process, and of the commands that it has run."""
    return time.process_time() + commands_cpu_seconds()


def spell(figure: float) -> str:
    return f"{figure:,.0f}" if figure >= 100 else f"{figure:.1f}" if figure >= 10 else f"{figure:.2f}"


def spell_clock(costs: list[Cost], unit: float) -> str:
    clocks = [unit * it.clock for it in costs]
    spread = f" ({spell(min(clocks))} .. {spell(max(clocks))})" if len(clocks) > 1 else ""
    return spell(statistics.median(clocks)) + spread


def spell_cpu(costs: list[Cost], unit: float) -> str:
    _, client, members = (unit * statistics.median(it) for it in zip(*costs, strict=True))
    return f"{spell(client)} + {spell(members)}"


def print_tables(seen: dict[str, dict[tuple[str, int], list[Cost]]], many: int) -> None:
    for what, spell_cell in ("by the clock", spell_clock), ("of CPU, in the client + the four members", spell_cpu):
        for count, unit, title in (1, 1000, "one item, ms"), (many, 1, f"{many:,} items, s"):
            print(f"\n| {title} {what} |", " | ".join(seen), "|\n|---" + "|---" * len(seen) + "|")
            for step, name in STEPS.items():
                star = " *" if count > 1 and step == SAMPLED else ""
                cells = (spell_cell(it[step, count], unit) + star for it in seen.values())
                print(f"| {name} |", " | ".join(cells), "|")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help="the folder with credimus and libcredimus-client")
    parser.add_argument("--singles", type=int, default=31, help="how often one item is timed in a round")
    parser.add_argument("--many", type=int, default=100_000)
    parser.add_argument("--sample", type=int, default=100, help="of the many questions, whose verdicts are fetched")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", nargs="+", choices=INTERFACES, default=list(INTERFACES))
    options = parser.parse_args()
    if min(options.singles, options.many - 1, options.sample, options.rounds) < 1:
        parser.error("--many must be at least 2, and the other sizes at least 1")
    chance = random.Random(options.seed)
    seen: dict[str, dict[tuple[str, int], list[Cost]]] = {name: collections.defaultdict(list) for name in options.only}
    for _ in range(options.rounds):
        history, singles, many = (make_items(chance, it) for it in (HISTORY, options.singles, options.many))
        gc.freeze()  # Otherwise each collection during a step would walk through these.
        for name in options.only:
            with (
                Cluster(4, str(options.build.resolve() / "credimus")) as cluster,
                contextlib.closing(INTERFACES[name](cluster)) as way,
            ):
                trial = Trial(cluster, way, history, options.sample)
                for portions in [[it] for it in singles], [many]:
                    trial.topic(portions)
                    trial.questions(portions)
            for key, costs in trial.costs.items():
                seen[name][key] += costs
    print_tables(seen, options.many)


if __name__ == "__main__":
    main()
