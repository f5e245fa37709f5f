"""The systems that bench/compare.py compares, behind one interface: durable members on this machine's loopback."""

import base64
import contextlib
import http.client
import ipaddress
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any, Protocol

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "tests" / "cluster"))
import encoded  # noqa: E402
from cluster import Cluster, Member, Refused, free_base_port  # noqa: E402

FILLER = "seen at the gateway of the northern plant, sensor seven, second rack, rule 4711 " * 2
OBSERVATION_BYTES = 120
ITEM_BYTES = 157  # a tell with such an observation, encoded


def observation(member: int, number: int) -> str:
    return f"{member}/{number} {FILLER}"[:OBSERVATION_BYTES]


def address(number: int) -> str:
    """Scattered over 11.0.0.0 to 74.255.255.255, none of which is special."""
    return str(ipaddress.IPv4Address((11 << 24) + number * 2654435761 % (1 << 30)))


def cpu_seconds(pids: list[int]) -> float:
    """Of all threads of all members, in user space and in the kernel."""
    threads = (path for pid in pids for path in pathlib.Path(f"/proc/{pid}/task").glob("*/schedstat"))
    return sum(int(path.read_text().split()[0]) for path in threads) / 1e9


def cpu_milliseconds(member: Member, request: Callable[[], object]) -> float:
    """How long a request occupies the member's loop."""
    before = cpu_seconds([member.process.pid])
    request()
    time.sleep(0.02)  # the kernel counts the time once the member waits again
    return (cpu_seconds([member.process.pid]) - before) * 1000


def print_rounds(title: str, rounds: int, seen: dict[str, dict[str, list[float]]], digits: int = 1) -> None:
    """`seen` has the figures of all rounds, by measure and system."""
    print(f"{title}, median of {rounds} rounds (least .. most)")
    for what, by_system in seen.items():
        print(what)
        for system, figures in by_system.items():
            spread = f"{min(figures):.{digits}f} .. {max(figures):.{digits}f}"
            print(f"    {statistics.median(figures):8.{digits}f} ({spread})  {system}")


def take_turns(title: str, rounds: int, systems: dict[str, Callable[[], dict[str, float]]]) -> None:
    """Measures each system once in each round, and prints the figures."""
    seen: dict[str, dict[str, list[float]]] = {}
    for _ in range(rounds):
        for system, measure in systems.items():
            for what, figure in measure().items():
                seen.setdefault(what, {}).setdefault(system, []).append(figure)
    print_rounds(title, rounds, seen)


class Group(Protocol):
    size: int
    pids: list[int]
    items_a_request: int
    requests_a_member: int

    def body(self, member: int, first: int) -> bytes:
        """A request with the items from `first` on."""

    def send(self, member: int, body: bytes) -> None:
        """Returns once the member has accepted the request."""

    def committed(self) -> int:
        """How many items every member has executed."""

    def single(self, member: int, number: int) -> None:
        """Sends one item and returns once it is final."""


class Credimus:
    items_a_request = 4000
    requests_a_member = 25
    media_type = "application/x-ndjson"

    def __init__(self, cluster: Cluster) -> None:
        self.members = cluster.members
        self.size = len(self.members)
        nodes = [member.node for member in self.members if member.node is not None]
        cluster.wait_until(lambda: all(node.height() > 0 for node in nodes), "every node has a block")
        self.pids = [member.process.pid for member in self.members] + [pid for node in nodes for pid in node.pids()]
        self.question = self.members[0].ask(
            title="Load", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=49999
        )
        cluster.wait_until(lambda: self.committed() == 0, "every member knows the question")

    def tell(self, member: int, number: int) -> dict[str, Any]:
        return {
            "question": self.question,
            "observation": observation(member, number),
            "observed_at": 1700000000000000,
            "llr": f"{'-' * (number % 2)}0.{number // 2 % 1000:03}",
        }

    def body(self, member: int, first: int) -> bytes:
        numbers = range(first, first + self.items_a_request)
        return "\n".join(json.dumps(self.tell(member, n), separators=(",", ":")) for n in numbers).encode()

    def send(self, member: int, body: bytes) -> None:
        for _ in range(3000):
            try:
                self.members[member].post("/v1/evidence?ack=local", body, kind=self.media_type)
                return
            except Refused as refused:
                if refused.code not in (429, 503):
                    raise
                time.sleep(0.02)
        raise TimeoutError("the member stays busy")

    def committed(self) -> int:
        return int(min(member.show(self.question)["items"] for member in self.members))

    def single(self, member: int, number: int) -> None:
        self.members[member].post("/v1/evidence?ack=final", self.tell(member, number))


class CredimusCbor(Credimus):
    """The same items, sent in binary."""

    media_type = encoded.MEDIA_TYPE

    def body(self, member: int, first: int) -> bytes:
        tells = (self.tell(member, number) for number in range(first, first + self.items_a_request))
        return b"".join(
            encoded.tell(self.question, tell["observation"], [round(float(tell["llr"]) * 1e9)], at=tell["observed_at"])
            for tell in tells
        )


@contextlib.contextmanager
def credimus(binary: str, members: int, on_cometbft: str | None = None, cbor: bool = False) -> Iterator[Group]:
    os.environ["COMETBFT"] = on_cometbft or ""
    with Cluster(members, binary, engine="cometbft" if on_cometbft else "native") as cluster:
        yield CredimusCbor(cluster) if cbor else Credimus(cluster)
        cluster.settle()


class CometBft:
    """Its built-in persistent key-value store: one transaction an item, as long as ours."""

    items_a_request = 500
    requests_a_member = 10

    def __init__(self, size: int, rpc_port: int) -> None:
        self.size = size
        self.pids: list[int] = []
        self.rpc_port = rpc_port

    def post(self, member: int, body: bytes) -> list[dict[str, Any]]:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.rpc_port + member, timeout=120)) as link:
            link.request("POST", "/", body, {"Content-Type": "application/json"})
            answers = json.load(link.getresponse())
        answers = answers if isinstance(answers, list) else [answers]
        for answer in answers:
            if "error" in answer or answer["result"].get("code", 0) != 0:
                raise Refused(500, str(answer))
        return [answer["result"] for answer in answers]

    @staticmethod
    def call(method: str, member: int, number: int) -> dict[str, Any]:
        transaction = f"{observation(member, number)}=".ljust(ITEM_BYTES, "1").encode()
        return {"jsonrpc": "2.0", "id": number, "method": method, "params": [base64.b64encode(transaction).decode()]}

    def body(self, member: int, first: int) -> bytes:
        numbers = range(first, first + self.items_a_request)
        return json.dumps([self.call("broadcast_tx_async", member, n) for n in numbers]).encode()

    def send(self, member: int, body: bytes) -> None:
        self.post(member, body)

    def committed(self) -> int:
        ask = b'{"jsonrpc":"2.0","id":1,"method":"abci_info"}'
        return int(min(json.loads(self.post(m, ask)[0]["response"]["data"])["size"] for m in range(self.size)))

    def single(self, member: int, number: int) -> None:
        self.post(member, json.dumps(self.call("broadcast_tx_commit", member, number)).encode())


COMETBFT_TUNING = {
    "log_level": '"error"',
    "timeout_commit": '"0s"',
    "skip_timeout_commit": "true",
    "create_empty_blocks": "false",
    "flush_throttle_timeout": '"1ms"',
    "peer_gossip_sleep_duration": '"5ms"',
    "send_rate": "1000000000",
    "recv_rate": "1000000000",
    "max_packet_msg_payload_size": "65536",
    "size": "200000",
    "cache_size": "200000",
    "recheck": "false",
    "indexer": '"null"',
    "max_request_batch_size": "0",
    "timeout_broadcast_tx_commit": '"100s"',
    "pex": "false",
}


def cometbft_configure(home: pathlib.Path, member: int, port: int) -> None:
    """`cometbft testnet` gives all nodes the same ports, on every interface."""
    path = home / "config" / "config.toml"
    text = path.read_text()
    text = re.sub(r"tcp://[\d.]+:26656", f"tcp://127.0.0.1:{port + member}", text)
    text = re.sub(r"tcp://[\d.]+:26657", f"tcp://127.0.0.1:{port + 1000 + member}", text)
    for peer in range(text.count("@127.0.0.1:26656")):
        text = text.replace("@127.0.0.1:26656", f"@127.0.0.1:{port + peer}", 1)
    for key, value in COMETBFT_TUNING.items():
        text = re.sub(rf"(?m)^{key} = .*$", f"{key} = {value}", text)
    path.write_text(text)


@contextlib.contextmanager
def cometbft(binary: str, members: int) -> Iterator[Group]:
    port = free_base_port(members)
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as nodes:
        testnet = [binary, "testnet", "--home", folder, "--v", str(members), "--o", folder]
        subprocess.run(testnet + ["--hostname", "127.0.0.1"] * members, check=True, capture_output=True)
        group = CometBft(members, port + 1000)
        for member in range(members):
            home = pathlib.Path(folder, f"node{member}")
            cometbft_configure(home, member, port)
            command = [binary, "node", "--home", str(home), "--proxy_app=persistent_kvstore"]
            node = nodes.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
            nodes.callback(node.kill)
            group.pids.append(node.pid)
        Cluster.wait_until(lambda: group.committed() == 0, "every node answers")
        yield group
