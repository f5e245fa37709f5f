"""The recipes of docs/use/report.md with real fail2ban, CrowdSec and Cowrie (scripts/unpack-detectors), in a network
that holds nothing else. Suricata is not in Debian 12, so test_report.py has its recipe.

usage: test_detectors.py BUILD_FOLDER
"""

import itertools
import json
import os
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

import network
from cluster import Cluster
from hosts import Host, recipe, reported, sources

BUILD = Path(sys.argv[1]).resolve()
UNPACKED = BUILD / "detectors"
NOBODY = 65534
PROCESSES = itertools.count(100)


def fail_logins(log: Path, address: str, count: int) -> None:
    now = time.strftime("%b %e %H:%M:%S")
    with log.open("a") as file:
        file.writelines(
            f"{now} mail sshd[{next(PROCESSES)}]: Failed password for invalid user u{i} from {address} port 4000 ssh2\n"
            for i in range(count)
        )


def configure_fail2ban(host: Host, folder: Path) -> None:
    shutil.copytree(UNPACKED / "etc/fail2ban", folder)
    action = (BUILD / "packaging/credimus.conf").read_text()
    installed = next(word for word in action.split() if word.endswith("bin/credimus"))
    binary = str(Path(host.member.cluster.binary).resolve())
    (folder / "action.d/credimus.conf").write_text(action.replace(installed, binary))
    (folder / "action.d/credimus.local").write_text(
        f"[Init]\ntoken = {host.token_file}\noptions = --spool {host.spool}\n"
    )
    (folder / "fail2ban.local").write_text(
        f"[Definition]\nallowipv6 = yes\nlogtarget = {folder}/log\n"
        f"socket = {folder}/socket\npidfile = {folder}/pid\ndbfile = {folder}/db\n"
    )
    (folder / "jail.local").write_text(
        recipe("%(action_)s").replace("https://credimus.example:8100", host.url)
        + f"banaction = nftables\n[sshd]\nbackend = polling\nlogpath = {folder}/auth.log\n"
    )
    (folder / "auth.log").touch()


def fail2ban_reports_each_ban_once(cluster: Cluster) -> None:
    member, folder = cluster.members[0], Path(cluster.directory, "fail2ban")
    host = Host(member, "mail")
    configure_fail2ban(host, folder)
    environment = os.environ | {"PYTHONPATH": str(UNPACKED / "usr/lib/python3/dist-packages")}

    def start() -> subprocess.Popen[bytes]:
        return subprocess.Popen([UNPACKED / "usr/bin/fail2ban-server", "-c", folder, "-xf", "start"], env=environment)

    def await_log(words: str) -> None:
        cluster.wait_until(lambda: words in (folder / "log").read_text(), f"fail2ban says: {words}", seconds=60)

    server = start()
    await_log("Jail 'sshd' started")
    for address, count in (("198.51.100.1", 5), ("198.51.100.2", 1), ("2001:db8:1::5", 5), ("10.9.9.9", 5)):
        fail_logins(folder / "auth.log", address, count)
    await_log("refused 10.9.9.9: private")
    cluster.wait_until(lambda: reported(member).keys() == {"198.51.100.1", "2001:db8:1::/64"}, "the bans are reported")
    assert "198.51.100.1" in network.call("nft", "list", "ruleset")

    member.kill()
    fail_logins(folder / "auth.log", "198.51.100.3", 5)
    cluster.wait_until(
        lambda: any("198.51.100.3" in Path(name).read_text() for name in host.spooled()), "it is spooled"
    )
    server.terminate()
    server.wait(60)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "the member answers")
    host.flush()
    assert "Unban 198.51.100.1" in (folder / "log").read_text()
    assert reported(member).keys() == {"198.51.100.1", "2001:db8:1::/64", "198.51.100.3"}

    cluster.run("report", member.directory, "--take-back", host.name)
    server = start()
    await_log("Restore Ban 198.51.100.3")
    fail_logins(folder / "auth.log", "198.51.100.4", 5)
    cluster.wait_until(lambda: "198.51.100.4" in reported(member), "a new ban is reported")
    assert sources(member)[host.name]["reports"] == 1
    server.terminate()
    server.wait(60)


def configure_crowdsec(folder: Path) -> None:
    """Without `online_client` it knows no central service."""
    hub = UNPACKED / "usr/share/crowdsec/hub"
    shutil.copytree(UNPACKED / "etc/crowdsec", folder)
    for name in ("parsers/s00-raw/syslog-logs", "parsers/s01-parse/sshd-logs", "scenarios/ssh-bf"):
        place = Path(f"{name}.yaml")
        (folder / place.parent).mkdir(parents=True)
        shutil.copy(hub / place.parent / "crowdsecurity" / place.name, folder / place)
    for name in ("data", "hub"):
        (folder / name).mkdir()
    shutil.copy(hub / ".index.json", folder / "hub")
    (folder / "auth.log").touch()
    (folder / "acquis.yaml").write_text(json.dumps({"filenames": [f"{folder}/auth.log"], "labels": {"type": "syslog"}}))
    paths = {
        "data_dir": "data",
        "hub_dir": "hub",
        "index_path": "hub/.index.json",
        "simulation_path": "simulation.yaml",
    }
    settings = {
        "common": {"log_media": "file", "log_dir": str(folder)},
        "config_paths": {"config_dir": str(folder)} | {key: f"{folder}/{name}" for key, name in paths.items()},
        "crowdsec_service": {"acquisition_path": f"{folder}/acquis.yaml"},
        "cscli": {"output": "human"},
        "db_config": {"type": "sqlite", "db_path": f"{folder}/data/crowdsec.db"},
        "api": {
            "client": {"credentials_path": f"{folder}/credentials.yaml"},
            "server": {"listen_uri": "127.0.0.1:8080", "profiles_path": f"{folder}/profiles.yaml"},
        },
    }
    (folder / "config.yaml").write_text(json.dumps(settings))


def crowdsec_reports_only_its_own_decisions(cluster: Cluster) -> None:
    member, folder = cluster.members[1], Path(cluster.directory, "crowdsec")
    host = Host(member, "web")
    configure_crowdsec(folder)
    cscli = [str(UNPACKED / "usr/bin/cscli"), "-c", f"{folder}/config.yaml"]
    network.call(*cscli, "machines", "add", "test", "--auto", "-f", f"{folder}/credentials.yaml")
    server = subprocess.Popen([UNPACKED / "usr/bin/crowdsec", "-c", f"{folder}/config.yaml"])
    cluster.wait_until(lambda: "Starting processing" in (folder / "crowdsec.log").read_text(), "CrowdSec reads")
    poll = {"cscli": " ".join(cscli)}
    assert host.source("cscli", poll).communicate()[0] == "0 reported\n"

    (folder / "group.csv").write_text("value\n203.0.113.1\n")
    network.call(*cscli, "decisions", "import", "-i", f"{folder}/group.csv")
    network.call(*cscli, "decisions", "add", "--ip", "203.0.113.2")

    def is_decided() -> bool:
        for address in ("198.51.100.11", "2001:db8:2::5"):
            fail_logins(folder / "auth.log", address, 10)
        time.sleep(1)
        return network.call(*cscli, "decisions", "list", "-o", "raw").count("ssh-bf") >= 2

    cluster.wait_until(is_decided, "CrowdSec decides")
    everything = poll | {"--origin crowdsec": "--all"}
    assert "203.0.113.1" in network.call(*cscli, "decisions", "list", "--all", "-o", "raw")
    for changes in (poll, everything):
        host.source("cscli", changes).communicate()
        assert reported(member).keys() == {"198.51.100.11", "2001:db8:2::/64"}
    server.terminate()
    server.wait(60)


def cowrie_reports_logins(cluster: Cluster) -> None:
    member, folder = cluster.members[2], Path("/run/cowrie")
    for name in ("", "var", "var/log", "var/lib", "var/log/cowrie", "var/lib/cowrie", "var/lib/cowrie/tty"):
        (folder / name).mkdir()
        os.chown(folder / name, NOBODY, NOBODY)
    (folder / "cowrie.cfg").write_text("[telnet]\nenabled = true\n[ssh]\nenabled = false\n")
    twistd = [UNPACKED / "cowrie/bin/twistd", "-n", "--pidfile=", "--logfile=log", "cowrie"]
    server = subprocess.Popen(twistd, cwd=folder, user=NOBODY, group=NOBODY)
    source = Host(member, "honeypot").source("cowrie.json", {"/opt/cowrie": str(folder)})

    def visit(address: str, *answers: tuple[bytes, bytes]) -> bool:
        with socket.create_connection(("127.0.0.1", 2223), 30, (address, 0)) as link:
            for prompt, answer in answers:
                while (said := link.recv(4096)) and prompt not in said:
                    continue
                link.sendall(answer + b"\r\n")
        return True

    network.call("ip", "address", "add", "198.51.100.0/24", "dev", "lo")
    cluster.wait_until(lambda: visit("198.51.100.21", (b"login:", b"")), "Cowrie listens")
    password = b"\xff\xfd\x01" + b"x\r\n" + b"\xff\xfe\x01"  # between Telnet's DO ECHO and DONT ECHO
    visit("198.51.100.22", (b"login:", b'a", "src_ip": "192.0.2.66'), (b"assword:", password), (b"\xff\xfc", b""))
    cluster.wait_until(lambda: reported(member), "the login is reported")
    assert reported(member).keys() == {"198.51.100.22"}
    for process in (server, source):
        process.terminate()


def main() -> None:
    if os.geteuid() != 0:
        network.skip("it takes root to run Cowrie as another user")
    network.enter()
    with Cluster(4) as cluster:
        for test in (fail2ban_reports_each_ban_once, crowdsec_reports_only_its_own_decisions, cowrie_reports_logins):
            test(cluster)
            print(test.__name__, flush=True)


if __name__ == "__main__":
    main()
