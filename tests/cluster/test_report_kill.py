"""No spooled report is lost while clients and their member are killed at random, and none appears that nobody made.

usage: test_report_kill.py [ROUNDS [SEED]]      (default: 50)
"""

import itertools
import random
import subprocess
import sys
import time
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, dice
from hosts import Host, reported
from victims import VICTIM

ROUNDS = int(sys.argv[1]) if len(sys.argv) > 1 else 50
# Any beginning or end of one of these is no such address.
FRESH = (f"111.{a}.{b}.{c}" for a, b, c in itertools.product(range(100, 200), repeat=3))


def start(command: list[str], subjects: list[str], is_victim: bool) -> subprocess.Popen[str]:
    quiet, environment = subprocess.DEVNULL, VICTIM if is_victim else None
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=quiet, stderr=quiet, text=True, env=environment)
    assert process.stdin is not None
    process.stdin.write("".join(f"{subject}\n" for subject in subjects))
    process.stdin.close()
    return process


def in_spool(host: Host) -> set[str]:
    lines = [line for name in host.spooled() for line in Path(name).read_text().split("\n")[1:-1]]
    return {line.split("\t")[0] for line in lines}


def play(host: Host, chance: random.Random, made: set[str]) -> set[str]:
    """Returns what is now owed: all of a command that has succeeded, and all that the kills left in the spool."""
    member, jobs = host.member, []
    for _ in range(chance.randint(2, 4)):
        subjects = list(itertools.islice(FRESH, chance.choice((1, 5, 300, 2500))))
        made.update(subjects)
        is_piped = len(subjects) > 5
        jobs.append((host.command(*(["-"] if is_piped else subjects)), subjects if is_piped else [], subjects))
    jobs.append(([member.cluster.binary, "report", "--flush", "--spool", host.spool], [], []))
    runs, victims = [], [member]
    for command, piped, subjects in jobs:
        is_victim = chance.random() < 0.5
        runs.append((process := start(command, piped, is_victim), subjects))
        if is_victim:
            victims.append(process)
    chance.shuffle(victims)
    for victim in victims:
        time.sleep(chance.expovariate(1 / 0.04))
        victim.kill()
    owed = {subject for process, subjects in runs if process.wait(WATCHDOG_S) == 0 for subject in subjects}
    member.start()
    if chance.random() < 0.8:
        member.cluster.wait_until(lambda: member.cluster.answers(member), "the member answers")
    return owed | in_spool(host)


def main() -> None:
    chance = dice(2)
    with Cluster(4) as cluster:
        member = cluster.members[0]
        hosts = [Host(member, f"host{i}") for i in range(1 + ROUNDS // 10)]
        made: set[str] = set()
        owed: set[str] = set()
        for host in hosts:
            host.flush()
        for _ in range(ROUNDS):
            owed |= play(chance.choice(hosts), chance, made)
        cluster.wait_until(lambda: cluster.answers(member), "the member answers")
        for host in hosts:
            host.flush()
            assert host.spooled() == []
        arrived = reported(member).keys()
        assert owed <= arrived <= made, (sorted(owed - arrived)[:5], sorted(arrived - made)[:5])
        assert len(owed) > ROUNDS
        print(f"{ROUNDS} rounds: {len(made)} made, {len(owed)} owed, {len(arrived)} arrived")


if __name__ == "__main__":
    main()
