"""A verifier takes files by path or as bytes, and any of them may be endless."""

import io

from ._connection import FilePath

FILE_BYTES_MAX = 1 << 20


def _contents(source: bytes | FilePath, most: int = FILE_BYTES_MAX, start: bytes = b"") -> bytes:
    """Of a file that is too large, or that lacks the `start`, just enough to tell."""
    if isinstance(source, bytes | bytearray):
        return bytes(source)
    if isinstance(source, str) and "\n" in source:
        raise TypeError("a str is taken as a path; pass a file's contents as bytes")
    with open(source, "rb") as file, io.BytesIO() as contents:
        is_wanted = contents.write(head := file.read(FILE_BYTES_MAX)) and head.startswith(start)
        # A read reserves all that it may need.
        while is_wanted and contents.tell() <= most and (piece := file.read(FILE_BYTES_MAX)):
            contents.write(piece)
        return contents.getvalue()
