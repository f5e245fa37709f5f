#!/usr/bin/env python3
"""Starts a group and runs one of the browser tests against it; checker, site, claims, defaults and epochs need no group.

usage: tests/browser/run.py checker|site|claims|defaults|epochs|verify|page|lists|promises|juries|checks|records|outage

environment: CREDIMUS (the binary), BROWSER (a folder in which the packages of tests/browser/package.json are installed,
`make browser` does that; the screenshots go there as well). Skipped, exit code 77, where something is missing; says what.
"""
import json
import os
import shutil
import subprocess
import sys

import check_world
import jury_world
import list_world
import outage_world
import promise_world
import record_world
import world

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "cluster"))
import skips

HERE = os.path.dirname(os.path.abspath(__file__))
NODE_MIN = 18  # that of Debian 12; playwright-core stays below 1.62, which needs 20
PACKAGES = ["playwright-core", "axe-core"]


def skip(why):
    skips.skip(f"{why}; `make browser` installs what is missing")


def need_node():
    if shutil.which("node") is None:
        skip("node is missing")
    version = subprocess.run(["node", "--version"], capture_output=True, text=True, check=True).stdout
    major = int(version.lstrip("v").split(".")[0])
    if major < NODE_MIN:
        skip(f"node is {version.strip()}, older than {NODE_MIN}")
    if major == NODE_MIN:
        os.environ["NODE_OPTIONS"] = "--experimental-global-webcrypto"  # The verifier uses `crypto`, as in a browser.


def need_browser(folder):
    browser = next((path for path in map(shutil.which, ["chromium", "chromium-browser"]) if path), None)
    if browser is None:
        skip("chromium is missing")
    for package in PACKAGES:
        if not os.path.isfile(os.path.join(folder, "node_modules", package, "package.json")):
            skip(f"{package} is not installed in {folder}")
    return browser


def save(directory, name, data):
    path = os.path.join(directory, name)
    with open(path, "wb") as file:
        file.write(data)
    return path


def certificates(cluster, told):
    """Certificate files of verdicts and of open questions."""
    first = cluster.members[world.SHOWN]
    files = {}
    paths = {"verdict": "decided", "open": "open", "number": "number", "measured": "measured", "lapsed": "lapsed"}
    for name, asked in paths.items():
        files[name] = save(told["directory"], f"{name}.cert", wait_for_certificate(cluster, first, told["asked"][asked]))
    return files


def wait_for_certificate(cluster, member, path):
    """One of an open question is of the newest height: it is there once that is certified."""
    got = []
    cluster.wait_until(lambda: got.append(member.request("GET", f"/v1/certificates/{path}")) is None, f"a certificate of {path}")
    return got[-1]


def run(script, told, folder):
    environment = dict(os.environ, WORLD=json.dumps(told), BROWSER=os.path.abspath(folder))
    return subprocess.run(["node", os.path.join(HERE, script)], env=environment, check=False).returncode


def main():
    if sys.argv[1:] not in (["checker"], ["site"], ["claims"], ["defaults"], ["epochs"], ["verify"], ["page"], ["lists"], ["promises"], ["juries"], ["checks"], ["records"], ["outage"]):
        sys.exit(__doc__)
    need_node()
    if sys.argv[1] in ("claims", "defaults", "epochs"):
        sys.exit(subprocess.run(["node", os.path.join(HERE, f"test_{sys.argv[1]}.mjs")], check=False).returncode)
    folder = os.environ.get("BROWSER", os.path.join("build", "browser"))
    chromium = need_browser(folder) if sys.argv[1] != "verify" else None
    if sys.argv[1] == "checker":
        sys.exit(run("test_checker.mjs", {"chromium": chromium}, folder))
    if sys.argv[1] == "site":  # CREDIMUS_MANUAL is the program that writes the manual pages
        built = os.path.abspath(os.path.join(folder, "site"))
        subprocess.run([os.path.join(HERE, "..", "..", "scripts", "build-site"), os.environ["CREDIMUS_MANUAL"], built], check=True)
        sys.exit(run("test_site.mjs", {"chromium": chromium, "site": os.path.join(built, "html")}, folder))
    if sys.argv[1] == "lists":
        four, one, two = list_world.groups()
        with four, one, two:
            code = run("test_lists.mjs", dict(list_world.build(four, one, two), chromium=chromium), folder)
        sys.exit(code)
    if sys.argv[1] == "promises":
        with world.Cluster(promise_world.MEMBERS) as cluster, world.Cluster(1) as alone:
            code = run("test_promises.mjs", dict(promise_world.build(cluster, alone), chromium=chromium), folder)
        sys.exit(code)
    if sys.argv[1] == "outage":
        with outage_world.group() as cluster:
            told = outage_world.build(cluster)
            os.environ["NODE_EXTRA_CA_CERTS"] = told["authority"]
            code = run("test_outage.mjs", dict(told, chromium=chromium), folder)
        sys.exit(code)
    if sys.argv[1] in ("juries", "checks", "records"):
        build = {"juries": jury_world, "checks": check_world, "records": record_world}[sys.argv[1]].build
        with world.Cluster(4) as cluster:
            code = run(f"test_{sys.argv[1]}.mjs", dict(build(cluster), chromium=chromium), folder)
        sys.exit(code)
    with world.group() as cluster:
        told = world.build(cluster)
        if chromium is None:
            told["certificates"] = certificates(cluster, told)
            code = run("test_verify.mjs", told, folder)
        else:
            world.copy_liar(cluster)
            code = run("test_page.mjs", dict(told, chromium=chromium), folder)
    sys.exit(code)


if __name__ == "__main__":
    main()
