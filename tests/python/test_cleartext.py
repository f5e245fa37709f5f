"""A token goes over plain HTTP only to a loopback address, unless CREDIMUS_ALLOW_HTTP names the URL."""

import os
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest.mock import patch

import network
from credimus import BadAnswer, Member

TOKEN = "0" * 64
overheard: list[str] = []


class Listener(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        overheard.extend(self.headers.get_all("Authorization", []))
        self.send_error(404)


class Cleartext(unittest.TestCase):
    def test_the_address_and_the_variable_decide(self) -> None:
        with HTTPServer(("", 0), Listener) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            far = f"http://{network.SUBNET}.254:{server.server_port}"
            self.assertRaisesRegex(ValueError, "in the clear", Member(far, token=TOKEN).status)
            self.assertRaises(BadAnswer, Member(far).status)
            self.assertEqual(overheard, [])
            self.assertRaises(BadAnswer, Member(f"http://localhost:{server.server_port}", token=TOKEN).status)
            with patch.dict(os.environ, CREDIMUS_ALLOW_HTTP=f"http://other.example {far}/"):
                self.assertRaises(BadAnswer, Member(far, token=TOKEN).status)
            self.assertEqual(len(overheard), 2)
            server.shutdown()


network.enter()
unittest.main()
