"""A group's list on its way out: the URL, export, overlap, objections, and the script behind the timer."""

import base64
import json
import threading
import unittest
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPMessage
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from blocklists import CREDIMUS, ListCase, entries
from cluster import Cluster

UPDATE = str(Path(__file__).resolve().parents[2] / "packaging" / "update-list")
HOSTILE = ["192.0.2.9 }; flush ruleset; {", 'a.example" CNAME b.example.', "$INCLUDE x", "# x", "1.0.0.0.0.rpz-ip"]


def fetch(path: str, headers: dict[str, str] | None = None, member: int = 0) -> tuple[int, HTTPMessage, str]:
    connection = cluster.members[member].connection()
    connection.request(
        "GET", path, headers={"Authorization": f"Bearer {cluster.members[member].token}"} | (headers or {})
    )
    response = connection.getresponse()
    text = response.read().decode()
    connection.close()
    return response.status, response.headers, text


class ListOut(ListCase):
    def setUp(self) -> None:
        super().setUp()
        self.topic = f"list-{len(first.get('/v1/topics')['topics'])}"
        self.path = f"/v1/topics/{self.topic}"
        self.mark("amber")

    def mark(self, marking: str) -> None:
        for member in cluster.members[:3]:
            member.post(f"{self.path}/proposals", {"marking": marking})
        cluster.settle()

    def report(self, subjects: Iterable[str], members: Iterable[int] = range(3), llr: str = "2") -> None:
        items = [{"topic": self.topic, "subject": subject, "observation": "feed", "llr": llr} for subject in subjects]
        for member in members:
            cluster.members[member].tell_lines(items, "committed")
        cluster.settle()

    def export(self, *options: str, expect: int = 0) -> str:
        return self.call(CREDIMUS, "export", first.directory, "--topic", self.topic, *options, expect=expect).stdout

    def stand_in(self, answer: Callable[[str], str | None]) -> str:
        """The URL of a server that passes on the first member's answer wherever `answer` gives None."""

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                status, _, text = fetch(self.path) if (own := answer(self.path)) is None else (200, None, own)
                self.send_response_only(status)
                self.send_header("Content-Type", "application/json" if text.startswith("{") else "text/plain")
                self.end_headers()
                self.wfile.write(text.encode())

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def test_url_export_and_verify_write_the_same_loadable_files(self) -> None:
        self.report(["192.0.2.1", "evil.example", "10.0.0.1", *HOSTILE])
        self.report(["good.example"], llr="-2")
        (self.folder / "cert").write_bytes(first.get(f"{self.path}/certificate"))
        for name in ("list", "hosts", "nft", "rpz", "suricata", "dnsmasq", "unbound", "adblock", "ipset", "rbldnsd"):
            self.export("--format", name, "-o", name)
            _, headers, text = fetch(f"{self.path}/list?format={name}")
            verified = self.call(
                CREDIMUS, "verify", "cert", "--topic", self.topic, "--genesis", cluster.genesis, "--format", name
            ).stdout
            self.assertEqual((self.read(name), verified, headers["Credimus-Marking"]), (text, text, "TLP:AMBER"))
        self.assertEqual(entries(self.read("list")), [HOSTILE[-1], "192.0.2.1", "evil.example"])
        self.assertEqual(entries(self.export("--format", "list", "--type", "text")), sorted(HOSTILE[:3]))
        counts = json.loads(self.export("--format", "rpz", "-o", "rpz", "--json"))
        self.assertEqual((counts["listed"], sum(counts["left_out"].values())), (2, 6))
        self.assertEqual(self.call("named-checkzone", "-i", "local", "-D", "rpz", "rpz").stdout.count("CNAME"), 2)
        self.assertIn("elements = { 192.0.2.1 }", self.in_own_network("nft -f nft; nft list ruleset"))

    def test_the_etag_changes_only_with_the_file(self) -> None:
        self.assertEqual(fetch(f"{self.path}/list?format=suricata")[::2], (200, ""))
        self.report(["192.0.2.1"])
        path = f"{self.path}/list?format=nft"
        known = {"If-None-Match": fetch(path)[1]["ETag"]}
        self.report(["192.0.2.1", "evil.example"], range(4))
        self.assertEqual([fetch(path, known, member)[0] for member in (0, 0, 3)], [304] * 3)
        self.report(["192.0.2.2"])
        self.assertIn("192.0.2.2", fetch(path, known)[2])
        self.assertEqual(fetch(f"{path}&min_support=3", known)[0], 304)
        self.mark("red")
        self.assertIn("TLP:RED", fetch(f"{path}&min_support=3", known)[2])

    def test_a_password_opens_only_the_list(self) -> None:
        for token, path, status in ((first.token, "/list", 200), ("0" * 64, "/list", 401), (first.token, "", 401)):
            basic = base64.b64encode(f"firewall:{token}".encode()).decode()
            headers = {"Authorization": f"Basic {basic}", "X-Forwarded-For": "192.0.2.1"}
            self.assertEqual(fetch(self.path + path, headers)[0], status)

    def test_choices_without_effect_are_refused(self) -> None:
        for query in ("format=csv", "format=nft&type=url", "format=entries&type=ip", "min_support=257", "disputed=1"):
            self.assertIn(fetch(f"{self.path}/list?{query}")[0], (400, 422))
        for options in (["--disputed"], ["--format", "list", "--undecided"], ["--format", "list", "a.example"]):
            self.export(*options, expect=2)
        for command in (["export"], ["export", "--format", "list"], ["overlap"]):
            self.assertIn(
                'no topic "typo"', self.call(CREDIMUS, *command, first.directory, "--topic", "typo", expect=1).stderr
            )
        for text in ("", "<html>\n", "TLP:GREEN\n192.0.2.1\t0\t2\tdecided\n192.0."):
            url = self.stand_in(lambda _, text=text: text)
            self.assertEqual(self.call(CREDIMUS, "export", url, "--format", "list", expect=1).stdout, "")

    def test_only_a_certificate_replaces_a_saved_one(self) -> None:
        self.report(["192.0.2.1"])
        good = fetch(f"{self.path}/certificate")[2]
        newer = good.replace(good.split()[0], "credimus/certificate/999", 1)
        for text, expect in ((good, 0), ("", 1), ("<html>\n", 1), (good[:200], 1), (newer, 0)):
            url = self.stand_in(lambda path, text=text: text if path.endswith("/certificate") else None)
            self.call(CREDIMUS, "certificate", url, "--topic", self.topic, "-o", "cert", expect=expect)
            self.assertEqual(self.read("cert"), good if expect else text)

    def test_export_and_proof_save_keep_no_junk(self) -> None:
        self.report(["192.0.2.1"])
        url = self.stand_in(lambda path: "<html>\n" if path.startswith("/v1/certificates/") else None)
        said = self.call(CREDIMUS, "export", url, "--topic", self.topic, "--certificates", ".", expect=1).stderr
        self.assertIn("is not a certificate", said)
        for proof in ({}, {"proof": "<html>"}, {"proof": "A" * 10**6}):
            url = self.stand_in(lambda _, proof=proof: json.dumps({"proofs": [proof]}))
            self.call(CREDIMUS, "proof", "save", url, "0", "-o", "proof", expect=1)
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_reads_of_several_portions_do_not_mix(self) -> None:
        hosts = sorted(f"host-{i}.example" for i in range(3000))
        self.report(hosts, [0, 1])
        self.report([*hosts[:2500], *(f"own-{i}.example" for i in range(500))], [2])
        self.report(hosts[:1], [3], "-2")
        paths = ["/list", "/overlap", "/list?disputed=true", "/list?type=ip"] * 2
        with ThreadPoolExecutor(len(paths)) as pool:
            texts = list(pool.map(lambda path: fetch(self.path + path)[2], paths))
        self.assertEqual(texts[:4], texts[4:])
        self.assertEqual([entries(texts[i]) for i in (0, 2, 3)], [hosts[1:2500], hosts[:2500], []])
        overlap = json.loads(texts[1])
        self.assertEqual(overlap["listed_by"], [500, 500, 2500, 0])
        self.assertEqual(overlap["sources"][2]["shared"], [2500, 2500, 3000, 0])
        self.assertEqual([source["copy"] for source in overlap["sources"]], [False, True, False, False])
        self.assertIn("m1 adds almost nothing to m0", cluster.run("overlap", first.directory, "--topic", self.topic))

    def test_an_objector_is_named_above_a_twentieth(self) -> None:
        hosts = [f"192.0.2.{i}" for i in range(40)]
        self.report(hosts, range(4))
        self.report(hosts[:2], [3], "-2")
        self.report(hosts[-2:], [2], "-2")
        self.assertEqual(first.status()["causes"], [])
        self.report(hosts[:3], [3], "-2")
        cluster.wait_until(lambda: first.status()["causes"], "the objector is named")
        self.assertIn(f"3 of the 40 entries of {self.topic}; objecting: m3\n", cluster.run("status", first.directory))
        self.assertEqual(first.get("/readyz"), {"ready": True, "causes": []})
        metrics = fetch("/metrics")[2]
        self.assertIn(f'credimus_topic_held_back_ratio{{topic="{self.topic}",member="3",name="m3"}} 0.075\n', metrics)
        self.assertIn(f'credimus_topic_disputed{{topic="{self.topic}"}} 5\n', metrics)
        self.report(hosts[:3], [3], "1")
        cluster.wait_until(lambda: not first.status()["causes"], "the objector is no longer named")

    def test_the_objector_to_a_long_list_is_counted_in_portions(self) -> None:
        hosts = [f"10.0.{i >> 8}.{i & 255}" for i in range(9000)]
        self.report(hosts)
        self.report(hosts[::10], [3], "-2")
        ratio = f'credimus_topic_held_back_ratio{{topic="{self.topic}",member="3",name="m3"}} 0.1\n'
        cluster.wait_until(lambda: ratio in fetch("/metrics")[2], "the objector is named")
        self.report(hosts[::10], [3], "1")
        cluster.wait_until(lambda: not first.status()["causes"], "the objector is no longer named")

    def test_an_export_is_marked_and_survives_a_subject_that_vanishes(self) -> None:
        self.report(["stays.example"])
        self.report(["goes.example"], [0])
        amber = "marking-definition--f88d31f6-486f-44da-b317-01333bde0b82"
        self.assertIn(amber, self.export("--format", "stix"))
        root = "/taxii2/root/"
        (collection,) = first.get(f"{root}collections/")["collections"]
        cluster.wait_until(
            lambda: amber in fetch(f"{root}collections/{collection['id']}/objects/")[2], "TAXII has the marking"
        )
        self.assertIn("goes.example", self.export("--format", "csv"))
        self.assertNotIn("goes.example", self.export("--format", "csv", "--min-support", "2"))
        pending = [{"topic": self.topic, "subject": "goes.example", "observation": "feed"}]

        def retract_meanwhile(path: str) -> None:
            if path.startswith("/v1/certificates/") and pending:
                first.post("/v1/retract?ack=final", pending.pop())
                self.report(["later.example"], [0])

        (belief,) = json.loads(cluster.run("export", self.stand_in(retract_meanwhile), "--topic", self.topic))[
            "questions"
        ]
        self.assertEqual(
            (belief["subject"], belief["marking"], len(belief["certificate_sha256"])), ("stays.example", "amber", 64)
        )

    def test_the_timer_only_ever_moves_to_a_newer_valid_list(self) -> None:
        def update(expect: int, *members: str, **settings: str) -> list[str]:
            self.write("loaded", [])
            usual = {"CREDIMUS": CREDIMUS, "GENESIS": cluster.genesis, "TOPIC": self.topic, "LOAD": 'cp "$LIST" loaded'}
            self.call(UPDATE, "the state", expect=expect, MEMBERS=" ".join(members), **usual | settings)
            return entries(self.read("loaded"))

        def serving(text: str) -> str:
            return self.stand_in(lambda path: text if path.endswith("/certificate") else None)

        self.report(["a.example"])
        old = serving(fetch(f"{self.path}/certificate")[2])
        self.assertEqual(update(1, serving("")), [])
        self.assertEqual(update(0, old), ["a.example"])
        self.report(["b.example"])
        good = fetch(f"{self.path}/certificate")[2]
        for bad in (good.replace("b.example", "c.example"), good[:-20], fetch("/v1/topics/threats/certificate")[2]):
            self.assertEqual(update(1, serving(bad)), ["a.example"])
        url = f"http://{first.config['api']}"
        self.assertEqual(update(1, f"{url},no-such-token"), ["a.example"])
        self.assertEqual(update(1, serving(good), MAX_AGE="0.001"), ["a.example"])
        self.assertEqual(
            update(1, first.directory, LOAD='! grep b.example "$LIST" && cp "$LIST" loaded'), ["a.example"]
        )
        self.assertEqual(update(0, serving(""), f"{url},{first.directory}/token"), ["a.example", "b.example"])
        self.assertEqual(update(1, old), ["a.example", "b.example"])
        self.assertEqual(
            update(0, first.directory, OPTIONS=f"--allow {self.write('ours', ['a.example'])}"), ["b.example"]
        )


with Cluster(4, rules=5) as cluster:
    first = cluster.members[0]
    assert unittest.main(exit=False).result.wasSuccessful()
