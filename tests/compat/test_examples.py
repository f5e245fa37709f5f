"""The example scripts of a release end as they did then, after the changelog's upgrade step for pools.

usage: test_examples.py ARCHIVE [VALUE OF CREDIMUS_COMPAT]
"""

import os
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import stored  # noqa: F401 (it finds the cluster's modules)
from cluster import free_base_port

SCRIPTS = {"jury/gate jury/good": 0, "jury/gate jury/split": 3, "indicators/play": 0}


def main(archive: str, compat: str = "") -> None:
    with tempfile.TemporaryDirectory() as folder, tarfile.open(archive) as tar:
        tar.extraction_filter = getattr(tarfile, "data_filter", None)  # Debian 12 has none
        tar.extractall(folder)
        for path in {Path(folder, "examples", script.split()[0]) for script in SCRIPTS}:
            path.write_text(path.read_text().replace('"$credimus" verify ', '"$credimus" verify --allow-unpromised '))
        for script, status in SCRIPTS.items():
            environment = os.environ | {
                "CREDIMUS": os.path.abspath(os.environ["CREDIMUS"]),
                "CREDIMUS_COMPAT": compat,
                "BASE_PORT": str(free_base_port(8)),
            }
            command = [f"{folder}/examples/{word}" for word in script.split()]
            done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
            assert done.returncode == status, f"{script}: exit {done.returncode}\n{done.stdout}{done.stderr}"


main(*sys.argv[1:])
