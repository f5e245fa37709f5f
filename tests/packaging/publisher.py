"""A publisher for the tests of the apt repository: throw-away keys, a folder, and a static web server."""

import contextlib
import functools
import http.server
import os
import re
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
KEYRING = "credimus-archive-keyring.gpg"
SUITE = "trixie"  # as in the README; to apt it is only a name


class Files(http.server.SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        del self.headers["If-Modified-Since"]  # Tests publish twice in a second.
        super().do_GET()

    def log_message(self, *_: object) -> None:
        pass


class Publisher:
    def __init__(self, work: Path, url: str) -> None:
        self.work, self.folder, self.home, self.url = work, work / "public", work / "gnupg", url
        self.home.mkdir(0o700)
        self.key = self.new_key("publisher")

    def run(self, *command: str | Path) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.environ["PATH"], "GNUPGHOME": str(self.home)}
        return subprocess.run(
            command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, umask=0o077
        )

    def must(self, *command: str | Path) -> str:
        done = self.run(*command)
        assert done.returncode == 0, done
        return done.stdout

    def gpg(self, *arguments: str | Path) -> str:
        return self.must("gpg", "--batch", "--pinentry-mode=loopback", "--passphrase", "", *arguments)

    def new_key(self, name: str, *options: str, kind: str = "ed25519 sign 1y") -> str:
        said = self.gpg(*options, "--status-fd=1", "--quick-gen-key", f"{name} <{name}@example.org>", *kind.split())
        return re.findall(r"KEY_CREATED . (\w+)", said)[0]

    def command(self, *packages: Path, keys: tuple[str | Path, ...] = ()) -> list[str | Path]:
        signers = [f"--key={key}" for key in keys or [self.key]]
        return [TOP / "scripts/apt-publish", self.folder, *signers, "--add", SUITE, *packages]

    def publish(self, *packages: Path, keys: tuple[str | Path, ...] = ()) -> None:
        self.must(*self.command(*packages, keys=keys))

    @contextlib.contextmanager
    def altered(self, pattern: str, old: bytes, new: bytes) -> Iterator[None]:
        before = {file: file.read_bytes() for file in self.folder.glob(pattern) if file.is_file()}
        assert any(old in content for content in before.values())
        for file, content in before.items():
            file.write_bytes(content.replace(old, new, 1))
        yield
        for file, content in before.items():
            file.write_bytes(content)


@contextlib.contextmanager
def publishing(address: str) -> Iterator[Publisher]:
    with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as running:
        files = functools.partial(Files, directory=f"{work}/public")
        server = running.enter_context(http.server.ThreadingHTTPServer((address, 0), files))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        running.callback(server.shutdown)
        publisher = Publisher(Path(work), f"http://{address}:{server.server_port}")
        running.callback(publisher.must, "gpgconf", "--kill", "gpg-agent")
        yield publisher
