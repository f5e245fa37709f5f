"""A large feed, read by `credimus feed` and as a file by `credimus import`, each twice: time, CPU and memory.

usage: bench/feed.py [INDICATORS [RULES]]
"""

import json
import os
import pathlib
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "tests" / "cluster"))
from cluster import Cluster  # noqa: E402
from feed_servers import Taxii, indicator  # noqa: E402


def peak_mib(pid: int) -> int:
    """From /proc, because getrusage would count the Python that the process was forked from. 0 once it has ended."""
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return next((int(line.split()[1]) // 1024 for line in lines if line.startswith("VmHWM")), 0)


def cpu_seconds(cluster: Cluster) -> tuple[float, float]:
    """Of the commands that have ended, and of the members."""
    stats = [pathlib.Path(f"/proc/{member.process.pid}/stat").read_text().split() for member in cluster.members]
    return sum(os.times()[2:4]), sum(int(stat[13]) + int(stat[14]) for stat in stats) / os.sysconf("SC_CLK_TCK")


def measure(cluster: Cluster, name: str, *arguments: str) -> None:
    began, before, peak = time.monotonic(), cpu_seconds(cluster), 0
    with subprocess.Popen([cluster.binary, *arguments, "--ask"], env=os.environ | {"no_proxy": "*"}) as command:
        while command.poll() is None:
            peak = max(peak, peak_mib(command.pid))
            time.sleep(0.02)
    assert command.returncode == 0
    own, members = (now - then for now, then in zip(cpu_seconds(cluster), before, strict=True))
    print(
        f"{name}: {time.monotonic() - began:.1f} s; command {own:.1f} s CPU, {peak} MiB; "
        f"members {members:.1f} s CPU, {peak_mib(cluster.members[0].process.pid)} MiB each",
        flush=True,
    )


def main() -> None:
    objects = [indicator(f"host{i}.example") for i in range(int(sys.argv[1]) if sys.argv[1:] else 100_000)]
    server = Taxii()
    server.add(*objects)
    with Cluster(4, rules=int(sys.argv[2]) if sys.argv[2:] else 3) as cluster:
        first, second = (member.directory for member in cluster.members[:2])
        file = pathlib.Path(cluster.directory, "bundle.json")
        file.write_text(json.dumps({"type": "bundle", "objects": objects}))
        measure(cluster, "feed, first run", "feed", first, *server.options)
        measure(cluster, "feed, next run", "feed", first, *server.options)
        measure(cluster, "feed, rescan", "feed", first, *server.options, "--rescan", "0")
        measure(cluster, "import by a second member", "import", second, str(file), "--ack", "committed")
        measure(cluster, "import again", "import", second, str(file))


main()
