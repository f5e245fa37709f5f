"""An operator sees each source and follower, removes a source, and pages through entries."""

import json
import os
import pathlib
import re

import skips
from clocks import DAY, Calendar
from cluster import Cluster, Member, Refused
from feed_servers import Taxii, indicator
from hosts import Host, reported, sources

ROUTE = "/v1/topics/threats"
ODD = 'a "b" \\ <i>é'


def write(cluster: Cluster, name: str, numbers: range) -> str:
    path = pathlib.Path(cluster.directory, name)
    path.write_text("".join(f"198.51.100.{i}\n" for i in numbers))
    return str(path)


def seen(member: Member, *fields: str) -> dict[str, tuple]:
    return {name: tuple(source.get(field) for field in fields) for name, source in sources(member).items()}


def gauge(member: Member, name: str) -> dict[str, int]:
    lines = re.findall(rf'(?m)^credimus_{name}{{.*(?:source|token)=(".*")}} (\d+)$', member.get("/metrics").decode())
    return {json.loads(label): int(value) for label, value in lines}


def refusal(member: Member, body: object) -> str:
    try:
        member.post(f"{ROUTE}/sources", body)
    except Refused as refused:
        return str(refused)
    raise AssertionError(body)


def each_run_is_seen(cluster: Cluster) -> None:
    member = cluster.members[0]
    daily = ("import", member.directory, write(cluster, "daily.txt", range(1, 6)), "--source", "daily", "--replace")
    cluster.run(*daily)
    cluster.run("import", member.directory, write(cluster, "odd.txt", range(4, 7)), "--source", ODD)
    cluster.run("import", member.directory, write(cluster, "plain.txt", range(8, 10)), "--ack", "final")
    cluster.run("import", member.directory, "/nowhere", "--source", "slip", expect=1)
    cluster.run("import", member.directory, daily[2], "--source", "dry", "--dry-run")
    assert seen(member, "reports", "state") == {"daily": (5, "ok"), ODD: (3, "ok"), "unknown": (2, "ok")}
    cluster.run("retract", member.directory, "198.51.100.1", "daily", "--topic", "threats", "--ack", "final")
    assert gauge(member, "source_reports") == {"daily": 4, ODD: 3, "unknown": 2}

    cluster.run("import", member.directory, "/nowhere", *daily[3:], expect=1)
    cluster.run("feed", member.directory, "--list", "/missing.txt", "--source", "dead", expect=1)
    assert gauge(member, "source_failing") == {"daily": 1, "dead": 1, ODD: 0, "unknown": 0}
    text = cluster.run("status", member.directory)
    assert re.search(r"dead +feed +threats +0 +never +failing\n.*\n  failed .*/missing.txt", text), text
    for _ in range(2):
        cluster.run(*daily)
        assert seen(member, "reports", "state")["daily"] == (5, "ok")
        assert "/nowhere" in sources(member)["daily"]["failure"]
        cluster.run("import", member.directory, "/nowhere", *daily[3:], expect=1)
    cluster.run(*daily)
    assert json.loads(cluster.run("status", member.directory, "--json"))["sources"] == list(sources(member).values())


def restart(cluster: Cluster) -> None:
    cluster.members[0].kill()
    cluster.members[0].start()
    cluster.wait_until(lambda: cluster.answers(cluster.members[0]), "it answers")


def hosts_and_followers_are_seen(cluster: Cluster) -> None:
    member = cluster.members[0]
    Host(member, "mail").post("192.0.2.1\n192.0.2.2")
    Host(member, "mute")
    firewall = Host(member, "firewall", role="list")
    assert len(reported(member)) == 2
    assert seen(member, "reports", "state").items() >= {"mail": (2, "ok"), "mute": (0, "waiting")}.items()
    member.request("GET", f"{ROUTE}/certificate?since={member.status()['final_height']}", token=firewall.token)
    assert re.search(r"firewall +127.0.0.1 +threats +\d+ s ago", cluster.run("status", member.directory))
    assert gauge(member, "follower_last_visit_seconds")["firewall"] > 0
    cluster.run("token", "revoke", member.directory, "firewall")
    assert gauge(member, "follower_last_visit_seconds") == {}


def silence_makes_stale(cluster: Calendar) -> None:
    member = cluster.members[0]
    weekly = ("feed", member.directory, "--list", write(cluster, "weekly.txt", range(20, 21)), "--source", "weekly")
    cluster.run(*weekly, "--interval", "7d")
    first = sources(member)["weekly"]["last_success_us"]
    cluster.move_to(2 * DAY + 60)
    cluster.run(*weekly, "--interval", "7d")
    assert sources(member)["weekly"]["last_success_us"] == first, "it was not due"
    assert {name for name, stale in gauge(member, "source_stale").items() if stale} == {"daily", "dead", "mail", "mute"}
    cluster.run("import", member.directory, f"{cluster.directory}/daily.txt", "--source", "daily", "--replace")
    assert sources(member)["daily"]["state"] == "ok"


def entries_are_paged(cluster: Cluster) -> None:
    member, listed = cluster.members[0], cluster.members[0].get(ROUTE)["listed"]
    rows, cursor = [], ""
    while cursor is not None:
        page = member.get(f"{ROUTE}/entries?limit=3" + (cursor and f"&cursor={cursor}"))
        assert (page["matched"], page["offset"]) == (listed, len(rows))
        rows, cursor = rows + page["entries"], page["next"]
    assert len({row["subject"] for row in rows}) == listed > 6 and rows == member.get(f"{ROUTE}/entries")["entries"]
    assert [row["witnessed_by"][0]["name"] for row in member.get(f"{ROUTE}/entries?text=0.2.")["entries"]] == ["m0"] * 2


def one_command_removes(cluster: Cluster) -> None:
    member = cluster.members[0]
    before = sources(member)
    restart(cluster)
    kept = {name: (one["reports"], one.get("failure")) for name, one in before.items()}
    assert seen(member, "reports", "failure") == kept
    for name in ("dead", "mail", "mute", ODD, "unknown"):
        said = json.loads(cluster.run("source", "remove", member.directory, name, "--json"))
        assert said["taken_back"] == before[name]["reports"] and name not in sources(member), (name, said)
        assert "no source of that name" in cluster.run("source", "remove", member.directory, name, expect=1)
    assert reported(member) == {} and sources(member)["daily"]["reports"] == 5

    # As after a restore on another machine, but worse.
    member.kill()
    pathlib.Path(member.directory, "sources.db").write_text("damaged" * 1000)
    restart(cluster)
    assert sources(member) == {} and member.get("/v1/sources")["other_reports"] >= 5
    assert "5 taken back" in cluster.run("source", "remove", member.directory, "daily")


def a_platform_is_removed_by_its_feed(cluster: Cluster) -> None:
    member, server = cluster.members[0], Taxii()
    server.add(indicator("one.example"), indicator("two.example"))
    feed = ("feed", member.directory, *server.options, "--ask")
    for _ in range(2):
        cluster.run(*feed)
        [(name, source)] = sources(member).items()
        assert (source["kind"], source["reports"]) == ("platform", 2)
        assert member.get(f"{ROUTE}/entries?text=.EXAMPLE")["matched"] == 2
        assert "--remove" in cluster.run("source", "remove", member.directory, name, expect=1)
        cluster.run(*feed, "--remove")
        assert sources(member) == {} and member.get(f"{ROUTE}/entries?text=.example")["matched"] == 0


def a_feed_on_another_host_is_seen_without_its_key(cluster: Cluster) -> None:
    member, server, key = cluster.members[0], Taxii(), "k3y0fTheFeed0123456789abcdef"
    server.faults = [lambda request: request.send(b"", 404)]
    remote = (f"http://{member.config['api']}", "--token", f"{member.directory}/token")
    os.environ["XDG_STATE_HOME"] = f"{cluster.directory}/state"
    cluster.run("feed", *remote, "--list", f"{server.root}/drop.txt?key={key}", "--allow-http", expect=1)
    [(name, source)] = sources(member).items()
    assert "404" in source["failure"] and source["origin"].endswith("drop.txt"), source
    assert key not in json.dumps(source)
    cluster.run("source", "remove", *remote, name)
    assert sources(member) == {}


def the_book_is_bounded(cluster: Cluster) -> None:
    member = cluster.members[0]
    for body in ({"name": "x" * 65}, {"name": "a\nb"}, {"failure": "y" * 301}, {"kind": "host"}):
        assert next(iter(body)) in refusal(member, {"name": "x"} | body)
    for i in range(256):
        member.post(f"{ROUTE}/sources", {"name": f"s{i}"})
    assert "256 sources" in refusal(member, {"name": "more"})
    cluster.run("import", member.directory, f"{cluster.directory}/daily.txt", "--source", "more")
    assert "and 244 more" in cluster.run("status", member.directory)


def main() -> None:
    with (Calendar if skips.can_try("silence", Calendar.obstacle()) else Cluster)(1) as cluster:
        each_run_is_seen(cluster)
        hosts_and_followers_are_seen(cluster)
        entries_are_paged(cluster)
        if isinstance(cluster, Calendar):
            silence_makes_stale(cluster)
        one_command_removes(cluster)
        a_platform_is_removed_by_its_feed(cluster)
        a_feed_on_another_host_is_seen_without_its_key(cluster)
        the_book_is_bounded(cluster)


main()
