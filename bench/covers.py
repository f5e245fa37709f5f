"""What a changing /10 costs one member when a million subjects lie in it, and what each of them takes in memory.

usage: python3 bench/covers.py [SUBJECTS [ROUNDS]]      (default: 1000000 3)

One member of four reports the addresses. Three list the network and take it back, in turn; the figures are another's.
The reference is a change of terms, which has always evaluated every subject.
"""

import collections
import ipaddress
import sys
from collections.abc import Callable

from groups import Cluster, cpu_milliseconds, print_rounds
from scale import PORTION, Prober, await_page, resident_megabytes

NETWORK = ipaddress.ip_network("198.64.0.0/10")


def line(subject: object, llr: str) -> dict[str, str]:
    return {"topic": "threats", "subject": str(subject), "observation": "list", "llr": llr}


def fill(cluster: Cluster, count: int) -> None:
    for first in range(0, count, PORTION):
        numbers = range(first, min(count, first + PORTION))
        lines = [line(NETWORK[n * 2654435761 % NETWORK.num_addresses], "1.4") for n in numbers]
        cluster.members[0].tell_lines(lines, "committed")
    await_rest(cluster)


def await_rest(cluster: Cluster, listed: int = 0) -> None:
    """Until so many entries are listed, and no block has come for a second."""
    member, heights = cluster.members[0], collections.deque[int](maxlen=20)

    def is_resting() -> bool:
        heights.append(member.get("/v1/status")["height"])
        is_quiet = len(heights) == heights.maxlen and heights[0] == heights[-1]
        return is_quiet and member.get("/v1/topics/threats")["listed"] == listed

    cluster.wait_until(is_resting, "the sweep ends", 3600)
    await_page(member)


def list_network(cluster: Cluster, llr: str) -> None:
    for member in cluster.members[1:]:
        member.tell_lines([line(NETWORK, llr)], "committed")
    await_rest(cluster, int(llr != "0"))


def change_terms(cluster: Cluster, days: int) -> None:
    for member in cluster.members[1:]:
        cluster.run("topic", "propose", member.directory, "threats", "--lifetime", f"{days}d")
    await_rest(cluster)


def main(count: int = 1000000, rounds: int = 3) -> None:
    pauses: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    with Cluster(4) as cluster:
        member = cluster.members[0]
        empty = resident_megabytes(cluster.members[1].process.pid)
        fill(cluster, count)
        grown = resident_megabytes(cluster.members[1].process.pid) - empty
        print(f"{grown * 1e6 / count:.0f} bytes a subject, at a member that has not restarted", flush=True)
        works: dict[str, Callable[[int], object]] = {
            "reference: new terms": lambda turn: change_terms(cluster, 100 + turn),
            "the /10 is listed": lambda _turn: list_network(cluster, "1.4"),
            "the /10 ends": lambda _turn: list_network(cluster, "0"),
        }
        for turn in range(rounds):
            for what, work in works.items():
                prober = Prober(member)
                pauses[what]["in all"].append(cpu_milliseconds(member, lambda work=work, turn=turn: work(turn)))
                prober.is_ending = True
                prober.join()
                pauses[what]["longest pause"].append(prober.longest * 1000)
    print_rounds("milliseconds", rounds, pauses, digits=0)


main(*map(int, sys.argv[1:]))
