"""How long one request keeps a member from answering others."""

import contextlib
import select
import time

from groups import Member


def pause_milliseconds(member: Member, path: str) -> float:
    """The slowest of the health checks that another connection makes, back to back, until `path` is answered."""
    with contextlib.closing(member.connection()) as reader, contextlib.closing(member.connection()) as prober:
        for connection in (reader, prober):
            connection.request("GET", "/healthz")
            connection.getresponse().read()
        longest, began = 0.0, time.perf_counter()
        reader.request("GET", path, headers={"Authorization": f"Bearer {member.token}"})
        while longest == 0 or not select.select([reader.sock], [], [], 0)[0]:
            prober.sock.sendall(b"GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
            assert prober.sock.recv(4096).startswith(b"HTTP/1.1 200")
            now = time.perf_counter()
            longest, began = max(longest, now - began), now
        answer = reader.getresponse()
        assert answer.read() and answer.status == 200
    return longest * 1000
