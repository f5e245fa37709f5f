"""The attack lab by its command: what it refuses, and what it writes."""
import csv
import os
import shutil
import subprocess
import tempfile

from cluster import WATCHDOG_S


def lab(*arguments):
    return subprocess.run([os.environ["CREDIMUS"], "lab", *map(str, arguments)], capture_output=True, text=True, timeout=WATCHDOG_S)


def check_refusals():
    for arguments, word in [(["--labels", "a"], "removed; spot-check"), (["--attack", "bias-1"], "removed; --pools"),
                            (["--mode", "panel"], "--mode panel has been removed"), (["--pools", "--members", 3], "--members"),
                            (["--pools", "--members", "4,"], "--members"), (["--verdicts", "--members", 7], "--members does not go"),
                            (["--pools", "--lists"], "--pools does not go with --lists"),
                            (["--verdicts", "--bias", "0.1,51"], 'not "51"'), (["--check", "--bias", 1], "--bias does not go")]:
        refused = lab(*arguments)
        assert refused.returncode == 2 and word in refused.stderr and not refused.stdout, (arguments, refused)


def check_verdicts():
    with tempfile.TemporaryDirectory() as folder:
        table = os.path.join(folder, "verdicts.csv")
        run = lab("--verdicts", "--quick", "--csv", table)
        assert run.returncode == 0 and "1e-13, refused" in run.stdout, run
        with open(table, encoding="utf-8") as file:
            rows = list(csv.DictReader(file))
    assert {row["rule"] for row in rows if row["table"] == "bias"} == {"sum", "pool", "median", "independent"}
    for row in rows:
        assert int(row["right"]) + int(row["wrong"]) + int(row["undecided"]) == int(row["questions"]), row
        assert (int(row["refused"]) > 0) == (row["bias"] == "1e-13"), row
        assert row["bias"] != "50" or row["rule"] != "sum" or row["wrong"] == row["questions"], row


def check_missing_program():
    with tempfile.TemporaryDirectory() as folder:
        alone = os.path.join(folder, "credimus")
        shutil.copy(os.environ["CREDIMUS"], alone)
        for command in ("sim", "lab"):
            refused = subprocess.run([alone, command], capture_output=True, text=True, timeout=WATCHDOG_S)
            assert refused.returncode == 1 and "install the package credimus-lab" in refused.stderr, refused
            assert "--seed" in subprocess.check_output([alone, command, "--help"], text=True)


def main():
    check_missing_program()
    check_refusals()
    check_verdicts()
    pools = lab("--pools", "--quick", "--members", "4,7")
    assert pools.returncode == 0 and pools.stdout.count("copied challenges") == 2, pools
    stations = lab("--stations", "--quick")
    assert stations.returncode == 0 and "framed" in stations.stdout, stations


main()
