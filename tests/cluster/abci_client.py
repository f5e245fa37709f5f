"""A scripted ABCI client, which plays the CometBFT node of a member. Messages are dictionaries by field number."""
import enum
import io
import os
import socket
from collections import defaultdict
from typing import Any, BinaryIO

from cluster import WATCHDOG_S

Message = dict[int, Any]


class Method(enum.IntEnum):
    INFO = 3
    INIT_CHAIN = 5
    QUERY = 6
    CHECK_TX = 8
    COMMIT = 11
    LIST_SNAPSHOTS = 12
    OFFER_SNAPSHOT = 13
    LOAD_CHUNK = 14
    APPLY_CHUNK = 15
    PREPARE = 16
    PROCESS = 17
    EXTEND = 18
    VERIFY = 19
    FINALIZE = 20


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def read_varint(stream: BinaryIO) -> int:
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_varint(stream) << 7


def encode_field(number: int, value: int | bytes | list | Message) -> bytes:
    if isinstance(value, list):
        return b"".join(encode_field(number, element) for element in value)
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    if isinstance(value, dict):
        value = b"".join(encode_field(*field) for field in value.items())
    return varint(number << 3 | 2) + varint(len(value)) + value


def decode(data: bytes) -> Message:
    """Each field as the list of its values."""
    stream, fields = io.BytesIO(data), defaultdict(list)
    while stream.tell() < len(data):
        tag, value = read_varint(stream), read_varint(stream)
        fields[tag >> 3].append(stream.read(value) if tag & 7 == 2 else value)
    return fields


class Client:
    def __init__(self, member_directory: str) -> None:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(WATCHDOG_S)
            connection.connect(os.path.join(member_directory, "abci.sock"))
            self.stream = connection.makefile("rwb")

    def send(self, method: Method, request: Message) -> None:
        data = encode_field(method, request)
        self.stream.write(varint(len(data)) + data)
        self.stream.flush()

    def receive(self, number: int) -> Message:
        response = decode(self.stream.read(read_varint(self.stream)))
        assert number in response, response
        return decode(response[number][0])

    def call(self, method: Method, request: Message) -> Message:
        self.send(method, request)
        return self.receive(method + 1)

    def has_ended(self) -> bool:
        with self.stream:
            return self.stream.read(1) == b""

    def refusal(self, method: Method, request: Message) -> str:
        """The exception that the request is answered with, which ends the connection."""
        with self.stream:
            self.send(method, request)
            return self.receive(1)[1][0].decode()
