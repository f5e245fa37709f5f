"""The owner of a shop looks before blocking, guards only SSH, and keeps those choices. Its customer gets the page."""

import contextlib
import http.client
import os
import pty
import re
import socket
import threading
from collections.abc import Iterator

import network
from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, LATER, OPERATOR, Machine, on_each

MACHINES = ["alpha", "shop"]
CUSTOMER, HASTY, OFFICE = AGREED, LATER, DOUBTED
SETTINGS, JAILS = "/etc/credimus/lists/nftables.env", "/etc/fail2ban/jail.d/zz-credimus.local"
JAIL = """[DEFAULT]
banaction = nftables
[sshd]
backend = systemd
[nginx-limit-req]
enabled = true
bantime = 30
maxretry = 3
[nginx-botsearch]
enabled = true
[recidive]
enabled = true
"""
SITE = """limit_req_zone $binary_remote_addr zone=search:1m rate=1r/m;
server {
    listen 80 default_server;
    root /var/www/html;
    location = / { return 200 "shop"; }
    location = /search { limit_req zone=search; }
}
"""


def gets(source: str, shop: Machine, path: str = "/") -> int:
    browser = http.client.HTTPConnection(network.address(shop.number), timeout=20, source_address=(source, 0))
    with contextlib.closing(browser):
        browser.request("GET", path)
        return browser.getresponse().status


def reaches_ssh(source: str, shop: Machine) -> bool:
    try:
        socket.create_connection((network.address(shop.number), 22), 0.5, (source, 0)).close()
    except TimeoutError:
        return False
    return True


@contextlib.contextmanager
def shopping(shop: Machine) -> Iterator[None]:
    """The customer loads the page five times a second meanwhile."""
    answers: list[object] = []
    done = threading.Event()

    def load() -> None:
        while not answers or not done.wait(0.2):
            try:
                answers.append(gets(CUSTOMER, shop))
            except OSError as error:
                answers.append(error)

    customer = threading.Thread(target=load)
    customer.start()
    try:
        yield
    finally:
        done.set()
        customer.join()
    assert set(answers) == {200}, set(answers)


def it_observes(alpha: Machine, shop: Machine, line: str) -> None:
    ours, theirs = pty.openpty()
    os.write(ours, f"{line}\nw\n".encode())
    asked = shop.run("credimus setup host", theirs)
    os.close(ours)
    os.close(theirs)
    assert asked.returncode == 0 and "serves web or mail on port 80" in asked.stdout, asked
    assert "[w]atch" in asked.stderr and "only observes" in asked.stdout, asked
    alpha.ban(CUSTOMER, BANNED)
    Cluster.wait_until(lambda: "would block 2 entries" in shop.must("credimus status"), "the bans arrive")
    assert reaches_ssh(BANNED, shop) and gets(CUSTOMER, shop) == 200
    said = shop.must("credimus status")
    print(said)
    assert said.startswith("OK: all is well\n"), said
    assert re.search(rf"^  {CUSTOMER} .* 80 \(\d+\)$", said, re.M) and re.search(rf"^  {BANNED} .* 22 \(", said, re.M)
    assert re.search(r"would have dropped \d+ packets from it", shop.must(f"credimus why {CUSTOMER}"))
    assert " ct " not in shop.must("nft list table inet credimus_threats")


def its_choices_hold(alpha: Machine, shop: Machine, settings: str) -> None:
    assert shop.must(f"cat {SETTINGS}") == settings
    Cluster.wait_until(lambda: not reaches_ssh(BANNED, shop), "SSH is guarded")
    assert not reaches_ssh(CUSTOMER, shop) and reaches_ssh(OPERATOR, shop) and gets(CUSTOMER, shop) == 200
    shop.await_jail("sshd")
    for jail, reports in (("sshd", True), ("nginx-limit-req", False), ("nginx-botsearch", False)):
        assert ("credimus" in shop.must(f"fail2ban-client get {jail} actions")) == reports, jail
    assert shop.must("credimus status --check") == "OK: all is well\n"
    assert HASTY not in alpha.dropped()


def it_enforces(alpha: Machine, shop: Machine) -> str:
    shop.must(f"sed -i '/^.nginx-botsearch.$/,+2d' {JAILS}; sed -i 's/^OPTIONS=/&--max-age 2h /' {SETTINGS}")
    said = shop.must("credimus setup host --enforce --ports 22 --skip-jails nginx-limit-req")
    assert "drops listed addresses only on port 22\n" in said and "serves web" not in said, said

    def is_limited() -> bool:
        with contextlib.suppress(OSError):
            gets(HASTY, shop, "/search")
        return HASTY in shop.must("fail2ban-client get nginx-limit-req banip")

    Cluster.wait_until(is_limited, "the rate limit bans")
    settings = shop.must(f"cat {SETTINGS}")
    assert "--max-age 2h" in settings
    its_choices_hold(alpha, shop, settings)
    said = shop.must(f"credimus why {CUSTOMER}")
    print(said)
    assert "drops it only on port 22." in said and " 22 (" in said and " 80 (" not in said, said
    return settings


def fail2ban_has_its_say(alpha: Machine, shop: Machine) -> None:
    """A long ban stays long, and a change of ignoreip counts on all hosts."""
    shop.ban(OFFICE, jail="recidive")
    Cluster.wait_until(lambda: "(in 7 days)" in alpha.must(f"credimus why {OFFICE}"), "a week in recidive")
    shop.write("/etc/fail2ban/jail.local", JAIL.replace("[sshd]", f"ignoreip = {OFFICE}\n[sshd]"))
    shop.must("systemctl start credimus-check")
    assert OFFICE in alpha.dropped(), "fail2ban has not taken it yet"
    shop.must("fail2ban-client reload; systemctl start credimus-check")
    alpha.drops(BANNED, CUSTOMER)
    assert OFFICE not in shop.must("cat /etc/credimus/allow/setup")
    alpha.must(f"credimus allow --remove {OFFICE}")
    shop.must("systemctl start credimus-check; credimus setup host")
    alpha.must(f"credimus report {OFFICE}")
    Cluster.wait_until(lambda: not reaches_ssh(OFFICE, shop), "what was removed stays removed")


def run(machines: dict[str, Machine]) -> None:
    alpha, shop = machines.values()
    shop.write("/etc/fail2ban/jail.local", JAIL)
    shop.write("/etc/nginx/sites-available/default", SITE)
    for log in ("fail2ban.log", "nginx/error.log"):
        shop.write(f"/var/log/{log}", "")
    on_each((alpha, shop), lambda machine: machine.install("fail2ban" + " ssh nginx" * (machine is shop)))
    line = alpha.host_line("alpha.example")
    alpha.set_up_host(line)
    with shopping(shop):
        it_observes(alpha, shop, line)
        settings = it_enforces(alpha, shop)
        shop.set_up_host(line)
        its_choices_hold(alpha, shop, settings)
        fail2ban_has_its_say(alpha, shop)
    shop.reboot()
    with shopping(shop):
        its_choices_hold(alpha, shop, settings)
        shop.must("dpkg -i /srv/new.deb")
        assert re.search(r"has dropped \d+ packet", shop.must(f"credimus why {BANNED}")), "the record has stayed"
        its_choices_hold(alpha, shop, settings)
    shop.must("mv /usr/sbin/nft /srv; dpkg --purge credimus")
    assert reaches_ssh(BANNED, shop) and "credimus" not in shop.must("/srv/nft list tables")
