"""What the tests of small groups share: reports, and newcomers who come by the commands of docs/operate/members.md."""

import os
import signal

from cluster import Cluster, Member, free_base_port
from roster import handed_over, in_epoch


def report(members: list[Member], *subjects: str, ack: str = "committed") -> None:
    for member in members:
        member.tell_lines([{"topic": "threats", "subject": s, "observation": "o", "llr": 3} for s in subjects], ack)


def listed(cluster: Cluster, member: Member, genesis: str | None = None) -> set[str]:
    file = os.path.join(cluster.directory, "list.cert")
    cluster.run("certificate", member.directory, "--topic", "threats", "-o", file)
    lines = cluster.run("verify", file, "--genesis", genesis or cluster.genesis, "--format", "list").splitlines()
    return {line for line in lines if not line.startswith("#")}


def causes(member: Member) -> set[str]:
    return {cause["cause"] for cause in member.status()["causes"]}


def ready(cluster: Cluster, *members: Member) -> None:
    def signs(member: Member) -> bool:
        status = member.status()
        return member.get("/readyz") is not None and not status["lane_closed"] and not status["recovering"]

    cluster.wait_until(lambda: all(map(signs, members)), "they sign")


def restart(cluster: Cluster, member: Member, stop: int = signal.SIGTERM) -> None:
    member.kill(stop)
    member.start()
    ready(cluster, member)


def vote(cluster: Cluster, voters: list[Member], *change: str) -> str:
    """Once the last change is signed. Returns what the last voter is told."""
    epoch = max(voter.status()["epoch"] for voter in voters)
    handed_over(cluster, voters, epoch)
    return [cluster.run("member", "propose", voter.directory, *change) for voter in voters][-1]


def new_card(cluster: Cluster, name: str, is_hidden: bool = False) -> str:
    """A hidden member has no address, as behind NAT."""
    here = f"127.0.0.1:{free_base_port(1)}"
    address = ["--no-address"] if is_hidden else ["--address", here]
    return cluster.run("member", "new", os.path.join(cluster.directory, name), *address, "--listen", here).strip()


def join(cluster: Cluster, host: Member, number: int) -> Member:
    file = os.path.join(cluster.directory, f"for-m{number}.json")
    cluster.run("group", "save", host.directory, file)
    cluster.run("member", "join", os.path.join(cluster.directory, f"m{number}"), file)
    cluster.members.append(Member(cluster, number))
    return cluster.members[-1]


def admit(cluster: Cluster, group: list[Member], is_hidden: bool = False) -> Member:
    number, epoch = len(cluster.members), group[0].status()["epoch"]
    voters = group if len(group) < 4 else group[:-1]
    vote(cluster, voters, "add", new_card(cluster, f"m{number}", is_hidden))
    if len(group) >= 4:
        handed_over(cluster, group[:1], epoch + 1)
    newcomer = join(cluster, group[0], number)
    newcomer.start()
    in_epoch(cluster, [*group, newcomer], epoch + 1)
    ready(cluster, newcomer)
    return newcomer
