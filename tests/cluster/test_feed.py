"""credimus feed against TAXII and MISP servers, well-behaved and broken."""

import contextlib
import gzip
import json
import os
import pathlib
import signal
import sqlite3
import ssl
import subprocess
import threading
import time

from cluster import WATCHDOG_S, Cluster
from feed_reader import FALSE_POSITIVE, PUBLISHED, SEEN, Reader
from feed_servers import Fault, Misp, Request, Taxii, indicator, sighting, stix

RED = ["marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"]
TWO = ("--page-size", "2")


def collection(name: str, count: int) -> Taxii:
    server = Taxii()
    for i in range(count):
        server.add(indicator(f"h{i}.{name}.example"), age=3600 * (count - i))
    return server


def sends(body: object, status: int = 200, **headers: object) -> Fault:
    return lambda request: request.send(
        body, status, {name.replace("_", "-"): value for name, value in headers.items()}
    )


def gigabyte(request: Request) -> None:
    request.send(b'{"objects": [', headers={"Content-Length": None})
    for _ in range(1024):
        request.wfile.write(b" " * (1 << 20))


def silence(request: Request) -> None:
    request.rfile.read(1)  # until the client hangs up


def taxii_is_read_once_and_then_followed(reader: Reader) -> None:
    for name in ("cursor", "dates"):
        server = collection(name, 5)
        server.has_cursors = name == "cursor"
        reader.run(*server.options, *TWO, "--dry-run", items=5, asked=5)
        reader.run(*server.options, *TWO, pages=3, items=5, asked=5)
        reader.run(*server.options, objects=0)
        server.add(indicator(f"h0.{name}.example", revoked=True), sighting(f"h1.{name}.example"))
        reader.run(*server.options, objects=2, items=1, taken_back=1)
        assert reader.evidence(f"h0.{name}.example") == []
        assert reader.evidence(f"h1.{name}.example") == [SEEN, PUBLISHED]
    reader.run(*server.options, "--rescan", "0", objects=6, items=0)
    Reader(reader.cluster, 1).run(*server.options, *TWO, items=5, asked=0)
    reader.run(*collection("since", 5).options, "--since", "150m", items=2)


def meaning_survives_page_breaks(reader: Reader) -> None:
    server = Taxii()
    good = indicator("good.example", indicator_types=["benign"])
    server.add(sighting("late.example"), indicator("late.example"), sighting("nowhere.example"))
    server.add(indicator("secret.example", object_marking_refs=RED), sighting("secret.example"))
    server.add(good, sighting("good.example"), stix("opinion", "good", opinion="agree", object_refs=[good["id"]]))
    server.add(indicator("sum.example"), sighting("sum.example", 1, summary=True, count=9), sighting("sum.example", 2))
    server.add(sighting("sum.example", 3, summary=True, count=9), stix("identity", "only"))
    server.add(
        indicator("invalid.example", confidence="high"), indicator("future.example", created="2999-01-01T00:00:00Z")
    )
    reader.run(*server.options, "--page-size", "1", invalid=1, tlp_red=2, unknown_id=1)
    assert reader.evidence("late.example") == reader.evidence("sum.example") == [SEEN, PUBLISHED]
    assert reader.evidence("good.example") == [-PUBLISHED, -SEEN]
    assert reader.evidence("future.example") == [PUBLISHED]
    assert reader.questions("secret.example") == reader.questions("invalid.example") == []
    reader.run(*server.options, "--tlp", "red", items=2)


def ageing_evidence_is_renewed_at_its_weight(reader: Reader) -> None:
    server = Taxii()
    server.add(indicator("old.example"), sighting("old.example", 1), sighting("old.example", 2))
    reader.run(*server.options, items=3)
    before = reader.evidence("old.example"), reader.questions("old.example")[0]["height"]
    with contextlib.closing(sqlite3.connect(f"{reader.member.directory}/imports.db")) as past:  # months go by
        past.executescript("UPDATE report SET again = 1; UPDATE feed SET bookmark = json_set(bookmark, '$.scanned', 1)")
    reader.run(*server.options, items=3)
    assert reader.evidence("old.example") == before[0] and reader.questions("old.example")[0]["height"] > before[1]


def indicator_moves_away_from_a_closed_question(reader: Reader) -> None:
    server = Taxii()
    server.add(first := indicator("first.example"))
    reader.run(*server.options, items=1)
    reader.cluster.run("close", reader.member.directory, "first.example")
    for domain in ("second.example", "third.example", "second.example"):
        server.add(indicator(domain, id=first["id"]))
        reader.run(*server.options, items=1)
    assert (reader.evidence("second.example"), reader.evidence("third.example")) == ([PUBLISHED], [])


def unchanged_report_follows_to_the_question_after_a_closed_one(reader: Reader) -> None:
    server = Taxii()
    server.add(indicator("again.example"), indicator("stays.example"))
    reader.run(*server.options, items=2)
    reader.run(*server.options, "--rescan", "0", items=0, known=2)
    reader.cluster.run("close", reader.member.directory, "again.example")
    reader.cluster.settle()
    reader.run(*server.options, "--rescan", "0", items=0, known=1, closed=1)
    successor = {"title": "again.example", "hypotheses": ["malicious", "benign"], "mode": "pool"}
    reader.member.post("/v1/questions?ack=final", successor)
    reader.run(*server.options, "--rescan", "0", items=1, known=1)


def plain_list_counts_every_line(reader: Reader) -> None:
    path = pathlib.Path(reader.cluster.directory, "list.txt")
    domains = [f"h{i}.list.example" for i in range(3)]
    for count in (2, 3):
        path.write_text("\n".join(domains[:count]))
        reader.cluster.run("import", reader.member.directory, str(path), "--ask")
    assert [reader.evidence(domain) for domain in domains] == [[PUBLISHED]] * 3


def broken_page_submits_nothing_and_is_resumed(reader: Reader) -> None:
    page = json.dumps({"objects": [indicator("half.example"), indicator("other.half.example")]}).encode()
    elsewhere = Taxii()
    faults = [
        ("shorter than announced", sends(page, Content_Length=len(page) + 9)),
        ("cut off", sends(page, Content_Length=len(page) - 9)),
        ("too large", sends(page, Content_Length=1 << 30)),
        ("too large", gigabyte),
        ("too large", sends(gzip.compress(b" " * (40 << 20) + page, 1), Content_Encoding="gzip")),
        ("too large", sends(page, **{f"X{i}": "x" * 1000 for i in range(100)})),
        ("is empty", sends(b"")),
        ("Empty reply", lambda _: None),
        ("not a page", sends(b"<html>Sign in</html>")),
        ("not a page", sends({"title": "maintenance"})),
        ("neither", sends({"more": True})),
        (f"redirects to {elsewhere.root}", sends(b"", 302, Location=elsewhere.options[1])),
        ("HTTP 503", sends(page, 503)),
        ("pause of 9999 s", sends(b"", 429, Retry_After=9999)),
    ]
    server = collection("broken", 5)
    server.faults = [None]
    for words, fault in faults:
        server.faults.append(fault)
        reader.fails(words, *server.options, *TWO)
        assert len(reader.questions("broken.example")) == 2 and reader.questions("half.example") == []
    assert elsewhere.requests == []
    reader.run(*server.options, *TWO, "--now", objects=4, items=3)
    elsewhere.faults = [silence]
    reader.fails("--timeout", *elsewhere.options, "--timeout", "1")


def busy_server_is_tried_again(reader: Reader) -> None:
    server = collection("busy", 4)
    server.faults = [sends(b"", 500), None, sends(b"", 429, Retry_After=1), sends(b"cursor expired", 400)]
    reader.run(*server.options, *TWO, items=4)
    assert ["next" in asked for asked in server.requests[:5]] == [False, False, True, True, False], server.requests


def endless_feed_is_bounded(reader: Reader) -> None:
    server = Taxii()
    same = indicator("same.example")
    server.faults = [sends({"more": True, "next": str(i), "objects": [same]}) for i in range(9)]
    reader.fails("same page twice", *server.options)
    assert len(server.requests) == 2 and reader.evidence("same.example") == [PUBLISHED]
    server.faults = [sends({"more": True, "next": str(i)}) for i in range(99)]
    reader.fails("not ended after 20 pages", *server.options, "--max-pages", "20")
    server.faults = [
        sends({"more": True, "next": "n", "objects": [same | stix("indicator", str(i))]}) for i in range(99)
    ]
    reader.fails("under new ids", *server.options, "--max-pages", "20")
    assert len(reader.evidence("same.example")) == 8 and sum(reader.evidence("same.example")) < 2 * PUBLISHED
    server.faults = [sends({"objects": [same]}, X_TAXII_Date_Added_Last="2999-01-01T00:00:00Z")]
    reader.run(*server.options, known=1)
    server.add(indicator("after.example"))
    reader.run(*server.options, items=1)


def stopped_feed_resumes(reader: Reader) -> None:
    for number, status in ((signal.SIGKILL, -signal.SIGKILL), (signal.SIGTERM, 0)):
        server, reached = Taxii(), threading.Event()
        server.add(*(indicator(f"h{i}.{number.name}.example") for i in range(5)))
        server.faults = [sends(b"", 404), None, lambda request, event=reached: (event.set(), silence(request))]
        with subprocess.Popen([reader.cluster.binary, *reader.command, *server.options, *TWO, "--every", "1"]) as feed:
            reached.wait(WATCHDOG_S)
            feed.send_signal(number)
            assert feed.wait(WATCHDOG_S) == status
        reader.run(*server.options, *TWO, items=3)


def certificate(folder: pathlib.Path, name: str, address: str, end: str) -> str:
    """A self-signed certificate with its key. Of openssl's commands, only `ca` takes dates in every version."""
    (folder / "index").write_text("")
    (folder / "ca").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nserial=serial\ncopy_extensions=copy\npolicy=any\n[any]\nCN=supplied\n"
    )
    for command in (
        f"req -new -newkey ed25519 -nodes -keyout key -out request -subj /CN={name} -addext subjectAltName={address}",
        "ca -config ca -batch -selfsign -rand_serial -md default -keyfile key -in request -outdir . -out signed "
        f"-startdate 20200101000000Z -enddate {end}0101000000Z",
    ):
        subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)
    (folder / name).write_text((folder / "signed").read_text() + (folder / "key").read_text())
    return str(folder / name)


def tls_is_verified(reader: Reader) -> None:
    for name, address, end in (
        ("expired", "IP:127.0.0.1", "2021"),
        ("match", "DNS:other.example", "2999"),
        ("valid", "IP:127.0.0.1", "2999"),
    ):
        pem = certificate(pathlib.Path(reader.cluster.directory), "tls.pem", address, end)
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=pem)
        context.load_cert_chain(pem)
        context.verify_mode = ssl.CERT_REQUIRED
        server = Taxii(tls=context)
        reader.fails("not trusted", *server.options, "--cert", pem)
        if name != "valid":
            reader.fails(name, *server.options, "--cert", pem, "--ca", pem)
        assert server.requests == []
    server.add(indicator("tls.example"))
    reader.run(*server.options[:2], "--cert", pem, "--ca", pem, items=1)


def mistakes_are_named(reader: Reader) -> None:
    server = Taxii("Bearer sesame")
    reader.fails("--taxii URL or --misp URL", status=2)
    reader.fails("--allow-http", *server.options[:2], status=2)
    reader.fails("one collection", "--taxii", server.root, "--allow-http", status=2)
    reader.fails("--user NAME", "--misp", server.root.replace("//", "//a:b@"), status=2)
    reader.fails("--every takes", *server.options, "--every", "often", status=2)
    reader.fails("single line", *server.options, "--auth", reader.secret("a\nb"))
    os.chmod(path := reader.secret("sesame"), 0o644)
    reader.fails("chmod", *server.options, "--auth", path)
    assert server.requests == []
    reader.fails("access denied", *server.options, "--auth", reader.secret("wrong"))
    reader.run(*server.options, "--auth", path := reader.secret("sesame"), objects=0)
    with open(path, "w", encoding="utf-16") as file:
        file.write("sesame\r\n")
    reader.run(*server.options, "--auth", path, objects=0)


def misp_is_read_once_and_then_followed(reader: Reader) -> None:
    server = Misp("key")
    server.limit_max = 3
    options = (*server.options, "--auth", reader.secret("key"), "--filter", '{"type": ["domain"]}')
    rows = [server.add(f"h{i}.misp.example", 9000) for i in range(4)]
    hidden = [
        server.add("tag.hidden.example", 9000, {"Tag": [{"name": "tlp:red"}]}),
        server.add("event.hidden.example", 9000, {"distribution": "0"}),
        server.add("draft.hidden.example", 9000, {"published": False}),
        server.add("filter.hidden.example", 9000, type="hostname"),
    ]
    reader.run(*options, items=4, tlp_red=1, tlp_amber_strict=1)
    reader.run(*options, objects=0)
    for row, change in ((rows[0], {"deleted": True}), (rows[1], {"to_ids": False})):
        row.update(change)
        row["Event"]["publish_timestamp"] = str(int(time.time()))
    for row in (*hidden, *rows[2:]):
        server.sight(row, "1" if row is rows[3] else "0")
    server.faults = [None, None, sends(b"", Content_Length=1 << 30)]  # too many sightings for one answer
    reader.run(*options, items=2, taken_back=2)
    assert [reader.evidence(row["value"]) for row in rows] == [[], [], [SEEN, PUBLISHED], [FALSE_POSITIVE, PUBLISHED]]
    assert reader.questions("hidden.example") == []


def misp_resumes_when_pages_shift(reader: Reader) -> None:
    server = Misp()
    rows = [server.add(f"h{i}.shift.example", 9000) for i in range(7)]
    for count in (2, 4):
        reader.fails("--max-pages", *server.options, *TWO, "--max-pages", "1")
        assert len(reader.questions("shift.example")) == count
    rows[0]["Event"]["published"] = False
    reader.run(*server.options, *TWO, items=3)
    server.faults = [sends({"response": {"Attribute": rows}})] * 2
    reader.fails("same page twice", *server.options)


def main() -> None:
    with Cluster(4, rules=3) as cluster:
        for case in (
            taxii_is_read_once_and_then_followed,
            meaning_survives_page_breaks,
            ageing_evidence_is_renewed_at_its_weight,
            indicator_moves_away_from_a_closed_question,
            unchanged_report_follows_to_the_question_after_a_closed_one,
            plain_list_counts_every_line,
            broken_page_submits_nothing_and_is_resumed,
            busy_server_is_tried_again,
            endless_feed_is_bounded,
            stopped_feed_resumes,
            tls_is_verified,
            mistakes_are_named,
            misp_is_read_once_and_then_followed,
            misp_resumes_when_pages_shift,
        ):
            print(case.__name__, flush=True)
            case(Reader(cluster))


if __name__ == "__main__":
    main()
