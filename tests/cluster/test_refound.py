"""Two of four members lose their ledgers at once: the group stands still and says why. The page
docs/operate/backup.md is
typed, and the group goes on as a successor with all that was known. Then what has to be refused, with nothing left
behind; a successor of the successor; and one with a member less and another key."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

from cluster import WATCHDOG_S, Cluster, Member
from roster import wait_for_log

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "docs"))
import pages  # noqa: E402

PAGE = pathlib.Path(__file__).parents[2] / "docs" / "operate" / "backup.md"
SECTION = "## When too many forgot at once"


def blocks() -> list[str]:
    text = PAGE.read_text(encoding="utf-8")
    section = text[text.index(SECTION) :].split("\n## ", 2)
    return [commands for commands, _ in pages.BLOCKS.findall("## " + section[0] + "\n")]


class Shell:
    """Types commands where the members' directories are."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        tools = os.path.join(cluster.directory, "bin")
        os.mkdir(tools)
        os.symlink(os.path.abspath(cluster.binary), os.path.join(tools, "credimus"))
        self.environment = {**os.environ, "PATH": tools + ":" + os.environ["PATH"]}

    def type(self, commands: str) -> str:
        done = subprocess.run(
            ["sh", "-eu", "-c", commands],
            cwd=self.cluster.directory,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=WATCHDOG_S,
            check=False,
        )
        assert done.returncode == 0, f"{commands}: {done.stdout}{done.stderr}"
        return done.stdout


def stop(cluster: Cluster) -> None:
    for member in cluster.members:
        member.kill()


def start(cluster: Cluster) -> None:
    for member in cluster.members:
        member.start()
    cluster.wait_until(lambda: all(cluster.answers(m) for m in cluster.members), "every member answers")


def forget(member: Member) -> None:
    for name in os.listdir(member.directory):
        if name.startswith("ledger.db"):
            os.remove(os.path.join(member.directory, name))


def lose_two(cluster: Cluster, question: str) -> None:
    """While two are away the first one takes evidence, which reaches the fourth alone."""
    first, *lost, _ = cluster.members
    for member in lost:
        member.kill()
    first.post(
        "/v1/evidence?ack=local", {"question": question, "observation": "late", "llr": "0.5", "content": "late news"}
    )
    for member in lost:
        forget(member)
        member.start()

    def is_lost(member: Member) -> bool:
        causes = {cause["cause"]: cause for cause in member.status()["causes"]}
        missing = {one["name"] for one in causes.get("memory_lost", {}).get("members", [])}
        return missing == {"m1", "m2"}

    cluster.wait_until(lambda: is_lost(first), "the first one says whose memory is missing")
    said = cluster.run("status", first.directory, "--cluster")
    assert "TOO MANY FORGOT AT ONCE" in said and "credimus refound" in said, said


def bad_beginnings(cluster: Cluster, old: str) -> None:
    """The two files of a successor have to be a pair. A start that says no leaves the directory as it was."""
    with open(os.path.join(cluster.directory, "successor", "founding"), "rb") as file:
        founding = file.read()
    with open(os.path.join(cluster.directory, "successor", "genesis.json"), "rb") as file:
        successor = file.read()
    with open(cluster.genesis, "rb") as file:
        genesis = file.read()
    changed = bytearray(founding)
    changed[len(changed) // 2] ^= 1
    place = os.path.join(cluster.directory, "beginning")
    for files, words in (
        ({"genesis.json": successor, "founding": bytes(changed)}, "does not match genesis.json"),
        ({"genesis.json": successor, "founding": founding[:-1]}, "does not match genesis.json"),
        ({"genesis.json": successor}, "does not match genesis.json"),
        ({"genesis.json": genesis, "founding": founding}, "genesis.json names no predecessor group"),
    ):
        os.mkdir(place, 0o700)
        for name in ("config.json", "key", "token"):
            shutil.copy(os.path.join(old, name), place)
        for name, data in files.items():
            with open(os.path.join(place, name), "wb") as file:
                file.write(data)
        cluster.refused(place, words, "start", place)
        shutil.rmtree(place)


def judge(cluster: Cluster, path: str, genesis: str, expect: int = 0) -> str:
    return cluster.run("verify", path, "--genesis", genesis, "--valid-only", expect=expect)


def refusals(cluster: Cluster, old: str, new: str) -> None:
    """`old` is a directory of a member that rests, `new` one of a member that runs."""
    there = os.path.join(cluster.directory, "there")
    backup = os.path.join(cluster.directory, "good.backup")
    bad = os.path.join(cluster.directory, "bad.backup")
    cluster.run("backup", old, backup)
    with open(backup, "rb") as file:
        data = bytearray(file.read())
    data[data.index(b"late news")] ^= 1
    with open(bad, "wb") as file:
        file.write(data)
    successor = os.path.join(cluster.directory, "successor")

    def refused(words: str, *arguments: str, expect: int = 1) -> None:
        said = cluster.run("refound", *arguments, expect=expect)
        assert words in said, f"{arguments}: {said}"
        assert not os.path.exists(there), os.listdir(there)

    refused("in use", new, there)
    refused("File exists", old, successor)
    refused("missing option: --genesis FILE", backup, there, expect=2)
    refused("another chain", backup, there, "--genesis", os.path.join(successor, "genesis.json"))
    refused("checking the copy", bad, there, "--genesis", cluster.genesis)
    refused("nobody is left", old, there, "--without", "m0,m1,m2,m3")
    refused("is not a member", old, there, "--without", "nobody")
    # The same from a backup, though another member made it.
    cluster.run("refound", backup, there, "--genesis", cluster.genesis)
    for name in ("genesis.json", "founding"):
        with open(os.path.join(there, name), "rb") as one, open(os.path.join(successor, name), "rb") as other:
            assert one.read() == other.read(), name
    # What is not certified has to be asked for, and is another chain.
    newest = os.path.join(cluster.directory, "newest")
    said = json.loads(cluster.run("refound", old, newest, "--uncertified", "--json"))
    print(f"the newest state: {said}")


def as_any_other(cluster: Cluster) -> None:
    """In a successor a member may lose its ledger, and the members may change."""
    first, lost = cluster.members[0], cluster.members[2]
    genesis = os.path.join(cluster.directory, "successor", "genesis.json")
    lost.kill()
    forget(lost)
    lost.start()
    cluster.wait_until(lambda: cluster.answers(lost), "it answers")
    cluster.wait_until(
        lambda: lost.status()["causes"] == [] and not lost.status()["lane_closed"], "it is back by itself"
    )
    for member in cluster.members[:3]:
        member.post("/v1/proposals", {"change": "threshold", "threshold": "4/5"})
    cluster.wait_until(lambda: all(m.status()["epoch"] == 1 for m in cluster.members), "another epoch")
    cluster.settle()
    question = first.get("/v1/questions")["questions"][0]["question"]
    path = os.path.join(cluster.directory, "epoch.cert")
    cluster.run("certificate", first.directory, question, "-o", path)
    judge(cluster, path, genesis)


def again(cluster: Cluster, shell: Shell) -> None:
    """From a snapshot of the successor, without its last member: the others go on, and who has the old genesis is not
    heard."""
    first, last = cluster.members[0], cluster.members[3]
    snapshot = os.path.join(cluster.directory, "last.snap")
    genesis = os.path.join(cluster.directory, "successor", "genesis.json")
    cluster.run("snapshot", "save", snapshot, "--member", first.directory, "--genesis", genesis)
    said = json.loads(
        cluster.run("refound", snapshot, os.path.join(cluster.directory, "third"), "--genesis", genesis, "--json")
    )
    assert said["members"] == 4 and said["after"]["chain"] == first.status()["chain"], said
    stop(cluster)
    cluster.run("log", "--check", first.directory)
    fourth = json.loads(cluster.run("refound", first.directory, os.path.join(cluster.directory, "fourth"), "--json"))
    assert fourth["after"]["height"] > said["after"]["height"] and fourth["chain"] != said["chain"], fourth
    shell.type("""for m in m0 m1 m2; do
        mv $m $m.second; mkdir -m 700 $m
        cp -p $m.second/config.json $m.second/key $m.second/token third/genesis.json third/founding $m
    done""")
    start(cluster)
    wait_for_log(last, "another group")
    question = first.ask(
        title="And without the fourth?", hypotheses=["yes", "no"], mode="pool", cap=10000, decide_at=40000
    )
    cluster.wait_until(lambda: first.show(question)["height"] > said["after"]["height"], "three of four go on")


def with_others() -> None:
    """Of five members one is gone for good and another one has lost its key, too."""
    with Cluster(5) as cluster:
        cluster.damages = True
        first, gone, other = cluster.members[:3]
        question = first.ask(title="Is it true?", hypotheses=["yes", "no"], mode="pool", cap=10000, decide_at=40000)
        for member in cluster.members:
            member.post("/v1/evidence?ack=committed", {"question": question, "observation": "seen", "llr": "1"})
        cluster.settle()
        stop(cluster)
        cluster.members.remove(gone)
        Shell(cluster).type("""credimus refound m0 successor --without m1 --keys m2=$(credimus key new new.key)
        for m in m0 m2 m3 m4; do
            mv $m $m.old; mkdir -m 700 $m
            cp -p $m.old/config.json $m.old/key $m.old/token successor/genesis.json successor/founding $m
        done
        mv new.key m2/key""")
        start(cluster)
        weights = {m["name"]: m["weight"] for m in first.get("/v1/members")["members"]}
        assert 0.5 <= weights.pop("m2") < 0.6 and weights == {"m0": 1, "m3": 1, "m4": 1}, weights
        other.post("/v1/evidence?ack=committed", {"question": question, "observation": "with the new key", "llr": "1"})
        cluster.settle()
        assert first.show(question)["items"] == 5, "what m1 told about an open question goes with it"


def main() -> None:
    commands = blocks()
    assert len(commands) == 3, commands
    with Cluster(4) as cluster:
        cluster.damages = True
        first = cluster.members[0]
        shell = Shell(cluster)
        question = first.ask(title="Is it true?", hypotheses=["yes", "no"], mode="pool", cap=10000, decide_at=40000)
        decided = first.ask(title="And this?", hypotheses=["yes", "no"], mode="pool", cap=10000, decide_at=40000)
        for member in cluster.members:
            member.post(
                "/v1/evidence?ack=committed", {"question": question, "observation": f"o{member.number}", "llr": "1.5"}
            )
            member.post(
                "/v1/evidence?ack=committed", {"question": decided, "observation": f"o{member.number}", "llr": "2"}
            )
        first.post("/v1/close?ack=committed", {"question": decided})
        cluster.settle()
        old = first.status()
        beliefs = [first.show(q) for q in (question, decided)]
        assert beliefs[1]["status"] != "open", beliefs[1]
        before = os.path.join(cluster.directory, "before.cert")
        cluster.run("certificate", first.directory, question, "-o", before)
        lose_two(cluster, question)
        stop(cluster)

        said = shell.type(commands[0])
        assert (
            f"height {old['height']} of chain {old['chain'][:16]}" in said and "m0: evidence 1, questions 0" in said
        ), said
        bad_beginnings(cluster, first.directory)
        shell.type(commands[1])
        start(cluster)
        cluster.settle()
        for member in cluster.members:
            status = member.status()
            assert (
                status["chain"] != old["chain"] and status["height"] == old["height"] + 1 and status["causes"] == []
            ), status
            for belief in beliefs:
                now = member.show(belief["question"])
                assert {**now, "finality": None} == {**belief, "finality": None}, (now, belief)
        shell.type(commands[2])
        cluster.members[2].post("/v1/evidence?ack=committed", {"question": question, "observation": "new", "llr": "1"})
        cluster.settle()
        now = cluster.members[1].show(question, "final")
        assert now["items"] == 6 and now["log_odds_quanta"][1] == beliefs[0]["log_odds_quanta"][1] - 1500000000, now

        after = os.path.join(cluster.directory, "after.cert")
        successor = os.path.join(cluster.directory, "successor", "genesis.json")
        cluster.run("certificate", first.directory, question, "-o", after)
        judge(cluster, before, cluster.genesis)
        judge(cluster, after, successor)
        judge(cluster, before, successor, expect=1)
        judge(cluster, after, cluster.genesis, expect=1)
        cluster.run("log", "--check", first.directory + ".old")
        refusals(cluster, first.directory + ".old", first.directory)
        as_any_other(cluster)
        again(cluster, shell)
    with_others()
    print("went on twice, and with others")


if __name__ == "__main__":
    main()
