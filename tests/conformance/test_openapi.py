"""Runs schemathesis with web/openapi.yaml against a member of a group of its own. Run by `make conformance`.

usage: test_openapi.py [OPTION OF `schemathesis run`...]
"""

import os
import pathlib
import subprocess
import sys

from cluster import SEED, Cluster
from tracked import adopt, answer, seal, subjects

HERE = pathlib.Path(__file__).resolve().parent

with Cluster(4) as cluster:
    member = cluster.members[0]
    question = member.ask(title="Rain?", hypotheses=["yes", "no"], mode="pool")
    adopt(cluster, "pumps")
    seal(cluster, "pumps", subjects("q", 4))
    answer(cluster, "pumps", subjects("q", 2))
    command = [
        pathlib.Path(sys.executable).with_name("schemathesis"),
        f"--config-file={HERE / 'schemathesis.toml'}",
        *("run", HERE.parents[1] / "web" / "openapi.yaml"),
        f"--url=http://{member.config['api']}",
        f"--header=Authorization: Bearer {member.token}",
        "--exclude-path=/v1/events",  # it never ends
        "--request-timeout=30",  # a request with `wait` may take 20 s
        "--phases=examples,coverage,fuzzing",
        f"--seed={SEED}",
        "--max-examples=50",
        "--suppress-health-check=all",
        *sys.argv[1:],
    ]
    environment = {"SCHEMATHESIS_HOOKS": "openapi_checks", "PYTHONPATH": str(HERE), "QUESTION": question}
    done = subprocess.run(command, cwd=cluster.directory, env=os.environ | environment, timeout=1800, check=False)
    cluster.settle()
sys.exit(done.returncode)
