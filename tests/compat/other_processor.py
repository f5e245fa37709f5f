"""A build for another processor computes the roots that this machine's does. `make arm64` runs this.

usage: other_processor.py EMULATOR PROGRAM      (CREDIMUS: this machine's build of the same sources)
"""

import os
import signal
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from cluster import Cluster, Member

OWN, OTHER = [os.environ["CREDIMUS"]], sys.argv[1:]
SUBJECTS = 5000  # many pages and trie levels, but too little work for a snapshot, which would shorten the replay
SIMULATIONS = (
    "--members 4 --topics --seconds 10 --seed 1",
    "--members 7 --byzantine 1 --faults 20 --changes 20 --seconds 5 --seed 2",
    "--members 4 --rules 1 --upgrade --changes 60 --seconds 5 --seed 3",
)


class Mixed(Cluster):
    emulated: Member | None = None

    def command(self, member: Member, *options: str) -> list[str]:
        return [*(OTHER if member is self.emulated else OWN), "start", member.directory, *options]


def simulations_print_the_same() -> None:
    labs = [[*each[:-1], f"{each[-1]}-lab"] for each in (OWN, OTHER)]  # an emulator follows no exec
    for options in SIMULATIONS:
        own, other = (subprocess.check_output([*each, "sim", *options.split()], text=True) for each in labs)
        assert own == other, (options, own, other)
        print(f"sim {options}: both end at {own.split()[-1]}", flush=True)


def report(cluster: Cluster, members: list[Member], day: str) -> None:
    """A block list from each, and one question of each mode."""
    yes_or_no = {"hypotheses": ["yes", "no"]}
    questions = [members[0].ask(title=f"{mode} on {day}?", mode=mode, **yes_or_no) for mode in ("pool", "median")]
    cluster.settle()
    for member in members:
        names = "".join(f"{day}-{i}.example\n" for i in range(member.number * 100, SUBJECTS))
        cluster.run("import", member.directory, "-", "--ask", "--source", day, "--replace", text=names)
        items = ({"question": each, "observation": day, "llr": f"0.{member.number + 1}"} for each in questions)
        member.tell_lines(items, "final")


def position(member: Member) -> tuple[int, str]:
    status = member.status()
    return status["height"], status["root"]


def a_ledger_replays_and_the_group_goes_on(cluster: Mixed) -> None:
    first = cluster.members[0]
    report(cluster, cluster.members, "monday")
    cluster.settle()
    for member in cluster.members:
        member.kill(signal.SIGTERM)
    # Alone, a member can add no block.
    first.start()
    cluster.wait_until(lambda: cluster.answers(first), "it has replayed here")
    written = position(first)
    assert first.status()["snapshot_height"] == 0
    first.kill(signal.SIGTERM)
    cluster.emulated = first
    first.start()
    cluster.wait_until(lambda: cluster.answers(first), "it has replayed there", 1200)
    assert position(first) == written, (position(first), written)
    print("a ledger of {} blocks: both replay it to {}".format(*written), flush=True)

    for member in cluster.members[1:]:
        member.start()
    cluster.await_links(cluster.members)
    cluster.wait_until(lambda: not any(m.status()["recovering"] for m in cluster.members), "all sign again")
    # Now every certificate needs the other processor's signature.
    cluster.members.pop().kill(signal.SIGTERM)
    report(cluster, cluster.members, "tuesday")
    cluster.settle()
    certificate = Path(cluster.directory, "list.cert")
    cluster.run("certificate", first.directory, "--topic", "threats", "-o", certificate)
    verify = ["verify", certificate, "--genesis", cluster.genesis, "--format", "list"]
    own, other = (subprocess.check_output([*each, *verify], text=True) for each in (OWN, OTHER))
    assert own == other and own.count("tuesday-") == SUBJECTS - 200, (len(own), len(other))
    print("a mixed quorum certifies block {} with {}".format(*position(first)))


simulations_print_the_same()
with Mixed(4) as group:
    a_ledger_replays_and_the_group_goes_on(group)
