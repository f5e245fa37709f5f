"""A real group grows from one member to five and shrinks to two, while all report. One member has no address. Nothing
acknowledged is lost, and at each size all four verifiers accept a certificate with the first genesis.
A follower keeps up without a change."""

import itertools
import signal
import threading

from cluster import Cluster, Member
from following import Follower, source
from roster import handed_over, in_epoch, log_of, settled
from small import admit, causes, ready, report, vote
from verifiers import verified_list


class Load(threading.Thread):
    """Reports one new subject after another at every member of the group."""

    def __init__(self, group: list[Member]) -> None:
        super().__init__(daemon=True)
        self.group, self.lock, self.stop = group, threading.Lock(), threading.Event()
        self.reporters: dict[str, set[int]] = {}
        self.failure: Exception | None = None

    def run(self) -> None:
        try:
            for count in itertools.takewhile(lambda _: not self.stop.wait(0.05), itertools.count()):
                with self.lock:
                    report(self.group, f"load-{count}.example", ack="local")
                    self.reporters[f"load-{count}.example"] = {member.number for member in self.group}
        except Exception as failure:  # noqa: BLE001
            self.failure = failure


def check_size(cluster: Cluster, group: list[Member], load: Load, follower: Follower) -> None:
    """An entry takes one, two, two, three and three witnesses, among those who are members now."""
    size, numbers = len(group), {member.number for member in group}
    with load.lock:
        report(group, marker := f"size-{size}-{len(load.reporters)}.example")
        settled(cluster, group)
        wanted = {s for s, by in load.reporters.items() if len(by & numbers) >= (0, 1, 2, 2, 3, 3)[size]}
        members, listed = verified_list(cluster, group[0], marker)
        cluster.wait_until(lambda: set(follower.listed()) == listed, "the follower has the same list")
    assert load.failure is None, load.failure
    assert members == size and {s for s in listed if s.startswith("load-")} == wanted, (size, listed ^ wanted)
    assert ("small_group" in group[-1].status()) == (size < 4)


def leave(cluster: Cluster, group: list[Member], leaver: Member, load: Load) -> None:
    epoch = leaver.status()["epoch"]
    with load.lock:
        group.remove(leaver)
    if len(group) == 3:  # its vote can't stand in for that of one who remains
        assert "1 more" in vote(cluster, [leaver, *group[:2]], "remove", f"m{leaver.number}")
        vote(cluster, group[2:], "remove", f"m{leaver.number}")
    else:
        vote(cluster, group + [leaver] * (len(group) < 3), "remove", f"m{leaver.number}")
    in_epoch(cluster, group, epoch + 1)
    handed_over(cluster, group, epoch + 1)
    leaver.kill(signal.SIGTERM)


def main() -> None:
    with Cluster(1, engine="native") as cluster, Follower(cluster, "follower") as follower:
        group = list(cluster.members)
        ready(cluster, *group)
        follower.start(source(group[0]), "-o", str(follower.output))
        load = Load(group)
        load.start()
        check_size(cluster, group, load, follower)
        while len(group) < 5:
            newcomer = admit(cluster, group, is_hidden=len(group) == 1)
            with load.lock:
                group.append(newcomer)
            check_size(cluster, group, load, follower)
        assert group[0].status()["places"] == 8
        for leaver in (group[2], group[3], group[4]):
            leave(cluster, group, leaver, load)
            check_size(cluster, group, load, follower)
        load.stop.set()
        load.join()
        for member in group:
            assert member.status()["misbehaviour"] == [] and causes(member) == set(), member.status()
        assert not any("refused a frame" in log_of(member) for member in cluster.members)


if __name__ == "__main__":
    main()
