"""How soon credimus_client_wait returns a verdict, verified, also after a long wait.

usage: python3 bench/verdict_wait.py BUILD_FOLDER [ROUNDS]      (default: 11)
"""

import ctypes
import pathlib
import statistics
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from groups import Cluster

BUILD = pathlib.Path(sys.argv[1]).resolve()
LIBRARY = ctypes.CDLL(str(BUILD / "src/engine/application/session/libcredimus-client.so"))
OPTIONS = struct.Struct("N5PI0P")  # as in <credimus/client.h>
WAITS_S = 0.1, 4, 25  # The last is longer than a member holds one request.


def wait(directory: str, question: str) -> float:
    """Returns when it has ended."""
    client, name = ctypes.c_void_p(), ctypes.create_string_buffer(directory.encode())
    options = OPTIONS.pack(OPTIONS.size, ctypes.addressof(name), 0, 0, 0, 0, 0)
    assert LIBRARY.credimus_client_open(options, ctypes.byref(client)) == 0
    assert LIBRARY.credimus_client_wait(client, bytes.fromhex(question), None, 600_000, None, None, None) == 0
    ended = time.perf_counter()
    LIBRARY.credimus_client_close(client)
    return ended


def measure(cluster: Cluster, wait_s: float, rounds: int) -> tuple[list[float], list[float]]:
    """Milliseconds after the deciding report was sent, and after the stream had the verdict. All wait at once."""
    first, second, third, reader = cluster.members
    questions = [first.ask(title=f"{wait_s} {i}", hypotheses=["a", "b"]) for i in range(rounds)]
    cluster.settle()
    reports = [{"question": question, "observation": "n", "llr": 9} for question in questions]
    for member in first, second:
        member.tell_lines(reports, ack="final")
    after_report, after_stream = [], []
    with ThreadPoolExecutor(rounds) as pool:
        waits = [pool.submit(wait, reader.directory, question) for question in questions]
        time.sleep(wait_s)
        for report, waiting in zip(reports, waits, strict=True):
            page = reader.get("/v1/verdicts")
            sent = time.perf_counter()
            third.tell_lines([report])
            while not page["verdicts"]:
                page = reader.get(f"/v1/verdicts?wait=true&after={page['position']}")
            streamed = time.perf_counter()
            after_report.append(1000 * (waiting.result() - sent))
            after_stream.append(1000 * (waiting.result() - streamed))
    return after_report, after_stream


def main(rounds: int = 11) -> None:
    print("| after waiting | ms after the deciding report | ms after `/v1/verdicts` has it |\n|---|---|---|")
    with Cluster(4, str(BUILD / "credimus")) as cluster:
        for wait_s in WAITS_S:
            columns = measure(cluster, wait_s, rounds)
            cells = (f"{statistics.median(it):.1f} ({min(it):.1f} .. {max(it):.1f})" for it in columns)
            print(f"| {wait_s} s |", " | ".join(cells), "|", flush=True)


main(*map(int, sys.argv[2:]))
