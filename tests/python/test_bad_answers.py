"""The client against a stand-in that answers badly: broken streams, proxies' pages, endless and mangled answers."""

import contextlib
import json
import os
import ssl
import subprocess
import tempfile
import threading
import unittest
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest.mock import patch

from cluster import dice
from credimus import BadAnswer, Member, Pending, Refused, Unreachable

QUESTION = "0" * 32
WRITTEN = b'{"accepted": 1, "duplicates": 0, "ack": "local"}'
EVENT = b'id: b-%d\nevent: posterior\ndata: {"height": 7, "probabilities": [0.5], "value": "2.1"}\n\n'


def answer(status: int, body: bytes = b"", header: str = "Content-Type: application/json") -> bytes:
    return f"HTTP/1.0 {status} -\r\n{header}\r\n\r\n".encode() + body


def stream(body: bytes) -> bytes:
    return answer(200, body, "Content-Type: text/event-stream")


class Script(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(self)
        with contextlib.suppress(ConnectionError):
            self.wfile.write(self.server.answers.pop(0))

    do_POST = do_GET


@patch("credimus._events.RECONNECT_SECONDS", 0)
class BadAnswers(unittest.TestCase):
    def member(self, *answers: bytes, tls: ssl.SSLContext | None = None) -> Member:
        self.server = server = HTTPServer(("127.0.0.1", 0), Script)
        server.answers, server.requests = list(answers), []
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        return Member(self.url)

    def test_each_bad_answer_has_its_exception(self) -> None:
        for said, failure in [
            (answer(200, b"<html>"), BadAnswer),
            (answer(200, b'{"accepted": "1"}'), BadAnswer),
            (answer(200, b'{"a": ' + b"[" * 100000), BadAnswer),
            (answer(200, WRITTEN + b" " * (64 << 20)), BadAnswer),
            (answer(307, header="Location: /elsewhere"), BadAnswer),
            (answer(404, b"{}"), BadAnswer),
            (answer(200, WRITTEN, "Content-Length: 999"), Unreachable),
            (answer(502, b"<html>"), Unreachable),
            (answer(429, b'{"error": "Too many requests"}'), Unreachable),
            (answer(503, header="Retry-After: 3600"), Unreachable),
            (answer(503, header="Retry-After: Fri, 31 Dec 2100 23:59:59 GMT"), Unreachable),
            (answer(413, b"<html>"), Refused),
            (answer(202, WRITTEN), Pending),
            (answer(200, WRITTEN[:-1] + b', "refusals": [{"error": "QUESTION_CLOSED"}]}'), Refused),
        ]:
            with self.subTest(said[:70]):
                self.assertRaises(failure, self.member(said, answer(200, WRITTEN)).tell, QUESTION, "a", llr=1)

    def test_a_write_is_repeated_when_its_answer_is_lost_or_put_off(self) -> None:
        member = self.member(b"", answer(429, header="Retry-After: 1"), answer(200, WRITTEN))
        self.assertEqual(member.tell(QUESTION, "a", llr=1).accepted, 1)

    def test_a_recovering_member_is_waited_for_longer_than_a_busy_one(self) -> None:
        busy, recovering = (
            answer(503, b'{"error": "BUSY"%s}' % more, "Retry-After: 1") for more in (b"", b', "recovering": true')
        )
        with patch("credimus._connection.time.sleep"):
            self.assertRaises(Refused, self.member(*[busy] * 4).tell, QUESTION, "a", llr=1)
            member = self.member(*[recovering] * 9, answer(200, WRITTEN))
            self.assertEqual(member.tell(QUESTION, "a", llr=1).accepted, 1)

    def test_a_reading_of_now_is_not_repeated_when_its_answer_is_lost(self) -> None:
        self.assertRaises(Unreachable, self.member(b"", answer(200, WRITTEN)).measure, "water", "level", 1)
        self.assertEqual(len(self.server.requests), 1)
        member = self.member(answer(429, header="Retry-After: 0"), answer(200, WRITTEN))
        self.assertEqual(member.measure("water", "level", 1).accepted, 1)
        member = self.member(b"", answer(200, WRITTEN))
        self.assertEqual(member.measure("water", "level", 1, observed_at=datetime.now(timezone.utc)).accepted, 1)

    def test_many_asks_are_repeated_only_while_they_are_overtaken(self) -> None:
        def listed(count: int, error: str = "", status: int = 200) -> bytes:
            refused = {"error": error, "refusals": [{"error": error}]} if error else {}
            return answer(status, json.dumps({"questions": [{"question": QUESTION}] * count} | refused).encode())

        def ask(*answers: bytes, count: int = 2) -> list[str]:
            return self.member(*answers).ask_many("Worn?", ["yes", "no"], subjects=range(count))

        exists = listed(2, "QUESTION_EXISTS")
        self.assertEqual(ask(exists, listed(2, "WRONG_EPOCH", 409), listed(2)), [QUESTION] * 2)
        self.assertRaisesRegex(Refused, "STATE_FULL", ask, exists, listed(2, "STATE_FULL"))
        self.assertRaisesRegex(Refused, "QUESTION_EXISTS", ask, exists, exists, exists)
        self.assertRaises(BadAnswer, ask, listed(1))
        self.assertRaises(Pending, ask, listed(2, status=202))
        with self.assertRaises(Refused) as caught:
            ask(listed(1000), answer(422, b'{"error": "BAD_VALUE", "index": 1}'), count=1002)
        self.assertEqual(caught.exception.problem["index"], 1001)

    def test_pages_that_repeat_end(self) -> None:
        self.assertRaises(BadAnswer, list, self.member(*[answer(200, b'{"next": "a"}')] * 2).questions())

    def test_a_proxy_in_the_environment_is_not_used(self) -> None:
        self.member(answer(200, b"{}"))
        with patch.dict(os.environ, http_proxy=self.url, no_proxy=""):
            Member(self.url + "/behind/").status()
        self.assertEqual(self.server.requests[0].path, "/behind/v1/status")

    def test_tls_is_verified(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            command = "openssl req -x509 -newkey ed25519 -nodes -keyout key -out ca -subj /CN=test -addext"
            subprocess.run(
                [*command.split(), "subjectAltName=IP:127.0.0.1"], cwd=folder, check=True, capture_output=True
            )
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(f"{folder}/ca", f"{folder}/key")
            self.assertRaisesRegex(Unreachable, "CERTIFICATE_VERIFY", self.member(answer(200, b"{}"), tls=tls).status)
            self.assertEqual(Member(self.url, ca_file=f"{folder}/ca").status(), {})

    def test_a_broken_stream_resumes_after_the_last_whole_event(self) -> None:
        busy, denied = (answer(status, b'{"error": "NO", "status": %d}' % status) for status in (503, 401))
        cut = stream(b": still here\n\n" + EVENT % 1 + (EVENT % 2)[:-1])
        with self.member(stream(b""), cut, answer(502), busy, stream(EVENT % 2), denied).events() as events:
            self.assertEqual((next(events).type, next(events).id, next(events).id), ("gap", "b-1", "b-2"))
            self.assertRaises(Refused, next, events)
        resumed = [request.headers["Last-Event-ID"] for request in self.server.requests]
        self.assertEqual(resumed, [None, None, "b-1", "b-1", "b-1", "b-2"])

    def test_an_endless_event_is_refused(self) -> None:
        with self.member(stream(b"x" * (2 << 20))).events() as events:
            self.assertRaises(BadAnswer, next, events)

    def test_mangled_events_raise_nothing_but_bad_answer(self) -> None:
        chance, member = dice(), self.member()
        for _ in range(300):
            mangled = bytearray(EVENT % 1 + EVENT % 2)
            for _ in range(chance.randint(1, 4)):
                mangled[chance.randrange(len(mangled))] = chance.choice([*b'\0\r\n:"', chance.randrange(256)])
            self.server.answers = [stream(mangled), answer(200)]
            with member.events() as events:
                self.assertRaises(BadAnswer, list, events)


unittest.main(argv=["bad_answers"])
