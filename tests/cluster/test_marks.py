"""Reports that reach below a name, and reports with an end: what tells and imports send, and what is refused."""

import json
import time
from typing import Any

import skips
from clocks import DAY, Calendar
from cluster import Cluster, Refused
from feed_servers import indicator, sighting
from test_sources import Importer, Publisher

RULES = "||a.test^\n@@||ok.a.test^\n@@||elsewhere.test^\n||*.b.test^\n0.0.0.0 c.test\n||co.uk^\n0.0.0.0/0\n"
CLAIMS = {
    "a.test": (1, "and-below"),
    "ok.a.test": (0, "and-below"),
    "b.test": (1, "only-below"),
    "c.test": (1, None),
    "co.uk": (1, None),
    "0.0.0.0/0": (1, None),
}
EXACT = dict.fromkeys(["a.test", "c.test", "co.uk", "0.0.0.0/0"], (1, None))
FORTNIGHT = "--source", "for", "--for", "14d"


def claims(user: Importer, observation: str, topic: str = "threats") -> dict[str, tuple[int, str | None]]:
    user.cluster.settle()
    held = user.held(observation, topic)
    return {subject: (int(report["ratios_quanta"][0] > 0), report.get("reach")) for subject, report in held.items()}


def counts(user: Importer, text: str, *options: str) -> dict[str, Any]:
    return dict(json.loads(user.cluster.run("import", user.member.directory, "-", "--json", *options, text=text)))


def tell(user: Importer, subject: str, **fields: object) -> dict[str, Any]:
    report = {"topic": "threats", "subject": subject, "observation": "hand", "llr": 1} | fields
    try:
        return dict(user.member.post("/v1/evidence?ack=committed", report))
    except Refused as refusal:
        return {"refused": str(refusal)}


def moment(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))


def older_rules_get_exact_names(user: Importer) -> None:
    said = counts(user, RULES, "--source", "ads")
    assert claims(user, "@ads") == EXACT and said["uncovered"] == 2 and said["narrower"] == 1
    user.refused("--for needs rules 6", "a.test\n", *FORTNIGHT)
    assert "need rules 6" in tell(user, "a.test", reach="and-below")["refused"]
    assert tell(user, "old.test", observed_at=moment(-400 * DAY))["accepted"] == 1


def after_the_move_an_unchanged_feed_brings_its_covers(user: Importer) -> None:
    server = Publisher()
    server.text = RULES.encode()
    feed = "--list", server.root, "--allow-http", "--source", "ads"
    user.run(*feed, pages=1, items=0)
    user.run(*feed, pages=0)
    for member in user.cluster.members[:3]:
        assert "can't be undone" in user.cluster.run("member", "propose", member.directory, "rules", "6")
    user.cluster.wait_until(lambda: all(m.status()["rules"] == 6 for m in user.cluster.members), "rules 6")
    user.cluster.wait_until(lambda: user.member.get("/v1/topics/threats").get("covers"), "their first block")
    user.run(*feed, items=3, uncovered=0, public_suffixes=1, huge_networks=1)
    assert claims(user, "@ads") == CLAIMS
    user.run(*feed, pages=0)


def only_what_changes_is_sent(user: Importer) -> None:
    whole = "--source", "ads", "--replace"
    assert user.load(RULES, *whole) == (0, 0)
    assert user.load(RULES.replace("||a.test^", "|a.test^"), *whole) == (1, 1)
    assert claims(user, "@ads")["a.test"] == (1, None)
    assert user.load(RULES, "--ask") == (len(CLAIMS), 0) and claims(user, "unknown/published") == CLAIMS
    assert user.load(RULES, "--ask") == (0, 0)
    user.adopt("exact", covers=False)
    assert counts(user, RULES, *whole, "--topic", "exact")["uncovered"] == 2 and claims(user, "@ads", "exact") == EXACT
    assert "has no covers" in tell(user, "a.test", topic="exact", reach="and-below")["warning"]


def bad_marks_are_refused_by_name(user: Importer) -> None:
    rows: list[tuple[str, str, dict[str, object]]] = [
        ("two or more labels", "com", {"reach": "and-below"}),
        ("two or more labels", "192.0.2.0/24", {"reach": "only-below"}),
        ("public suffix", "co.uk", {"reach": "and-below"}),
        ("expected itself", "a.test", {"reach": "above"}),
        ("above 0", "a.test", {"for": 0}),
        ("can't outlast", "a.test", {"for": 181 * DAY}),
        ("can't outlast", "a.test", {"until": moment(181 * DAY)}),
        ("ended already", "a.test", {"until": moment(-1)}),
        ("runs from observed_at", "a.test", {"for": DAY, "observed_at": moment(-2 * DAY)}),
        ("either for or until", "a.test", {"for": 60, "until": moment(60)}),
        ("longer ago than", "a.test", {"observed_at": moment(-400 * DAY)}),
    ]
    for words, subject, fields in rows:
        assert words in tell(user, subject, **fields).get("refused", ""), (words, fields)
    assert "wider than /10" in tell(user, "0.0.0.0/0")["warning"]
    assert tell(user, "co.uk", reach="and-below", llr=0, by_hand=True)["accepted"] == 1
    user.refused("longer than the lifetime", "a.test\n", "--for", "181d")
    user.refused("above 0", "a.test\n", "--for", "0", status=2)
    options = "--topic", "threats", "--observation", "hand", "--llr", "1", "--ack", "committed"
    user.cluster.run(
        "tell", user.member.directory, "d.test", *options, "--below", "--for", "1h", "--observed-at", moment(-600)
    )
    held = user.held("hand")
    assert held["co.uk"]["by_hand"] and held["d.test"]["reach"] == "and-below"
    assert 2400 < held["d.test"]["until_us"] / 1e6 - time.time() <= 3000


def a_time_in_the_file_counts(user: Importer) -> None:
    times = {"new.test": moment(-DAY), "older.test": moment(-20 * DAY), "oldest.test": moment(-400 * DAY)}
    table = "domain,report,time\n" + "".join(f"{name},seen,{at}\n" for name, at in times.items())
    said = counts(user, table, "--ask")
    assert (said["accepted"], said["outdated"]) == (2, 1)
    said = counts(user, table, "--source", "log", "--for", "14d")
    assert (said["accepted"], said["outdated"]) == (1, 2) and user.load(table, "--source", "log", "--for", "14d") == (
        0,
        0,
    )
    assert 12 * DAY < user.held("@log")["new.test"]["until_us"] / 1e6 - time.time() <= 13 * DAY
    valid = indicator("valid.test", valid_until=moment(DAY))
    bundle = json.dumps({"type": "bundle", "objects": [valid]})
    for observation, options in (valid["id"], ["--ask"]), ("@stix", ["--source", "stix"]):
        assert user.load(bundle, *options) == (1, 0) and user.load(bundle, *options) == (0, 0)
        assert 0 < user.held(observation)["valid.test"]["until_us"] / 1e6 - time.time() <= DAY


def a_platform_stands_by_its_old_objects_unless_for_is_given(user: Importer) -> None:
    bundle = json.dumps({"type": "bundle", "objects": [indicator("aged.test"), sighting("aged.test")]})
    assert counts(user, bundle, "--for", "14d")["outdated"] == 2
    assert user.load(bundle, "--ask") == (2, 0)


def reports_are_renewed_after_half_their_time(cluster: Calendar) -> None:
    user, server = Importer(cluster), Publisher()
    server.text = b"feed.test\n"
    feed = "--list", server.root, "--allow-http", "--source", "web", "--for", "14d", "--rescan", "100d"
    first, second = "||a.test^\n@@||ok.a.test^\ngone.test\n", "||a.test^\n@@||ok.a.test^\n||ok.b.a.test^\n"
    for day, text, sent, fetched in (0, first, 3, 1), (6, second, 1, 1), (8, second, 2, 1), (14, second, 1, 0):
        cluster.move_to(day * DAY)
        assert user.load(text, *FORTNIGHT) == (sent, 0), day
        assert user.load(text, "--for", "14d") == (sent + (day in (6, 14)), 0), day
        user.run(*feed, items=int(day in (0, 8)), pages=fetched)
        if day == 0:
            user.adopt("threats", objections=100)  # after which imports.db is compared with the state
        cluster.settle()
    server.text = b"other.test\n"
    user.run(*feed, items=1, taken_back=0)
    assert user.load("a.test\n", *FORTNIGHT, "--replace") == (1, 2)
    assert user.load("a.test\n", "--source", "for") == (1, 0)
    cluster.settle()
    assert "until_us" not in user.held("@for")["a.test"]


def main() -> None:
    with Cluster(4, rules=5) as cluster:
        for case in (
            older_rules_get_exact_names,
            after_the_move_an_unchanged_feed_brings_its_covers,
            only_what_changes_is_sent,
            bad_marks_are_refused_by_name,
            a_time_in_the_file_counts,
            a_platform_stands_by_its_old_objects_unless_for_is_given,
        ):
            print(case.__name__, flush=True)
            case(Importer(cluster))
    if not skips.can_try("renewals", Calendar.obstacle()):
        return
    with Calendar(4) as calendar:
        reports_are_renewed_after_half_their_time(calendar)


main()
