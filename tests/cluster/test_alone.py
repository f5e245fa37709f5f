"""A group of one, founded by the commands of docs/start/founding.md: it lists, certifies, restarts and idles."""
import os
import re
import shutil
import signal

from cluster import Cluster, Member, free_base_port


def report(member: Member, *subjects: str) -> None:
    member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": 3} for s in subjects], "final")


def listed(cluster: Cluster) -> set[str]:
    file = os.path.join(cluster.directory, "list.cert")
    cluster.run("certificate", cluster.members[0].directory, "--topic", "threats", "-o", file)
    lines = cluster.run("verify", file, "--genesis", cluster.genesis, "--format", "list").splitlines()
    return {line for line in lines if not line.startswith("#")}


def found(cluster: Cluster) -> str:
    """Replaces the test net's member."""
    directory, port = cluster.members[0].directory, free_base_port(1)
    shutil.rmtree(directory)
    os.remove(cluster.genesis)
    card = re.findall(r"credimus-member:\S+", cluster.run("member", "new", directory, "--address", f"127.0.0.1:{port}",
                                                          "--listen", f"127.0.0.1:{port}"))[0]
    assert "CometBFT" in cluster.run("group", "new", cluster.genesis, card, "--engine", "cometbft", expect=1)
    said = cluster.run("group", "new", cluster.genesis, card)
    cluster.run("member", "join", directory, cluster.genesis)
    cluster.members = [Member(cluster, 0)]
    return said


def main() -> None:
    cluster = Cluster(1, engine="native")
    found(cluster)
    assert "rules 6" in cluster.run("testnet", "new", cluster.directory + "/old", "--members", "3", "--rules", "5", expect=2)
    with cluster:
        member = cluster.members[0]
        report(member, "192.0.2.1", "bad.example")
        assert listed(cluster) == {"192.0.2.1", "bad.example"}
        for number, stop in enumerate((signal.SIGKILL, signal.SIGTERM)):
            member.kill(stop)
            member.start()
            cluster.wait_until(lambda: member.get("/readyz") is not None, "it is back")
            report(member, f"after-{number}.example")
        assert len(listed(cluster)) == 4
        assert member.status()["causes"] == [], member.status()["causes"]
        assert "last member" in cluster.run("member", "propose", member.directory, "remove", "m0", expect=1)


if __name__ == "__main__":
    main()
