"""The load of bench/compare.py through libcredimus-client, beside our generator, which encodes beforehand.

usage: python3 bench/client.py BUILD_FOLDER [ROUNDS]      (default: 5)
"""

import collections
import ctypes
import pathlib
import struct
import sys

import compare
from groups import Cluster, Credimus, CredimusCbor, print_rounds

BUILD = pathlib.Path(sys.argv[1]).resolve()
LIBRARY = ctypes.CDLL(str(BUILD / "src/engine/application/session/libcredimus-client.so"))
OPTIONS, READING = struct.Struct("N5PI0P"), struct.Struct("N4PQI0Q")  # as in <credimus/client.h>
ACK_LOCAL = 1


class CredimusClient(Credimus):
    """A body is an array of readings, which the library checks and encodes while the clock runs."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.kept: list[ctypes.Array[ctypes.c_char]] = []
        self.clients = [ctypes.c_void_p() for _ in self.members]
        for member, client in zip(self.members, self.clients, strict=True):
            options = OPTIONS.pack(OPTIONS.size, self.keep(member.directory.encode()), 0, 0, 0, 0, 0)
            assert LIBRARY.credimus_client_open(options, ctypes.byref(client)) == 0

    def keep(self, data: bytes) -> int:
        self.kept.append(ctypes.create_string_buffer(data))
        return ctypes.addressof(self.kept[-1])

    def body(self, member: int, first: int) -> bytes:
        question, readings = self.keep(bytes.fromhex(self.question)), []
        for number in range(first, first + self.items_a_request):
            tell = self.tell(member, number)
            name, ratio = tell["observation"].encode(), struct.pack("q", round(float(tell["llr"]) * 1e9))
            fields = question, self.keep(name), self.keep(ratio), 0, tell["observed_at"], 1
            readings.append(READING.pack(READING.size, *fields))
        return b"".join(readings)

    def send(self, member: int, body: bytes) -> None:
        count = ctypes.c_size_t(len(body) // READING.size)
        assert LIBRARY.credimus_client_tell(self.clients[member], body, count, ACK_LOCAL) == 0


def main(rounds: int = 5) -> None:
    senders = [("libcredimus-client", CredimusClient), ("generator, CBOR", CredimusCbor), ("generator, JSON", Credimus)]
    seen: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    for _ in range(rounds):
        for name, sender in senders:
            with Cluster(4, str(BUILD / "credimus")) as cluster:
                for what, figure in compare.load(sender(cluster)).items():
                    seen[what][name].append(figure)
        senders.reverse()  # as in compare.py
    print_rounds("4 members", rounds, seen)


main(*map(int, sys.argv[2:]))
