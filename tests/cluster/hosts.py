"""A member's hosts, for the tests and the benchmark of sightings."""

import json
import os
import re
import subprocess
from pathlib import Path

from cluster import WATCHDOG_S, Cluster, Member

ROOT = Path(__file__).resolve().parents[2]


def recipe(containing: str) -> str:
    """A block of the manual."""
    blocks = re.findall(r"^```ini\n(.*?)^```", (ROOT / "docs/use/report.md").read_text(), re.M | re.S)
    return next(str(block) for block in blocks if containing in block)


class Host:
    def __init__(self, member: Member, name: str, *options: str, role: str = "report") -> None:
        self.member, self.name = member, name
        folder = member.cluster.directory
        self.token_file, self.spool = f"{folder}/{name}.token", f"{folder}/{name}.spool"
        member.cluster.run("token", "add", member.directory, name, "--role", role, "-o", self.token_file, *options)
        with open(self.token_file) as file:
            self.token = file.read().strip()
        self.url = f"http://{member.config['api']}"

    def post(self, lines: str | bytes, query: str = "", topic: str = "threats") -> dict:
        return self.member.post(f"/v1/topics/{topic}/sightings{query}", lines, token=self.token, kind="text/plain")

    def command(self, *arguments: str) -> list[str]:
        return [
            self.member.cluster.binary,
            "report",
            self.url,
            "--token",
            self.token_file,
            "--spool",
            self.spool,
            *arguments,
        ]

    def report(self, *arguments: str, expect: int = 0, text: str | None = None) -> subprocess.CompletedProcess:
        done = subprocess.run(self.command(*arguments), capture_output=True, text=True, input=text, timeout=WATCHDOG_S)
        assert done.returncode == expect, (arguments, done.returncode, done.stdout, done.stderr)
        return done

    def source(self, containing: str, changes: dict[str, str]) -> subprocess.Popen[str]:
        """What credimus-source@.service runs with that recipe."""
        text = recipe(containing)
        for old, new in changes.items():
            text = text.replace(old, new)
        settings = dict(re.findall(r'^(\w+)="(.*)"$', text, re.M))
        settings |= {"MEMBER": self.url, "CREDIMUS": self.member.cluster.binary}
        settings |= {"CREDIMUS_SPOOL": self.spool, "CREDIMUS_TOKEN_FILE": self.token_file}
        unit = (ROOT / "packaging/systemd/credimus-source@.service.in").read_text()
        command = re.findall(r"^ExecStart=(.*)$", unit, re.M)[0].replace("$$", "$")
        return subprocess.Popen(command, shell=True, env=os.environ | settings, stdout=subprocess.PIPE, text=True)

    def flush(self, expect: int = 0) -> str:
        return self.member.cluster.run("report", "--flush", "--spool", self.spool, expect=expect)

    def spooled(self) -> list[str]:
        return [os.path.join(self.spool, name) for name in os.listdir(self.spool)]


def sources(member: Member) -> dict[str, dict]:
    return {source["name"]: source for source in member.get("/v1/sources")["sources"]}


def reported(member: Member, topic: str = "threats") -> dict[str, dict]:
    """What the group has from this member's hosts, once nothing is on its way."""
    Cluster.wait_until(lambda: member.get("/v1/sources")["pending"] == 0, "the group has the member's sightings")
    found, cursor = {}, ""
    while cursor is not None:
        page = member.get(f"/v1/topics/{topic}/reports?observation=sightings" + (cursor and f"&cursor={cursor}"))
        found |= {subject["subject"]: subject["reports"][0] for subject in page["subjects"]}
        cursor = page["next"]
    return found


def lines_of(events: list[dict]) -> str:
    return "".join(json.dumps(event) + "\n" for event in events)
