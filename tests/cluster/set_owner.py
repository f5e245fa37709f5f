"""An owner whose member follows a set of three small lists on the loopback address."""

import json
import pathlib
from typing import Any

from clocks import Calendar
from publishers import Publishers, reported

HOUR = 3600


def span(first: int, end: int) -> set[str]:
    return {f"2001:db8::{number + 1:x}" for number in range(first, end)}


class Owner:
    """Has a source of its own, on three lists of which each shares 20 entries with each other one."""

    def __init__(self, cluster: Calendar, source: str, **settings: str) -> None:
        self.cluster, self.member, self.source, self.server = cluster, cluster.members[0], source, Publishers()
        self.lists = {
            "a": span(0, 40) | span(100, 130),
            "b": span(20, 60) | span(200, 230),
            "c": span(0, 20) | span(40, 60),
        }
        for name, subjects in self.lists.items():
            self.server.publish(name, sorted(subjects))
        sections = (f"[{name}]\nurl = {self.server.root}/{name}\n{settings.get(name, '')}\n" for name in self.lists)
        self.options = ["--lists", self.write(f"{source}.conf", "".join(sections)), "--allow-http"]

    def write(self, name: str, text: str, encoding: str = "utf-8") -> str:
        path = pathlib.Path(self.cluster.directory, name)
        path.write_bytes(text.encode(encoding))
        path.chmod(0o600)
        return str(path)

    def wait(self, seconds: int) -> None:
        self.cluster.move_to(self.cluster.ahead + seconds)

    def say(self, *more: str, expect: int = 0) -> str:
        self.server.asked.clear()
        command = ("feed", self.member.directory, "--source", self.source, *self.options, *more)
        return self.cluster.run(*command, expect=expect)

    def run(self, *more: str) -> dict[str, Any]:
        return json.loads(self.say("--json", *more))

    def held(self) -> set[str]:
        return reported(self.member, self.source)

    def row(self) -> dict[str, Any]:
        (source,) = (row for row in self.member.get("/v1/sources")["sources"] if row["name"] == self.source)
        return source

    def shown(self) -> dict[str, dict[str, Any]]:
        return {row["name"]: row for row in self.row()["lists"]}

    def stale(self) -> list[str]:
        return [cause["detail"] for cause in self.member.status()["causes"] if cause["cause"] == "list_stale"]

    def why(self, subject: str) -> list[str]:
        answer = json.loads(self.cluster.run("why", self.member.directory, subject, "--json"))
        return [
            r["content_text"]
            for r in answer["reports"]
            if r["observation"] == f"@{self.source}" and r["fate"] == "counts"
        ]
