"""The TAXII 2.1 collection as a subscriber sees it, through turns, lapses, restarts and a partition."""

import base64
import contextlib
import datetime
import http.client
import json
import pathlib
import shutil
import sqlite3

from aged import aged_cluster
from cluster import ENGINE, Cluster, Member
from growth import INTERVAL, until_height
from roster import wait_for_log
from verdicts import BENIGN, MALICIOUS, decide, report, tell

MEDIA_TYPE = "application/taxii+json;version=2.1"
COLLECTION = "/taxii2/root/collections/verdicts/"
OBJECTS = COLLECTION + "objects/"


def fetch(
    member: Member, path: str, headers: dict[str, str] | None = None, method: str = "GET"
) -> tuple[http.client.HTTPResponse, dict]:
    connection = member.connection()
    connection.request(method, path, headers={"Accept": MEDIA_TYPE, **(headers or {})})
    response = connection.getresponse()
    body = json.loads(response.read())
    connection.close()
    return response, body


def objects(member: Member, query: str = "") -> list[dict]:
    return member.get(OBJECTS + query).get("objects", [])


def stamp(days: int = 0, since: str | None = None) -> str:
    moment = datetime.datetime.fromisoformat(since[:-1]) if since else datetime.datetime.now(datetime.timezone.utc)
    return f"{moment + datetime.timedelta(days):%Y-%m-%dT%H:%M:%S.%f}"[:23] + "Z"


class Subscriber:
    """Polls one object at a time, and keeps a block list. Like OpenCTI it keeps only milliseconds of the date."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self.after = "0001-01-01T00:00:00Z"
        self.blocked: dict[str, dict] = {}

    def poll(self) -> list[str]:
        """The news: +domain for an indicator, -domain for its revocation, ?domain for that of an unknown one."""
        response, page = fetch(self.member, f"{OBJECTS}?limit=1&match[type]=indicator&added_after={self.after}")
        if page == {"more": False}:
            return []
        self.after = response.getheader("X-TAXII-Date-Added-Last")[:23] + "Z"
        (indicator,) = page["objects"]
        if indicator.get("revoked") and indicator["id"] not in self.blocked:
            return ["?" + indicator["name"], *self.poll()]
        if indicator.get("revoked"):
            first = self.blocked.pop(indicator["id"])
            assert first["created"] == indicator["created"] < indicator["modified"] == indicator["valid_until"]
            assert first["modified"] < indicator["modified"] and first["confidence"] <= indicator["confidence"]
        else:
            assert indicator["modified"] <= stamp() and stamp(days=1) <= indicator["valid_until"] <= stamp(days=30)
            self.blocked[indicator["id"]] = indicator
        return [("-" if indicator.get("revoked") else "+") + indicator["name"], *self.poll()]


def belief(member: Member, domain: str) -> dict:
    (found,) = member.get(f"/v1/questions?text={domain}")["questions"]
    return found


def start(*members: Member) -> None:
    for member in members:
        member.start()
    members[0].cluster.settle()


def check_life(cluster: Cluster, subscriber: Subscriber) -> None:
    member = subscriber.member
    turns, lapses, good, once = (f"{name}.example" for name in ("turns", "lapses", "good", "once"))
    assert subscriber.poll() == []
    for domain in (turns, lapses, good, once):
        decide(cluster, {domain: BENIGN if domain == good else MALICIOUS})
    assert subscriber.poll() == ["+turns.example", "+lapses.example", "+once.example"]
    first_ids = set(subscriber.blocked)
    tell([member], {turns: 1})
    cluster.settle()
    assert subscriber.poll() == [] and objects(member) == objects(cluster.members[1])

    decide(cluster, {turns: BENIGN})
    for each in cluster.members:
        each.post("/v1/retract?ack=committed", report(lapses))
    member.kill()
    start(member)
    assert subscriber.poll() == ["-turns.example", "-lapses.example"]
    decide(cluster, {turns: MALICIOUS})
    assert subscriber.poll() == ["+turns.example"] and len(set(subscriber.blocked) - first_ids) == 1
    assert "good.example" not in json.dumps(objects(member, "?match[version]=all"))


def check_filters(member: Member) -> None:
    everything = objects(member, "?match[version]=all")
    identity, turns, lapses, once, turned, lapsed, again = everything
    for query, expected in {
        "": [identity, once, turned, lapsed, again],
        "?match[version]=first": [identity, turns, lapses, once, again],
        "?match[version]=first,last&match[spec_version]=2.0,2.1&limit=99999": everything,
        f"?match[version]={turned['modified']}": [turned],
        f"?match[id]={once['id']},{turns['id']},it's": [once, turned],
        "?match[type]=identity,malware": [identity],
        "?match[type]=malware": [],
        "?match[spec_version]=2.0": [],
        "?added_after=9999-01-01T00:00:00%2B02:00": [],
        f"{turns['id']}/?match[version]=all": [turns, turned],
        f"{turns['id']}?match[spec_version]=2.0": [],
    }.items():
        assert objects(member, query) == expected, query
    assert member.get(f"{OBJECTS}{turns['id']}/versions/")["versions"] == [turns["modified"], turned["modified"]]
    page = member.get(COLLECTION + "manifest/?limit=2")
    assert [(r["id"], r["version"]) for r in page["objects"]] == [(o["id"], o["modified"]) for o in (identity, once)]
    assert page["more"] and objects(member, f"?next={page['next']}") == [turned, lapsed, again]


def basic(password: str) -> dict[str, str]:
    return {"Via": "proxy", "Authorization": "Basic " + base64.b64encode(f"siem:{password}".encode()).decode()}


def check_codes(member: Member) -> None:
    malformed = ("limit=0", "limit=1&limit=2", "added_after=today", "next=x", "match[version]=all,last", "match[x]=y")
    for code, method, path, headers in (
        (200, "GET", OBJECTS, basic(member.token)),
        (200, "GET", OBJECTS, {"Accept": 'text/html, application/taxii+json; version="2.1"; q=0.5'}),
        *((400, "GET", f"{OBJECTS}?{query}", {}) for query in malformed),
        (401, "GET", OBJECTS, basic("wrong")),
        (401, "GET", "/taxii2/", {"Via": "proxy"}),
        (403, "POST", OBJECTS, basic(member.token)),
        (403, "DELETE", OBJECTS + "indicator--0/", {}),
        (404, "GET", OBJECTS + "indicator--0/", {}),
        (404, "GET", "/taxii2/root/collections/other/objects/", {}),
        (404, "GET", "/taxii2/root/status/0/", {}),
        (405, "PUT", OBJECTS, {}),
        (406, "GET", OBJECTS, {"Accept": "application/taxii+json;version=2.2, */*;q=0"}),
        (406, "GET", "/taxii/", {"Accept": "application/vnd.oasis.taxii+json; version=2.0"}),
    ):
        response, body = fetch(member, path, headers, method)
        assert (response.status, response.getheader("Content-Type")) == (code, MEDIA_TYPE), (path, body)
        assert code == 200 or (body["http_status"] == str(code) and body["title"]), body
        assert (code == 401) == ("Basic" in response.getheader("WWW-Authenticate", ""))
    assert fetch(member, "/v1/evidence", basic(member.token), "POST")[0].status == 401


def check_provisional(cluster: Cluster, subscriber: Subscriber) -> None:
    """With a quarter of the group gone, the rest can decide but not certify."""
    present, absent = cluster.members[:6], cluster.members[6:]
    for member in absent:
        member.kill()
    cluster.wait_until(lambda: present[0].status()["threshold"] != "3/4", "the threshold is raised")
    tell(present, {"late.example": MALICIOUS})
    cluster.wait_until(lambda: belief(present[0], "late.example")["status"] == "decided", "there is a verdict")
    assert belief(present[0], "late.example")["finality"] == "provisional"
    assert subscriber.poll() == []
    start(*absent)
    assert subscriber.poll() == ["+late.example"]


def check_damage(subscriber: Subscriber) -> None:
    member, before = subscriber.member, dict(subscriber.blocked)
    file = pathlib.Path(member.directory, "taxii.db")
    member.kill()
    file.with_suffix(".db-wal").unlink()
    file.write_bytes(b"not a database" * 100)
    start(member)
    response, body = fetch(member, OBJECTS)
    assert response.status == 503 and "taxii.db" in body["description"], body
    file.unlink()
    assert sorted(subscriber.poll()) == ["+once.example", "+turns.example", "?lapses.example", "?turns.example"]
    assert subscriber.blocked.keys() == before.keys()


def check_many(cluster: Cluster, subscriber: Subscriber) -> None:
    """More verdicts than the member publishes in one turn of its loop."""
    domains = [f"host{number}.example" for number in range(300)]
    tell(cluster.members[:3], dict.fromkeys(domains, MALICIOUS))
    cluster.settle()
    names = [found["name"] for found in objects(subscriber.member, f"?added_after={subscriber.after}")]
    assert sorted(names) == sorted(domains)


def check_comeback(cluster: Cluster, subscriber: Subscriber) -> None:
    confidences = []
    for llr, news in ((MALICIOUS, "+"), (BENIGN, "-"), (1.2, "+")):
        decide(cluster, {"back.example": llr})
        assert subscriber.poll() == [news + "back.example"]
        confidences.append(objects(subscriber.member)[-1]["confidence"])
    assert confidences[1] >= confidences[0] and confidences[2] == confidences[1]
    assert confidences[2] > 100 * belief(subscriber.member, "back.example")["posterior"][0]


def age(member: Member, days: int) -> None:
    """As if its collection had been published so much earlier. One indicator is as an earlier release left it."""
    member.kill()
    for path in pathlib.Path(member.directory).glob("index.db*"):
        path.unlink()  # it may remember that the member has just looked for renewals
    with contextlib.closing(sqlite3.connect(f"{member.directory}/taxii.db")) as file, file:
        for added, text in file.execute("SELECT added_us, json FROM object WHERE question NOT NULL").fetchall():
            found = json.loads(text)
            times = [key for key in ("created", "modified", "valid_from", "valid_until") if key in found]
            found |= {key: stamp(-days, found[key]) for key in times}
            if found["name"] == "old.example":
                found.pop("valid_until", None)
            sql = "UPDATE object SET version_us = version_us - ?, json = ? WHERE added_us = ?"
            file.execute(sql, (days * 86400_000000, json.dumps(found, separators=(",", ":")), added))
    start(member)


def check_renewal(cluster: Cluster, subscriber: Subscriber) -> None:
    member = subscriber.member
    for each in cluster.members[:3]:
        cluster.run("topic", "propose", each.directory, "brief", "--lifetime", "4d")
    cluster.settle()
    decide(cluster, dict.fromkeys(("old.example", "long.example", "gone.example"), MALICIOUS))
    decide(cluster, {"short.example": MALICIOUS}, "brief")
    assert len(subscriber.poll()) == 4
    decide(cluster, {"gone.example": BENIGN})
    assert subscriber.poll() == ["-gone.example"]
    ids = set(subscriber.blocked)
    for days, due in ((1, []), (2, ["short"]), (13, ["long", "old", "short"]), (50, ["long", "old", "short"])):
        age(member, days)
        assert sorted(subscriber.poll()) == [f"+{name}.example" for name in due] and set(subscriber.blocked) == ids
    assert all(len(member.get(f"{OBJECTS}{each}/versions/")["versions"]) == 2 for each in ids)


def check_asked_question(cluster: Cluster, subscriber: Subscriber) -> None:
    """An earlier release has published its verdict."""
    member = subscriber.member
    asked = member.ask(title="rival.example", hypotheses=["malicious", "benign"])
    for each in cluster.members[:3]:
        each.tell_lines([{"question": asked, "observation": "feed", "llr": 7}], ack="committed")
    decide(cluster, {"listed.example": MALICIOUS})
    assert member.show(asked)["outcome"] == "malicious" and subscriber.poll() == ["+listed.example"]
    member.kill()
    with contextlib.closing(sqlite3.connect(f"{member.directory}/taxii.db")) as file, file:
        file.execute("UPDATE object SET question = ? WHERE question NOT NULL", (asked,))
    lose(member, "index.db*")
    start(member)
    assert subscriber.poll() == ["-listed.example"]


def blocked(subscriber: Subscriber) -> list[str]:
    subscriber.poll()
    return sorted(found["name"].removesuffix(".example") for found in subscriber.blocked.values())


def lose(member: Member, *patterns: str) -> None:
    member.kill()
    for pattern in patterns:
        for file in pathlib.Path(member.directory).glob(pattern):
            file.unlink()


def check_recovery(cluster: Cluster, subscriber: Subscriber) -> None:
    """Verdicts turn while the member's record of what it has published is lost, or older than the subscriber's."""
    member, others = subscriber.member, cluster.members[1:]
    stays, turns, returns = (f"{name}.example" for name in ("stays", "turns", "returns"))
    subject = report("leaves.example")
    for each in others:
        each.tell_lines([subject | {"llr": MALICIOUS}], ack="committed")
    decide(cluster, {stays: MALICIOUS, returns: MALICIOUS})
    assert blocked(subscriber) == ["leaves", "returns", "stays"]
    member.kill()
    copy = pathlib.Path(cluster.directory, "copy")
    shutil.copytree(member.directory, copy, ignore=shutil.ignore_patterns("*.sock"))
    start(member)
    for llrs in ({turns: MALICIOUS, returns: BENIGN}, {returns: MALICIOUS}):
        decide(cluster, llrs)
        subscriber.poll()
    decide(cluster, {turns: BENIGN})
    lose(member, "taxii.db*")
    for file in copy.glob("taxii.db*"):
        shutil.copy(file, member.directory)
    start(member)
    assert blocked(subscriber) == ["leaves", "returns", "stays"]

    lose(member, "*.db*")
    tell(others, {returns: BENIGN})
    for each in others:
        each.post("/v1/retract?ack=committed", subject)
    member.start("--history")
    cluster.settle()
    assert blocked(subscriber) == ["stays"]

    successor = pathlib.Path(cluster.directory, "successor")
    for each in cluster.members:
        each.kill()
    cluster.run("refound", others[0].directory, str(successor))
    for each in cluster.members:
        lose(each, "*.db*", "started", "forgetful", "lane-closed")
        if each.node is not None:
            shutil.rmtree(each.node.home)
        for name in ("genesis.json", "founding"):
            shutil.copy(successor / name, each.directory)
    start(*cluster.members)
    decide(cluster, {stays: BENIGN, turns: MALICIOUS})
    assert blocked(subscriber) == ["turns"]


def check_recovery_from_snapshot(cluster: Cluster, subscriber: Subscriber) -> None:
    """The log that the member gets no longer has the verdict."""
    member, others = subscriber.member, cluster.members[1:]
    stays, turns = "stays.example", "turns.example"
    decide(cluster, {stays: MALICIOUS, turns: MALICIOUS})
    assert blocked(subscriber) == ["stays", "turns"]
    lose(member, "*.db*")
    filler = others[0].ask(title="filler", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
    until_height(cluster, others, filler, INTERVAL + 10)
    start(member)
    wait_for_log(member, "started from the snapshot")
    tell(others, {turns: BENIGN})
    cluster.settle()
    assert blocked(subscriber) == ["stays"] and subscriber.poll() == []


def main() -> None:
    with Cluster(4) as cluster:
        subscriber = Subscriber(cluster.members[0])
        check_life(cluster, subscriber)
        check_filters(subscriber.member)
        check_codes(subscriber.member)
        check_damage(subscriber)
        check_comeback(cluster, subscriber)
        check_many(cluster, subscriber)
    # Only the native engine fetches a snapshot by itself.
    from_snapshot = [check_recovery_from_snapshot] if ENGINE == "native" else []
    for check in (check_renewal, check_asked_question, check_recovery, *from_snapshot):
        with aged_cluster() if check is check_recovery_from_snapshot else Cluster(4) as cluster:
            check(cluster, Subscriber(cluster.members[0]))
    with Cluster(8) as cluster:
        check_provisional(cluster, Subscriber(cluster.members[0]))


main()
