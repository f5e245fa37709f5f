"""The packaged starter set, with its own intervals, follows the recorded lists in $OUTSIDE (outside.py) from a local
server. What the member lists must stop the attackers that came next, and on their days
no good address may come onto it."""

import json
import os
import pathlib
import re
import statistics
from concurrent.futures import ThreadPoolExecutor

import days
import outside
import skips
from clocks import Calendar
from publishers import Publishers

PACKAGED = pathlib.Path(__file__).resolve().parents[2] / "packaging/public.lists"
KEPT_PERCENT_MIN, FIRST_PERCENT_MIN = 68, 63


def publish(server: Publishers, recording: outside.Recording, tick: int) -> None:
    for name in outside.NAMES:
        server.publish(name, recording.at(name, tick))
    networks = [{"cidr": network, "sblid": "SBL1"} for network in recording.at("spamhaus-drop", tick)]
    server.publish("spamhaus-drop", map(json.dumps, [*networks, {"type": "metadata", "copyright": "(c) 2026"}]))


def feed(cluster: Calendar, server: Publishers, *more: str) -> str:
    local = pathlib.Path(cluster.directory, "public.lists")
    local.write_text(re.sub(r"(?m)^\[(.+)\]\nurl = .*", rf"[\1]\nurl = {server.root}/\1", PACKAGED.read_text()))
    assert not re.search(r"(?m)^url = https:", local.read_text())
    options = "--lists", str(local), "--allow-http", "--source", "public", "--for", "7d"
    return cluster.run("feed", cluster.members[0].directory, *options, *more)


def listed(cluster: Calendar) -> set[str]:
    said = cluster.run("export", cluster.members[0].directory, "--topic", "threats", "--format", "list")
    return set(days.entries(said))


def main() -> None:
    skips.require(skips.unset("OUTSIDE") or Calendar.obstacle())
    recording, server = outside.Recording(os.environ["OUTSIDE"]), Publishers()
    kept, first = outside.Score(recording), outside.Score(recording)
    entries: set[str] = set()
    with Calendar(1) as owner, Calendar(1) as newcomer, ThreadPoolExecutor(1) as beside:
        for tick in range(outside.TICKS):
            publish(server, recording, tick)
            # A dry run stores nothing, so each is a first run.
            trial = beside.submit(feed, newcomer, server, "--dry-run") if recording.attackers[tick] else None
            # Like a timer, it is a little late.
            owner.move_to(tick * (outside.TICK_S + 60))
            lists = json.loads(feed(owner, server, "--json"))["lists"]
            assert tuple(state["name"] for state in lists) == outside.NAMES
            before, entries = entries, listed(owner) if recording.attackers[tick + 1] or trial else entries
            if trial:
                kept.add(tick, entries)
                first.add(tick, set(re.findall(r'"subject":"([^"]+)"', trial.result())))
                # Two lists have three good addresses on the eighth day, before the first attackers are recorded.
                assert not (entries - before) & recording.good, tick
            if tick % 16 == 15:
                failures = {state["name"]: state["failure"] for state in lists if state["failure"]}
                print(f"day {(tick + 1) // 4}, failing: {failures}", flush=True)
    print(f"{len(entries):,} entries at the end")
    for what, score in ("kept for 7 days", kept), ("a first run", first):
        print(f"{what}: logins {score.summary('login')}, others {score.summary('other')}, {len(score.good)} good")
    assert statistics.mean(kept.percents("login")) >= KEPT_PERCENT_MIN
    assert statistics.mean(first.percents("login")) >= FIRST_PERCENT_MIN
    assert not entries & recording.good and not first.good


main()
