"""What a run of the starter set costs when no list is due, and how much memory the collector takes when all are.

usage: OUTSIDE=FOLDER python3 bench/idle_feed.py CREDIMUS...

For each program, a lone member with TLS follows the last two recorded ticks (tests/cluster/outside.py) from a local
server. CPU is that of the collector's processes and of the member. Memory is the collector's anonymous RSS.
"""

import collections
import contextlib
import os
import re
import resource
import statistics
import subprocess
import sys
import time
from pathlib import Path

from groups import cpu_seconds

# isort: split
import outside
from cluster import Cluster
from firewalls import family
from publishers import Publishers

RUNS = 21


def peak_mb(command: list[str]) -> float:
    peak = 0
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as feed:
        while feed.poll() is None:
            with contextlib.suppress(OSError):
                status = "".join(Path(f"/proc/{pid}/status").read_text() for pid in family(feed.pid))
                peak = max(peak, sum(map(int, re.findall(r"RssAnon:\s*(\d+)", status))))
            time.sleep(0.002)
    assert feed.returncode == 0
    return peak * 1024 / 1e6


def spent(member: int) -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime + cpu_seconds([member])


def prepare(group: Cluster, recording: outside.Recording) -> list[str]:
    """Returns the feed's arguments."""
    server, peaks = Publishers(), []
    feed = ["feed", group.members[0].directory, "--interval", "1h", *server.options(outside.NAMES)]
    feed += ["--source", "public", "--for", "7d"]
    for tick in range(outside.TICKS - 2, outside.TICKS):
        for name in outside.NAMES:
            server.publish(name, recording.at(name, tick))
        peaks.append(peak_mb([group.binary, *feed, "--now"]))
    print(f"{group.binary}: {peaks[0]:.0f} MB in the first run, and {peaks[1]:.0f} MB in the next")
    group.run(*feed)
    return feed


def main() -> None:
    if len(sys.argv) < 2 or "OUTSIDE" not in os.environ:
        sys.exit(__doc__)
    recording = outside.Recording(os.environ["OUTSIDE"])
    with contextlib.ExitStack() as running:
        feeds, times = {}, collections.defaultdict(list)
        for program in sys.argv[1:]:
            group = Cluster(1, os.path.abspath(program))
            group.members[0].use_tls("127.0.0.1")
            feeds[group] = prepare(running.enter_context(group), recording)
        time.sleep(10)
        for group, feed in list(feeds.items()) * RUNS:
            before = spent(group.members[0].process.pid)
            assert " 0 submitted" in group.run(*feed)
            times[group.binary].append(1000 * (spent(group.members[0].process.pid) - before))
    for program, each in times.items():
        print(f"{program}: {statistics.median(each):.0f} ms ({min(each):.0f} to {max(each):.0f}) with nothing due")


main()
