"""Items in deterministic CBOR, for the binary way into a member."""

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
