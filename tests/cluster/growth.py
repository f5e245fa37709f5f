"""What the tests of long histories share: members that tell until there are so many blocks, and pruning."""

import http.client
import signal
import threading
import time

from cluster import Cluster, Member, Refused
from roster import wait_for_log

INTERVAL = 1024  # blocks between two snapshots


class Load(threading.Thread):
    """Keeps a member telling until it is told to stop: every few milliseconds another block."""

    def __init__(self, member: Member, question: str, ack: str = "local") -> None:
        super().__init__(daemon=True)
        self.member, self.question, self.ack, self.ending = member, question, ack, False
        self.start()

    def run(self) -> None:
        connection, i = self.member.connection(), 0
        while not self.ending:
            i += 1
            try:
                self.member.post(
                    f"/v1/evidence?ack={self.ack}",
                    {
                        "question": self.question,
                        "observation": f"m{self.member.number} {time.time_ns()}",
                        "llr": "0.01",
                    },
                    connection=connection,
                )
            except (OSError, Refused, http.client.HTTPException):
                connection = self.member.connection()
            time.sleep(0.002)

    def end(self) -> None:
        self.ending = True
        self.join(60)
        assert not self.is_alive()


def until_height(cluster: Cluster, members: list[Member], question: str, height: int, ack: str = "local") -> None:
    """With "committed", a block has at most one item of each member: too little work for an early snapshot."""
    loads = [Load(member, question, ack) for member in members]
    cluster.wait_until(lambda: members[0].status()["height"] > height, f"height {height}")
    for load in loads:
        load.end()


def same_root(cluster: Cluster, members: list[Member]) -> None:
    """Certified: three of four are enough."""

    def same() -> bool:
        seen = [m.status() for m in members]
        return (
            all(s["final_height"] == s["height"] for s in seen) and len({(s["height"], s["root"]) for s in seen}) == 1
        )

    cluster.wait_until(same, "one root")


def prunes(cluster: Cluster, members: list[Member]) -> None:
    """Told while it runs; the fourth keeps everything."""
    for member in members:
        member.configure(retain=INTERVAL)
        member.process.send_signal(signal.SIGHUP)
        wait_for_log(member, '"retain" in config.json has changed')
