"""Certificates of subjects, absences and lists from real members, at rest and while every block changes the list."""

import itertools
import json
import os
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock
from urllib.parse import quote

from cluster import Cluster, Member, Refused

ROUTE = "/v1/topics/threats/certificate"
LONG = "https://bad.example/?" + "&=/" * 120
CALLERS = 160  # more different claims than a member awaits at once


def report(members: list[Member], subjects: list[str], llr: int = 3, ack: str = "committed") -> None:
    for member in members:
        member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": llr} for s in subjects], ack)


def verify(cluster: Cluster, file: bytes, *options: str) -> str:
    with tempfile.NamedTemporaryFile(buffering=0) as saved:
        saved.write(file)
        return cluster.run("verify", saved.name, "--genesis", cluster.genesis, *options)


def listed(cluster: Cluster, file: bytes) -> set[str]:
    return {line for line in verify(cluster, file, "--format", "list").splitlines() if not line.startswith("#")}


def save(cluster: Cluster, *arguments: str) -> bytes:
    path = Path(cluster.directory, "saved.cert")
    cluster.run("certificate", cluster.members[0].directory, *arguments, "-o", str(path))
    return path.read_bytes()


def fetch(cluster: Cluster, path: str) -> bytes:
    """Asks again if a slow machine lets the member's wait run out."""
    got: list[bytes] = []
    cluster.wait_until(lambda: got.extend([cluster.members[2].request("GET", path)]) or got, path)
    return got[0]


def each_claim_is_saved_and_verified(cluster: Cluster) -> None:
    report(cluster.members[:1], ["lonely.example"])
    cluster.settle()
    assert listed(cluster, save(cluster, "--topic", "threats")) == set()
    verify(cluster, save(cluster, "--topic", "threats", "bad.example"), "--absent", "bad.example")
    report(cluster.members[:3], ["bad.example", "192.0.2.10", "disputed.example", LONG])
    report(cluster.members[3:], ["disputed.example"], llr=-9)
    cluster.settle()
    assert listed(cluster, save(cluster, "--topic", "threats")) == {"bad.example", "192.0.2.10", LONG}
    for subject in ("BAD[.]example", LONG):
        gates = "--topic", "threats", "--subject", subject, "--expect", "malicious", "--min-support", "2"
        shown = json.loads(verify(cluster, save(cluster, "--topic", "threats", subject), *gates, "--json"))
        verify(cluster, save(cluster, shown["question"]), *gates, "--max-age", "1h")
    verify(cluster, fetch(cluster, f"{ROUTE}?subject=BAD.example."), "--expect", "malicious")
    assert json.loads(
        verify(cluster, save(cluster, "--topic", "threats", "disputed.example"), "--valid-only", "--json")
    )["disputed"]
    for subject in ("lonely.example", "192.0.2.1", 'a\n\nentry "b"\t\x85\x01'):
        verify(cluster, fetch(cluster, f"{ROUTE}?subject={quote(subject)}"), "--absent", subject)


def refusal_code(cluster: Cluster, path: str) -> int:
    try:
        cluster.members[0].request("GET", path)
    except Refused as refusal:
        return refusal.code
    raise AssertionError(path)


def a_blank_subject_and_an_unknown_topic_are_refused(cluster: Cluster) -> None:
    for path, code in ((f"{ROUTE}?subject=", 400), (f"{ROUTE}?subject=%20", 400), ("/v1/topics/no/certificate", 404)):
        assert refusal_code(cluster, path) == code, path


def a_lone_url_is_not_guessed_to_be_the_member(cluster: Cluster) -> None:
    url, output = f"http://127.0.0.1:{cluster.members[1].connection().port}/x", f"{cluster.directory}/no.cert"
    with mock.patch.dict(os.environ, CREDIMUS_MEMBER=cluster.members[0].directory):
        assert "member or the subject" in cluster.run("certificate", "--topic", "threats", url, "-o", output, expect=2)


def callers_see_their_writes_while_the_list_keeps_changing(cluster: Cluster) -> None:
    stop = threading.Event()

    def write() -> None:
        for n in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            report(cluster.members[:3], [f"busy{n % 100}.example"], llr=-3 if n // 100 % 2 else 3, ack="local")

    def call(n: int) -> None:
        subject = f"caller{n}.example"
        if n % 10 > 1:
            verify(cluster, fetch(cluster, f"{ROUTE}?subject={subject}"), "--absent", subject)
            return
        report(cluster.members[:3], [subject], ack="final")
        if n % 10:
            verify(cluster, fetch(cluster, f"{ROUTE}?subject={subject}"), "--subject", subject, "--expect", "malicious")
        else:
            assert subject in listed(cluster, fetch(cluster, ROUTE))

    with ThreadPoolExecutor(CALLERS + 1) as pool:
        writer = pool.submit(write)
        try:
            list(pool.map(call, range(CALLERS)))
        finally:
            stop.set()
        writer.result()


def an_absence_proves_that_no_cover_blocks_the_subject(cluster: Cluster) -> None:
    def tell(members: list[Member], subject: str, llr: int = 3, **marks: str) -> None:
        line = {"topic": "threats", "subject": subject, "observation": "o", "llr": llr, **marks}
        for member in members:
            member.tell_lines([line], "final")

    three = cluster.members[:3]
    tell(cluster.members, "ads.example", reach="and-below")
    tell(three, "ok.ads.example", 0, reach="and-below")
    tell(three, "one.ads.example", 0)
    for subject in ("198.51.100.0/24", "2a00:1::/32", "https://site.example/a", "203.0.113.0/24"):
        tell(three, subject)
    tell(three, "198.51.100.7", 0)
    tell(cluster.members[3:], "198.51.100.8", -9)
    cluster.settle()
    whole = save(cluster, "--topic", "threats")
    assert whole.startswith(b"credimus/certificate/3\n")
    assert "at least 3 of 4 members; 2 liars can add nothing" in verify(cluster, whole)
    assert "4 of 4 members report it" in verify(cluster, save(cluster, "--topic", "threats", "ads.example"))
    for subject, freed_by in {
        "a.ok.ads.example": "ok.ads.example", "http://one.ads.example/": "one.ads.example", "2a00:2::1": None,
        "198.51.100.7": "198.51.100.7", "198.51.100.0/23": None, "http://site.example/b": None,
    }.items():  # fmt: skip
        shown = verify(cluster, fetch(cluster, f"{ROUTE}?subject={quote(subject)}"), "--absent", subject, "--json")
        assert json.loads(shown)["freed_by"] == freed_by, shown
    for subject in ("a.one.ads.example", "https://ads.example/", "198.51.100.1", "2a00:1::1", "http://site.example/a"):
        assert refusal_code(cluster, f"{ROUTE}?subject={quote(subject)}") == 409, subject


with Cluster(4, rules=6) as group:
    an_absence_proves_that_no_cover_blocks_the_subject(group)

with Cluster(4, rules=5) as group:
    each_claim_is_saved_and_verified(group)
    a_blank_subject_and_an_unknown_topic_are_refused(group)
    a_lone_url_is_not_guessed_to_be_the_member(group)
    callers_see_their_writes_while_the_list_keeps_changing(group)
