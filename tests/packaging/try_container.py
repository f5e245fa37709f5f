"""Founds a group by docs/operate/configuration.md, in the image that scripts/container-steps has made. Needs root.

usage: try_container.py FOLDER

It needs no container engine. Each command gets what compose.yaml asks of one: a read-only root, the image's user with
one more group, no capabilities, the member's directory, and the secrets as the host has them.
"""

import json
import os
import signal
import ssl
import subprocess
import sys
import tempfile
import urllib.request
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
import network
from cluster import Cluster

IMAGE = Path(sys.argv[1], "image").absolute()
SETTINGS = json.loads(IMAGE.with_suffix(".json").read_text())
USER, GROUP = SETTINGS["USER"].split(":")
TLS_GROUP = 4242
NAMES = ("alpha", "beta", "gamma", "delta")
ENTER = f"""
    mount --bind -o ro {IMAGE} {IMAGE}
    mount -t proc proc {IMAGE}/proc
    mount -t tmpfs tmpfs {IMAGE}/tmp
    mount --bind "$0" {IMAGE}{SETTINGS["VOLUME"]}
    mount --bind -o ro "$0/../run" {IMAGE}/run
    exec unshare --root {IMAGE} --wd {SETTINGS["WORKDIR"]} env -i PATH=/usr/bin \\
        setpriv --reuid {USER} --regid {GROUP} --groups {TLS_GROUP} --bounding-set -all --no-new-privs "$@"
"""


def command(folder: Path, member: int, *arguments: str) -> list[str]:
    words = json.loads(SETTINGS["ENTRYPOINT"]) + (list(arguments) or json.loads(SETTINGS["CMD"]))
    return network.inside(member, "unshare", "--mount", "sh", "-ec", ENTER, str(folder / NAMES[member]), *words)


def make_secrets(secrets: Path) -> None:
    secrets.mkdir(parents=True)
    names = ",".join(f"IP:{network.address(member)}" for member in range(len(NAMES)))
    request = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=members -addext subjectAltName={names}"
    network.call(*request.split(), "-keyout", f"{secrets}/tls.key", "-out", f"{secrets}/tls.crt")
    os.chown(secrets / "tls.key", 0, TLS_GROUP)
    os.chmod(secrets / "tls.key", 0o640)


def found(folder: Path) -> None:
    cards = ""
    for member, name in enumerate(NAMES):
        network.call("install", "-d", "-o", USER, "-g", GROUP, "-m", "700", str(folder / name))
        options = f"--name {name} --address {network.address(member)} --api 0.0.0.0:8100"
        cards += network.call(*command(folder, member, "member", "new", ".", *options.split()))
    network.call(*command(folder, 0, "group", "new", "indicators.json"), text=cards)
    group = (folder / "alpha/indicators.json").read_text()
    for member, name in enumerate(NAMES):
        (folder / name / "indicators.json").write_text(group)
        network.call(*command(folder, member, "member", "join", ".", "indicators.json"))
        config = folder / name / "config.json"
        tls = {"certificate": "/run/secrets/tls.crt", "key": "/run/secrets/tls.key"}
        config.write_text(json.dumps({**json.loads(config.read_text()), "tls": tls}))
        network.call(*command(folder, member, "config", "check", "."))


def run(folder: Path) -> None:
    members = [subprocess.Popen(command(folder, member)) for member in range(len(NAMES))]
    trust = ssl.create_default_context(cafile=folder / "run/secrets/tls.crt")
    for member in range(len(NAMES)):
        url = f"https://{network.address(member)}:8100/readyz"
        Cluster.wait_until(lambda url=url: urllib.request.urlopen(url, context=trust).status == 200, url)
        network.call(*command(folder, member, "status", "."))
    ask = "ask . --title Contained? --hypotheses yes,no --evidence own --ack final"
    network.call(*command(folder, 0, *ask.split()))
    for process in members:
        process.send_signal(signal.SIGTERM)
        assert process.wait(60) == 0
    print("try_container: founded, certified over TLS with a group-readable key, and stopped")


network.enter()
network.Network(len(NAMES))
with tempfile.TemporaryDirectory(prefix="credimus-container-") as work:
    make_secrets(Path(work, "run/secrets"))
    found(Path(work))
    run(Path(work))
