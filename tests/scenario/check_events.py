"""Each ordinary event must meet a spot check at each of its stages, or clean runs say nothing about it."""

import json
import subprocess
import sys

STAGES = ["committing", "revealing", "drawing", "answering", "certifying"]
RUNS = {
    ("new_key", "other_checker"): "--changes 60 --seeds 24",
    ("restore", "successor"): "--successors 30 --accidents 5 --seeds 40",
}


def main() -> None:
    for events, options in RUNS.items():
        command = [sys.argv[1], *f"--members 4 --checks --seconds 20 --json --shrink 0 --seed 1 {options}".split()]
        print(*command)
        lines = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()
        reports = [json.loads(line)["check_events"] for line in lines]
        for event in events:
            met = {stage: sum(report[event][i] for report in reports) for i, stage in enumerate(STAGES)}
            print(event, met)
            assert all(met.values()), event


main()
