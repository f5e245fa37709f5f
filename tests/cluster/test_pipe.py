"""`credimus import MEMBER -` follows a pipe that stays open, also from Mosquitto if that is installed."""

import contextlib
import itertools
import json
import os
import pathlib
import signal
import socket
import subprocess
from collections.abc import Iterator
from typing import IO, Any

import skips
from cluster import WATCHDOG_S, Cluster, free_base_port

NUMBERS = itertools.count()


class Pipe:
    """An import by the first member, and the evidence that it has submitted to a question of its own."""

    def __init__(self, cluster: Cluster, *options: str, source: int | IO[bytes] = subprocess.PIPE) -> None:
        self.cluster, self.member = cluster, cluster.members[0]
        ask = ("--title", f"Level {next(NUMBERS)}?", "--tolerance", "0.5", "--unit", "m", "--standing")
        self.question = cluster.run("ask", self.member.directory, *ask, "--lifetime", "1h", "--ack", "final").split()[0]
        self.notes = pathlib.Path(cluster.directory, "notes")
        command = [cluster.binary, "import", self.member.directory, "-", "--question", self.question, *options]
        with self.notes.open("w") as notes:
            self.process = subprocess.Popen(command, stdin=source, stdout=notes, stderr=notes)

    def write(self, text: str) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write(text.encode())
        self.process.stdin.flush()

    def items(self) -> list[dict[str, Any]]:
        return self.member.get(f"/v1/questions/{self.question}/evidence")["evidence"]

    def await_values(self, *values: str) -> None:
        def has_all() -> bool:
            return sorted(item["value"] for item in self.items()) == sorted(values)

        self.cluster.wait_until(has_all, f"the readings {values}")

    def await_note(self, words: str) -> None:
        self.cluster.wait_until(lambda: words in self.notes.read_text(), words)

    def end(self, status: int) -> str:
        self.process.communicate(timeout=WATCHDOG_S)
        assert self.process.returncode == status, self.notes.read_text()
        return self.notes.read_text()


def lines_arrive_while_the_pipe_is_open_and_outlast_bad_ones(cluster: Cluster) -> None:
    pipe = Pipe(cluster)
    pipe.write("2.14\n")
    pipe.await_values("2.1")
    pipe.write('hello there\n-9999\n{"value": 3, "unit": "ft"}\n{"value": 1, "time": "2999-01-01"}\n2.')
    pipe.await_note("standard input:5:")
    pipe.write("5\n")
    pipe.await_values("2.1", "2.5")
    pipe.member.kill()
    pipe.write("2.7\n")
    pipe.await_note("lines wait")
    pipe.member.start()
    pipe.await_values("2.1", "2.5", "2.7")
    said = pipe.end(1)
    for words in ("standard input:2:", "2 bad lines", "(-9999)", "unit (ft)", "1 reading rounded", "3 items accepted"):
        assert words in said, said


def a_table_keeps_its_header(cluster: Cluster) -> None:
    pipe = Pipe(cluster, "--json")
    pipe.write('\ufeff"TOA5","pier"\n')
    pipe.write('"TIMESTAMP","RECORD","BattV","Level"\n"TS","RN","Volts","meters"\n"","","Smp","Avg"\n')
    pipe.write('"2026-03-01 12:00:00",0,12.6,1.5\n')
    pipe.await_values("1.5")
    pipe.write('"2026-03-01 12:01:00",1,12.6,"NAN"\n"2026-03-01 12:02:00",2,12.6,1.6\n')
    pipe.await_values("1.5", "1.6")
    pipe.process.send_signal(signal.SIGTERM)
    pipe.process.wait(WATCHDOG_S)
    counts = json.loads(pipe.end(0))
    assert (counts["accepted"], counts["other_unit"], counts["reading"]["rows"]) == (2, 3, 6), counts


def a_choice_that_is_missing_ends_it_before_any_guess(cluster: Cluster) -> None:
    pipe = Pipe(cluster)
    pipe.write('{"battery": 90, "level": 2.1}\n')
    pipe.process.wait(WATCHDOG_S)
    assert "--column value=level" in pipe.end(1)
    assert pipe.items() == []


@contextlib.contextmanager
def running(*command: str, stdout: int | None = None) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stdout=stdout, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.terminate()


def mosquitto_is_bridged(cluster: Cluster) -> None:
    os.environ["PATH"] += ":/usr/sbin"
    if not skips.can_try("a real broker", skips.missing("mosquitto", "mosquitto_sub")):
        return
    port = free_base_port(1)
    settings = pathlib.Path(cluster.directory, "mosquitto.conf")
    settings.write_text(f"listener {port} 127.0.0.1\nallow_anonymous true\n")
    at = ("-h", "127.0.0.1", "-p", str(port))
    publish = ("mosquitto_pub", *at, "-q", "1", "-t", "harbour/pier", "-m")
    with running("mosquitto", "-c", str(settings)):
        cluster.wait_until(lambda: socket.create_connection(("127.0.0.1", port)).close() is None, "the broker")
        # A retained message reaches the subscriber whenever that has connected.
        subprocess.run([*publish, '{"level": 2.1, "battery": 90}', "-r"], check=True)
        with running("mosquitto_sub", *at, "-v", "-t", "harbour/#", stdout=subprocess.PIPE) as subscriber:
            assert subscriber.stdout is not None
            pipe = Pipe(cluster, "--column", "value=level", source=subscriber.stdout)
            pipe.await_values("2.1")
            for message in ('{"battery": 89}', '{"level": 2.26}'):
                subprocess.run([*publish, message], check=True)
            pipe.await_values("2.1", "2.3")
        assert "2 items accepted" in pipe.end(0)


def main() -> None:
    with Cluster(4) as cluster:
        for case in (
            lines_arrive_while_the_pipe_is_open_and_outlast_bad_ones,
            a_table_keeps_its_header,
            a_choice_that_is_missing_ends_it_before_any_guess,
            mosquitto_is_bridged,
        ):
            print(case.__name__, flush=True)
            case(cluster)


main()
