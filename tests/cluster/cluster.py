"""A cluster of real members on this machine: what the cluster tests and the benchmarks share. Standard library only."""
import http.client
import json
import os
import random
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

from cometbft import Node

SANITIZED = "CREDIMUS_SANITIZED" in os.environ  # the program's memory is then the sanitizer's, and says nothing
ENGINE = os.environ.get("CREDIMUS_ENGINE", "native")  # of every cluster that names none, from rules 3 on
SEED = int(os.environ.get("SEED") or 1)
WATCHDOG_S = 300  # ends a wait that hangs, and is too long for a busy machine to reach


# Abstract sockets, named after ports: they keep other tests off those ports until this process ends.
RESERVATIONS: list[socket.socket] = []


def reserve_port(port: int) -> bool:
    reservation = socket.socket(socket.AF_UNIX)
    try:
        reservation.bind(f"\0credimus-test-port-{port}")
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind(("127.0.0.1", port))
    except OSError:
        reservation.close()
        return False
    RESERVATIONS.append(reservation)
    return True


def free_base_port(members: int) -> int:
    """A base port P such that P .. P+members-1 and the same from P+500, P+1000 and P+1500 are free, and stay so
    while a member restarts: other tests respect the reservation, and the system gives no port
    below 32768 to outgoing connections."""
    bases = range(19000, 31000, members)
    start = os.getpid() % len(bases)
    for base in (*bases[start:], *bases[:start]):
        if all(reserve_port(base + offset + i) for offset in (0, 500, 1000, 1500) for i in range(members)):
            return base
    raise RuntimeError("no free ports")


class Refused(Exception):
    def __init__(self, code, body):
        super().__init__(f"{code} {body}")
        self.code = code
        self.body = body


def listing(directory, but=()):
    """What stands in a directory, but for these names."""
    found = {}
    for name in sorted(os.listdir(directory)):
        if name not in but and not name.startswith(("addresses", "clock", "history.db", "index.db", "audit-", "cometbft", "abci.sock")):  # these live by themselves
            with open(os.path.join(directory, name), "rb") as file:
                found[name] = file.read()
    return found


def dice(place=1):
    """Chance by the seed that stands at this place of the command line, or by SEED. It is printed, and replays the run."""
    seed = int(sys.argv[place]) if len(sys.argv) > place else SEED
    print(f"seed {seed}", flush=True)
    return random.Random(seed)


def passes(metrics: str, task: str) -> int:
    return int(metrics.split(f'credimus_passes_total{{task="{task}"}}')[1].split()[0])


def await_pass(metrics: Callable[[], str], task: str, hasten: Callable[[], object] = lambda: None) -> None:
    """Waits for a whole pass of a member's periodic task that begins after this call. Only the scrub works in steps, so
    only its pass may be under way already. `hasten` is called before each pass, and may step the clock."""
    for _ in range(2 if task == "scrub" else 1):
        before = passes(metrics(), task)
        hasten()
        Cluster.wait_until(lambda count=before: passes(metrics(), task) > count, f"a pass of the task {task}")


class Member:
    def __init__(self, cluster, number):
        self.cluster = cluster
        self.number = number
        self.directory = os.path.join(cluster.directory, f"m{number}")
        with open(os.path.join(self.directory, "config.json")) as file:
            self.config = json.load(file)
        with open(os.path.join(self.directory, "token")) as file:
            self.token = file.read().strip()
        self.process = None
        self.log = None
        self.node = Node(cluster.binary, self.directory) if "cometbft" in self.config else None

    def configure(self, **changes):
        """What config.json says from now on; the member reads it at its next start, or with SIGHUP.
        The file is replaced whole, since a CometBFT node may be restarting, and reads it then."""
        self.config.update(changes)
        path = os.path.join(self.directory, "config.json")
        with open(shutil.copy(path, f"{path}.next"), "w") as file:
            json.dump(self.config, file, indent=2)
        os.replace(file.name, path)

    def use_tls(self, *hosts: str) -> None:
        """From its next start on."""
        self.cluster.run("tls", "new", self.directory, *hosts)
        with open(os.path.join(self.directory, "config.json")) as file:
            self.config = json.load(file)

    def reload(self, words: str) -> None:
        """Sends SIGHUP, and waits until the log has these words once more."""
        def count() -> int:
            with open(os.path.join(self.directory, "log"), errors="replace") as log:
                return log.read().count(words)
        before = count()
        self.process.send_signal(signal.SIGHUP)
        self.cluster.wait_until(lambda: count() > before, f"the log says: {words}")

    def start(self, *options):
        self.log = open(os.path.join(self.directory, "log"), "ab")
        self.process = subprocess.Popen(self.cluster.command(self, *options), stderr=self.log, stdout=self.log,
                                        env=self.cluster.environment(self))
        if self.node is not None:
            self.node.start()

    def kill(self, number=signal.SIGKILL, with_node=True):
        if self.node is not None and with_node:
            self.node.stop()
        if self.process is not None:
            self.process.send_signal(number)
            self.process.wait(WATCHDOG_S)
            self.process = None
            self.log.close()

    def connection(self, timeout=WATCHDOG_S):
        host, port = self.config["api"].rsplit(":", 1)
        if "tls" in self.config:
            trust = ssl.create_default_context(cafile=os.path.join(self.directory, "tls-ca.crt"))
            return http.client.HTTPSConnection(host, int(port), timeout=timeout, context=trust)
        return http.client.HTTPConnection(host, int(port), timeout=timeout)

    def request(self, method, path, body=None, token=True, kind="application/json", connection=None, headers=()):
        own = connection is None
        connection = connection or self.connection()
        headers = {"Content-Type": kind, **dict(headers)}
        if token:
            headers["Authorization"] = f"Bearer {self.token if token is True else token}"
        if body is not None and not isinstance(body, (bytes, str)):
            body = json.dumps(body)
        try:
            connection.request(method, path, body, headers)
        except (BrokenPipeError, ConnectionResetError):
            pass  # the answer came before the whole body went: it says why
        response = connection.getresponse()
        data = response.read()
        if own:
            connection.close()
        if response.status >= 400:
            raise Refused(response.status, data.decode(errors="replace"))
        return json.loads(data) if "json" in response.getheader("Content-Type", "") else data

    def get(self, path):
        return self.request("GET", path)

    def post(self, path, body, **more):
        return self.request("POST", path, body, **more)

    def status(self):
        return self.get("/v1/status")

    def metrics(self) -> str:
        return self.get("/metrics").decode()

    def ask(self, **question):
        return self.post("/v1/questions", question)["question"]

    def tell_lines(self, items, ack="local"):
        lines = "\n".join(json.dumps(item) for item in items)
        return self.post(f"/v1/evidence?ack={ack}", lines, kind="application/x-ndjson")

    def show(self, question, read="committed"):
        return self.get(f"/v1/questions/{question}?read={read}")


class Cluster:
    def __init__(self, members, binary=None, vacant=0, rules=None, engine=ENGINE):
        self.binary = binary or os.environ.get("CREDIMUS") or os.path.join(os.getcwd(), "build", "credimus")
        self.directory = tempfile.mkdtemp(prefix="credimus-cluster-")
        self.failed = False
        self.damages = False  # a test that harms ledgers says so; in all others no member may doubt its own
        self.run("testnet", "new", self.directory, "--members", str(members), "--vacant", str(vacant), "--base-port",
                 str(free_base_port(members + vacant)), *(["--rules", str(rules)] if rules else []),
                 *(["--engine", engine] if engine != "native" and rules not in (1, 2) else []))
        self.members = [Member(self, i) for i in range(members)]
        self.genesis = os.path.join(self.directory, "genesis.json")

    def __enter__(self):
        for member in self.members:
            member.start()
        self.wait_until(lambda: all(self.answers(m) for m in self.members), "every member answers")
        self.await_links(self.members)
        return self

    def __exit__(self, kind, value, trace):
        for member in self.members:
            member.kill()
        have_run = [member for member in self.members if member.log is not None]
        if kind is not None:
            print(f"the members' directories are kept: {self.directory}", file=sys.stderr)
            for member in have_run:
                with open(os.path.join(member.directory, "log"), errors="replace") as log:
                    print(f"--- m{member.number}\n" + "".join(log.readlines()[-15:]), file=sys.stderr)
                if member.node is not None:
                    print(f"--- node of m{member.number}\n{member.node.said()[-1500:]}", file=sys.stderr)
        else:
            for member in () if self.damages else have_run:
                with open(os.path.join(member.directory, "log"), errors="replace") as log:
                    doubts = [line for line in log if "part of the ledger" in line]
                assert doubts == [], f"m{member.number} is in doubt for nothing: {doubts[0]}"
            shutil.rmtree(self.directory)

    def command(self, member, *options):
        """What starts a member. A cluster that puts members into places of their own says so here."""
        return [self.binary, "start", member.directory, *options]

    def environment(self, member):
        """Of a member's process; None: this one's."""
        return None

    def command_environment(self) -> dict[str, str] | None:
        """The same for commands."""
        return None

    def run(self, *arguments, expect=0, text=None):
        done = subprocess.run([self.binary, *arguments], capture_output=True, text=True, input=text, timeout=900,
                              env=self.command_environment())
        assert done.returncode == expect, f"{arguments}: exit {done.returncode}, not {expect}\n{done.stdout}{done.stderr}"
        return done.stdout if expect == 0 else done.stdout + done.stderr

    def refused(self, directory, words, *arguments, but=()):
        """A command that says no with these words, and changes nothing in the directory, but for these names."""
        before = listing(directory, but)
        said = self.run(*arguments, expect=1)
        assert words in said, f"{arguments}: {said}"
        assert listing(directory, but) == before, f"{arguments} changed something"

    def answers(self, member):
        try:
            return member.get("/healthz") is not None
        except (OSError, Refused, http.client.HTTPException):
            return False

    @staticmethod
    def wait_until(condition, what, seconds=WATCHDOG_S):
        """Waits for something to become true. The limit is a watchdog, never a claim about speed."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                if condition():
                    return
            except (OSError, Refused, http.client.HTTPException):
                pass
            time.sleep(0.05)
        raise AssertionError(f"waited {seconds} s in vain: {what}")

    def await_links(self, members: list[Member]) -> None:
        """A member that is still dialling misses the first blocks, and answers as if they had not happened."""
        def linked(member: Member) -> bool:
            return sum(peer["link"] for peer in member.status()["peers"]) >= len(members) - 1
        self.wait_until(lambda: all(map(linked, members)), "the members are linked")

    def settle(self):
        """Waits until all members stand at one height with one root, and it is certified. Returns the root."""
        seen = []

        def same():
            seen[:] = [m.status() for m in self.members]
            idle = all(lane["seq"] == lane["committed_seq"] for s in seen for lane in s["lanes"])
            return idle and len({(s["height"], s["root"]) for s in seen}) == 1 and all(s["final_height"] == s["height"] for s in seen)
        self.wait_until(same, "all members have the same certified root")
        return seen[0]["root"]
