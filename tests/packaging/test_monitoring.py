"""Alert rules and dashboard: every metric in them is one that a member tells, every alert has a
description, and promtool finds that the rules fire when they should and that the dashboard's expressions are such.

usage: test_monitoring.py SOURCE_ROOT
"""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips


def read(*path):
    with open(os.path.join(sys.argv[1], *path), encoding="utf-8") as file:
        return file.read()


def metrics_used(text):
    return set(re.findall(r"\bcredimus_([a-z0-9_]+)", text))


def overlap(a, b):
    return a["x"] < b["x"] + b["w"] and b["x"] < a["x"] + a["w"] and a["y"] < b["y"] + b["h"] and b["y"] < a["y"] + a["h"]


def check_panels(panels):
    assert len({panel["id"] for panel in panels}) == len(panels)
    for i, panel in enumerate(panels):
        at = panel["gridPos"]
        assert at["x"] + at["w"] <= 24 and panel["title"], panel
        assert panel["type"] == "row" or panel["targets"], panel["title"]
        for other in panels[:i]:
            assert not overlap(at, other["gridPos"]), f"{panel['title']} lies on {other['title']}"


def expressions(panels):
    for panel in panels:
        for target in panel.get("targets", []):
            yield target["expr"].replace("$__rate_interval", "5m").replace("$instance", ".*")


def promtool(*arguments):
    done = subprocess.run(["promtool", *arguments], capture_output=True, text=True, timeout=100)
    assert done.returncode == 0, done.stdout + done.stderr


def main():
    names = ["http/metrics.c", "http/health_list.c", "api/influence.c"]
    names += [f"diagnosis/{name}.c" for name in ("causes", "health_assets", "health_group", "health_checks", "health_dissent", "health_tracks", "absences")]
    code = "".join(read("src", "engine", "member", name) for name in names)
    code += "".join(read("src", "lists", "member", "hosts", f"{name}.c") for name in ("followers", "hosts", "sources", "host_records"))
    code += read("src", "engine", "common", "health", "troubles.h")
    told = set(re.findall(r'"([a-z0-9_]+)"', code))
    told |= {f"follow_{name}" for name in re.findall(r'"([a-z0-9_]+)"', read("src", "lists", "host", "follow", "vitals.c"))}
    rules = read("packaging", "monitoring", "credimus.rules.yml")
    dashboard = json.loads(read("packaging", "monitoring", "credimus.dashboard.json"))
    used = metrics_used("\n".join(line for line in rules.splitlines() if not line.lstrip().startswith("#")))
    used |= metrics_used("\n".join(expressions(dashboard["panels"])))
    assert len(used) > 30 and used <= told, f"no member tells {sorted(used - told)}"
    guide = read("docs", "operate", "operations.md")
    alerts = rules.split("- alert: ")[1:]
    unexplained = [alert.split()[0] for alert in alerts if not re.search(r"description: >-\n {12}\S", alert)]
    assert alerts and not unexplained, f"without a description: {unexplained}"
    unknown = {name for name in metrics_used(guide) if name not in told}
    assert not unknown, f"the guide names metrics that no member tells: {unknown}"
    causes = {name for names in re.findall(r'cause=~?"([^"]+)"', rules) for name in names.split("|")}
    assert causes and causes <= told, f"no member has the causes {causes - told}"
    check_panels(dashboard["panels"])
    if not skips.can_try("whether the alerts fire", skips.missing("promtool")):
        return
    here = os.path.join(sys.argv[1], "packaging", "monitoring")
    promtool("check", "rules", os.path.join(here, "credimus.rules.yml"))
    promtool("test", "rules", os.path.join(here, "credimus.rules.test.yml"))
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        # Every expression of the dashboard as a rule that records it: that is how promtool reads one.
        records = [{"record": "x", "labels": {"i": str(i)}, "expr": e} for i, e in enumerate(expressions(dashboard["panels"]))]
        json.dump({"groups": [{"name": "dashboard", "rules": records}]}, file)
        file.flush()
        promtool("check", "rules", file.name)
    print(f"{len(alerts)} alerts, {len(records)} expressions, {len(used)} metrics")


main()
