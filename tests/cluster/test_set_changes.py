"""The owner of a set of lists changes it, slips, follows advice and has a wrong clock, and its publishers refuse."""

import contextlib
import json
import pathlib
import re
import sqlite3
import subprocess

import skips
from clocks import DAY, Calendar, set_clock
from set_owner import HOUR, Owner, span

NOTICE = "(c) 2026 The List Project"


class Keeper(Owner):
    """Keeps entries for a week, and amends its set in a second file. At first a and c agree on 0 to 19, a and b on 20
    to 39, and b and c on 40 to 59."""

    def __init__(self, cluster: Calendar, source: str, **settings: str) -> None:
        super().__init__(cluster, source, **settings)
        self.changes = self.write(f"{source}.mine", "")
        self.options += ["--lists", self.changes, "--for", "7d"]

    def amend(self, text: str, *more: str, expect: int = 0) -> str:
        self.write(self.changes, text)
        return self.say(*more, expect=expect)

    def publish(self, **lists: set[str]) -> None:
        self.lists |= lists
        for name, subjects in lists.items():
            self.server.publish(name, sorted(subjects))

    def asked(self) -> str:
        return "".join(name for name, _ in self.server.asked)

    def status(self) -> str:
        return self.cluster.run("status", self.member.directory)

    def follow(self, said: str) -> None:
        """Does what the advice says, word for word."""
        setting, name, path = re.findall(r"`([\w-]+ = [^`]+)`, under \[(.+)\] in ([^;\s]+)", said)[0]
        with open(path, "a") as file:
            file.write(f"[{name}]\n{setting}\n")
        self.say()


def a_change_frees_what_it_rules_out(cluster: Calendar) -> None:
    owner = Keeper(cluster, "changes")
    owner.run()
    owner.wait(DAY)
    # 0 and 20 leave the lists. 1 passes from a and c to a and b, and 21 the other way, before they leave too.
    a, b, c = (owner.lists[name] for name in "abc")
    owner.publish(a=a - span(0, 1) - span(20, 21), b=b - span(21, 22) | span(1, 2), c=c - span(1, 2) | span(21, 22))
    owner.run()
    owner.wait(DAY)
    owner.publish(a=owner.lists["a"] - span(1, 2) - span(21, 22))
    assert owner.run()["taken_back"] == 0 and owner.held() == span(0, 60)
    assert owner.amend("[c]\nenabled = no\n", "--dry-run") and owner.held() == span(0, 60)
    assert "a change of the set: 39" in owner.amend("[c]\nenabled = false # it got a customer blocked\n")
    assert owner.held() == span(20, 40) | span(1, 2)
    owner.wait(5 * DAY + HOUR)
    owner.run()
    cluster.wait_until(lambda: owner.held() == span(22, 40) | span(1, 2), "each ends a week after a and b had it")
    owner.options[-1] = "1h"
    owner.run()
    assert owner.held() == span(22, 40)
    owner.options[-1] = "7d"
    owner.publish(a=a, b=b, c=c, d=span(0, 5) | span(500, 550))
    for text, held in (
        ("witnesses = 3\n", set()),
        ("[a]\ncopies = b\n", span(0, 20) | span(40, 60)),
        (f"[c]\nurl = {owner.server.root}/d\n", span(0, 5) | span(20, 40)),
        ("[b]\nalone = true\n", span(0, 60) | span(200, 230)),
        ("[b]\nalone = yes\n[a]\nenabled = no\n[c]\nenabled = no\n", b),
        ("", span(0, 60)),
    ):
        owner.amend(text)
        assert owner.held() == held, text
    said = owner.amend("[a]\nenabled = no\n[b]\nenabled = no\n", expect=2)
    assert "the set has 1" in said and owner.held() == set(), said


def a_slip_stops_at_most_its_list(cluster: Calendar) -> None:
    owner = Keeper(cluster, "slips", **dict.fromkeys("abc", "interval = 1h ; as asked"))
    owner.run()
    slips = (
        ("[a]\nenable = no\n", 2, 1),
        ("[a] # mine\nenabled = maybe\n", 2, 1),
        ("[a]\nurl = ftp://lists.invalid/a\n", 2, 2),
        ("[a]\n\ninterval = soon\n", 3, 2),
        ("[a\nenabled = no\n", 1, 1),
        ("witnesses = 22\n", 1, 2),
        ("[b]\nwitnesses = 1\n", 2, 1),
        ("[new]\ninterval = 1h\n", 1, 2),
        (f"[twin]\nurl = {owner.server.root}/b\n", 2, 2),
    )
    for number, (text, line, status) in enumerate(slips):
        news = span(900, 901 + number)
        owner.publish(b=owner.lists["b"] | news, c=owner.lists["c"] | news)
        owner.amend(text, "--now", expect=status)
        assert owner.held() == span(0, 60) | news, text
        assert f"slips.mine:{line}: " in owner.status() and owner.row()["state"] == "failing", text
        assert owner.row()["last_success_us"] == owner.row()["last_failure_us"]
    owner.amend("")
    assert owner.row()["state"] == "ok" and owner.stale() == [] and owner.asked() == ""
    pathlib.Path(owner.changes).unlink()
    assert "slips.mine" in owner.say(expect=1) and "slips.mine" in owner.row()["failure"]
    cluster.run("source", "remove", owner.member.directory, owner.source)


def a_slip_never_changes_what_the_owner_had_chosen(cluster: Calendar) -> None:
    """The first file's settings would come back if the broken line were only skipped."""
    owner = Keeper(cluster, "choices")
    owner.publish(d=span(500, 540))
    own = f"[d]\nurl = {owner.server.root}/d\nalone = yes\n"
    for text, right, *slips in (
        ("witnesses = 1\n", "witnesses", "witneses"),
        ("witnesses = 3\n", "3", "3x"),
        ("[b]\nenabled = no\n", "[b]", "[b", "b]", "[b c]"),
        (own, "yes", "yess"),
        (own, "url =", "url"),
        (own, "[d]", "[d"),
    ):
        owner.amend(text)
        held = owner.held()
        for slip in slips:
            owner.amend(text.replace(right, slip), expect=1)
            assert owner.held() == held, (text, slip)
    owner.amend("max-entries = 60\n")
    owner.publish(**{name: owner.lists[name] | span(900, 910) for name in "ab"})
    owner.amend("max-entries = 60,\n", "--now", expect=1)
    assert owner.held() == span(0, 60)
    cluster.run("source", "remove", owner.member.directory, owner.source)


def nothing_allowed_is_witnessed(cluster: Calendar) -> None:
    owner = Keeper(cluster, "allowed", b="alone = yes", **dict.fromkeys("ac", "interval = 1h"))
    owner.publish(b=owner.lists["b"] | {"2001:db8:1::/126"})
    cluster.run("allow", owner.member.directory, "--add", "2001:db8::1")
    owner.run()
    assert "2001:db8::1" not in owner.held() and {"2001:db8::2", "2001:db8:1::/126"} <= owner.held()
    owner.publish(b=owner.lists["b"] - span(200, 201))
    owner.run()
    entries = ["2001:db8::2", "2001:db8:1::3", *span(200, 201)]
    for entry in entries:
        cluster.run("allow", owner.member.directory, "--add", entry)
    owner.run()
    assert owner.held() == span(2, 60) | span(201, 230) | {"2001:db8:1::/127", "2001:db8:1::2"}
    for entry in ("2001:db8::1", *entries):
        cluster.run("allow", owner.member.directory, "--remove", entry)
    owner.run()
    assert span(0, 60) <= owner.held()
    command = [cluster.binary, "allow", owner.member.directory, "--add", "*.crawler.example"]
    assert "frees only names" in subprocess.run(command, capture_output=True, text=True, check=True).stderr


def a_refusal_counts_like_a_download(cluster: Calendar) -> None:
    owner = Keeper(cluster, "manners", **dict.fromkeys("abc", "interval = 3h"))
    single = ["feed", owner.member.directory, "--allow-http", "--source", "single", "--interval", "3h", "--list"]
    for name, status in ("a", 403), ("b", 503), ("c", 429), ("d", 429):
        owner.server.broken[name] = lambda request, status=status: request.send(b"", status)
    asked = ""
    for run in range(7):
        owner.say(expect=1)
        cluster.run(*single, f"{owner.server.root}/d", expect=int(run in (0, 6)))
        asked += owner.asked() + " "
        owner.wait(HOUR // 2 + 5)
    assert asked == "abcd  b  b  abcd ", asked
    for source in ("single", owner.source):
        cluster.run("source", "remove", owner.member.directory, source)


def a_list_is_told_what_24_00_means(cluster: Calendar) -> None:
    owner = Keeper(cluster, "midnight")
    rows = [f"{subject}," for subject in sorted(owner.lists["a"])]
    owner.server.publish("a", ["ip,seen", *rows, "2001:db8:2::1,2020-03-01 24:00"])
    owner.amend("[a]\ncolumn = time=seen\n")
    assert "`midnight = end`" in owner.status()
    owner.amend("[a]\ncolumn = time=seen\nmidnight = end\n")
    assert "has the hour 24" not in owner.status() and owner.held() == span(0, 60)
    cluster.run("source", "remove", owner.member.directory, owner.source)


def advice_can_be_followed(cluster: Calendar) -> None:
    owner = Keeper(cluster, "advice", **dict.fromkeys("abc", "interval = 1d"))
    rows = [f'{subject},"1,300"' for subject in sorted(owner.lists["a"])]
    owner.server.publish("a", ["ip,count", *rows, "2001:db8:2::1,many"])
    owner.say()
    said = owner.status()
    assert '"many" is not a count' in said and "--column" not in said, said
    owner.follow(said)
    assert owner.asked() == "a" and owner.held() == span(0, 60)
    owner.publish(b=owner.lists["b"] | span(1000, 3000))
    owner.say("--now")
    assert "grown from 70 to 2070" in (said := owner.status())
    owner.follow(said)
    assert owner.asked() == "b" and owner.shown()["b"]["entries"] == 2070
    # One that came very small is believed once its old copy has stopped counting.
    owner.publish(c=owner.lists["c"] | span(2000, 4000))
    for entries in (40, 2040):
        owner.wait(DAY + 60)
        assert owner.run()["lists"][2]["entries"] == entries
    assert owner.held() == span(0, 60) | span(2000, 3000)
    changes = pathlib.Path(owner.changes).read_text()
    owner.publish(c=owner.lists["c"] | span(1000, 2000))
    said = owner.amend("max-entries = 2000\n" + changes, "--now", expect=1)
    assert "the set advice would have 2060 entries, and may have 2000" in said and "may have 2000" in owner.status()
    assert owner.held() == span(0, 60) | span(2000, 3000)
    owner.amend(re.findall(f"`(.*)` at the top of {owner.changes}", said)[0] + "\n" + changes)
    assert owner.held() == span(0, 60) | span(1000, 3000)
    cluster.run("source", "remove", owner.member.directory, owner.source)


def status_says_what_it_rests_on(cluster: Calendar) -> None:
    owner = Keeper(cluster, "rests", **dict.fromkeys("abc", "interval = 1h"))
    metadata = {"type": "metadata", "timestamp": 1790518442, "copyright": NOTICE, "terms": "https://c.example/terms"}
    owner.server.publish("c", map(json.dumps, [*({"cidr": f"{one}/128"} for one in owner.lists["c"]), metadata]))
    owner.publish(a=owner.lists["a"] | span(200, 220))
    for _ in ("a full run", "an idle one"):
        owner.run()
        assert "40 of its 80 entries (50 %) rest on one pair: a and b" in owner.status()
        assert f"    {NOTICE}; list of 2026-09-27; https://c.example/terms\n" in owner.status()
    assert owner.why("2001:db8::1") == [f"listed by a, c; {NOTICE}"]
    before = owner.row()
    owner.member.kill()
    owner.member.start()
    cluster.wait_until(lambda: owner.member.get("/readyz") and owner.row() == before, "it outlasts a restart")
    del owner.server.texts["a"]
    for day in range(3):
        owner.wait(DAY)
        owner.publish(b=owner.lists["b"] | span(0, day + 1))
        owner.run()
    assert owner.held() == span(0, 60) | span(200, 220)
    assert "57 of its 80 entries need a list that does not count" in owner.status()
    assert owner.stale()[0].endswith("; 57 of the feed's 80 entries are running out")
    cluster.run("source", "remove", owner.member.directory, owner.source)


def a_run_without_news_ends_early(cluster: Calendar) -> None:
    """A report that the group has lost shows whether a run has compared."""
    owner = Keeper(cluster, "idle", **dict.fromkeys("abc", "interval = 1d"))
    owner.run()
    lost = {"topic": "threats", "subject": "2001:db8::1", "observation": "@idle"}
    owner.member.post("/v1/retract?ack=committed", lost)
    stored = pathlib.Path(owner.member.directory, "imports.db").read_bytes()
    owner.wait(HOUR // 2)
    counts = owner.run()
    assert (counts["objects"], counts["items"]) == (60, 0) and all(state["counts"] for state in counts["lists"])
    assert pathlib.Path(owner.member.directory, "imports.db").read_bytes() == stored
    owner.wait(HOUR // 2)
    assert owner.run()["items"] == 1 and owner.asked() == "" and owner.held() == span(0, 60)


def an_upgrade_leaves_no_gap(cluster: Calendar) -> None:
    """Release 0.4 has stored only the current entries, with names. The new set drops c, moves b, and adds d."""
    for source, is_there in ("smooth", True), ("rough", False):
        owner = Keeper(cluster, source)
        owner.run()
        owner.publish(a=owner.lists["a"] - span(0, 1) - span(20, 21))
        owner.run()
        pairs = {"a, c": span(1, 20), "a, b": span(21, 40), "b, c": span(40, 60)}
        old = "".join(sorted(f"{one}\tlisted by {names}\n" for names, ones in pairs.items() for one in ones))
        with contextlib.closing(sqlite3.connect(f"{owner.member.directory}/imports.db")) as database, database:
            (feed,) = database.execute("SELECT feed FROM list_text WHERE address = 2 ORDER BY rowid DESC").fetchone()
            database.execute("UPDATE list_text SET address = 0, text = ? WHERE address = 2 AND feed = ?", (old, feed))
            database.execute("UPDATE list_copy SET address = 0 WHERE address = 2 AND feed = ?", (feed,))
        owner.publish(moved=owner.lists["b"] - span(21, 22), **({"d": span(100, 110)} if is_there else {}))
        changes = f"[b]\nurl = {owner.server.root}/moved\n[d]\nurl = {owner.server.root}/d\n[c]\nenabled = no\n"
        for _ in range(2):
            owner.amend(changes)
            assert owner.held() == (span(0, 1) | span(20, 40) | span(100, 110) if is_there else span(0, 60))
        # Nobody knows whether 0 and 20 rest on the list that the owner now turns off.
        owner.amend(changes.replace("[d]", "[d]\nenabled = no"))
        assert owner.held() == span(21, 40)


def a_wrong_clock_leaves_no_trace(cluster: Calendar) -> None:
    owner = Keeper(cluster, "clock", **dict.fromkeys("abc", "interval = 1h"))
    owner.run()
    right, record = cluster.ahead, pathlib.Path(owner.member.directory, "imports.db")
    stored = record.read_bytes()
    for off, is_shared, words in (-400, False, "before the last run"), (-400, True, "doubts"), (400, True, "doubts"):
        cluster.ahead = right + off * DAY
        if is_shared:
            set_clock(cluster.clock, cluster.ahead)
            cluster.wait_until(lambda: "clock_in_doubt" in str(owner.member.status()), "the member doubts")
        assert words in owner.say("--now", expect=1) and owner.asked() == "" and record.read_bytes() == stored
        cluster.move_to(right)
    cluster.ahead = right + 400 * DAY
    command = [cluster.binary, "feed", owner.member.directory, "--source", owner.source, *owner.options]
    subprocess.run(command, env=cluster.command_environment(), capture_output=True, check=False)
    cluster.move_to(right)
    assert not any(state["failure"] for state in owner.run()["lists"]) and owner.held() == span(0, 60)


def main() -> None:
    skips.require(Calendar.obstacle())
    with Calendar(1) as cluster:
        status_says_what_it_rests_on(cluster)
        a_slip_stops_at_most_its_list(cluster)
        a_slip_never_changes_what_the_owner_had_chosen(cluster)
        a_change_frees_what_it_rules_out(cluster)
        nothing_allowed_is_witnessed(cluster)
        a_refusal_counts_like_a_download(cluster)
        a_list_is_told_what_24_00_means(cluster)
        advice_can_be_followed(cluster)
        a_run_without_news_ends_early(cluster)
        an_upgrade_leaves_no_gap(cluster)
        a_wrong_clock_leaves_no_trace(cluster)


main()
