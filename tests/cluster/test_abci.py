"""Real members whose CometBFT nodes are played by a script: what they refuse, and what no real node does on demand."""
import glob
import hashlib
import json
import os
import re
import shutil
from pathlib import Path

from abci_client import Client, Message, Method, decode
from cluster import Cluster, Member, Refused

ACCEPT, REJECT, REJECT_OFFER, REJECT_SNAPSHOT = [1], [2], [3], [5]
NEVER = 2**63 - 1
SNAPSHOT_HEIGHT = 1024
QUESTION = {"title": "q", "hypotheses": ["yes", "no"], "mode": "pool"}


def address(key: bytes) -> bytes:
    return hashlib.sha256(key).digest()[:20]


class Chain:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.first = cluster.members[0]
        self.keys = [bytes.fromhex(one["key"]) for one in json.loads(Path(cluster.genesis).read_text())["members"]]
        self.clients = [Client(member.directory) for member in cluster.members]
        self.blocks: list[Message] = []

    def propose(self) -> list[bytes]:
        return self.clients[0].call(Method.PREPARE, {1: 1 << 23})[1]

    def decide(self, *evidence: Message) -> Message:
        self.blocks.append({1: self.propose(), 3: list(evidence), 5: len(self.blocks) + 1})
        for client in self.clients:
            client.send(Method.FINALIZE, self.blocks[-1])
        responses = [client.receive(Method.FINALIZE + 1) for client in self.clients]
        assert all(response == responses[0] for response in responses), responses
        return responses[0]

    def height_of(self, number: int) -> int:
        return sum(self.clients[number].call(Method.INFO, {4: b"2.0.0"})[4])

    def restart(self, member: Member, *options: str) -> Client:
        member.kill()
        member.start(*options)
        self.cluster.wait_until(lambda: self.cluster.answers(member), "the member is back")
        self.clients[member.number] = Client(member.directory)
        return self.clients[member.number]

    def refuses(self, words: str, method: Method, request: Message) -> None:
        before = self.first.status()["root"]
        said = Client(self.first.directory).refusal(method, request)
        assert words in said and said in Path(self.first.directory, "log").read_text(), said
        assert self.first.status()["root"] == before


def tell(member: Member, question: str, observation: str) -> None:
    """Enough for a snapshot of several chunks."""
    member.tell_lines({"question": question, "observation": f"{observation}/{i:0100}", "loglik": ["0", "0"]}
                      for i in range(64))


def is_ready(member: Member) -> bool:
    try:
        return member.get("/readyz")["ready"]
    except Refused:
        return False


def refuses_other_nodes(chain: Chain) -> None:
    status = chain.first.status()
    validators = [{1: {1: key}, 2: 1000} for key in chain.keys]
    parameters = {1: {1: 1 << 23}, 5: {1: 1}}
    genesis = {2: b"credimus-" + status["chain"][:32].encode(), 3: parameters, 4: validators, 6: 1}
    chain.refuses("needs CometBFT 0.38", Method.INFO, {1: b"0.37.4", 4: b"1.0.0"})
    for words, change in {
        'another chain: "other?"': {2: b"other\n"},
        "is not a member": {4: [*validators, {1: {1: bytes(32)}, 2: 1}]},
        "m0 is not a validator": {4: validators[1:]},
        "m0 must have the power 1000": {4: [validators[0] | {2: 10}, *validators[1:]]},
        "initial_height": {6: 2},
        "vote_extensions_enable_height": {3: parameters | {5: {}}},
        "block.max_bytes": {3: parameters | {1: {1: 1 << 20}}},
    }.items():
        chain.refuses(words, Method.INIT_CHAIN, genesis | change)
    assert chain.clients[0].call(Method.INIT_CHAIN, genesis)[3] == [bytes.fromhex(status["root"])]


def refuses_strangers_and_garbage(chain: Chain) -> None:
    client, good = chain.clients[0], chain.propose()
    assert client.call(Method.CHECK_TX, {1: good[0]})[1] == []
    assert client.call(Method.CHECK_TX, {1: good[0] + b"x"})[3][0].startswith(b"TRAILING_BYTES")
    assert client.call(Method.CHECK_TX, {1: bytes(5 << 20)})[3][0].startswith(b"TOO_LARGE")
    assert client.call(Method.PREPARE, {1: len(good[0])})[1] == []
    assert client.call(Method.PROCESS, {1: good})[1] == ACCEPT
    assert client.call(Method.PROCESS, {1: [*good, b"a=b"]})[1] == REJECT
    chain.refuses("can't execute block 1", Method.FINALIZE, {1: [*good, b"a=b"], 5: 1})
    for key, verdict, code in ((chain.keys[1], ACCEPT, []), (bytes(32), REJECT, [1])):
        assert client.call(Method.VERIFY, {2: address(key)})[1] == verdict
        assert client.call(Method.QUERY, {2: b"/p2p/filter/id/" + address(key).hex().encode()})[1] == code


def replays_the_newest_block(chain: Chain, response: Message) -> None:
    """As after a crash in which the node lost the response."""
    height = len(chain.blocks)
    client = chain.restart(chain.cluster.members[1])
    assert chain.height_of(1) == height - 1
    replayed = client.call(Method.FINALIZE, chain.blocks[-1])
    assert all(replayed[field] == response[field] for field in (2, 3, 5))
    client.call(Method.COMMIT, {})
    assert chain.height_of(1) == height
    chain.refuses("ahead of its node", Method.FINALIZE, {5: height - 1})
    chain.refuses("behind its node", Method.FINALIZE, {5: height + 2})
    chain.refuses("another chain", Method.FINALIZE, {5: height})


def convicts_and_removes(chain: Chain) -> None:
    chain.decide(*({1: 1, 2: {1: address(key)}, 3: 1} for key in (bytes(32), chain.keys[4], chain.keys[4])))
    assert [float(one["weight"]) > 0 for one in chain.first.get("/v1/members")["members"]] == [True] * 4 + [False]
    assert "m4" in chain.cluster.run("proof", "list", chain.first.directory)
    assert re.search(rb'misbehaviour_proofs{.*"m4"} 1', chain.first.get("/metrics"))
    for member in chain.cluster.members[:4]:
        member.post("/v1/proposals?ack=available", {"change": "remove", "member": "m4"})
    response = chain.decide()
    while not response[3]:
        response = chain.decide()
    assert [decode(update) for update in response[3]] == [{1: [b"\x0a\x20" + chain.keys[4]]}]
    replays_the_newest_block(chain, response)
    extension = chain.clients.pop().call(Method.EXTEND, {})[1]
    assert chain.clients[0].call(Method.VERIFY, {2: address(chain.keys[4]), 4: extension})[1] == ACCEPT
    assert chain.decide()[3] == []
    chain.cluster.members[4].kill()


def mutes_a_node_in_doubt(chain: Chain) -> None:
    """Its record is lost with the ledger; later the whole directory is said to be an old copy."""
    member = chain.cluster.members[2]
    record = Path(member.directory, "cometbft/data/priv_validator_state.json")

    def signs_from() -> int:
        return int(json.loads(record.read_text())["height"])

    def life() -> int:
        """Each begins at a further multiple of 512 (docs/trust/protocol.md 2)."""
        return chain.first.status()["lanes"][2]["committed_seq"] // 512

    def is_hung_up_on() -> None:
        chain.clients[2].send(Method.INFO, {4: b"2.0.0"})
        assert chain.clients[2].has_ended()
        chain.clients[2] = Client(member.directory)

    def renews() -> None:
        """Other members' batches may come first, such as their partition levels."""
        before = life()
        while life() == before:
            chain.cluster.wait_until(chain.propose, "the renewal is proposed")
            assert signs_from() == NEVER
            chain.decide()
        chain.cluster.wait_until(lambda: signs_from() == len(chain.blocks) + 1, "it may sign above the renewal")
        is_hung_up_on()

    while chain.propose():
        chain.decide()
    assert signs_from() == 0
    member.kill()
    shutil.rmtree(record.parents[1])
    for path in Path(member.directory).glob("ledger.db*"):
        path.unlink()
    chain.cluster.run("cometbft", "init", member.directory)
    assert not record.exists()
    client = chain.restart(member)
    for block in chain.blocks:
        assert signs_from() == NEVER
        client.call(Method.FINALIZE, block)
    renews()
    chain.restart(member, "--recover")
    is_hung_up_on()
    renews()


def raises_the_power_with_the_rules() -> None:
    cluster = Cluster(4, engine="cometbft", rules=4)
    for member in cluster.members:
        member.node = None
    with cluster:
        chain = Chain(cluster)
        for member in cluster.members[:3]:
            member.post("/v1/proposals?ack=available", {"change": "rules", "rules": 5})
        while not (response := chain.decide())[3]:
            chain.first.post("/v1/questions?ack=available", QUESTION | {"title": str(len(chain.blocks))})
            assert len(chain.blocks) < 100
        assert chain.first.status()["rules"] == 5
        assert [decode(update) for update in response[3]] == [{1: [b"\x0a\x20" + key], 2: [1000]} for key in chain.keys]
        replays_the_newest_block(chain, response)


def syncs_state(chain: Chain, question: str) -> None:
    source, member = chain.clients[0], chain.cluster.members[3]
    chain.clients.pop()
    member.kill()
    for path in glob.glob(os.path.join(member.directory, "ledger.db*")):
        os.remove(path)
    while not (offers := source.call(Method.LIST_SNAPSHOTS, {})[1]):
        assert len(chain.blocks) < 8 * SNAPSHOT_HEIGHT
        tell(chain.first, question, str(len(chain.blocks)))
        chain.decide()
    offer = decode(offers[0])
    height = offer[1][0]
    *chunks, last = (source.call(Method.LOAD_CHUNK, {1: height, 2: 1, 3: i})[1][0] for i in range(offer[3][0]))
    assert chunks
    assert source.call(Method.OFFER_SNAPSHOT, {1: offer})[1] == REJECT_OFFER
    chain.clients.append(source)
    client = chain.restart(member)
    asked = member.post("/v1/questions?ack=local", QUESTION)["question"]
    for change in ({2: 2}, {3: 1}, {5: offer[5][0][:-200]}):
        assert client.call(Method.OFFER_SNAPSHOT, {1: offer | change})[1] == REJECT_OFFER
    for change, sent, result in (
        ({1: height + 1}, chunks[:1], REJECT_SNAPSHOT),
        ({}, [*chunks, last + b"x"], REJECT_SNAPSHOT),
        ({}, [*chunks, last[:-1] + bytes([last[-1] ^ 1])], REJECT_SNAPSHOT),
        ({}, [*chunks, last], ACCEPT),
    ):
        assert chain.height_of(3) == 0
        assert client.call(Method.OFFER_SNAPSHOT, {1: offer | change})[1] == ACCEPT
        results = [client.call(Method.APPLY_CHUNK, {1: i, 2: chunk})[1] for i, chunk in enumerate(sent)]
        assert results == [ACCEPT] * (len(sent) - 1) + [result]
    assert chain.height_of(3) == height
    assert member.show(asked, "local")
    for block in chain.blocks[height:]:
        client.call(Method.FINALIZE, block)
    chain.cluster.wait_until(lambda: chain.decide() and chain.first.show(asked), "what it had accepted is ordered")


def main() -> None:
    cluster = Cluster(5, engine="cometbft")
    cluster.damages = True
    for member in cluster.members:
        member.node = None
    with cluster:
        first = cluster.members[0]
        assert "no_engine" in str(first.status()["causes"])
        assert b"credimus_engine_down 1" in first.get("/metrics")
        asked = first.post("/v1/questions?ack=available", QUESTION)
        assert not is_ready(first)
        chain = Chain(cluster)
        refuses_other_nodes(chain)
        assert "no_engine" not in str(first.status()["causes"]) and b"engine_down 0" in first.get("/metrics")
        cluster.wait_until(lambda: is_ready(first), "it is ready with a node")
        refuses_strangers_and_garbage(chain)
        replays_the_newest_block(chain, chain.decide())
        mutes_a_node_in_doubt(chain)
        convicts_and_removes(chain)
        syncs_state(chain, asked["question"])
        first.process.terminate()
        assert first.process.wait() == 0
        assert cluster.run("log", first.directory, "--check").startswith("all good")
    raises_the_power_with_the_rules()


if __name__ == "__main__":
    main()
