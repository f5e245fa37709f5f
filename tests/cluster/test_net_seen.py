"""A bouncer that can't match a /64 gets the address that was seen, and nobody else does."""

import json
import urllib.request

import network
from cluster import Cluster
from following import Follower, free_port
from hosts import Host

KEY = "a-key-for-tests-only"
NETWORKS = ["2001:db8:1::/64", "2001:db8:2::/64", "2001:db8:3::/64"]


def main() -> None:
    def await_decisions(*expected: str) -> None:
        def decisions() -> set[str]:
            request = urllib.request.Request(f"http://127.0.0.1:{port}/v1/decisions", headers={"X-Api-Key": KEY})
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
                return {decision["value"] for decision in json.load(answer) or []}

        cluster.wait_until(lambda: decisions() == set(expected), f"the decisions are {expected}")

    network.enter()
    with Cluster(1) as cluster, Follower(cluster, "web") as follower:
        member, port, keys = cluster.members[0], free_port(), follower.directory / "keys"
        mail, web = Host(member, "mail", role="report,own"), Host(member, "web", role="report,own")
        keys.write_text(f"{KEY}\r\n", encoding="utf-16")
        outlets = "--bouncers", f"127.0.0.1:{port}", "--bouncer-keys", str(keys), "-o", str(follower.output)
        line = f"{web.url},{web.token_file}", "--own", *outlets
        mail.report("2001:db8:2::66")
        follower.start(*line)
        await_decisions(NETWORKS[1], "2001:db8:2::66")
        mail.report("2001:db8:3::66", "2001:db8:1::66")
        web.report("2001:db8:2::77")
        await_decisions(*NETWORKS, "2001:db8:1::66", "2001:db8:2::66", "2001:db8:2::77", "2001:db8:3::66")
        mail.report("2001:db8:2::88")
        await_decisions(*NETWORKS, *(f"2001:db8:{a}" for a in ("1::66", "2::66", "2::77", "2::88", "3::66")))
        cluster.run("unban", member.directory, "2001:db8:2::66")
        rest = NETWORKS[0], NETWORKS[2], "2001:db8:1::66", "2001:db8:3::66"
        await_decisions(*rest)
        cluster.wait_until(lambda: NETWORKS[2] in follower.output.read_text(), "the file has the networks")
        assert "::66" not in follower.output.read_text()
        assert "::66" not in str(cluster.run("export", member.directory, "--topic", "threats", "--format", "list"))
        follower.stop()
        member.kill()
        (follower.state / "bouncers.db").unlink()
        follower.start(*line)
        await_decisions(*rest)


main()
