"""Clients of libcredimus-client, each on a thread of one client_driver.c."""

import contextlib
import socket
import subprocess
from collections.abc import Iterator
from typing import NamedTuple

from cluster import WATCHDOG_S

UNDECIDED, TIMEOUT, UNREACHABLE, REFUSED, UNTRUSTED, PRUNED, ARGUMENT, MEMORY, CANCELLED, UNEXPECTED = range(100, 110)
COMMITTED, LOCAL, FINAL = range(3)
NAT = 10**9
PATIENT_MS = 1000 * WATCHDOG_S


class Outcome(NamedTuple):
    code: int
    name: str
    item: int  # -1: none
    sentence: str
    result: str


class Driven:
    def __init__(self, channel: socket.socket, process: "subprocess.Popen[bytes]") -> None:
        channel.settimeout(2 * WATCHDOG_S)
        self.channel, self.answers, self.process = channel, channel.makefile(encoding="utf-8"), process

    def begin(self, verb: str, **arguments: object) -> None:
        words = [verb, *(f"{key}={value}" for key, value in arguments.items())]
        self.channel.sendall(("\t".join(words) + "\n").encode())

    def end(self) -> Outcome:
        line = self.answers.readline()
        assert line, f"the host has ended with {self.process.wait(WATCHDOG_S)}"
        code, name, item, sentence, result = line.removesuffix("\n").split("\t")
        assert sentence.isascii() and sentence.isprintable(), sentence
        return Outcome(int(code), name, int(item), sentence, result)

    def call(self, verb: str, **arguments: object) -> Outcome:
        self.begin(verb, **arguments)
        return self.end()

    def must(self, verb: str, **arguments: object) -> str:
        outcome = self.call(verb, **arguments)
        assert outcome.code == 0, (verb, arguments, outcome)
        return outcome.result

    def fails(self, code: int, words: str, verb: str, **arguments: object) -> Outcome:
        """With these words in its name or sentence, and with no result."""
        outcome = self.call(verb, **arguments)
        is_meant = outcome.code == code and words in f"{outcome.name}: {outcome.sentence}" and not outcome.result
        assert is_meant, (verb, arguments, outcome)
        return outcome

    def open(self, **options: object) -> "Driven":
        self.must("open", **{"timeout_ms": PATIENT_MS} | options)
        return self


@contextlib.contextmanager
def driven(program: str, threads: int = 1, folder: str | None = None) -> Iterator[list[Driven]]:
    """The host must end well, and the library must have printed nothing."""
    pairs = [socket.socketpair() for _ in range(threads)]
    theirs = [pair[1].fileno() for pair in pairs]
    with subprocess.Popen([program, *map(str, theirs)], pass_fds=theirs, cwd=folder, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as process:  # fmt: skip
        for _, other in pairs:
            other.close()
        try:
            yield [Driven(ours, process) for ours, _ in pairs]
            for ours, _ in pairs:
                ours.shutdown(socket.SHUT_WR)
            process.wait(WATCHDOG_S)
        finally:
            process.kill()
            said = process.communicate()[0].decode(errors="replace")
            print(said, end="")
    assert process.returncode == 0 and not said, process.returncode
