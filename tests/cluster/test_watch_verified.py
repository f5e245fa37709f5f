"""watch --genesis: only verified results, oldest first, whatever the member does."""

import contextlib
import http.server
import json
import pathlib
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from cluster import Cluster, Refused
from tracked import adopt, seal, subjects

Line = dict[str, Any]


def command(cluster: Cluster, topic: str, *options: str, member: str = "") -> list[str]:
    where = member or cluster.members[3].directory
    return [cluster.binary, "watch", where, "--topic", topic, "--genesis", cluster.genesis, *options]


def once(cluster: Cluster, topic: str, *options: str, member: str = "", expect: int = 0) -> tuple[list[Line], str]:
    done = subprocess.run(command(cluster, topic, "--once", *options, member=member), capture_output=True, text=True)
    assert done.returncode == expect, (done.returncode, done.stderr)
    return [json.loads(line) for line in done.stdout.splitlines()], done.stderr


@contextlib.contextmanager
def liar(cluster: Cluster, change: Callable[[str, Callable[[str], bytes]], bytes]) -> Iterator[str]:
    """A member that passes m3's answers on, as `change` makes them of a path and of what m3 says."""

    def ask(path: str) -> bytes:
        said = cluster.members[3].request("GET", path)
        return said if isinstance(said, bytes) else json.dumps(said).encode()

    class Server(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            try:
                code, body = 200, change(self.path, ask)
            except Refused as refused:
                code, body = refused.code, refused.body if isinstance(refused.body, bytes) else refused.body.encode()
            self.send_response(code)
            self.send_header("Content-Type", "application/json" if body.startswith(b"{") else "text/plain")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Server) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def questions_come_in_order_and_outlast_a_restart(cluster: Cluster) -> None:
    adopt(cluster, "pumps")
    assert once(cluster, "pumps", "--after", "start")[0] == []
    kept = str(pathlib.Path(cluster.directory, "position"))
    line = command(cluster, "pumps", "--after", "start", "--position", kept, "--checker", "m0")
    with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as watch:
        assert watch.stdout is not None
        try:
            for batch in (subjects("a", 5), subjects("b", 5)):
                seal(cluster, "pumps", batch)
                assert [json.loads(watch.stdout.readline())["subject"] for _ in batch] == batch
                cluster.members[3].kill()
                cluster.members[3].start()
                cluster.wait_until(lambda: cluster.answers(cluster.members[3]), "it is back")
        finally:
            watch.kill()
    seal(cluster, "pumps", ["c0"])
    (last,) = once(cluster, "pumps", "--position", kept, "--checker", "m0")[0]
    assert last.items() >= {"subject": "c0", "status": "undecided", "outcome": None}.items() and last["reason"], last
    assert once(cluster, "pumps", "--checker", "m0")[0] == []


def a_member_cannot_change_or_cut_them(cluster: Cluster) -> None:
    options = "--after", "start", "--checker", "m0"
    with liar(cluster, lambda path, ask: ask(path).replace(b"case a3\t", b"case a9\t")) as url:
        lines, said = once(cluster, "pumps", *options, member=url, expect=1)
        assert not lines and "not the table the members signed" in said, said

    def cut(path: str, ask: Callable[[str], bytes]) -> bytes:
        if "/table" in path and "after=0" not in path:
            raise Refused(409, b'{"error": "TOO_EARLY", "detail": "no case is sealed yet"}')
        return ask(path.replace("limit=10000", "limit=4"))

    with liar(cluster, cut) as url:
        assert len(once(cluster, "pumps", *options, member=url, expect=1)[0]) == 4


def rounds_are_verified_too(cluster: Cluster) -> None:
    for member in cluster.members[:3]:
        terms = {"kind": "series", "unit": "m", "decimals": 1, "tolerance": "0.5", "period": 60}
        member.post("/v1/topics/level/proposals?ack=final", terms)
    cluster.settle()
    minute = int(time.time()) // 60
    rows = [
        {"topic": "level", "subject": "pier", "value": f"{ago}.5", "observed_at": (minute - ago) * 60 * 10**6}
        for ago in range(3)
    ]
    for member in cluster.members:
        member.post("/v1/evidence?ack=final", rows)
    cluster.settle()
    lines = once(cluster, "level", "--after", "start")[0]
    assert [(it["subject"], it["outcome"], it["unit"]) for it in lines] == [("pier", f"{i}.5", "m") for i in (2, 1, 0)]
    assert once(cluster, "level", "--after", lines[-1]["position"])[0] == []
    with liar(cluster, lambda path, ask: ask(path).replace(b'"2.5"', b'"9.9"')) as url:
        assert once(cluster, "level", "--after", "start", member=url)[0] == lines
    assert "credimus follow" in once(cluster, "threats", expect=2)[1]


with Cluster(4) as group:
    for test in (
        questions_come_in_order_and_outlast_a_restart,
        a_member_cannot_change_or_cut_them,
        rounds_are_verified_too,
    ):
        test(group)
        print("ok", test.__name__)
