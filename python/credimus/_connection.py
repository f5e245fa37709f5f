"""HTTP to one member. The token goes to that member only: no proxy is used and no redirect is followed."""

import copy
import hashlib
import io
import ipaddress
import json
import math
import os
import re
import ssl
import time
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from pathlib import Path
from typing import Any, TypeAlias, TypeVar
from urllib.parse import urlencode

import msgspec
import urllib3

from ._errors import BadAnswer, Error, Pending, Refused, Unreachable

Answer = TypeVar("Answer")
Fields: TypeAlias = Mapping[str, object]
FilePath: TypeAlias = str | os.PathLike[str]

ANSWER_BYTES_MAX = 64 << 20
# A list has no bound but the state's budget, which a client can't know for sure. So it may take half of the memory.
LIST_BYTES_MAX = max(256 << 20, os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE") // 2)
# A member recognises a write that it has taken before, so a request can be repeated; but see Connection.once.
RETRIES = urllib3.Retry(
    total=3, read=1, other=0, allowed_methods=None, backoff_factor=0.2, respect_retry_after_header=False
)
BUSY_TRIES = 3  # after an answer with Retry-After
PASSING = (HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS)
LAST_CHANCE_SECONDS = 0.5  # for a request whose caller has no time left
WAIT_SECONDS_MAX = 20  # as a member has it
TOKEN, TOKEN_FILE_BYTES_MAX = re.compile(r"[0-9a-fA-F]{64}"), 4096


def given(fields: Fields) -> dict[str, object]:
    """The fields that are not None."""
    return {name: value for name, value in fields.items() if value is not None}


def decode(data: bytes, kind: type[Answer]) -> Answer:
    """JSON, checked against the type that it should have."""
    try:
        return msgspec.json.decode(data, type=kind)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as why:
        raise BadAnswer(f"this is not an answer of a Credimus member: {why}") from why


def locate(
    where: FilePath | None, token: str | None, token_file: FilePath | None
) -> tuple[str, str | None, Path | None, bool]:
    """The member's URL, the token for it and the file of its certificate, found as the command line finds them.

    The last value says whether the token may go over plain HTTP only to a loopback address."""
    place = os.fspath(where or os.environ.get("CREDIMUS_MEMBER", ""))
    if not place:
        raise ValueError("name a member's directory or URL, or set CREDIMUS_MEMBER")
    if place.startswith(("http://", "https://")):
        url, served, usual = place.rstrip("/"), None, os.environ.get("CREDIMUS_TOKEN_FILE")
    else:
        files = (os.path.join(place, name) for name in ("token", "token-write", "token-read"))
        url, served = _configured(Path(place).absolute())
        usual = next((file for file in files if os.access(file, os.R_OK)), None)
    if token is None and (file := token_file or usual):
        token = _saved_token(file)
    if token is not None and not TOKEN.fullmatch(token := token.strip()):
        raise ValueError("a token is 64 hex digits; pass the name of a token's file as token_file")
    allowed = (named.rstrip("/") for named in os.environ.get("CREDIMUS_ALLOW_HTTP", "").split())
    return url, token, served, token is not None and place.startswith("http://") and url not in allowed


def _saved_token(file: FilePath) -> str:
    """Editors add a byte order mark, and PowerShell writes UTF-16."""
    with open(file, "rb") as opened:
        saved = opened.read(TOKEN_FILE_BYTES_MAX)
    token = saved.decode(json.detect_encoding(saved), errors="replace").strip()
    if not TOKEN.fullmatch(token):
        raise ValueError(f"{os.fspath(file)} is not a token: expected one line of 64 hex digits")
    return token


def _configured(directory: Path) -> tuple[str, Path | None]:
    served = directory / "tls.served"
    try:
        config = json.loads((directory / "config.json").read_bytes())
        if "tls" in config or served.exists():
            return f"https://{config['api']}", served
        return f"http://{config['api']}", None
    except (FileNotFoundError, NotADirectoryError, ValueError, KeyError, TypeError) as why:
        raise ValueError(f"{directory} is neither an http(s) URL nor a directory with a member's config.json") from why


def _fingerprint(served: Path) -> str:
    """The file is read for each request, since the member may have renewed its certificate."""
    try:
        certificate = ssl.PEM_cert_to_DER_cert(served.read_text().partition("-----BEGIN PUBLIC KEY")[0])
    except (OSError, ValueError) as why:
        raise Unreachable(f"the member has not started with TLS: {why}") from why
    return hashlib.sha256(certificate).hexdigest()


def _pause_asked(response: urllib3.BaseHTTPResponse) -> float:
    """In seconds; infinite unless the answer asks for another try."""
    if response.status in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE):
        with suppress(urllib3.exceptions.InvalidHeader, ValueError, OverflowError):
            return max(float(RETRIES.parse_retry_after(response.headers.get("Retry-After", ""))), LAST_CHANCE_SECONDS)
    return math.inf


class _LoopbackConnection(urllib3.connection.HTTPConnection):
    """Sends nothing unless the host's name has led to a loopback address."""

    def connect(self) -> None:
        super().connect()
        peer = ipaddress.ip_address(self.sock.getpeername()[0])
        if not (getattr(peer, "ipv4_mapped", None) or peer).is_loopback:
            self.close()
            raise ValueError(
                "the token would cross the network in the clear; use https://, or put the URL in CREDIMUS_ALLOW_HTTP"
            )


class _LoopbackPool(urllib3.HTTPConnectionPool):
    ConnectionCls = _LoopbackConnection


class Connection:
    """A pool of connections to one member, safe to share between threads, and with the child of a fork.

    With `served`, the member must present the very certificate that it has announced in that file."""

    def __init__(
        self,
        url: str,
        token: str | None,
        served: Path | None,
        needs_loopback: bool,
        ca_file: FilePath | None,
        timeout: float,
    ) -> None:
        ca_file = ca_file or os.environ.get("CREDIMUS_CA_FILE") or None
        self.url = url
        self.timeout = timeout
        self._ca_file = ca_file and os.path.abspath(ca_file)  # Each handshake reads it, also after a chdir.
        self._needs_loopback, self._served = needs_loopback, served
        # By process, with the fingerprint that is pinned. A child must neither use nor lock its parent's.
        self._pools: dict[int, tuple[str, urllib3.PoolManager]] = {}
        self._end = math.inf
        self._retries: urllib3.Retry | bool = RETRIES
        self._headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})

    def until(self, end: float) -> "Connection":
        """The same, but its requests give up at that monotonic time, and are not repeated."""
        hurried = copy.copy(self)
        hurried._end, hurried._retries = end, False
        return hurried

    def once(self) -> "Connection":
        """The same, but a request that the member may have taken is not repeated."""
        careful = copy.copy(self)
        careful._retries = RETRIES.new(read=0)
        return careful

    def close(self) -> None:
        """Closes this process's idle connections."""
        if kept := self._pools.get(os.getpid()):
            kept[1].clear()

    def listen(self, path: str, query: Fields) -> bytes:
        """The answer to a GET, which the member holds back until it has news, or half of the time is up."""
        wait = min((self._end - time.monotonic()) / 2, self.timeout / 2, WAIT_SECONDS_MAX)
        return self._read(self.open(path, query, headers={"Credimus-Wait": str(int(1000 * max(wait, 0)))}))

    def fetch(self, path: str, query: Fields, body: object = None, *, most: int = ANSWER_BYTES_MAX) -> bytes:
        """The whole answer to a GET, or to a POST if there is a body: bytes as text, anything else as JSON."""
        response = self.open(path, query, body, {"Content-Type": "text/plain"} if isinstance(body, bytes) else None)
        answer = self._read(response, most)
        if response.status == HTTPStatus.ACCEPTED:
            raise Pending(f"stored by the member, but not {query.get('ack')} yet; repeat the call to keep waiting")
        return answer

    def open(
        self,
        path: str,
        query: Fields,
        body: object = None,
        headers: dict[str, str] | None = None,
        timeout: float | None = None,
    ) -> urllib3.BaseHTTPResponse:
        """A successful response whose body has not been read yet.

        It waits as long as Retry-After says only within the timeout, and for a recovering member all that time."""
        end, tries = time.monotonic() + (timeout or self.timeout), 0
        while (response := self._request(path, query, body, headers, timeout)).status >= HTTPStatus.MULTIPLE_CHOICES:
            failure, pause = self._failure(response), _pause_asked(response)
            tries += not (isinstance(failure, Refused) and failure.problem.get("recovering"))
            if not self._retries or tries > BUSY_TRIES or time.monotonic() + pause >= end:
                raise failure
            time.sleep(pause)
        return response

    def _request(
        self, path: str, query: Fields, body: object, headers: dict[str, str] | None, timeout: float | None
    ) -> urllib3.BaseHTTPResponse:
        try:
            return self._pool().request(
                "GET" if body is None else "POST",
                f"{self.url}{path}?{urlencode(given(query))}".rstrip("?"),
                body=body if body is None or isinstance(body, bytes) else msgspec.json.encode(body),
                headers=self._headers | (headers or {}),
                timeout=min(timeout or self.timeout, max(self._end - time.monotonic(), LAST_CHANCE_SECONDS)),
                retries=self._retries,
                redirect=False,
                preload_content=False,
                decode_content=False,
            )
        except urllib3.exceptions.HTTPError as why:
            raise Unreachable(f"no answer from {self.url}: {why.__cause__ or why}") from why

    def _pool(self) -> urllib3.PoolManager:
        fingerprint = _fingerprint(self._served) if self._served else ""
        if (kept := self._pools.get(os.getpid())) and kept[0] == fingerprint:
            return kept[1]
        if fingerprint:
            pool = urllib3.PoolManager(maxsize=8, cert_reqs="CERT_NONE", assert_fingerprint=fingerprint)
        else:
            pool = urllib3.PoolManager(maxsize=8, ca_certs=self._ca_file)
        if self._needs_loopback:
            pool.pool_classes_by_scheme = {"http": _LoopbackPool}
        self._pools[os.getpid()] = fingerprint, pool
        return pool

    def _read(self, response: urllib3.BaseHTTPResponse, most: int = ANSWER_BYTES_MAX) -> bytes:
        answer = io.BytesIO()  # It hands over its bytes without a copy.
        try:
            for piece in response.stream():
                answer.write(piece)
                if answer.tell() > most:
                    response.close()
                    raise BadAnswer(f"the answer from {self.url} is larger than {most >> 20} MiB")
        except urllib3.exceptions.HTTPError as why:
            raise Unreachable(f"the answer from {self.url} broke off: {why}") from why
        return answer.getvalue()

    def _failure(self, response: urllib3.BaseHTTPResponse) -> Error:
        """A gateway's own JSON may have an "error" too, which is then a sentence or an object, and no such name."""
        with suppress(BadAnswer):
            problem = decode(self._read(response), dict[str, Any])
            if re.fullmatch("[A-Z_]+", str(problem.get("error"))):
                return Refused(problem)
        status = response.status
        if status in PASSING or status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            return Unreachable(f"the proxy at {self.url} does not get through to the member (HTTP {status})")
        if status > HTTPStatus.BAD_REQUEST and status != HTTPStatus.NOT_FOUND:
            detail = f"a proxy at {self.url}, and not the member, refuses the request (HTTP {status})"
            return Refused({"error": "PROXY", "status": status, "detail": detail})
        return BadAnswer(f"{self.url} answered with HTTP {status}, and not as a Credimus member does")
