"""The follower's API for CrowdSec's bouncers, with good callers and bad ones. The real one is in test_interop.py."""

import http.client
import json
import socket
import subprocess
from typing import Any

import network
from cluster import WATCHDOG_S
from firewalls import BOUNCER_KEY, Machine, Site

STREAM = "/v1/decisions/stream"
MANY = [f"11.0.{n // 250}.{n % 250}" for n in range(1000)]


def connect(host: Machine) -> socket.socket:
    with host.entered():
        return socket.create_connection(("127.0.0.1", 8081), timeout=WATCHDOG_S)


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
    for query, wanted in {
        "ip=fe80::1%25eth0": [],
        "ip=2001:db8::1%252": ["2001:db8::/64"],
        "range=11.0.0.4/31&contains=false": ["11.0.0.4", "11.0.0.5"],
        "range=2001:db8::/32&contains=false": ["2001:db8::/64"],
        "ip=2001:db8::1&contains=false": [],
    }.items():
        code, answer = call(host, f"/v1/decisions?{query}")
        assert (code, values(answer)) == (200, wanted), query
    assert call(host, "/health", key="") == (200, {"status": "up"})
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
    (host.folder / "keys").write_text(f"\ufeff{BOUNCER_KEY} # nginx\r\nshort\r\n\tanother#key-for-tests\r\n", "utf-8")
    codes = [call(host, STREAM, key=key)[0] for key in (BOUNCER_KEY, "another#key-for-tests", "short")]
    assert codes == [200, 200, 403], codes
    host.await_log("line 2")
    assert host.stop() == 0


def a_damaged_record_is_made_anew(host: Machine) -> None:
    record = host.folder / "state/bouncers.db"
    whole = record.read_bytes()
    middle = len(whole) // 8192 * 4096
    for damaged in (whole[:middle], b"?" * 8192, whole[:middle] + bytes(4096) + whole[middle + 4096 :]):
        record.write_bytes(damaged)
        host.follow_for_bouncers()
        host.await_log("bouncers.db is made anew")
        await_ban(host, "192.0.2.68")
        assert poll(host) == (sorted([*MANY, "192.0.2.68", "2001:db8::/64"]), [])
        assert host.stop() == 0


def a_record_that_cant_be_used_stops_no_other_outlet(host: Machine) -> None:
    record = host.folder / "state/bouncers.db"
    record.unlink()
    record.mkdir()
    host.follow_for_bouncers("-o", "list")
    host.await_log("bouncers.db can't be used")
    host.site.wait_until((host.folder / "list").exists, "the file is written")
    assert call(host, STREAM)[0] == 503 and call(host, "/health")[0] == 503
    await_ban(host, "192.0.2.68")
    record.rmdir()
    host.site.wait_until(lambda: call(host, STREAM)[0] == 200, "it works again")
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
        done = subprocess.run(command, cwd=host.folder, capture_output=True, text=True, timeout=WATCHDOG_S)
        assert done.returncode in (1, 2) and words in done.stderr, done

    both = "127.0.0.1:8081", "--bouncer-keys", "keys"
    refused("--bouncer-keys FILE", both[0])
    refused("HOST:PORT", "8081", *both[1:])
    refused("--bouncer-lease", *both, "--bouncer-lease", "0")
    (host.folder / "keys").write_text("# none\nshort")
    refused("line 2", *both)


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
        a_damaged_record_is_made_anew(host)
        a_record_that_cant_be_used_stops_no_other_outlet(host)
        without_a_list_it_renews_nothing(site, host)
        it_refuses_by_name(host)


main()
