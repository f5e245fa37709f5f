"""The CometBFT node of a member, run by `credimus cometbft start`. Standard library only."""
import atexit
import base64
import contextlib
import http.client
import json
import os
import shutil
import signal
import subprocess
from pathlib import Path

import skips


def program() -> str:
    """The path of CometBFT; skips the test where there is none."""
    found = shutil.which(os.environ.get("COMETBFT") or "cometbft") or shutil.which(Path.home() / "go/bin/cometbft")
    if found is None:
        skips.skip("CometBFT is missing; `make cometbft` gets it and runs this test")
    return os.path.abspath(found)


class Node:
    def __init__(self, binary: str, member_directory: str) -> None:
        self.command = [binary, "cometbft", "start", member_directory]
        self.home = Path(member_directory) / "cometbft"
        self.supervisor: subprocess.Popen[bytes] | None = None
        atexit.register(self.stop)

    def start(self) -> None:
        """Does nothing if it runs already."""
        if self.supervisor is None or self.supervisor.poll() is not None:
            self.home.mkdir(mode=0o700, exist_ok=True)
            with (self.home / "log").open("ab") as log:
                self.supervisor = subprocess.Popen(self.command, stdout=log, stderr=log)

    def pids(self) -> list[int]:
        """Of CometBFT itself: one, or none between two starts."""
        if self.supervisor is None or self.supervisor.poll() is not None:
            return []
        found = subprocess.run(["pgrep", "-P", str(self.supervisor.pid)], capture_output=True, check=False)
        return [int(pid) for pid in found.stdout.split()]

    def crash(self) -> None:
        """SIGKILL for CometBFT alone, which its supervisor then restarts."""
        for pid in self.pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def stop(self) -> None:
        """SIGKILL for CometBFT, and no restart."""
        while self.supervisor is not None and self.supervisor.poll() is None:
            self.crash()
            self.supervisor.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.supervisor.wait(1)

    def said(self) -> str:
        log = self.home / "log"
        return log.read_text(errors="replace") if log.exists() else ""

    def address(self) -> str:
        """HOST:PORT of its RPC."""
        return json.loads((self.home.parent / "config.json").read_text())["cometbft"]["rpc"].removeprefix("tcp://")

    def call(self, method: str, **params: object) -> dict:
        """The result of an RPC call, or its error."""
        with contextlib.closing(http.client.HTTPConnection(self.address(), timeout=60)) as connection:
            connection.request("POST", "/", json.dumps({"jsonrpc": "2.0", "id": 0, "method": method, "params": params}))
            answer = json.load(connection.getresponse())
        return answer.get("result") or answer["error"]

    def broadcast(self, tx: bytes) -> dict:
        return self.call("broadcast_tx_sync", tx=base64.b64encode(tx).decode())

    def height(self) -> int:
        return int(self.call("status")["sync_info"]["latest_block_height"])
