"""POST /v1/questions with an encoded ask and a token for writing: it is the JSON ask, or is refused by name."""

import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[1] / "cluster"))
import encoded
from cluster import Cluster, Refused

LN_99, HOUR_US = 4595119850, 3600 * 10**6
MEDIAN = {
    "kind": 1, "title": "Lit?", "hypotheses": ["yes", "no"], "mode": 4, "prior": [0, 0], "cap": 0, "rho": 0,
    "decide_at": LN_99, "min_margin": 0, "window_us": 0, "deadline_us": 0, "commitment": bytes(32), "family": None,
}  # fmt: skip
POOL = {"mode": 1, "cap": 2 * 10**9, "window_us": HOUR_US}
PLAIN = [None, 0, None]


def ask(**changes: object) -> bytes:
    return encoded.cbor(list((MEDIAN | changes).values()))


class Client:
    def __init__(self, cluster: Cluster, role: str) -> None:
        self.member, file = cluster.members[0], Path(cluster.directory, role)
        cluster.run("token", "add", self.member.directory, role, "--role", role, "-o", str(file))
        self.token = file.read_text().strip()

    def post(self, body: bytes) -> dict[str, object]:
        return self.member.post("/v1/questions", body, kind=encoded.MEDIA_TYPE, token=self.token)

    def refusal(self, body: bytes) -> str:
        try:
            answer = self.post(body)
        except Refused as refused:
            return str(refused)
        raise AssertionError(f"{body!r} was taken: {answer}")


with Cluster(4) as cluster:
    writer, first = Client(cluster, "write"), cluster.members[0]
    for body, same in [
        (ask(), {}),
        (ask(mode=5), {"independent": True}),
        (ask(about=[["Shop.EXAMPLE.", 0], 0, None]), {"subject": "shop.example", "owned": True}),
        (ask(deadline_us=HOUR_US, about=PLAIN, min_support=0, waits=1), {"wait_for_all": True}),
        (ask(**POOL, about=PLAIN, min_support=2), {"mode": "pool", "cap": 2, "min_support": 2}),
    ]:
        asked = writer.post(body)
        assert not asked["exists"] and writer.post(body)["exists"], same
        assert first.ask(title="Lit?", hypotheses=["yes", "no"], **same) == asked["question"], same
    # Only a commitment that the member has made can be opened by it.
    first.post("/v1/close?ack=committed", {"question": asked["question"]})
    first.post(f"/v1/questions/{asked['question']}/reveal?ack=committed", b"")

    for body, words in [
        (ask(commitment=b"x" * 32), "commitment: "),
        (ask(about=[["a.example", 1], 0, None]), "round: "),
        (ask(deadline_us=2**64 - 1), "deadline"),
        (ask(cap=1), "take no cap"),
        (ask(**POOL | {"mode": 0}), "mode panel has been removed; "),
        (ask(**POOL, family="birds"), "family has been removed; "),
        (ask(title=" "), "blank"),
        (ask(title="a") + ask(title="b"), "one encoded ask"),
        (encoded.tell(asked["question"], "a", [1]), "kind 1, not 2"),
        (ask()[:-1], "truncated"),
        (b"", "truncated"),
        (b'[{"title": "a", "hypotheses": ["a", "b"]}]', "CBOR"),
    ]:
        assert words in (said := writer.refusal(body)), said
    assert "403" in Client(cluster, "read").refusal(ask(title="by a reader"))
    assert first.get("/v1/questions")["total"] == 5

with Cluster(4, rules=7) as cluster:
    writer = Client(cluster, "write")
    assert "credimus member propose DIR rules 8" in writer.refusal(ask())
    assert not writer.post(ask(**POOL))["exists"]
