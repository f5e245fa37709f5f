"""The assets of a topic with a period: their newest verdicts in gate, show and the metrics, and their own counts."""

import json
import pathlib
import time
from collections.abc import Iterable

from cluster import Cluster
from tracked import adopt, answer, causes

HOUR = 3600
ODD = 'hall "3"\\/pump'


def subject(asset: str, ago: int) -> str:
    """The period that ended so many hours before the present one began, and 0 for the newest."""
    start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW - (ago + 1) * HOUR))
    return f"{asset}/{start}" if asset else start


def sense(cluster: Cluster, topic: str, said: dict[str, str]) -> None:
    rival = {"worn": "sound", "sound": "worn"}
    rows = [{"topic": topic, "subject": one, "loglik": {name: 0, rival[name]: -20}} for one, name in said.items()]
    for member in cluster.members:
        member.post("/v1/evidence?ack=final", rows)
    cluster.settle()


def earn(cluster: Cluster, topic: str, assets: Iterable[str], hours: int) -> None:
    truths = {subject(asset, 100 + i): ("worn", "sound")[i % 2] for i in range(hours) for asset in assets}
    sense(cluster, topic, truths)
    answer(cluster, topic, list(truths), truths.get)


def gate(cluster: Cluster, topic: str, *words: str, expect: int = 0) -> str:
    trust = "--genesis", cluster.genesis, "--checker", "m0", "--timeout", "2s"
    return cluster.run("gate", cluster.members[1].directory, *words, "--topic", topic, *trust, expect=expect)


def gate_takes_only_the_newest_period(cluster: Cluster) -> None:
    adopt(cluster, "pumps", **TERMS)
    earn(cluster, "pumps", [f"good{i}" for i in range(10)], 200)
    sense(cluster, "pumps", {subject("a", 1): "worn", subject("a", 0): "sound", subject("silent", 5): "sound"})
    said = gate(cluster, "pumps", "a", "--expect", "sound")
    assert subject("a", 0) in said and "checked hours that were sound" in said, said
    gate(cluster, "pumps", "a", "--expect", "worn", expect=3)
    gate(cluster, "pumps", subject("a", 1), "--expect", "worn")
    assert "is stale" in (said := gate(cluster, "pumps", "silent", "--any", expect=3)) and "--max-age" in said, said
    gate(cluster, "pumps", "silent", "--any", "--max-age", "7h")
    gate(cluster, "pumps", "silent", "--any", "--max-age", "4h", expect=3)
    gate(cluster, "pumps", "unknown", "--any", expect=1)
    show = "show", cluster.members[1].directory, "--topic", "pumps", "--json"
    assert json.loads(cluster.run(*show, "silent"))["subject"] == subject("silent", 5)
    assert json.loads(cluster.run(*show, "a", "--at", subject("", 1)))["outcome"] == "worn"


def a_topic_without_assets_needs_no_subject(cluster: Cluster) -> None:
    adopt(cluster, "office", **TERMS)
    earn(cluster, "office", [""], 200)
    sense(cluster, "office", {subject("", 0): "worn"})
    gate(cluster, "office", "--expect", "worn")
    assert subject("", 0) in cluster.run("show", cluster.members[1].directory, "--topic", "office")


def a_failing_asset_is_named(cluster: Cluster) -> None:
    member, missed = cluster.members[1], [subject(ODD, ago) for ago in range(15)]

    def counts() -> dict[str, dict[str, object]]:
        listed = json.loads(cluster.run("record", member.directory, "--topic", "pumps", "--by-asset", "--json"))
        rows = [it["hypotheses"] for it in listed["assets"] if it["asset"] == ODD]
        return {it.pop("name"): it for it in rows[0]} if listed["current"] and rows else {}

    sense(cluster, "pumps", dict.fromkeys(missed, "sound"))
    answer(cluster, "pumps", missed, lambda _: "worn")
    wanted = {
        "worn": {"said": 0, "right": 0, "mistaken": 0, "answered": 15, "wrong": 15, "far_over_bound": True},
        "sound": {"said": 15, "right": 0, "mistaken": 15, "answered": 0, "wrong": 0, "far_over_bound": False},
    }
    cluster.wait_until(lambda: counts() == wanted, "the asset has its counts")
    troubles = causes(member, "pumps")
    assert "15 of 15 periods that were worn" in troubles["asset_over_bound"] and "track_over_bound" not in troubles
    assert "FAR OVER" in cluster.run("record", member.directory, "--topic", "pumps", "--by-asset")
    assert 'credimus_asset_verdict{topic="pumps",asset="hall \\"3\\"\\\\/pump",outcome="sound"} 1' in member.metrics()
    assert f'end_timestamp_seconds{{topic="office",asset=""}} {NOW}' in member.metrics()

    answer(cluster, "pumps", missed[:10], lambda _: "sound", correct=True)
    cluster.wait_until(lambda: counts()["sound"]["right"] == 10, "the corrections count")
    before = counts()
    assert before["worn"]["wrong"] == 5 and "asset_over_bound" not in causes(member, "pumps")
    for is_lost in (False, True):
        member.kill()
        for file in pathlib.Path(member.directory).rglob("index.db*") if is_lost else ():
            file.unlink()
        member.start()
        cluster.wait_until(lambda: cluster.answers(member) and counts() == before, "the counts are back")


def metrics_are_bounded_and_marked(cluster: Cluster) -> None:
    member = cluster.members[1]
    adopt(cluster, "secret", marking="red", **TERMS)
    sense(cluster, "secret", {subject("reactor", 0): "worn"})
    sense(cluster, "pumps", {subject(f"many{i}", 0): "sound" for i in range(1100)})
    cluster.wait_until(lambda: 'credimus_assets{topic="pumps"} 1113' in member.metrics(), "all are counted")
    assert member.metrics().count('credimus_asset_verdict{topic="pumps"') == 1000
    assert member.get("/v1/topics/secret/assets")["count"] == 1
    assert b"reactor" not in member.request("GET", "/metrics", token=False)
    listed = json.loads(cluster.run("record", member.directory, "--topic", "pumps", "--by-asset", "--json"))
    assert len({it["asset"] for it in listed["assets"]}) == 1113


def gate_takes_a_series(cluster: Cluster) -> None:
    for member in cluster.members[:3]:
        terms = {"kind": "series", "unit": "m", "decimals": 1, "tolerance": "0.5", "period": 60}
        member.post("/v1/topics/level/proposals?ack=final", terms)
    cluster.settle()
    for name, ago_s in (("pier", 0), ("weir", 420)):
        at_us = (int(time.time()) - ago_s) * 10**6
        for member in cluster.members:
            member.post(
                "/v1/evidence?ack=final", {"topic": "level", "subject": name, "value": "2.5", "observed_at": at_us}
            )
    cluster.settle()
    words = "gate", cluster.members[1].directory, "--topic", "level", "--genesis", cluster.genesis
    assert json.loads(cluster.run(*words, "pier", "--json"))["outcome"] == "2.5"
    cluster.run(*words, "pier", "--expect", "3.5", expect=3)
    cluster.run(*words, "weir", expect=3)
    cluster.run(*words, "weir", "--max-age", "1h")


# The periods are shifted, so that none ends while the test runs.
NOW = int(time.time()) - 60
TERMS = {"period": HOUR, "period_offset": NOW % HOUR}
with Cluster(4) as group:
    for test in (
        gate_takes_only_the_newest_period,
        a_topic_without_assets_needs_no_subject,
        a_failing_asset_is_named,
        metrics_are_bounded_and_marked,
        gate_takes_a_series,
    ):
        test(group)
        print("ok", test.__name__)
