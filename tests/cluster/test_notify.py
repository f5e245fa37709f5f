"""A member that starts while its service manager's queue is full still reports that it is ready."""

import contextlib
import os
import socket

from cluster import WATCHDOG_S, Cluster, Member


class ManagedCluster(Cluster):
    def environment(self, member: Member) -> dict[str, str]:
        return {**os.environ, "NOTIFY_SOCKET": os.path.join(self.directory, f"notify{member.number}")}


def fill(path: str) -> None:
    """Each datagram has its own sender, so it is the receiver's queue that runs out."""
    with contextlib.suppress(BlockingIOError):
        for _ in range(100_000):
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
                sender.sendto(b"filler", socket.MSG_DONTWAIT, path)
        raise AssertionError("the queue never filled up")


def main() -> None:
    cluster = ManagedCluster(4)
    path = cluster.environment(cluster.members[0])["NOTIFY_SOCKET"]
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(path)
        manager.settimeout(WATCHDOG_S)  # a watchdog
        fill(path)
        with cluster:  # every member answers by now, so the first attempt has failed
            while (message := manager.recv(4096)) == b"filler":
                pass
            assert message == b"READY=1", message


main()
