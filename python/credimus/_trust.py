"""A genesis names only the founders, who can sign a second history for ever. So a consumer keeps what it knows."""

import base64
import copy
import hashlib
import json
import os
import re
import tempfile
import threading
from ctypes import Array, c_char, c_size_t, create_string_buffer
from pathlib import Path
from typing import NamedTuple

from . import _library
from ._connection import FilePath
from ._errors import TwoHistories
from ._files import _contents
from ._library import library

TRUST_BYTES_MAX = 257 << 20
HANDOVERS = rb"(?:handover [^\n]+\n)*"
HISTORY = re.compile(rb"credimus/history/1\nchain (\S+)\nfirst-epoch \d+\n" + HANDOVERS + rb"\n")


def _require(reason: int, what: str) -> None:
    if reason:
        raise ValueError(f"{what}: {library.credimus_verify_text(reason).decode()}")


def _buffers(*files: bytes | None) -> list[bytes | int | None]:
    return [part for one in files for part in (one, len(one or b""))]


def _number(word: bytes, text: bytes) -> int:
    found = re.search(rb"\n%b (\d{1,20})\n" % word, text)
    return int(found[1]) if found else 0


def _canonical_genesis(file: bytes) -> bytes:
    text = file.decode(json.detect_encoding(file)).encode()
    genesis, size = create_string_buffer(_library.GENESIS_SIZE), c_size_t()
    reason = library.credimus_genesis_read(text, len(text), genesis, len(genesis), size)
    _require(reason, "this is not a group's genesis.json")
    return genesis.raw[: size.value]


class _Scratch(threading.local):
    """Clearing a megabyte for each certificate would cost as much as a signature."""

    def __init__(self) -> None:
        self.buffer = create_string_buffer(_library.SCRATCH_SIZE), _library.SCRATCH_SIZE


_scratch = _Scratch()


class _Keys(NamedTuple):
    """The members of one epoch, with their keys checked. It never changes, so threads can share it."""

    checked: Array[c_char]
    epoch: int
    members: int
    file: bytes


def _follow(checked: Array[c_char], history: bytes, what: str) -> _Keys:
    moved, newest = type(checked).from_buffer_copy(checked), _library.Roster()
    _require(library.credimus_trust_follow(moved, history, len(history), *_scratch.buffer, newest), what)
    return _Keys(moved, newest.epoch, newest.members, newest.file)


def _open(genesis: bytes, roster: bytes | None) -> _Keys:
    checked = create_string_buffer(library.credimus_trust_size())
    what = "the roster is damaged or belongs to another group"
    _require(library.credimus_trust_open(*_buffers(genesis, roster), checked), what)
    return _follow(checked, b"", what)


class Trust:
    """Pass it as `genesis`. It checks the keys once, remembers the newest members, and refuses earlier ones.

    Args:
        genesis: The group's trust file, or its genesis.json, from somebody you trust.
        roster: A file from `credimus roster save`, to begin with its members.
        remember: A file that keeps the history between runs, as for `credimus verify --remember`.

    Attributes:
        fork: The proof of two histories, once there is one, for `credimus proof verify`.

    Raises:
        ValueError: A file is damaged, or its roster does not follow from the genesis.
    """

    def __init__(
        self, genesis: bytes | FilePath, *, roster: bytes | FilePath | None = None, remember: FilePath | None = None
    ) -> None:
        file = _contents(genesis, TRUST_BYTES_MAX, b"{")
        self.fork: bytes | None = None
        self._genesis, fields = _canonical_genesis(file), json.loads(file)
        self._chain = base64.b64encode(hashlib.sha256(self._genesis).digest())
        self._path, self._lock = None if remember is None else Path(remember), threading.RLock()
        self._roster = None if roster is None else _contents(roster)
        self._first = self._newest = _open(self._genesis, self._roster)
        self._handovers = self._note = b""
        self._is_group_file = "addresses" in fields
        self._take_handovers(fields.get("handovers", "").encode())
        self._given = self._newest
        if self._path is not None and self._path.exists():
            self._recall(_contents(self._path, TRUST_BYTES_MAX))

    @property
    def epoch(self) -> int:
        """That of the newest members."""
        return self._newest.epoch

    def _judges(self, is_kept: bool) -> _Keys:
        """A group file alone pins nothing, since it has always verified the certificates of earlier epochs."""
        return self._first if self._is_group_file and not is_kept else self._newest

    def _take_handovers(self, lines: bytes) -> None:
        what = "the roster does not follow from the genesis"
        founders = self._first if self._roster is None else _open(self._genesis, None)
        proven = _follow(founders.checked, b"".join(lines.splitlines(keepends=True)[: self.epoch]), what)
        if not re.fullmatch(HANDOVERS, lines) or (proven.epoch == self.epoch and proven.file != self._first.file):
            raise ValueError(what)
        self._advance(lines, what)

    def _recall(self, file: bytes) -> None:
        """What the caller gives overrules what is remembered: another group, or another history."""
        what = f"{self._path} is no history that follows from what you trust"
        if (found := HISTORY.match(file)) is None:
            raise ValueError(what)
        if proof := self._proof(file):
            self._keep(proof)
        elif found[1] == self._chain:
            self._advance(file, what)

    def _advance(self, file: bytes, what: str, epoch: int | None = None) -> bool:
        """`epoch` is the one that the file is proven to lead to, if that is known."""
        newest = self._newest if epoch == self.epoch else _follow(self._newest.checked, file, what)
        text, _, note = file.partition(b"\n\n")
        note = note if _number(b"epoch", note) == newest.epoch else b""
        if (newest.epoch, _number(b"height", note)) <= (self.epoch, _number(b"height", self._note)):
            return False
        lines = re.findall(rb"\n(handover [^\n]+)", b"\n" + text)
        self._handovers += b"".join(line + b"\n" for line in lines[len(lines) - (newest.epoch - self.epoch) :])
        self._newest, self._note = newest, note
        return True

    def _file(self) -> bytes:
        with self._lock:
            parts = self._chain, self._first.epoch, self._handovers, self._note
        return b"credimus/history/1\nchain %b\nfirst-epoch %d\n%b\n%b" % parts

    def _write(self, ending: str, contents: bytes) -> None:
        if self._path is None:
            return
        with tempfile.TemporaryDirectory(dir=self._path.parent) as folder, open(Path(folder, "new"), "wb") as file:
            file.write(contents)
            file.flush()
            os.fsync(file)
            os.replace(file.name, f"{self._path}{ending}")

    def _proof(self, file: bytes, ours: bytes | None = None) -> bytes:
        ours, size = ours or self._file(), c_size_t()
        proof = create_string_buffer(len(ours) + _library.FORK_SIZE)
        files = _buffers(ours, file, self._genesis, self._roster)
        reason = library.credimus_history_fork(*files, *_scratch.buffer, proof, len(proof), size)
        _require(reason, "the histories were not compared")
        return proof.raw[: size.value]

    def _keep(self, proof: bytes) -> None:
        if self.fork is None:
            self.fork = proof
            self._write(".fork", proof)

    def _compare(self, file: bytes) -> None:
        if (self._handovers or self._note) and (proof := self._proof(file)):
            self._keep(proof)
            raise TwoHistories(proof)

    def _learn(self, file: bytes, compared: bytes | None = None, epoch: int | None = None) -> None:
        """Of a valid certificate. Another thread may have learned a rival of the history that it was `compared` to."""
        with self._lock:
            if compared != self._file():
                self._compare(file)
            if self._advance(file, "the handovers do not follow", epoch):
                self._write("", self._file())

    def _twin(self) -> "Trust":
        """To try a certificate with."""
        twin = copy.copy(self)
        twin._path = None
        return twin


def _trust_of(genesis: bytes | FilePath | Trust, roster: bytes | FilePath | None) -> Trust:
    if not isinstance(genesis, Trust):
        return Trust(genesis, roster=roster)
    if roster is not None:
        raise ValueError("give the roster to the Trust")
    return genesis
