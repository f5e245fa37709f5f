"""Evidence in bulk: sent as CBOR, kept in the ledger's segments, through a kill, a lost file and a backup."""

import hashlib
import json
import pathlib
from typing import Any

from cluster import Cluster, Member, Refused
from encoded import MEDIA_TYPE, cbor, tell

POOL = {"hypotheses": ["yes", "no"], "mode": "pool", "decide_at": 49999}
CONTENT_HASH = hashlib.sha256(b"raw").digest()


def send(member: Member, body: bytes, path: str = "/v1/evidence?ack=final") -> dict[str, Any]:
    try:
        return member.post(path, body, kind=MEDIA_TYPE)
    except Refused as refused:
        assert 400 <= refused.code < 500, refused
        return json.loads(refused.body)


def cbor_means_the_same_as_json(member: Member) -> None:
    pool = member.ask(title="Pool", **POOL)
    number = member.ask(title="Number", mode="number", decimals=2, tolerance="0.5")
    body = tell(pool, "a", [1_500_000_000], CONTENT_HASH) + cbor(b"raw") + tell(number, "b", -1234)
    assert send(member, body)["accepted"] == 2
    assert send(member, body)["duplicates"] == 2
    again = [
        {"question": pool, "observation": "a", "llr": "1.5", "content": "raw"},
        {"question": number, "observation": "b", "value": "-12.34"},
    ]
    assert member.tell_lines(again)["duplicates"] == 2
    assert send(member, cbor([3, bytes.fromhex(pool), "a"]), "/v1/retract?ack=final")["accepted"] == 1
    assert member.show(pool)["items"] == 0


def a_calculators_ratios_are_rounded_on_request(cluster: Cluster) -> None:
    member = cluster.members[0]
    pool = member.ask(title="Ratios", **POOL)
    number = member.ask(title="Length", mode="number", decimals=2, tolerance="0.5")
    table = pathlib.Path(cluster.directory, "ratios.csv")
    table.write_text("observation,llr,loglik\nb,-1.0986122886681098,\nc,,-0.1053605156578263;-2.3025850929940455\n")
    for words in (
        ("tell", member.directory, pool, "--observation", "a", "--llr", "0.6931471805599453"),
        ("tell", member.directory, number, "--value", "3.14159"),
        ("import", member.directory, str(table), "--question", pool),
    ):
        assert "add --round" in cluster.run(*words, expect=1)
        cluster.run(*words, "--round", "--ack", "committed")
    exact = [
        {"question": pool, "observation": "a", "llr": "0.693147181"},
        {"question": pool, "observation": "b", "llr": "-1.098612289"},
        {"question": pool, "observation": "c", "loglik": ["-0.105360516", "-2.302585093"]},
        {"question": number, "observation": "answer", "value": "3.14"},
    ]
    assert member.tell_lines(exact)["duplicates"] == len(exact)
    lines = table.with_suffix(".jsonl")
    lines.write_text(json.dumps({"question": pool, "observation": "d", "loglik": [0, float("-inf")]}))
    assert "50 less than the largest" in cluster.run("import", member.directory, str(lines), expect=1)
    for text in "-inf", "inf", "-Infinity":
        table.write_text(f"observation,llr\nd,{text}\n")
        assert "give -50" in cluster.run("import", member.directory, str(table), "--question", pool, expect=1)
        assert "give -50" in cluster.run("tell", member.directory, pool, "--observation", "d", "--llr", text, expect=1)


def one_bad_item_refuses_the_list(member: Member) -> None:
    pool = member.ask(title="Refusals", **POOL)
    good, other = tell(pool, "a", [1]), tell(pool, "b", [1])
    for bad, error in (
        (other[:-1], "TRUNCATED"),
        (other[:-1] + b"\x18\x00", "NOT_CANONICAL"),
        (other + cbor(b"raw"), "BAD_VALUE"),
        (tell(pool, "b", [1], CONTENT_HASH) + cbor(b"cooked"), "BAD_HASH"),
        (tell(pool, "b", [1], CONTENT_HASH) + cbor(bytes(65537)), "TOO_LARGE"),
        (tell(pool, "b\n", [1]), "BAD_FORMAT"),
        (tell(pool, "b", [10**12]), "OVER_ITEM_LIMIT"),
        (tell(pool, "b", 1), "WANTS_HYPOTHESES"),
        (tell(pool, "a", [2]), "DUPLICATE_OBSERVATION"),
        (cbor([4, bytes.fromhex(pool)]), "BAD_VALUE"),
        (b'{"question": 1}', "BAD_TYPE"),
    ):
        answer = send(member, good + bad)
        assert (answer["error"], answer["index"], answer["accepted"]) == (error, 1, 0), answer
    assert send(member, b"")["error"] == "BAD_FORMAT"
    assert send(member, good + other[:-1], "/v1/evidence?atomic=false")["accepted"] == 1


def large_batches_outlive_a_kill_and_a_lost_segment(cluster: Cluster) -> None:
    member = cluster.members[0]
    cluster.damages = True
    pool = member.ask(title="Large", **POOL)
    send(member, b"".join(tell(pool, f"{n:0100}", [1]) for n in range(1000)), "/v1/evidence?ack=local")
    (segment,) = pathlib.Path(member.directory).glob("ledger.db-bodies-*")
    for is_lost in (False, True):
        member.kill()
        if is_lost:
            segment.unlink()
        member.start()
        cluster.wait_until(lambda: all(each.show(pool)["items"] == 1000 for each in cluster.members), "all count")
        cluster.settle()
        cluster.run("backup", member.directory, f"{cluster.directory}/backup-{is_lost}")


with Cluster(4, rules=3) as group:
    cbor_means_the_same_as_json(group.members[0])
    a_calculators_ratios_are_rounded_on_request(group)
    one_bad_item_refuses_the_list(group.members[0])
    large_batches_outlive_a_kill_and_a_lost_segment(group)
