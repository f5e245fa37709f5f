"""The follower's API for CrowdSec's bouncers, with good callers and bad ones. The real one is in test_interop.py."""

import http.client
import json
import socket
import subprocess
from typing import Any

import network
from firewalls import BOUNCER_KEY, Machine, Site

STREAM = "/v1/decisions/stream"
MANY = [f"11.0.{n // 250}.{n % 250}" for n in range(1000)]


def connect(host: Machine) -> socket.socket:
    with host.entered():
        return socket.create_connection(("127.0.0.1", 8081), timeout=60)


def call(
    host: Machine, path: str, method: str = "GET", key: str = BOUNCER_KEY, agent: str = "wall/1"
) -> tuple[int, Any]:
    connection = http.client.HTTPConnection("follower")
    with connect(host) as connection.sock:
        connection.request(method, path, "{}" if method == "POST" else None, {"X-Api-Key": key, "User-Agent": agent})
        response = connection.getresponse()
        return response.status, json.loads(response.read() or "null")


def values(decisions: list[dict[str, str]] | None) -> list[str]:
    return sorted(decision["value"] for decision in decisions or [])


def poll(host: Machine, query: str = "", agent: str = "wall/1") -> tuple[list[str], list[str]]:
    code, answer = call(host, STREAM + query, agent=agent)
    assert code == 200, answer
    return values(answer["new"]), values(answer["deleted"])


def await_ban(host: Machine, address: str, is_banned: bool = True) -> None:
    host.site.wait_until(lambda: bool(call(host, f"/v1/decisions?ip={address}")[1]) == is_banned, f"news of {address}")


def it_answers_as_crowdsec_does(host: Machine) -> None:
    await_ban(host, "192.0.2.66")
    (decision,) = call(host, "/v1/decisions?scope=ip&value=2001%3ADB8%3A%3A1")[1]
    assert isinstance(decision.pop("id"), int)
    expected = {"origin": "credimus", "scenario": "threats", "type": "ban", "duration": "31622400s"}
    assert decision == {**expected, "scope": "Range", "value": "2001:db8::/64"}, decision
    for query in ("ip=192.0.2.67", "ip=10.0.0.1", "scope=country&value=XX", "value=", "ip=192.0.2.66&type=captcha"):
        assert call(host, f"/v1/decisions?{query}") == (200, None), query
    assert values(call(host, "/v1/decisions?ip=::ffff:192.0.2.66")[1]) == ["192.0.2.66"]
    everything = sorted([*MANY, "192.0.2.66", "2001:db8::/64"])
    assert values(call(host, "/v1/decisions")[1]) == everything
    for query, wanted in {
        "scopes=range": ["2001:db8::/64"],
        "origins=CAPI": [],
        "scenarios_containing=ssh": [],
        "scenarios_not_containing=ssh,threat": [],
        "scopes=Ip,Range&origins=cscli,credimus&scenarios_containing=threat&later=1": everything,
    }.items():
        assert poll(host, f"?startup=true&{query}") == (wanted, []), query
    assert call(host, STREAM) == (200, {"new": None, "deleted": None})
    assert call(host, "/v1/usage-metrics", "POST")[0] == 201


def positions_outlast_a_crash(site: Site, host: Machine) -> None:
    poll(host, "?startup=true", agent="web/1")
    site.tell("192.0.2.68")
    await_ban(host, "192.0.2.68")
    assert call(host, STREAM, "HEAD")[0] == 200
    assert poll(host) == (["192.0.2.68"], []) and poll(host) == ([], [])
    host.processes["follower"].kill()
    host.processes["follower"].wait()
    site.retract("192.0.2.66")
    host.follow_for_bouncers("--bouncer-lease", "366d")
    await_ban(host, "192.0.2.66", False)
    assert poll(host, agent="wall/2") == ([], ["192.0.2.66"])
    assert poll(host, agent="web/1") == (["192.0.2.68"], ["192.0.2.66"])


def bad_callers_harm_nobody(host: Machine) -> None:
    for path, method, key, code in (
        (STREAM, "GET", "", 403),
        (STREAM, "GET", BOUNCER_KEY[:-1], 403),
        (STREAM, "GET", "# for tests", 403),
        ("/v1/decisions", "DELETE", BOUNCER_KEY, 405),
        ("/v1/alerts", "POST", BOUNCER_KEY, 404),
        ("/v1/decisions?ip=", "GET", BOUNCER_KEY, 400),
        ("/v1/decisions?ip=192.0.2.68%00", "GET", BOUNCER_KEY, 400),
    ):
        assert call(host, path, method, key)[0] == code, (path, method, key)
    idle = [connect(host) for _ in range(600)]
    for each in idle[-20:]:
        each.sendall(b"GET /v1/decisions HTTP/1.1\r\nX: ")
    idle[-1].sendall(b"x" * 20000)
    assert poll(host) == ([], []) and idle[0].recv(1) == b""
    (host.folder / "keys").write_text("another-key-for-tests\n")
    assert call(host, STREAM)[0] == 403 and call(host, STREAM, key="another-key-for-tests")[0] == 200
    (host.folder / "keys").write_text("another-key-for-tests\nshort\n")
    assert call(host, STREAM, key="another-key-for-tests")[0] == 403
    host.await_log("line 2")
    assert host.stop() == 0


def without_a_list_it_renews_nothing(site: Site, host: Machine) -> None:
    for member in site.members:
        member.kill()
    for file in set((host.folder / "state").iterdir()) - set((host.folder / "state").glob("bouncers.db*")):
        file.unlink()
    host.follow_for_bouncers()
    assert call(host, STREAM)[0] == 503 and call(host, "/v1/decisions?ip=192.0.2.68") == (200, None)
    assert host.stop() == 0


def it_refuses_by_name(host: Machine) -> None:
    def refused(words: str, *options: str) -> None:
        command = network.inside(host.number, *host.following("--bouncers", *options))
        done = subprocess.run(command, cwd=host.folder, capture_output=True, text=True, timeout=60)
        assert done.returncode in (1, 2) and words in done.stderr, done

    both = "127.0.0.1:8081", "--bouncer-keys", "keys"
    refused("--bouncer-keys FILE", both[0])
    refused("HOST:PORT", "8081", *both[1:])
    refused("--bouncer-lease", *both, "--bouncer-lease", "0")
    (host.folder / "keys").write_text("# none\nshort")
    refused("line 2", *both)
    (host.folder / "keys").write_text(BOUNCER_KEY)
    (host.folder / "state/bouncers.db").write_bytes(b"?" * 8192)
    refused("bouncers.db can't be used", *both)


def main() -> None:
    network.enter()
    with Site(1) as site:
        (host,) = site.machines
        site.tell(*MANY, "192.0.2.66", "2001:db8::/64", "10.0.0.1", "evil.example")
        # With this lease, renewals are a day and a half apart.
        host.follow_for_bouncers("--bouncer-lease", "366d")
        it_answers_as_crowdsec_does(host)
        positions_outlast_a_crash(site, host)
        bad_callers_harm_nobody(host)
        without_a_list_it_renews_nothing(site, host)
        it_refuses_by_name(host)


main()
