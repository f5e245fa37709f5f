"""What one consumer can take from a member, and what is left for the others.

usage: test_consumers.py LIBRARY, which is built from no_idle_timeout.c
"""

import contextlib
import itertools
import os
import select
import socket
import sys
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import skips
from cluster import WATCHDOG_S, Cluster, Member

FILES = 1112  # 600 connections, so that few requests fill a share
LIST_PLACES, PUBLIC_PLACES = 100, 50  # of a caller that is alone
ROUTE = "/v1/topics/threats"


class Cramped(Cluster):
    def command(self, member: Member, *options: str) -> list[str]:
        sanitizer = f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"
        preloaded = "env", f"LD_PRELOAD={os.path.abspath(sys.argv[1])}", sanitizer
        return ["sh", "-c", f'ulimit -n {FILES} && exec "$@"', "sh", *preloaded, *super().command(member, *options)]


def metric(member: Member, name: str) -> int:
    return sum(int(line.split()[-1]) for line in member.get("/metrics").decode().splitlines() if line.startswith(name))


def list_token(cluster: Cluster, name: str) -> str:
    path = Path(cluster.directory, name)
    cluster.run("token", "add", cluster.members[0].directory, name, "--role", "list", "-o", str(path))
    return path.read_text().strip()


def tell(member: Member, subjects: list[str]) -> None:
    member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": 3} for s in subjects], "final")


def send(stack: contextlib.ExitStack, member: Member, path: str, token: str | None, more: str = "") -> socket.socket:
    """As if from another machine, which reads next to nothing."""
    link = stack.enter_context(socket.socket())
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    link.settimeout(WATCHDOG_S)
    link.connect(("127.0.0.1", member.connection().port))
    shown = f"Authorization: Bearer {token}\r\n" if token else ""
    link.sendall(f"GET {path} HTTP/1.1\r\nHost: localhost\r\nVia: 1.1 proxy\r\n{shown}{more}\r\n".encode())
    return link


def code_of(link: socket.socket) -> int:
    return int(link.recv(12, socket.MSG_WAITALL).split()[1])


def answered(links: list[socket.socket]) -> list[socket.socket]:
    poll = select.poll()
    for link in links:
        poll.register(link, select.POLLIN)
    ready = {number for number, _ in poll.poll(0)}
    return [link for link in links if link.fileno() in ready]


@contextlib.contextmanager
def at_rest(member: Member) -> Iterator[contextlib.ExitStack]:
    """Everything must be given back once the connections are closed."""
    with contextlib.ExitStack() as stack:
        yield stack
    kinds = itertools.product(("places", "bytes"), ("list", "public"))
    names = [f'credimus_http_share_{what}{{role="{role}"}}' for what, role in kinds]
    Cluster.wait_until(lambda: not any(metric(member, name) for name in names), "the shares are given back")


def waiting_consumers_leave_room_for_others(cluster: Cluster, greedy: str, modest: str) -> None:
    member = cluster.members[0]
    path = f"{ROUTE}/certificate?since={member.status()['final_height']}&wait=true"
    with at_rest(member) as stack:
        waiting = []
        for token, places in ((greedy, LIST_PLACES), (None, PUBLIC_PLACES)):
            links = [send(stack, member, path, token) for _ in range(places + 20)]
            cluster.wait_until(lambda links=links: len(answered(links)) == 20, "the rest is refused")
            refused = answered(links)
            waiting += [link for link in links if link not in refused]
            assert {code_of(link) for link in refused} == {503}
        waiting.append(send(stack, member, path, modest))
        cluster.wait_until(lambda: metric(member, "credimus_http_waiting_requests") == len(waiting), "they wait")
        assert metric(member, "credimus_http_share_refusals_total") == 40
        seen = {(one["token"], one["state"], one["visits"]) for one in member.get("/v1/followers")["followers"]}
        assert seen == {("greedy", "current", 120), ("modest", "current", 1), (None, "current", 70)}, seen
        built = metric(member, "credimus_deltas_built_total")
        tell(member, ["news.example"])
        assert {code_of(link) for link in waiting} == {200}
        assert metric(member, "credimus_deltas_built_total") - built <= 2
    assert metric(member, 'credimus_followers{topic="threats",state="behind"}') == 3


def strangers_that_never_send_their_bodies_hold_no_connection(cluster: Cluster) -> None:
    member = cluster.members[0]
    with at_rest(member) as stack:
        for _ in range(650):
            send(stack, member, "/v1/status", None, "Content-Length: 10\r\n")
        tell(member, ["still.example"])


def unread_downloads_hold_only_their_callers_memory(cluster: Cluster, modest: str) -> None:
    """Each certificate of another height has a copy of the list, which is more than the sockets' buffers take."""
    member = cluster.members[0]
    tell(member, [f"https://long.example/{'a' * 360}{n}" for n in range(20000)])
    with at_rest(member) as stack:
        for n in itertools.count():
            assert n < 30, "no download was refused"
            tell(member, [f"version{n}.example"])
            if code_of(send(stack, member, f"{ROUTE}/certificate", None)) == 503:
                break
        assert 64 << 20 <= metric(member, 'credimus_http_share_bytes{role="public"}') < 80 << 20
        assert code_of(send(stack, member, f"{ROUTE}/list?format=entries", None)) == 503
        assert code_of(send(stack, member, f"{ROUTE}/certificate", modest)) == 200


def a_client_that_waits_to_be_asked_for_its_password_gets_the_list(member: Member, token: str) -> None:
    url = f"http://127.0.0.1:{member.connection().port}{ROUTE}/list"
    passwords = urllib.request.HTTPPasswordMgrWithDefaultRealm()
    passwords.add_password(None, url, "firewall", token)
    handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPBasicAuthHandler(passwords)
    opener = urllib.request.build_opener(*handlers)
    assert (
        b"first.example"
        in opener.open(urllib.request.Request(url, headers={"Via": "1.1 proxy"}), timeout=WATCHDOG_S).read()
    )


def an_output_is_no_more_open_than_the_umask_or_the_old_file(cluster: Cluster) -> None:
    path = Path(cluster.directory, "output")

    def mode_under(umask: int) -> int:
        before = os.umask(umask)
        cluster.run("export", cluster.members[0].directory, "--format", "list", "-o", str(path))
        os.umask(before)
        return path.stat().st_mode & 0o777

    assert mode_under(0o077) == mode_under(0o022) == 0o600
    path.chmod(0o664)
    assert mode_under(0o077) == 0o664
    if skips.can_try("a file of another user", skips.not_root()):
        os.chown(path, 1, 2)
        assert mode_under(0o077) == 0o664 and (path.stat().st_uid, path.stat().st_gid) == (1, 2)
        Path(cluster.directory).chmod(0o1700)  # like /tmp, where anybody could have made that file
        assert mode_under(0o027) == 0o640 and path.stat().st_uid == 0
    path.unlink()
    assert mode_under(0) == 0o644


with Cramped(1) as group:
    tokens = list_token(group, "greedy"), list_token(group, "modest")
    tell(group.members[0], ["first.example"])
    a_client_that_waits_to_be_asked_for_its_password_gets_the_list(group.members[0], tokens[1])
    an_output_is_no_more_open_than_the_umask_or_the_old_file(group)
    group.members[0].configure(public_lists=["threats"])
    group.members[0].reload("public_lists")
    waiting_consumers_leave_room_for_others(group, *tokens)
    strangers_that_never_send_their_bodies_hold_no_connection(group)
    unread_downloads_hold_only_their_callers_memory(group, tokens[1])
