"""libcredimus-client with real members, and with servers that only pretend.

usage: test_client.py CLIENT_DRIVER PART [SEED]
"""

import collections
import contextlib
import http.server
import itertools
import json
import os
import re
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
import small
from cluster import WATCHDOG_S, Cluster, Member, Refused, dice
from driven import (
    ARGUMENT,
    CANCELLED,
    COMMITTED,
    FINAL,
    LOCAL,
    MEMORY,
    NAT,
    PATIENT_MS,
    PRUNED,
    REFUSED,
    TIMEOUT,
    UNDECIDED,
    UNEXPECTED,
    UNREACHABLE,
    UNTRUSTED,
    Driven,
    driven,
)
from pruned import prune

DRIVER = os.path.abspath(sys.argv[1])
PUMP = {"title": 'Is "pump" 3\\4 wörn?', "subject": "pump 3", "hypotheses": "worn,sound"}
NO_QUESTION = "5a" * 16
BRIEF_MS = 300  # for calls that can't succeed


def remote(cluster: Cluster, member: Member, role: str = "write") -> dict[str, object]:
    token = Path(cluster.directory, f"m{member.number}-{role}")
    if not token.exists():
        cluster.run("token", "add", member.directory, role, "--role", role, "-o", str(token))
    options: dict[str, object] = {"token_file": token, "genesis_file": cluster.genesis}
    if "tls" in member.config:
        options["ca_file"] = Path(member.directory, "tls-ca.crt")
    return options | {"url": f"{'https' if 'tls' in member.config else 'http'}://{member.config['api']}"}


def decide(cluster: Cluster, client: Driven, **question: object) -> str:
    """The second member lies. The client is left with the last."""
    for member, nats in zip(cluster.members[:4], [6, -50, 7, 8], strict=True):
        asked = client.open(directory=member.directory).must("ask", **PUMP | question, waits_for_all=1)
        client.must("tell", id=asked, name="heat", count=1, loglik=nats * NAT, ack=FINAL)
    return asked


def items(member: Member, question: str) -> int:
    return int(member.show(question)["items"])


def check_asking(cluster: Cluster, client: Driven) -> None:
    first = cluster.members[0]
    for given, same in [
        ({}, {"one_in": 99}),
        ({"one_in": 20, "is_independent": 1}, {"one_in": 20, "independent": True}),
        (
            {"prior": f"0,{-NAT}", "deadline_us": 90_500_000},
            {"one_in": 99, "prior_quanta": [0, -NAT], "deadline": 90.5},
        ),
        ({"waits_for_all": 1}, {"one_in": 99, "wait_for_all": True}),
    ]:
        asked = client.must("ask", **PUMP | given | {"subject": "terms"})
        answer = first.post("/v1/questions", PUMP | same | {"subject": "terms", "hypotheses": ["worn", "sound"]})
        assert (answer["question"], answer["exists"]) == (asked, True), given
    warned = client.call("ask", **PUMP | {"subject": "terms"}, one_in=7)
    assert (warned.code, warned.name) == (0, "OK") and "same title" in warned.sentence, warned


def check_asking_many(cluster: Cluster, client: Driven) -> None:
    """The large ones fill a request before their count does."""
    large = {"title": '"' * 512, "hypotheses": ",".join(f"{i:02}" + "\\" * 100 for i in range(64))}
    for question, count in (PUMP | {"subject": "row "}, 2001), (large | {"subject": "large "}, 200):
        before = cluster.members[0].status()["questions"]
        ends = client.must("ask", **question, count=count)
        assert ends == client.must("ask", **question, count=count)
        alone = (client.must("ask", **question | {"subject": f"{question['subject']}{i}"}) for i in (0, count - 1))
        assert ends == "".join(alone) and cluster.members[0].status()["questions"] == before + count
    assert "same title" in client.call("ask", **PUMP | {"subject": "row "}, count=1001, one_in=7).sentence


def check_telling(cluster: Cluster, client: Driven) -> None:
    first = cluster.members[0]
    asked = client.must("ask", title="Many", hypotheses="a,b,c")
    many = {"id": asked, "name": "n", "count": 20000, "loglik": "0,1,2"}
    for ack in LOCAL, COMMITTED, FINAL:
        client.must("tell", **many, ack=ack)
    assert items(first, asked) == 20000
    changed = client.fails(REFUSED, "DUPLICATE_OBSERVATION", "tell", **many | {"loglik": "2,1,0", "first": 19999})
    assert changed.item == 0
    assert client.fails(REFUSED, "WRONG_HYPOTHESES", "tell", **many | {"name": "w", "loglik": 1}).item == 0
    # The first request is taken, and nothing of the second.
    stray = client.fails(REFUSED, "UNKNOWN_QUESTION", "tell", **many | {"name": "s"}, odd=17000, other=NO_QUESTION)
    assert stray.item == 17000 and items(first, asked) == 20000 + 16384, stray
    for _ in range(2):
        client.must("retract", id=asked, observation="n7", ack=FINAL)
    assert items(first, asked) == 20000 + 16384 - 1
    client.fails(REFUSED, "retracted", "tell", **many | {"first": 7, "count": 1})
    client.fails(REFUSED, "UNKNOWN_OBSERVATION", "retract", id=asked, observation="never")
    # A proof shows what was sent and logged, so it holds for the retracted report too.
    assert client.must("prove", id=asked, author=0, observation="n7") == "m0 0 0 0"
    odd = "a&b=c %41/ü#"
    client.must("tell", id=asked, name=odd, count=1, loglik="5,0,0", content="data", observed_us=17)
    assert client.must("prove", id=asked, author=0, observation=f"{odd}0") == "m0 5 17 1"
    client.fails(REFUSED, "UNKNOWN_OBSERVATION", "prove", id=asked, author=1, observation="n7")


def check_waiting(cluster: Cluster, client: Driven) -> None:
    file = Path(cluster.directory, "saved")
    open_one = client.must("ask", title="Open", hypotheses="a,b")
    client.must("tell", id=open_one, name="n", count=1, loglik=40 * NAT, ack=FINAL)
    client.fails(TIMEOUT, "OPEN: the question is still open: 1 of 4 members has reported", "wait", id=open_one, ms=0)
    client.fails(TIMEOUT, "", "wait", id=open_one, ms=BRIEF_MS)
    client.fails(REFUSED, "UNKNOWN_QUESTION", "wait", id=NO_QUESTION, ms=0)
    closed = cluster.members[0].ask(title="Closed", hypotheses=["a", "b"])
    client.must("tell", id=closed, name="n", count=1, loglik=40 * NAT)
    cluster.members[0].post("/v1/close", {"question": closed})
    client.fails(UNDECIDED, "without a verdict", "wait", id=closed, ms=PATIENT_MS)
    client.fails(UNDECIDED, "without a verdict", "wait", id=closed, ms=PATIENT_MS, expect="a", one_in=99)

    weak = decide(cluster, client, subject="pump 9", one_in=20)
    client.fails(UNEXPECTED, "WEAK_PROMISE: the verdict is valid, but", "wait", id=weak, ms=PATIENT_MS)
    assert client.must("wait", id=weak, one_in=20) == "worn"
    assert client.open(directory=cluster.members[3].directory, waivers=1).must("wait", id=weak) == "worn"  # VALID_ONLY
    client.open(directory=cluster.members[3].directory, is_old=1)  # a program with the header of 0.9.0
    client.fails(UNEXPECTED, "WEAK_PROMISE", "wait", id=weak, ms=PATIENT_MS)

    asked = decide(cluster, client)
    assert client.must("wait", id=asked, ms=0, expect="worn", subject="pump 3", one_in=99, save=file) == "worn"
    assert "decided: worn" in cluster.run("verify", str(file), "--genesis", cluster.genesis, "--one-in", "99")
    for demand in {"expect": "sound"}, {"subject": "pump 4"}, {"one_in": 100}:
        client.fails(UNEXPECTED, "valid, but", "wait", id=asked, ms=PATIENT_MS, **demand)
    assert client.must("ask", **PUMP, waits_for_all=1) == asked
    client.must("tell", id=asked, name="heat", count=1, loglik=8 * NAT)
    client.fails(REFUSED, "QUESTION_CLOSED", "tell", id=asked, name="late", count=1, loglik=NAT)
    assert client.must("prove", id=asked, author=1, observation="heat0", save=file) == f"m1 {-50 * NAT} 0 0"
    cluster.run("verify", str(file), "--genesis", cluster.genesis, "--report")
    client.must("get", path="/v1/status", save=file)
    assert json.loads(file.read_text())["member"] == 3
    client.fails(REFUSED, "NOT_FOUND", "get", path="/v1/nothing")

    # Each allocation fails once, and the client goes on.
    for verb, arguments in [
        (
            "open",
            {"directory": cluster.members[3].directory, "genesis_file": cluster.genesis, "timeout_ms": PATIENT_MS},
        ),
        ("wait", {"id": asked}),
        ("ask", PUMP),
        ("tell", {"id": asked, "name": "heat", "count": 1, "loglik": 8 * NAT}),
        ("prove", {"id": asked, "author": 1, "observation": "heat0"}),
        ("get", {"path": "/v1/status"}),
    ]:
        codes = (client.call(verb, **arguments, starve=n).code for n in itertools.count(1))
        assert set(itertools.takewhile(bool, codes)) == {MEMORY}, verb


def calls() -> None:
    cluster = Cluster(4)
    cluster.members[0].use_tls()
    with cluster, driven(DRIVER, folder=cluster.directory) as (client,):
        client.open(directory="m0").must("chdir", to="/")
        check_asking(cluster, client)
        check_asking_many(cluster, client)
        client.open(**remote(cluster, cluster.members[0]))
        check_telling(cluster, client)
        check_waiting(cluster, client)


def check_access(cluster: Cluster, client: Driven) -> None:
    secure, plain = cluster.members[:2]
    options = remote(cluster, secure)
    wrong = remote(cluster, plain)["token_file"]
    client.open(**remote(cluster, plain) | {"token_file": options["token_file"]}).fails(
        REFUSED, "UNAUTHORIZED", "ask", **PUMP
    )
    client.open(**options | {"token_file": wrong}).fails(REFUSED, "UNAUTHORIZED", "ask", **PUMP)
    client.fails(REFUSED, "UNAUTHORIZED", "wait", id=NO_QUESTION, ms=PATIENT_MS)
    client.open(directory=secure.directory, token_file=wrong).fails(REFUSED, "UNAUTHORIZED", "ask", **PUMP)
    client.open(**remote(cluster, secure, "read")).fails(REFUSED, "", "ask", **PUMP)
    client.must("get", path="/v1/status")
    client.open(**{key: value for key, value in options.items() if key != "ca_file"})
    client.fails(UNTRUSTED, "ca_file", "ask", **PUMP)
    client.open(**remote(cluster, plain) | {"url": f"http://{secure.config['api']}"})
    client.fails(UNREACHABLE, "https://", "ask", **PUMP)

    with Cluster(1) as other:
        theirs = remote(other, other.members[0])
        for token in theirs["token_file"], wrong:
            client.open(**theirs | {"token_file": token, "genesis_file": cluster.genesis})
            client.fails(UNTRUSTED, "another group", "ask", **PUMP)
            client.fails(UNTRUSTED, "another group", "wait", id=NO_QUESTION, ms=PATIENT_MS)
        assert other.members[0].get("/v1/questions")["total"] == 0
        client.fails(UNTRUSTED, "another group", "open", directory=plain.directory, genesis_file=other.genesis)
        client.fails(UNTRUSTED, "another group", "ask", **PUMP)


def troubles() -> None:
    cluster = Cluster(4)
    cluster.members[0].use_tls()
    cluster.members[0].configure(reads_without_token="nobody")
    with cluster, driven(DRIVER) as (client,):
        check_access(cluster, client)
        asked = client.open(directory=cluster.members[1].directory).must("ask", **PUMP)
        report = {"id": asked, "name": "n", "count": 1, "loglik": NAT}
        for member in cluster.members[:2]:
            options = remote(cluster, member)
            client.open(**options, timeout_ms=BRIEF_MS)
            member.process.send_signal(signal.SIGSTOP)
            client.fails(TIMEOUT, "no answer", "tell", **report)
            client.fails(TIMEOUT, "no answer", "wait", id=asked, ms=BRIEF_MS)
            client.open(**options).begin("tell", **report)
            client.process.send_signal(signal.SIGUSR1)
            assert client.end().code == CANCELLED
            member.kill()
            client.fails(UNREACHABLE, "", "tell", **report)
            client.fails(UNREACHABLE, "", "wait", id=asked, ms=0)
        # Two of four are gone, so the others take reports and can't commit them.
        third = cluster.members[2]
        client.open(directory=third.directory).must("tell", **report, ack=LOCAL)
        client.open(directory=third.directory, timeout_ms=BRIEF_MS).fails(TIMEOUT, "", "tell", **report)
        client.open(directory=cluster.members[1].directory).begin("wait", id=asked, ms=PATIENT_MS)
        for member in cluster.members[:2]:
            member.start()
        small.ready(cluster, *cluster.members)
        for member in cluster.members:
            with contextlib.suppress(Refused):
                member.tell_lines([{"question": asked, "observation": "more", "llr": 9}])
        assert client.end().result == "worn"


Answer = tuple[int, bytes] | None  # None: it hangs up


@contextlib.contextmanager
def pretending(answer: Callable[[str], Answer]) -> Iterator[http.server.HTTPServer]:
    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            said = answer(self.path)
            self.close_connection = said is None
            if said is not None:
                head = f"HTTP/1.1 {said[0]} X\r\nLocation: /v1/genesis\r\nContent-Length: {len(said[1])}\r\n\r\n"
                with contextlib.suppress(OSError):
                    self.wfile.write(head.encode() + said[1])

        do_POST = do_GET

        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):
                super().handle()

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


def spelled(status: int = 200, /, **fields: object) -> Answer:
    return status, json.dumps(fields).encode()


def check_false_files(client: Driven, say: Callable[..., None], asked: str, files: dict[str, bytes]) -> None:
    def forged(file: bytes, line: bytes) -> bytes:
        at = file.index(line) + len(line) + 40
        return file[:at] + (b"B" if file[at : at + 1] == b"A" else b"A") + file[at + 1 :]

    ended = 200, b'{"status": "decided", "outcome": "sound"}'
    say(ended, (200, files["verdict"]))
    assert client.must("wait", id=asked) == "worn"
    for file in files["other"], files["foreign"], files["proof"], forged(files["verdict"], b"\nbelief "), b"", b"{}":
        say(ended, (200, file))
        client.fails(UNTRUSTED, "the certificate", "wait", id=asked, ms=PATIENT_MS)
    say(ended, (200, files["early"]))
    client.fails(TIMEOUT, "OPEN", "wait", id=asked)
    report = {"id": asked, "author": 1, "observation": "heat0"}
    say((200, files["proof"]))
    client.must("prove", **report)
    for file, claim in [
        (files["proof"], {"author": 0}),
        (files["proof"], {"observation": "heat1"}),
        (files["proof"], {"id": NO_QUESTION}),
        (forged(files["proof"], b"\nstate "), {}),
        (files["verdict"], {}),
        (b"", {}),
    ]:
        say((200, file))
        client.fails(UNTRUSTED, "the proof", "prove", **report | claim)


def check_false_answers(client: Driven, say: Callable[..., None]) -> None:
    three = {"id": NO_QUESTION, "name": "n", "count": 3, "loglik": 1}
    taken = {"accepted": 3, "duplicates": 0, "ack": "committed", "first_seq": 4, "first_index": 9, "seq": 5, "index": 0}
    say(spelled(503, error="BUSY"), (502, b"proxy"), spelled(429, error="TOO_OFTEN"), None,
        spelled(413, error="BUSY"),
        spelled(202, **taken | {"ack": "local"}), spelled(**taken))  # fmt: skip
    client.must("tell", **three)
    for place, item in ({"seq": 4, "index": 10}, 1), ({"seq": 5, "index": 0}, 2), ({"seq": 4, "index": 99}, -1):
        late = {"error": "QUESTION_CLOSED", "detail": "too late", **place}
        say(spelled(**taken, refused=1, refusals=[late]))
        assert client.fails(REFUSED, "QUESTION_CLOSED: too late", "tell", **three).item == item
    for answer in [
        spelled(**taken | {"accepted": 2}), spelled(**taken | {"ack": "none"}), spelled(), (200, b"[]"), (200, b""),
        (200, b"<html>"), (200, b" " * (2 << 20)), (302, b""), (404, b"<html>"),
    ]:  # fmt: skip
        say(answer)
        client.fails(UNTRUSTED, "", "tell", **three)
    say(spelled(ack="committed", question="12"))
    client.fails(UNTRUSTED, "", "ask", **PUMP)
    say(spelled(409, error="A" * 99, detail="a\nb\x1b[2J" * 9999, line=1, index=-7))
    assert client.fails(REFUSED, "REFUSED: a?b?[2J", "tell", **three).item == -1
    for code, fields in (PRUNED, {"why": "pruned"}), (REFUSED, {"detail": "this member's history begins at height 9"}):
        say(spelled(404, error="NOT_FOUND", **fields))
        client.fails(code, "NOT_FOUND", "get", path="/v1/snapshot")
    say((200, b"a\0b"))
    client.fails(ARGUMENT, "not text", "get", path="/v1/snapshot")


def check_answers_to_many(client: Driven, say: Callable[..., None]) -> None:
    def listed(count: int, **more: object) -> Answer:
        return spelled(**{"ack": "committed", "questions": [{"question": NO_QUESTION}] * count} | more)

    def refused(error: str) -> dict[str, object]:
        return {"refused": 1, "refusals": [{"error": error, "detail": "so"}]}

    say(listed(2, **refused("QUESTION_EXISTS")), spelled(409, error="WRONG_EPOCH", **refused("WRONG_EPOCH")),
        listed(2, ack="local"), listed(2))  # fmt: skip
    assert client.must("ask", **PUMP, count=2) == 2 * NO_QUESTION
    say(listed(2, **refused("QUESTION_EXISTS")), listed(2, **refused("STATE_FULL")))
    client.fails(REFUSED, "STATE_FULL", "ask", **PUMP, count=2)
    for index, item in (1, 1001), (2, -1):
        say(listed(1000), spelled(422, error="BAD_VALUE", line=index + 1, index=index))
        assert client.fails(REFUSED, "BAD_VALUE", "ask", **PUMP, count=1002).item == item
    for answer in listed(1), listed(3), listed(2, questions=[{"question": "12"}] * 2), listed(2, ack="none"):
        say(answer)
        client.fails(UNTRUSTED, "", "ask", **PUMP, count=2)
    client.fails(MEMORY, "", "ask", **PUMP, count=2, starve=1)


def liars() -> None:
    with driven(DRIVER) as (client,):
        with Cluster(4) as other:
            foreign = other.members[3].get(f"/v1/certificates/{decide(other, client)}")
        with Cluster(4) as cluster:
            last = cluster.members[3]
            asked = client.open(directory=last.directory).must("ask", **PUMP, waits_for_all=1)
            files = {"foreign": foreign, "early": last.get(f"/v1/certificates/{asked}")}
            files["verdict"] = last.get(f"/v1/certificates/{decide(cluster, client)}")
            files["other"] = last.get(f"/v1/certificates/{decide(cluster, client, subject='pump 4')}")
            files["proof"] = last.get(f"/v1/certificates/{asked}/report?author=1&observation=heat0")
            genesis = 200, Path(cluster.genesis).read_bytes()
            script: collections.deque[Answer | Callable[[], None]] = collections.deque()

            def answer(path: str) -> Answer:
                step = genesis if path == "/v1/genesis" else script.popleft()
                return step() if callable(step) else step

            def say(*answers: Answer | Callable[[], None]) -> None:
                assert not script, script
                script.extend(answers)

            with pretending(answer) as server:
                client.open(url=f"http://127.0.0.1:{server.server_port}", genesis_file=cluster.genesis)
                check_false_files(client, say, asked, files)
                check_false_answers(client, say)
                check_answers_to_many(client, say)
                # It dies with a write in hand. libcurl tries a new connection, and reports only that this failed.
                client.open(url=f"http://127.0.0.1:{server.server_port}", genesis_file=cluster.genesis, timeout_ms=5000)
                say(lambda: (server.shutdown(), server.server_close())[1])
                client.fails(TIMEOUT, "may have landed", "tell", id=asked, name="n", count=1, loglik=1)
                client.fails(UNREACHABLE, "", "tell", id=asked, name="n", count=1, loglik=1)


def kill() -> None:
    """Some batches are given up after an error, and some are sent again although they were acknowledged."""
    chance, kills = dice(3), 100 if "CREDIMUS_LONG" in os.environ else 12
    moments = [chance.uniform(0, 0.25) for _ in range(kills)]
    with Cluster(4) as cluster, driven(DRIVER) as (client,), ThreadPoolExecutor(1) as pool:
        member = cluster.members[0]
        asked = client.open(directory=member.directory).must("ask", **PUMP)
        client.open(directory=member.directory, timeout_ms=200)
        acknowledged: dict[int, dict[str, object]] = {}
        doubtful: dict[int, dict[str, object]] = {}
        codes: collections.Counter[int] = collections.Counter()

        def keep_killing() -> None:
            for turn, moment in enumerate(moments):
                before = len(acknowledged)
                cluster.wait_until(lambda count=before: len(acknowledged) > count, "a batch is acknowledged")
                time.sleep(moment)
                member.kill()
                if turn % 3 == 0:
                    seen = codes[UNREACHABLE]
                    cluster.wait_until(lambda count=seen: codes[UNREACHABLE] > count, "the client notices")
                member.start()

        killer = pool.submit(keep_killing)
        for number in itertools.takewhile(lambda _: not killer.done(), itertools.count()):
            batch = {"id": asked, "name": f"{number}/", "count": chance.randint(1, 40), "loglik": number + 1}
            ack, code, may_have_landed = chance.choice([LOCAL, COMMITTED, FINAL]), -1, False
            for _ in range(chance.randint(1, 4)):
                outcome = client.call("tell", **batch, ack=ack)
                code = outcome.code
                assert code in (0, TIMEOUT, UNREACHABLE), outcome
                codes[code] += 1
                may_have_landed |= code == TIMEOUT
                if code == 0:
                    acknowledged[number] = batch
                else:
                    time.sleep(0.01)
            if may_have_landed and number not in acknowledged:
                doubtful[number] = batch
        killer.result()
        small.ready(cluster, member)
        client.open(directory=member.directory).must("tell", id=asked, name="end", count=1, loglik=0, ack=FINAL)
        cluster.settle()

        logged: collections.Counter[str] = collections.Counter()
        cursor = ""
        while cursor is not None:
            page = cluster.members[1].get(f"/v1/questions/{asked}/evidence?limit=1000{cursor and '&cursor=' + cursor}")
            logged.update(report["observation"] for report in page["evidence"])
            cursor = page["next"]

        def names(batches: dict[int, dict[str, object]]) -> set[str]:
            return {f"{number}/{i}" for number, batch in batches.items() for i in range(batch["count"])}

        assert names(acknowledged) <= logged.keys() <= names(acknowledged | doubtful) | {"end0"}
        assert set(logged.values()) == {1}, logged.most_common(3)
        for batch in doubtful.values():
            client.must("tell", **batch, ack=FINAL)
        cluster.settle()
        total = sum(batch["count"] * batch["loglik"] for batch in (acknowledged | doubtful).values())
        for each in cluster.members:
            belief = each.show(asked)
            assert belief["items"] == len(names(acknowledged | doubtful)) + 1, belief
            assert [abs(one["total_quanta"]) for one in belief["promise"]["totals"]] == [total], belief
        print(f"{kills} kills, {len(logged)} reports, {len(doubtful)} batches in doubt; calls by code: {dict(codes)}")


def threads() -> None:
    cluster = Cluster(4)
    for member in cluster.members[:2]:
        member.use_tls()
    with cluster, driven(DRIVER, threads=2) as clients, ThreadPoolExecutor(2) as pool:
        options = [remote(cluster, cluster.members[0]), {"directory": cluster.members[1].directory}]
        both = threading.Barrier(2)

        def take_part(place: int) -> None:
            client = clients[place]
            for number in range(5):
                asked = client.open(**options[place]).must(
                    "ask", **PUMP | {"subject": f"pump {number}"}, waits_for_all=1
                )
                client.must("tell", id=asked, name="n", count=100, loglik=NAT // 10, pipe=1)
                client.must("retract", id=asked, observation="n5")
                other = cluster.members[2 + place]
                assert other.ask(**PUMP | {"subject": f"pump {number}", "hypotheses": ["worn", "sound"]}, one_in=99,
                                 wait_for_all=True) == asked  # fmt: skip
                both.wait(WATCHDOG_S)
                other.tell_lines([{"question": asked, "observation": "n", "llr": 9}])
                assert client.must("wait", id=asked, ms=PATIENT_MS, one_in=99) == "worn"
                client.must("prove", id=asked, author=1 - place, observation="n1")
                client.must("get", path="/v1/status")

        list(pool.map(take_part, range(2)))
        waiter, canceller = clients
        asked = waiter.must("ask", title="Open", hypotheses="a,b")
        for pause_s in 0, 0.001, 0.01, 0.1:
            waiter.begin("wait", id=asked, ms=2**32 - 1)
            time.sleep(pause_s)
            canceller.must("cancel")
            assert waiter.end().code == CANCELLED
            waiter.must("get", path="/v1/status")
        for _ in range(2):
            canceller.must("cancel")
        waiter.fails(CANCELLED, "", "tell", id=asked, name="n", count=1, loglik=1)
        waiter.must("tell", id=asked, name="n", count=1, loglik=2)


def check_epochs() -> None:
    with Cluster(4, vacant=1) as cluster, driven(DRIVER) as (client,):
        asked, first = decide(cluster, client), cluster.members[0]
        old = first.get(f"/v1/certificates/{asked}")
        small.admit(cluster, cluster.members[:])
        trust = Path(cluster.directory, "trust.json")
        cluster.run("roster", "save", first.directory, "--with-genesis", "-o", str(trust))
        new = [first.get(f"/v1/certificates/{asked}")]

        def answer(path: str) -> Answer:
            return (200, new[0]) if "certificates" in path else spelled(**first.get(path))

        with pretending(answer) as server:
            url, newest = f"http://127.0.0.1:{server.server_port}", new[0]
            client.open(url=url, genesis_file=cluster.genesis).must("wait", id=asked)
            new[0] = old
            client.fails(UNTRUSTED, "", "wait", id=asked)
            client.open(url=url, genesis_file=cluster.genesis).must("wait", id=asked)
            client.open(url=url, genesis_file=trust).fails(UNTRUSTED, "", "wait", id=asked)
            new[0] = newest
            client.must("wait", id=asked)
        codes = (client.call("open", url=url, genesis_file=trust, starve=n).code for n in itertools.count(1))
        assert set(itertools.takewhile(bool, codes)) == {MEMORY}
        client.open(directory=first.directory, genesis_file=trust)
        assert client.must("prove", id=asked, author=1, observation="heat0").startswith("m1 ")


def check_pruned() -> None:
    cluster = Cluster(4)
    cluster.members[0].configure(retain="1s")
    with cluster, driven(DRIVER) as (client,):
        report = {"id": decide(cluster, client), "author": 1, "observation": "heat0"}
        prune(cluster.members[0])
        client.open(directory=cluster.members[0].directory).fails(PRUNED, "retain", "prove", **report)
        client.open(directory=cluster.members[1].directory).must("prove", **report)


def check_late() -> None:
    """A member that was away takes reports on an ended question. They must not pass for counted after its restart."""
    with Cluster(4) as cluster, driven(DRIVER) as (client,):
        away, *others = cluster.members
        asked = others[0].ask(title="Closed", hypotheses=["a", "b"])
        cluster.settle()
        away.kill(signal.SIGTERM)
        others[0].post("/v1/close?ack=final", {"question": asked})
        for member in others:
            member.kill(signal.SIGTERM)
        away.start()
        cluster.wait_until(lambda: cluster.answers(away), "it answers")
        reports = {"id": asked, "name": "n", "loglik": NAT}
        client.open(directory=away.directory).must("tell", **reports, count=10, ack=LOCAL)
        client.begin("tell", **reports, count=10, ack=COMMITTED)
        for member in others:
            member.start()
        assert client.end()[:2] == (REFUSED, "QUESTION_CLOSED")
        cluster.settle()
        small.restart(cluster, away, signal.SIGKILL)
        client.fails(REFUSED, "QUESTION_CLOSED", "tell", **reports, count=1)


def past() -> None:
    check_late()
    check_epochs()
    check_pruned()


def answered(member: Member) -> int:
    return sum(int(count) for count in re.findall(r'(?m)^credimus_http_\w+\{[^}]*xx"\} (\d+)', member.metrics()))


def check_being_told(cluster: Cluster, client: Driven) -> None:
    """A client that polled would make a dozen requests in that time."""
    last = cluster.members[3]
    asked = client.open(directory=last.directory).must("ask", title="Told", hypotheses="a,b")
    before = answered(last)
    client.begin("wait", id=asked, ms=PATIENT_MS)
    time.sleep(0.5)
    assert 0 < answered(last) - before <= 2
    cluster.settle()
    for member in cluster.members[:3]:
        member.tell_lines([{"question": asked, "observation": "n", "llr": 9}])
    assert client.end().result == "a"

    short = client.must("ask", title="Short", hypotheses="a,b")
    cluster.settle()
    for member in cluster.members[:3]:
        member.tell_lines([{"question": short, "observation": "n", "llr": 1}], ack="final")
    cluster.settle()
    client.fails(TIMEOUT, "; reports are missing from m3", "wait", id=short, ms=1500)
    with contextlib.suppress(Refused):
        last.request("GET", f"/v1/questions/{short}", headers={"Credimus-Wait": "-1"})
        raise AssertionError("a wait below 0 is taken")


def check_ended_jury(cluster: Cluster, client: Driven) -> None:
    def propose(**terms: object) -> None:
        for member in cluster.members[:3]:
            member.post("/v1/topics/cats/proposals?ack=final", terms)
        cluster.settle()

    propose(kind="jury", hypotheses=["cat", "dog"], one_in=20)
    for member in cluster.members:
        member.tell_lines([{"topic": "cats", "subject": "a", "vote": "dog", "odds": 90}], ack="final")
    case = cluster.members[3].get("/v1/topics/cats/question?subject=a")["question"]
    assert client.call("wait", id=case, ms=PATIENT_MS) == (0, "OK", -1, "", "dog")
    propose(end=True)
    ended = client.call("wait", id=case, ms=PATIENT_MS)
    assert ended.name == "CHECKS_UNKNOWN", ended  # a liar could say so to hide a broken bound
    assert client.open(directory=cluster.members[3].directory, waivers=1).must("wait", id=case) == "dog"  # VALID_ONLY


def check_forks(cluster: Cluster, client: Driven) -> None:
    """The server has a thread for each connection."""
    threads: list[str] = []

    def answer(path: str) -> Answer:
        if path == "/v1/genesis":
            return 200, Path(cluster.genesis).read_bytes()
        threads.append(threading.current_thread().name)
        return spelled()

    with pretending(answer) as server:
        client.open(url=f"http://127.0.0.1:{server.server_port}", genesis_file=cluster.genesis)
        for forks in 0, 1, 1, 0:
            client.must("get", path="/v1/status", fork=forks)
        assert threads[0] == threads[3] and len(set(threads)) == 3, threads
        client.fails(CANCELLED, "", "get", path="/v1/status", fork=1, cancel_first=1)
        client.must("get", path="/v1/status")


def check_changed_authorities(cluster: Cluster, client: Driven) -> None:
    member, file = cluster.members[0], Path(cluster.directory, "trusted.pem")
    own, other = (Path(it.directory, "tls-ca.crt").read_text() for it in cluster.members[:2])
    file.write_text(own)
    client.open(**remote(cluster, member) | {"ca_file": file}).must("get", path="/v1/status")
    file.write_text(other)
    small.restart(cluster, member, signal.SIGTERM)
    client.fails(UNTRUSTED, "certificate", "get", path="/v1/status")
    file.write_text(own)
    client.must("get", path="/v1/status")


def lasting() -> None:
    cluster = Cluster(4)
    for member in cluster.members[:2]:
        member.use_tls()
    port = cluster.members[2].config["api"].rpartition(":")[2]
    with cluster, driven(DRIVER, threads=2) as (client, slow):
        slow.open(**remote(cluster, cluster.members[2]) | {"url": f"http://slow.test:{port}"}, timeout_ms=20_000)
        slow.begin("get", path="/healthz")
        check_being_told(cluster, client)
        check_ended_jury(cluster, client)
        assert (reached := slow.end()).code == 0, reached
        check_forks(cluster, client)
        check_changed_authorities(cluster, client)


{part.__name__: part for part in (calls, troubles, liars, kill, threads, past, lasting)}[sys.argv[2]]()
