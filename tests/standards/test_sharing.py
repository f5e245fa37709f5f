"""Files that PyMISP, misp-stix and stix2 write mean the same thing here, and what is exported means to them what it
meant: with their programs where pip can install them, else it is skipped.

usage: test_sharing.py BUILD_FOLDER SOURCE_FOLDER
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
SOURCE = pathlib.Path(sys.argv[2])
sys.path.insert(0, str(SOURCE / "tests" / "cluster"))
import skips
from cluster import Cluster

PACKAGES = ["stix2>=3", "stix2-validator>=3.2", "misp-stix", "pymisp", "medallion>=3"]
SHARING = str(SOURCE / "tests" / "standards" / "sharing.py")
SECONDS_MAX = 300
SUBJECTS = {
    "login-harbor.example",
    "198.51.100.8",
    "http://shop.example/a",
    "bill@shop.example",
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    "da39a3ee5e6b4b0d3255bfef95601890afd80709",
    "[file:name = 'readme.md']",
    "[mutex:name = 'Global\\\\x']",
    "c2.example",
    "d.example",
    "[autonomous-system:number = '174']",
    "[network-traffic:extensions.'http-request-ext'.request_header.'User-Agent' = 'evil/1.0']",
}


def install(build: pathlib.Path) -> str:
    """The Python that has the packages, made once."""
    folder = build / "tests" / "standards" / "sharing"
    python = folder / "bin" / "python"
    done = folder / "installed"
    try:
        if not done.exists() or done.read_text() != str(PACKAGES):
            subprocess.run(
                [sys.executable, "-m", "venv", str(folder)], check=True, capture_output=True, timeout=SECONDS_MAX
            )
            subprocess.run(
                [str(python), "-m", "pip", "install", "--quiet", "--no-compile", *PACKAGES],
                check=True,
                capture_output=True,
                timeout=SECONDS_MAX,
            )
            done.write_text(str(PACKAGES))
    except (OSError, subprocess.SubprocessError) as why:
        skips.skip(f"pip can't install {' '.join(PACKAGES)} here: {why}")
    return str(python)


def run(*arguments: str) -> str:
    done = subprocess.run(arguments, capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
    assert done.returncode == 0, f"{arguments}: {done.stdout[-1000:]} {done.stderr[-2000:]}"
    return done.stdout


def main() -> None:
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # only what is imported gets compiled, and only once
    python = install(pathlib.Path(sys.argv[1]))
    run(python, str(SOURCE / "tests" / "standards" / "feeds.py"))
    with Cluster(4) as cluster, tempfile.TemporaryDirectory() as name:  # type: ignore[no-untyped-call]
        folder = pathlib.Path(name)
        run(python, SHARING, "write", name)
        members = [member.directory for member in cluster.members]
        for member, file in zip(members, ("event.json", "stix21.json", "stix20.json"), strict=False):
            run(cluster.binary, "import", member, str(folder / file), "--ask", "--ack", "final")
        beliefs = {belief["title"]: belief for belief in cluster.members[0].get("/v1/questions?limit=100")["questions"]}
        assert set(beliefs) == SUBJECTS, set(beliefs) ^ SUBJECTS
        assert {belief["contributors"] for belief in beliefs.values()} == {3}, beliefs
        told = run(cluster.binary, "import", members[0], str(folder / "benign.json"), "--ask", "--dry-run")
        assert float(json.loads(told)["llr"]) < 0, told
        output = str(folder / "export.json")
        run(cluster.binary, "export", members[0], "--format", "stix", "--undecided", "-o", output)
        judged = json.loads(run(python, SHARING, "judge", output))
        assert judged["valid"] and len(judged["patterns"]) == len(SUBJECTS), judged
        for value in ("login-harbor.example", "198.51.100.8", "http://shop.example/a", "readme.md"):
            assert any(value in found for found in judged["values"]), (value, judged["values"])


main()
