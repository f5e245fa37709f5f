"""A member whose libsodium validates signatures unlike the known cases does not start, says why, and leaves its
directory alone.

usage: test_library.py LIBRARY (to preload)"""

import os
import subprocess
import sys

from cluster import WATCHDOG_S, Cluster, listing


class Idle(Cluster):
    """Nobody is started."""

    def __enter__(self) -> "Idle":
        return self


def main() -> None:
    with Idle(4) as cluster:
        member = cluster.members[0]
        before = listing(member.directory)
        environment = dict(os.environ, LD_PRELOAD=sys.argv[1], ASAN_OPTIONS="verify_asan_link_order=0")
        done = subprocess.run(
            cluster.command(member), env=environment, capture_output=True, text=True, timeout=WATCHDOG_S
        )
        assert done.returncode == 1, done
        assert "libsodium" in done.stderr and "validates signatures differently" in done.stderr, done.stderr
        assert listing(member.directory) == before
        member.start()
        cluster.wait_until(lambda: cluster.answers(member), "with the installed one it starts")


main()
