"""Two commands on a new machine, and its kernel drops an attacker that it has never seen. A resolver and a CDN on the
same lists stay reachable. The packaged files are used, with every address in them pointed at the test's server."""

import json
import re
import socket
import subprocess

import network
from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, ENVIRONMENT, HUB, LATER, Machine, on_each

MACHINES = ["alpha", "beta"]
ATTACKER, CDN, COPIED, LONE, RESOLVER = BANNED, LATER, AGREED, DOUBTED, "9.9.9.9"
LISTS = {
    "blocklist.de": [ATTACKER, CDN, RESOLVER, LONE],
    "cins": [ATTACKER, CDN, RESOLVER, COPIED],
    "rtbh": [COPIED],
}
FEEDS = "/etc/credimus/feeds"


def point_at_the_hub(machine: Machine, folder: str) -> list[str]:
    """Returns the names of the lists."""
    place, packaged = f"https://lists.example/{folder}/", "/usr/share/credimus/public"
    lists, allowed = machine.must(f"cat {packaged}.lists"), machine.must(f"cat {packaged}.allow")
    machine.write(f"{packaged}.lists", re.sub(r"(?m)^\[(.*)\]\nurl = .*", rf"[\1]\nurl = {place}\1", lists))
    machine.write(f"{packaged}.allow", re.sub(r"(?m)^https://.*/", place, allowed))
    urls = re.findall(r"^(?:url = )?https://([^/]*)", machine.must("cat /usr/share/credimus/public.*"), re.M)
    assert set(urls) == {"lists.example"}, urls
    return re.findall(r"^\[(.*)\]", lists, re.M)


def publish(machine: Machine, folder: str, names: list[str]) -> None:
    served = machine.root.parents[1] / "lists" / folder
    served.mkdir()
    for i, name in enumerate(names):
        (served / name).write_text("\n".join([*LISTS.get(name, []), f"203.0.113.{i + 1}", ""]))
    ranges = {
        "ips-v4": f"{CDN}/31\n",
        "ips-v6": "2001:db8:c::/48\n",
        "public-ip-list": json.dumps({"addresses": ["192.0.2.0/28"], "ipv6_addresses": []}),
        "ip-ranges.json": json.dumps(
            {
                "prefixes": [
                    {"ip_prefix": "192.0.2.16/28", "service": "CLOUDFRONT"},
                    {"ip_prefix": f"{ATTACKER}/32", "service": "EC2"},
                ]
            }
        ),
        "common-crawlers.json": json.dumps({"prefixes": [{"ipv4Prefix": "192.0.2.32/28"}]}),
        "bingbot.json": json.dumps({"prefixes": [{"ipv4Prefix": "192.0.2.48/28"}]}),
    }
    for name, text in ranges.items():
        (served / name).write_text(text)


def hears_the_resolver(machine: Machine) -> bool:
    """The hub plays the resolver. It speaks first, since a reply would be spared in any case."""
    listen = """python3 -c 'if True:
        import socket
        door = socket.socket(type=socket.SOCK_DGRAM)
        door.bind(("", 9))
        print(flush=True)
        print(door.recvfrom(1)[1][0])'"""
    with subprocess.Popen(machine.command(listen), stdout=subprocess.PIPE, text=True, env=ENVIRONMENT) as listener:
        listener.stdout.readline()
        for source in (RESOLVER, HUB):
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.bind((source, 0))
                sender.sendto(b"?", (network.address(machine.number), 9))
        return listener.communicate(timeout=60)[0].strip() == RESOLVER


def two_commands(alpha: Machine) -> None:
    publish(alpha, "up", point_at_the_hub(alpha, "up"))
    said = alpha.must("credimus setup member alpha.example --public-lists")
    assert re.search(r"^(\d) of \1 public lists have answered, and the member reports 1 ", said, re.M), said
    assert "not allowed yet" not in said, said
    alpha.set_up_host(said.splitlines()[-1])
    alpha.drops(ATTACKER)
    assert hears_the_resolver(alpha)
    assert "listed by blocklist.de, cins" in alpha.must(f"credimus why {ATTACKER}")
    print("deploy: after two commands, a listed address is dropped; a listed resolver and a CDN are not")
    counted = re.compile(r"dropped [1-9]\d* attempts? \(packets\), and made 0 new bans")
    Cluster.wait_until(lambda: counted.search(alpha.must("credimus status")), "status counts what was dropped", 90)
    alpha.must(f"credimus allow --remove {RESOLVER}; systemctl start credimus-feed@public-alpha")
    Cluster.wait_until(lambda: not hears_the_resolver(alpha), "only the allow list has spared the resolver")


def the_owner_changes_the_set(alpha: Machine) -> None:
    alpha.must(f"echo secret | install -o credimus -m 600 /dev/stdin {FEEDS}/abuseipdb.key")
    alpha.must(f"printf '[abuseipdb]\\nenabled = yes\\nauth = {FEEDS}/abuseipdb.key\\n' >>{FEEDS}/public.lists")
    alpha.must(f"printf '[rtbh]\\nenabled = yes\\ncopies =\\n[binarydefense]\\nenabled = no\\n' >>{FEEDS}/public.lists")
    alpha.must("systemctl start credimus-feed@public-alpha")
    alpha.drops(ATTACKER, COPIED)
    said = alpha.must("credimus status")
    assert re.search(r"abuseipdb .* ok$", said, re.M) and "binarydefense" not in said, said
    alpha.must("credimus setup undo public-lists")
    alpha.drops()
    assert "credimus-feed" not in alpha.must("systemctl -t service,timer --all")
    assert "public lists" not in alpha.must("credimus allow --list")
    assert not alpha.must(f"find {alpha.directory} ! -user credimus")


def no_list_answers(beta: Machine) -> None:
    """The server can't be reached. After a refusal, a list would wait for its interval."""
    names, hosts = point_at_the_hub(beta, "later"), beta.must("cat /etc/hosts")
    beta.write("/etc/hosts", hosts.replace(f"{HUB} lists.example", "127.0.0.1 lists.example"))
    said = beta.must("credimus setup member beta.example --public-lists")
    assert "no public list could be fetched; the member runs" in said and "the list cins has failed" in said, said
    assert "are not allowed yet" in said, said
    beta.set_up_host(said.splitlines()[-1])
    beta.drops()
    publish(beta, "later", names)
    beta.write("/etc/hosts", hosts)
    beta.must("credimus allow --renew all; systemctl is-active credimus-feed@public-beta.timer")
    beta.must("systemctl start credimus-feed@public-beta")
    beta.drops(ATTACKER)
    beta.must("apt-get -qq -y purge credimus; test ! -e /etc/credimus")
    print("deploy: without any list the member starts and says so, and the next run mends it")


def run(machines: dict[str, Machine]) -> None:
    alpha, beta = machines.values()
    network.call("ip", "address", "add", f"{RESOLVER}/32", "dev", "hub")
    on_each(machines.values(), Machine.install)
    two_commands(alpha)
    the_owner_changes_the_set(alpha)
    no_list_answers(beta)
