"""Items in deterministic CBOR, for the binary way into a member."""

import hashlib

from cluster import Member

MEDIA_TYPE = "application/cbor-seq"


def head(major: int, argument: int) -> bytes:
    if argument < 24:
        return bytes([major << 5 | argument])
    size = next(size for size in range(4) if argument < 1 << (8 << size))
    return bytes([major << 5 | 24 + size]) + argument.to_bytes(1 << size, "big")


def cbor(value: object) -> bytes:
    if isinstance(value, int):
        return head(0, value) if value >= 0 else head(1, -1 - value)
    if isinstance(value, bytes):
        return head(2, len(value)) + value
    if isinstance(value, str):
        return head(3, len(value.encode())) + value.encode()
    if isinstance(value, list):
        return head(4, len(value)) + b"".join(map(cbor, value))
    assert value is None
    return b"\xf6"


def tell(question: str, observation: str, said: list[int] | int, content: bytes | None = None, at: int = 0) -> bytes:
    return cbor([2, bytes.fromhex(question), observation, said, content, at])


def ask_panel(member: Member, title: str, family: str | None = None, window_s: int = 3600) -> None:
    """As `resubmit` sends one that an earlier release has stored. Only rules before 13 take it."""
    commitment = hashlib.sha256(b"credimus/commitment/1" + bytes(32) + bytes(4)).digest()
    panel = [1, title, ["a", "b"], 0, [0, 0], 2 * 10**9, 0, 4595119850, 0, window_s * 10**6, 0, commitment, family]
    member.post("/v1/items?ack=committed", cbor(panel), kind=MEDIA_TYPE)


def reveal_panel(member: Member, question: str) -> None:
    """One of ask_panel, as a canary of its first hypothesis."""
    member.post("/v1/items?ack=committed", cbor([8, bytes.fromhex(question), bytes(32), 0]), kind=MEDIA_TYPE)
