"""The recipes of docs/use/report.md with real fail2ban, CrowdSec, Cowrie and Suricata (scripts/unpack-detectors and
unpack-suricata), in a network that holds nothing else.

usage: test_detectors.py BUILD_FOLDER [DETECTOR...]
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
import skips
from cluster import WATCHDOG_S, Cluster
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
        cluster.wait_until(lambda: words in (folder / "log").read_text(), f"fail2ban says: {words}")

    server = start()
    await_log("Jail 'sshd' started")
    for address, count in (("198.51.100.1", 5), ("198.51.100.2", 1), ("2001:db8:1::5", 5), ("10.9.9.9", 5)):
        fail_logins(folder / "auth.log", address, count)
    await_log("Ban 10.9.9.9")
    cluster.wait_until(lambda: reported(member).keys() == {"198.51.100.1", "2001:db8:1::/64"}, "the bans are reported")
    assert "198.51.100.1" in network.call("nft", "list", "ruleset")

    member.kill()
    fail_logins(folder / "auth.log", "198.51.100.3", 5)
    cluster.wait_until(
        lambda: any("198.51.100.3" in Path(name).read_text() for name in host.spooled()), "it is spooled"
    )
    server.terminate()
    server.wait(WATCHDOG_S)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "the member answers")
    host.flush()
    assert "Unban 198.51.100.1" in (folder / "log").read_text()
    assert "refused 10.9.9.9" not in (folder / "log").read_text(), "a private address is no error"
    assert reported(member).keys() == {"198.51.100.1", "2001:db8:1::/64", "198.51.100.3"}

    cluster.run("report", member.directory, "--take-back", host.name)
    server = start()
    await_log("Restore Ban 198.51.100.3")
    fail_logins(folder / "auth.log", "198.51.100.4", 5)
    cluster.wait_until(lambda: "198.51.100.4" in reported(member), "a new ban is reported")
    assert sources(member)[host.name]["reports"] == 1

    def client(*words: str) -> None:
        subprocess.run([UNPACKED / "usr/bin/fail2ban-client", "-c", folder, *words], env=environment, check=True)

    # A ban by hand is lifted, also one that was restored. A reload, a restart and a ban that runs out lift nothing.
    host.report("198.51.100.3")
    client("reload")
    client("restart", "sshd")
    cluster.wait_until(lambda: "Restore Ban 198.51.100.4" in (folder / "log").read_text(), "the jail is back")
    client("unban", "198.51.100.3")
    assert reported(member).keys() == {"198.51.100.4"}
    client("set", "sshd", "bantime", "2")
    client("set", "sshd", "banip", "198.51.100.5")
    await_log("Unban 198.51.100.5")
    server.terminate()
    server.wait(WATCHDOG_S)
    assert reported(member).keys() == {"198.51.100.4", "198.51.100.5"}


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
    server.wait(WATCHDOG_S)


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


SURICATA_RULES = """
alert http any any -> any any (msg:"attack"; flow:established,to_server; http.uri; content:"/att"; priority:1; sid:1;)
alert http any any -> any any (msg:"answer"; flow:established,to_client; file.data; content:"uid=0"; priority:2; sid:2;)
alert ip 203.0.113.4 any -> any any (msg:"ET DROP Made-up Listed Traffic Inbound"; priority:2; sid:2400000;)
alert tcp any any -> any 81 (msg:"scan"; flags:S; priority:1; sid:3;)
alert udp any any -> any any (msg:"datagram"; content:"attack"; priority:1; sid:4;)
"""
# A web server whose page /id sets off the second rule, and a caller.
WEB_SERVER = """
import socket
door = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True)
print(flush=True)
while True:
    with door.accept()[0] as link:
        page = b"uid=0" if b"/id" in link.recv(4096) else b"hello"
        link.sendall(b"HTTP/1.1 200 OK\\r\\nContent-Length: 5\\r\\n\\r\\n" + page)
        link.recv(1)
"""
WEB_CALLER = """
import socket, sys
client, server, path = sys.argv[1:]
if path == "forgeable":
    socket.socket(type=socket.SOCK_DGRAM).sendto(b"attack", (server, 80))
    sys.exit(socket.socket().connect_ex((server, 81)) == 0)
with socket.create_connection((server, 80), 30, (client, 0)) as link:
    link.sendall(f"GET {path} HTTP/1.1\\r\\nHost: a.example\\r\\n\\r\\n".replace("NUL", chr(0)).encode())
    link.recv(4096)
"""


def suricata_reports_who_came_from_outside(cluster: Cluster) -> None:
    member, folder, tree = cluster.members[3], Path(cluster.directory, "suricata"), UNPACKED / "suricata"
    ours, ours6, outside = "192.0.2.1", "2001:db8:a::1", ["ip", "netns", "exec", "outside"]
    network.call("ip", "netns", "add", "outside")
    network.call("ip", "link", "add", "wan", "type", "veth", "peer", "name", "wan", "netns", "outside")
    theirs = [f"203.0.113.{i}" for i in range(1, 9)] + ["2001:db8:b::1"]
    for place, addresses in (([], [ours, ours6]), (outside, theirs)):
        network.call(*place, "ip", "link", "set", "wan", "up")
        for address in addresses:
            network.call(*place, "ip", "address", "add", address, "dev", "wan", *(["nodad"] if ":" in address else []))
        for family in ("-4", "-6"):
            network.call(*place, "ip", family, "route", "add", "default", "dev", "wan")
    folder.mkdir()
    (folder / "rules").write_text(SURICATA_RULES)
    libraries = ":".join(str(path) for path in tree.glob("**/lib/*-linux-gnu"))
    settings = [
        f"{name}-file={tree}/etc/suricata/{file}.config"
        for name, file in (
            ("classification", "classification"),
            ("reference-config", "reference"),
            ("threshold", "threshold"),
        )
    ]
    command = [f"{tree}/usr/bin/suricata", "-c", f"{tree}/etc/suricata/suricata.yaml", "-S", "rules", "-l", "."]
    command += ["--pcap=wan", "-k", "none", "--runmode", "single", "--set", "unix-command.enabled=no"]
    command += [word for setting in settings for word in ("--set", setting)]
    processes = [subprocess.Popen(command, cwd=folder, env=os.environ | {"LD_LIBRARY_PATH": libraries})]
    for place in ([], outside):
        processes.append(subprocess.Popen([*place, sys.executable, "-c", WEB_SERVER], stdout=subprocess.PIPE))
        assert processes[-1].stdout is not None and processes[-1].stdout.readline()
    cluster.wait_until(lambda: "ngine started" in (folder / "suricata.log").read_text(), "Suricata listens")
    for place, *call in (
        (outside, "", ours, "forgeable"),
        (outside, "203.0.113.2", ours, "/attack"),
        (outside, "203.0.113.3", ours, "/attackNUL.php"),
        (outside, "203.0.113.4", ours, "/only-on-a-list"),
        (outside, "203.0.113.5", ours, "/id"),
        (outside, "2001:db8:b::1", ours6, "/attack"),
        ([], ours, "203.0.113.6", "/id"),
        ([], ours, "203.0.113.7", "/attack"),
        ([], ours6, "2001:db8:b::1", "/attack"),
    ):
        network.call(*place, sys.executable, "-c", WEB_CALLER, *call)

    def alerted() -> set[tuple[int, str]]:
        events = [json.loads(line) for line in (folder / "eve.json").read_text().splitlines()]
        return {(event["alert"]["signature_id"], event["src_ip"]) for event in events if "alert" in event}

    innocent = {
        (3, "203.0.113.1"),
        (4, "203.0.113.1"),
        (2400000, "203.0.113.4"),
        (2, "203.0.113.6"),
        (2, ours),
        (1, ours),
    }
    cluster.wait_until(lambda: innocent <= alerted() and len(alerted()) == len(innocent) + 4, "Suricata has all alerts")
    for process in processes:
        process.terminate()
        process.wait(WATCHDOG_S)
    assert "\\u0000" in (folder / "eve.json").read_text()
    source = Host(member, "ids").source("eve.json", {"/var/log/suricata": str(folder), "tail -F": "tail"})
    assert source.communicate()[0] == "4 reported\n"
    assert reported(member).keys() == {"203.0.113.2", "203.0.113.3", "203.0.113.5", "2001:db8:b::/64"}


def main() -> None:
    if os.geteuid() != 0:
        skips.skip("it takes root to run Cowrie as another user")
    network.enter()
    with Cluster(4) as cluster:
        for test in (
            fail2ban_reports_each_ban_once,
            crowdsec_reports_only_its_own_decisions,
            cowrie_reports_logins,
            suricata_reports_who_came_from_outside,
        ):
            if sys.argv[2:] and test.__name__.split("_")[0] not in sys.argv[2:]:
                continue
            test(cluster)
            print(test.__name__, flush=True)


if __name__ == "__main__":
    main()
