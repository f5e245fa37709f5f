"""A feed that follows several lists: what it reports, each list's key and interval, and publishers' bad days."""

import json
import pathlib

import skips
from clocks import DAY, Calendar
from feed_servers import Fault
from set_owner import HOUR, Owner, span

KEY = "5f1c0a7be3d94c62a8b07d41e69f23c5"


def two_lists_make_an_entry(cluster: Calendar) -> None:
    owner = Owner(cluster, "plain", a="publisher = The A Team\nterms = https://a.example/terms")
    assert owner.run("--dry-run")["items"] == 60 and owner.held() == set()
    assert "2 of 3 lists (source plain): 60 listed, 60 submitted, 0 retracted" in owner.say()
    assert owner.held() == span(0, 60) and owner.run()["items"] == 0
    assert owner.why("2001:db8::1") == ["listed by a, c"]
    owner.server.publish("a", sorted(owner.lists["a"] - span(0, 2)))
    owner.server.publish("b", [*sorted(owner.lists["b"] | span(0, 1)), "2001:db8::60/125"])
    counts = owner.run()
    assert (counts["items"], counts["taken_back"]) == (4, 1), counts
    assert owner.held() == span(0, 60) - span(1, 2) | span(100, 103)
    assert owner.why("2001:db8::1") == ["listed by b, c"] and owner.why("2001:db8::65") == ["listed by a, b"]
    assert "| listed by b, c" in cluster.run("why", owner.member.directory, "2001:db8::1")
    before = owner.shown()
    assert before["a"] | {"state": "ok", "entries": 68, "publisher": "The A Team"} == before["a"], before
    owner.member.kill()
    owner.member.start()
    cluster.wait_until(
        lambda: owner.member.get("/readyz") and owner.shown() == before, "the member still shows the lists"
    )
    assert owner.run("--witnesses", "1")["objects"] > 110
    cluster.run("source", "remove", owner.member.directory, "plain")
    assert owner.held() == set()


def a_bad_day_changes_nothing(cluster: Calendar) -> None:
    owner = Owner(cluster, "days")
    server = owner.server
    owner.run()

    def serves(subjects: set[str]) -> Fault:
        return lambda request: request.send("\n".join(sorted(subjects)).encode())

    faults = {
        "HTTP 503": lambda request: request.send(b"", 503),
        "Empty reply": lambda request: None,
        "the answer is empty": lambda request: request.send(b""),
        "it has no entries": lambda request: request.send(b"# Updated today\n"),
        "HTML page": lambda request: request.send(b"<!DOCTYPE html><html><h1>Maintenance</h1></html>"),
        "line 1": lambda request: request.send(b"You have exceeded your download limit\nPlease wait\n"),
        "shorter than announced": lambda request: request.send(b"2001:db8::1\n", headers={"Content-Length": 999}),
        "grown from 70 to 700": serves(span(0, 700)),
        "shrunk from 70 to 1": serves(span(0, 1)),
        "the same as b": serves(owner.lists["b"]),
        "the same as c": serves(owner.lists["c"] | span(900, 901)),
    }
    for number, (words, fault) in enumerate(faults.items()):
        owner.wait(4 * HOUR)
        server.broken["a"] = fault
        server.publish(
            "b", sorted(owner.lists["b"] | span(100, 101 + number) if words != "the same as b" else owner.lists["b"])
        )
        counts = owner.run()
        (state, *others) = counts["lists"]
        assert words in state["failure"] and state["counts"] and not any(o["failure"] for o in others), (words, counts)
        assert owner.held() == span(0, 60) | (span(100, 101 + number) if words != "the same as b" else set()), words
        assert owner.shown()["a"]["state"] == "failing" and words in owner.shown()["a"]["failure"]
    status = cluster.run("status", owner.member.directory)
    assert "failing, its last good copy counts" in status and "the same as c" in status, status
    assert "from any 2 of " in status, status
    assert owner.stale() == []
    owner.wait(4 * HOUR + 60)
    owner.run()
    assert owner.held() == span(40, 60) and owner.shown()["a"]["state"] == "stale"
    assert b'credimus_source_list_stale{topic="threats",source="days",list="a"} 1' in owner.member.get("/metrics")
    assert owner.stale() == ["a does not count in the feed days: it is the same as c, and would count twice"]
    assert "A PUBLIC LIST DOES NOT COUNT" in cluster.run("status", owner.member.directory)
    server.broken["a"] = faults["grown from 70 to 700"]
    assert not owner.run()["lists"][0]["counts"] and owner.run("--force")["lists"][0]["entries"] == 700
    assert owner.stale() == []
    server.texts.clear()
    server.broken.clear()
    before = owner.held()
    owner.wait(3 * DAY)
    said = owner.say(expect=1)
    assert "only 0 of the 3 can be used" in said and "b: not found (HTTP 404)" in said and owner.held() == before, said


def an_abandoned_list_stops_counting(cluster: Calendar) -> None:
    """Of a only the date and the order change, b is meant to stay as it is, and c is given up later."""
    owner = Owner(cluster, "abandoned", b="stale-after = never")

    def counts_after(days: int) -> list[bool]:
        owner.wait(days * DAY)
        owner.server.publish("a", [f"# Updated at {cluster.ahead}", *sorted(owner.lists["a"], reverse=days % 2 == 1)])
        return [state["counts"] for state in owner.run()["lists"]]

    owner.run()
    owner.server.publish("c", sorted(owner.lists["c"] | span(300, 301)))
    assert all(counts_after(29)) and owner.shown()["a"]["state"] == "ok"
    assert all(counts_after(1)) and "not changed for 30 days" in owner.shown()["a"]["failure"]
    assert counts_after(2) == [False, True, True] and owner.held() == span(40, 60)
    assert owner.shown()["a"]["state"] == "stale"
    owner.lists["a"] |= span(400, 401)
    assert counts_after(30) == [True, True, False] and owner.held() == span(20, 40)


def the_first_run_retracts_nothing_for_a_missing_list(cluster: Calendar) -> None:
    owner = Owner(cluster, "lost")
    owner.run()
    pathlib.Path(owner.member.directory, "imports.db").unlink()
    del owner.server.texts["a"]
    for _ in range(2):
        assert owner.run()["taken_back"] == 0 and owner.held() == span(0, 60)
        owner.wait(DAY + 60)
    assert owner.run()["taken_back"] == 40


def each_list_has_its_key_and_interval(cluster: Calendar) -> None:
    owner = Owner(cluster, "keys")
    server, key, other = owner.server, owner.write("key", KEY + "\n"), owner.write("other", KEY[::-1])
    owner.options = [
        "--interval",
        "1h",
        *server.options("a"),
        "--auth",
        key,
        "--auth-header",
        "Key",
        "--interval",
        "1d",
    ]
    owner.options += ["--list", server.root + "/b?key={key}", "--auth", other, "--list", server.root + "/c"]
    owner.run()
    assert server.asked == [("a", KEY), ("b", KEY[::-1]), ("c", None)]
    assert owner.run()["items"] == 0 and server.asked == [] and owner.held() == span(0, 60)
    owner.wait(HOUR)
    server.broken["b"] = lambda request: request.send(f"bad key {KEY[::-1]}".encode(), 400)
    server.broken["c"] = lambda request: request.send(b"", 429, {"Retry-After": 5 * HOUR})
    said = json.dumps([owner.run(), owner.shown()])
    assert [name for name, _ in server.asked] == ["b", "c"] and "bad key" in said and KEY[::-1][:12] not in said, said
    server.broken.clear()
    owner.wait(2 * HOUR)
    assert "pause" in owner.run()["lists"][2]["failure"] and [name for name, _ in server.asked] == ["b"]
    assert not owner.run("--now")["lists"][2]["failure"] and len(server.asked) == 3
    pathlib.Path(key).unlink()
    assert "key" in owner.run("--now")["lists"][0]["failure"] and owner.held() == span(0, 60)


def copies_count_once(cluster: Calendar) -> None:
    owner = Owner(cluster, "copies", a="copies = b, c")
    owner.run()
    assert owner.held() == span(40, 60)
    owner.server.publish("a", ["2001:db8::/120"] + sorted(span(1000, 1030)))
    owner.server.publish("d", sorted(span(200, 210) | span(1000, 1005)))
    mine = f'# Mine\r\n[c]\r\nenabled = no\r\n\r\n[d]\r\nurl = "{owner.server.root}/d"\r\n'
    owner.run("--lists", owner.write("mine.conf", mine, "utf-16"))
    assert owner.held() == span(200, 210) | span(1000, 1005) and list(owner.shown()) == ["a", "b", "d"]
    twins = Owner(cluster, "twins")
    twins.server.publish("b", sorted(twins.lists["a"], reverse=True))
    assert "the same as a" in twins.run()["lists"][1]["failure"] and twins.held() == span(0, 20)


def mistakes_are_named(cluster: Calendar) -> None:
    owner = Owner(cluster, "wrong")
    a, b = (f"https://lists.invalid/{name}" for name in "ab")
    for words, *options in (
        ("need --source NAME", "--list", a, "--list", b),
        ("given twice, and would count as two", "--list", a, "--list", a, "--source", "s"),
        ("an entry takes 3 lists, but the set has 2", "--list", a, "--list", b, "--witnesses", "3", "--source", "s"),
        ("must follow the --list", "--auth", "key", "--list", a, "--list", b, "--source", "s"),
        ("twice for one list", "--list", a, "--interval", "1h", "--interval", "2h", "--list", b, "--source", "s"),
        ("at most 1d", "--list", a, "--interval", "2d", "--list", b, "--source", "s"),
        ("--auth is given twice", "--list", a, "--auth", "one", "--auth", "two"),
        ("--witnesses needs --list", "--misp", a, "--witnesses", "2"),
        ("not encrypted", "--source", "s", *owner.options[:2]),
    ):
        assert words in cluster.run("feed", owner.member.directory, *options, expect=2), words
    assert owner.server.asked == []
    for words, text, status in (
        ("bad.conf:2: unknown setting", "[a]\nintervall = 1h\n", 1),
        ("bad.conf:3: this setting is given twice", "[a]\ninterval = 1h\ninterval = 2h\n", 1),
        ("bad.conf:3: this setting is given twice", "[a]\nmidnight = end\nmidnight = start\n", 1),
        ("bad.conf:2: a URL has no blanks", f"[d]\nurl = {a} daily\n", 1),
        ("bad.conf:1: a line is a [NAME]", "203.0.113.7\n", 1),
        ("list aa: it has no url", "[aa]\nenabled = no\n", 2),
        ("at least 2d", "[a]\nstale-after = 30\n", 2),
        ("names of other lists", "[a]\ncopies = z\n", 2),
    ):
        assert words in owner.say("--lists", owner.write("bad.conf", text), expect=status), words


def main() -> None:
    skips.require(Calendar.obstacle())
    with Calendar(1) as cluster:
        two_lists_make_an_entry(cluster)
        a_bad_day_changes_nothing(cluster)
        the_first_run_retracts_nothing_for_a_missing_list(cluster)
        each_list_has_its_key_and_interval(cluster)
        copies_count_once(cluster)
        an_abandoned_list_stops_counting(cluster)
        mistakes_are_named(cluster)


main()
