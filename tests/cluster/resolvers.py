"""Asks a resolver on loopback, and stands in for the rest of the DNS."""

import re
import socket
import struct
import threading
from ipaddress import ip_address

A, AAAA, NXDOMAIN = 1, 28, 3
UPSTREAM = {A: "203.0.113.1", AAAA: "2001:db8:ffff::1"}


def serve_upstream(stub: socket.socket) -> None:
    """Every name exists. One that begins with x and an address in hex has that address."""
    while True:
        query, sender = stub.recvfrom(4096)
        end = query.index(0, 12) + 5
        kind, label = struct.unpack_from("!H", query, end - 4)[0], query[13 : 13 + query[12]].decode().lower()
        record = b""
        if kind in UPSTREAM:
            data = bytes.fromhex(label[1:]) if label.startswith("x") else ip_address(UPSTREAM[kind]).packed
            record = struct.pack("!HHHIH", 0xC00C, kind, 1, 60, len(data)) + data
        stub.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, bool(record), 0, 0) + query[12:end] + record, sender)


def ask(port: int, name: str, kind: int, patience: float = 30) -> str | None:
    """The one address in the answer, None for NXDOMAIN, or "" for a name without one."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, kind, 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(patience)
        client.connect(("127.0.0.1", port))
        client.send(query)
        reply = client.recv(4096)
    if reply[3] & 15 == NXDOMAIN:
        return None
    if reply[3] & 15 != 0:
        raise ConnectionError(f"{name}: response code {reply[3] & 15}")
    found = re.search(struct.pack("!HH", kind, 1) + rb"....\0(\x04.{4}|\x10.{16})", reply[len(query) :], re.DOTALL)
    return str(ip_address(found[1][1:])) if found and reply[7] > 0 else ""


def start_upstream(port: int = 0) -> int:
    """Returns its port."""
    stub = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    stub.bind(("127.0.0.1", port))
    threading.Thread(target=serve_upstream, args=[stub], daemon=True).start()
    return int(stub.getsockname()[1])
