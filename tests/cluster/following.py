"""Followers, and web servers for them to follow: what their tests and their benchmark share."""

import functools
import http.server
import os
import signal
import subprocess
import tempfile
import threading
import urllib.request
from collections.abc import Callable
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, Member, Refused, reserve_port

TOPIC = "v1/topics/threats"


def free_port() -> int:
    return next(port for port in range(31000 + os.getpid() % 1000, 32768) if reserve_port(port))


def source(member: Member) -> str:
    return f"{'https' if 'tls' in member.config else 'http'}://{member.config['api']},{member.directory}/token"


def tell(members: list[Member], subjects: list[str], llr: int = 3, ack: str = "final") -> None:
    for member in members:
        member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": llr} for s in subjects], ack)


def certificate(member: Member, query: str = "") -> bytes:
    file: bytes = member.get(f"/{TOPIC}/certificate{query}")
    return file


def height(member: Member) -> int:
    return int(certificate(member, "?subject=none.example").split(b"\nheight ")[-1].split()[0])


def entries(file: bytes) -> list[bytes]:
    return [line for line in file.split(b"\n") if line.startswith(b"entry ")]


def verified(cluster: Cluster, file: bytes, *options: str) -> str:
    """What `credimus verify` makes of it."""
    with tempfile.NamedTemporaryFile(buffering=0) as saved:
        saved.write(file)
        text: str = cluster.run("verify", saved.name, "--genesis", cluster.genesis, *(options or ("--format", "list")))
        return text


def relay(member: Member, request: "Handler") -> tuple[bytes, int]:
    """The member's answer to a request, and its status."""
    try:
        return member.get(request.path), 200
    except Refused as refused:
        return refused.body.encode(), refused.code


class Follower:
    """`credimus follow`, with a directory of its own in the cluster's."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster, self.genesis, self.port = cluster, "", free_port()
        self.directory = Path(cluster.directory, name)
        self.state, self.output, self.www = (self.directory / part for part in ("state", "out/list", "www"))
        self.output.parent.mkdir(parents=True)
        self.process: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> "Follower":
        return self

    def __exit__(self, kind: object, value: object, trace: object) -> None:
        if kind is not None:
            print(f"--- {self.directory.name}\n{self.log()[-3000:]}")
        self.stop(signal.SIGTERM if kind is None else signal.SIGKILL)

    def line(self, *words: str) -> list[str]:
        return ["follow", *words, "--genesis", self.genesis or self.cluster.genesis, "--state", str(self.state)]

    def start(self, *words: str, interval: str = "0.05", **variables: str) -> None:
        with open(self.directory / "log", "ab") as log:
            self.process = subprocess.Popen(
                [
                    self.cluster.binary,
                    *self.line(*words),
                    "--interval",
                    interval,
                    "--metrics",
                    f"127.0.0.1:{self.port}",
                ],
                stderr=log,
                env=os.environ | variables,
            )
        self.cluster.wait_until(lambda: self.metric("height") >= 0, "the follower has started")

    def once(self, *words: str, expect: int = 0) -> str:
        said: str = self.cluster.run(*self.line(*words), "--once", "-o", str(self.output), expect=expect)
        return said

    def stop(self, number: int = signal.SIGTERM) -> None:
        if self.process is not None:
            self.process.send_signal(number)
            status, self.process = self.process.wait(WATCHDOG_S), None
            assert status == (0 if number == signal.SIGTERM else -number), status

    def log(self) -> str:
        path = self.directory / "log"
        return path.read_text() if path.exists() else ""

    def metrics(self) -> str:
        assert self.process is not None and self.process.poll() is None, "the follower has ended"
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            f"http://127.0.0.1:{self.port}/metrics"
        ) as answer:
            text: str = answer.read().decode()
        return text

    def metric(self, name: str, label: str = "") -> int:
        lines = self.metrics().splitlines()
        return sum(
            int(line.split()[-1]) for line in lines if line.startswith(f"credimus_follow_{name}{{") and label in line
        )

    def listed(self) -> list[str]:
        return [line for line in self.output.read_text().splitlines() if not line.startswith("#")]

    def await_listed(self, subject: str, is_listed: bool = True) -> None:
        self.cluster.wait_until(
            lambda: (subject in self.listed()) == is_listed, f"{subject} is listed: {is_listed}"
        )

    def processes(self) -> list[int]:
        """Itself first."""
        assert self.process is not None
        pid = self.process.pid
        return [pid, *map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())]


class Handler(http.server.SimpleHTTPRequestHandler):
    server: "Server"

    def do_GET(self) -> None:
        self.server.paths.append(self.path)
        if self.server.answer is None:
            super().do_GET()
        else:
            self.server.answer(self)

    def send_file(self, body: bytes, status: int = 200, missing: int = 0) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body[: len(body) - missing])

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        self.server.statuses.append(int(code))

    def log_message(self, *words: object) -> None:
        pass


class Server(http.server.ThreadingHTTPServer):
    """A plain web server for a directory, unless `answer` is set."""

    def __init__(self, directory: Path | None = None, answer: Callable[[Handler], None] | None = None) -> None:
        super().__init__(("127.0.0.1", 0), functools.partial(Handler, directory=str(directory)))
        self.answer, self.url = answer, f"http://127.0.0.1:{self.server_address[1]}"
        self.paths: list[str] = []
        self.statuses: list[int] = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *about: object) -> None:
        """Followers hang up."""

    def __exit__(self, *about: object) -> None:
        self.shutdown()
        self.server_close()
