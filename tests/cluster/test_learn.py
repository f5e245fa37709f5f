"""All the others change their keys twice while a member is away: when it is back nobody is left whom it knows. It learns who they are by now from
what their members have signed, catches up and takes part; so does one whose ledger is lost. A file that is no good is refused. Who verifies offline
can trust the members of now."""
import hashlib
import json
import os
import signal

from cluster import Cluster
from roster import handed_over, in_epoch, key_of, rotate, settled, wait_for_log


def url(member):
    return "http://" + member.config["api"]


def refusals(cluster, away, source):
    """Nothing of it changes the directory, but for what the running member writes."""
    other = os.path.join(cluster.directory, "other")
    cluster.run("testnet", "new", other, "--members", "4", "--base-port", "30000")
    cluster.refused(os.path.join(other, "m3"), "another group", "member", "learn", os.path.join(other, "m3"), "--url", url(source))
    cluster.refused(away.directory, "check the address", "member", "learn", away.directory, "--url", "http://127.0.0.1:9",
                    but=("log", "ledger.db", "ledger.db-wal", "ledger.db-redo", "ledger.db-shm"))
    assert "missing option: --url URL" in cluster.run("member", "learn", away.directory, expect=2)


def bad_files(cluster, away):
    path = os.path.join(away.directory, "handovers")
    with open(path) as file:
        good = file.read()
    lines = good.splitlines(keepends=True)
    middle = len(lines[2]) // 2
    turned = "A" if lines[2][middle] != "A" else "B"
    for bad in (good[:-1], "".join(lines[1:]), lines[0] * 2, good + "\n", good + "more\n",
                lines[0] + lines[1] + lines[2][:middle] + turned + lines[2][middle + 1:]):
        with open(path, "w") as file:
            file.write(bad)
        for command in (["config", "check", away.directory], ["start", away.directory]):
            said = cluster.run(*command, expect=1)
            assert "handovers, line " in said and "member learn" in said, said
    with open(path, "w") as file:
        file.write(good)
    cluster.run("config", "check", away.directory)


def comes_back(cluster, away, epoch, question, text):
    in_epoch(cluster, cluster.members, epoch)
    away.post("/v1/evidence?ack=committed", {"question": question, "observation": text, "llr": "0.25"})
    return settled(cluster, cluster.members)


def certificate(cluster, member, question, name):
    path = os.path.join(cluster.directory, name)
    cluster.run("certificate", member.directory, question, "-o", path)
    return path


def trusts_later_members(cluster, member, question, old):
    """Whoever trusts the members of now takes nothing from before them, for which old keys would be enough."""
    roster = os.path.join(cluster.directory, "roster")
    by_genesis, by_roster = ("--genesis", cluster.genesis), ("--genesis", cluster.genesis, "--roster", roster)
    saved = cluster.run("roster", "save", member.directory, "-o", roster)
    assert saved == cluster.run("roster", "check", roster, *by_genesis), saved
    said = json.loads(cluster.run("roster", "check", roster, *by_genesis, "--json"))
    with open(roster, "rb") as file:
        assert said["epoch"] == 6 and said["sha256"] == hashlib.sha256(file.read()).hexdigest(), said
    assert said["members"][0]["key"] == key_of(cluster, cluster.members[0]), said
    cluster.run("verify", certificate(cluster, member, question, "new.cert"), *by_roster, "--valid-only")
    cluster.run("verify", old, *by_genesis, "--valid-only")
    assert "any member can issue a new one" in cluster.run("verify", old, *by_roster, expect=1)
    other = os.path.join(cluster.directory, "other", "genesis.json")
    assert "is not a roster of this group" in cluster.run("verify", old, "--genesis", other, "--roster", roster, expect=2)


def main():
    # By newer rules a lane that amnesia closed begins again without another key.
    with Cluster(4, rules=1) as cluster:
        rest, away = cluster.members[:3], cluster.members[3]
        question = rest[0].ask(title="Is it raining?", hypotheses=["yes", "no"], mode="pool", cap=1000, decide_at=10000)
        settled(cluster, cluster.members)
        old = certificate(cluster, rest[0], question, "old.cert")
        assert "have not changed since the genesis" in cluster.run("roster", "save", rest[0].directory, "-o", "nowhere", expect=1)
        said = cluster.run("member", "learn", away.directory, "--url", url(rest[0]))
        assert "have not changed since the genesis" in said and not os.path.exists(os.path.join(away.directory, "handovers")), said
        away.kill(signal.SIGTERM)
        for epoch in range(6):
            rotate(cluster, rest[epoch % 3], rest, epoch)
        handed_over(cluster, rest, 6)
        away.start()
        wait_for_log(away, "if the members have changed their keys, run: credimus member learn")
        assert away.status()["epoch"] == 0
        refusals(cluster, away, rest[1])
        said = json.loads(cluster.run("member", "learn", away.directory, "--url", url(rest[1]), "--json"))
        assert said == {"epoch": 6, "members": 4, "new": True}, said
        assert "nothing has changed" in cluster.run("member", "learn", away.directory, "--url", url(rest[2]))
        away.process.send_signal(signal.SIGHUP)
        wait_for_log(away, "handovers lead to epoch 6")
        comes_back(cluster, away, 6, question, "back")
        handed_over(cluster, [away], 6)
        trusts_later_members(cluster, away, question, old)
        away.kill(signal.SIGTERM)
        bad_files(cluster, away)
        # The same for one that has to begin again; under its old key its lane stays closed.
        for name in os.listdir(away.directory):
            if name.startswith("ledger.db"):
                os.remove(os.path.join(away.directory, name))
        away.start()
        in_epoch(cluster, cluster.members, 6)
        cluster.wait_until(lambda: not away.status()["recovering"], "the others have told what it signed")
        assert away.status()["lane_closed"]
        rotate(cluster, away, rest, 6)
        root = comes_back(cluster, away, 7, question, "back again")
        print(f"six keys changed while one was away, and it found the others; one root {root[:16]}")


main()
