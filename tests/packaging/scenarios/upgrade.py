"""From the last release's package to this one, with old and new machines side by side; then a removal."""

from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, HUB, JAIL, LATER, PACKAGE, RELEASED, Machine, on_each
from publisher import publishing

MACHINES = ["alpha", "phone", "mail", "old"]
SETTINGS = "/etc/credimus/lists/nftables.env"
MESSAGES = "/srv/messages"
TURN = "systemctl reset-failed credimus-check || true; systemctl start credimus-check"


def a_group_goes_on(old: Machine) -> None:
    """Four members of the last release, as its manual ran them, are restarted by the upgrade."""
    names = [f"m{i}" for i in range(4)]
    old.must("setpriv --reuid credimus --regid credimus --clear-groups credimus testnet new /var/lib/credimus")
    old.must("systemctl enable --now" + "".join(f" credimus@{name}" for name in names))

    def report(source: str) -> None:
        for name in names[:3]:
            old.must(f"echo {source} >/srv/list.txt")
            old.must(f"credimus import /var/lib/credimus/{name} /srv/list.txt --source daily --ack final")

    report(BANNED)
    old.upgrade()
    for name in names:
        old.must(f"for verb in is-active is-enabled; do systemctl $verb credimus@{name}; done")
    report(AGREED)
    assert old.must(f"credimus lookup /var/lib/credimus/m0 {BANNED} {AGREED}").split().count("listed") == 2
    print("deploy: a group of the last release goes on after the upgrade")


def hosts_keep_their_terms(alpha: Machine, phone: Machine, mail: Machine) -> None:
    line = alpha.host_line("alpha.example")
    phone.await_jail("asterisk")
    phone.set_up_host(line)
    alpha.set_up_host(line)
    phone.must(f"sed -i '/^OPTIONS/s/$/ --spare-port 5060/' {SETTINGS}; systemctl restart credimus-follow@nftables")
    for host in (alpha, phone):
        host.write("/etc/credimus/notify", f"#!/bin/sh\ncat >>{MESSAGES}\n")
        host.must(f"chmod +x /etc/credimus/notify; touch {MESSAGES}; {TURN}")
    settings = {host: host.must(f"cat {SETTINGS}") for host in (alpha, phone)}
    assert "a test ban went through fail2ban" in mail.set_up_host(line)
    mail.must("credimus setup host --check-in; credimus status --check")
    mail.ban(BANNED)
    on_each((phone, mail), lambda host: host.drops(BANNED))

    alpha.upgrade()
    assert "7100" in alpha.must("nft list table inet credimus_threats")
    alpha.ban(LATER)
    on_each((alpha, phone, mail), lambda host: host.drops(BANNED, LATER))
    assert "a test ban went through fail2ban" in mail.set_up_host()

    phone.upgrade()
    phone.ban(AGREED, jail="asterisk")
    mail.drops(BANNED, LATER, AGREED)
    assert phone.must("nft list table inet f2b-table").count("dport") == 2, "for TCP and for UDP"
    phone.set_up_host()
    for host, before in settings.items():
        assert host.must(f"cat {SETTINGS}") == before
        host.must("systemctl is-active credimus-check.timer; systemctl start credimus-check; credimus status --check")
    phone.must(f"credimus unban {BANNED} {LATER} {AGREED}")
    on_each((alpha, phone, mail), Machine.drops)
    print("deploy: old and new hosts and members work together, and keep their settings")


def routine_sends_no_message(alpha: Machine, phone: Machine) -> None:
    """Nor has the upgrade. One check comes at the worst moment, and the others would follow a minute apart."""
    for host in (phone, alpha):
        for routine in (Machine.reboot, lambda machine: machine.must("systemctl restart fail2ban")):
            routine(host)
            host.must(TURN)
            for each in (phone, alpha):
                check = "credimus setup host --check-in; credimus status --check"
                Cluster.wait_until(lambda m=each, c=check: m.run(c).returncode == 0, "all is well", 100)
                assert each.must(f"for turn in 1 2 3 4; do {TURN}; done; cat {MESSAGES}") == ""
    assert "fail2ban" in alpha.must(f"systemctl stop fail2ban; for turn in 1 2 3 4; do {TURN}; done; cat {MESSAGES}")
    print("deploy: an upgrade, a reboot and a restart of fail2ban send no message")


def a_removal_is_quiet(phone: Machine, mail: Machine) -> None:
    phone.must("dpkg -r credimus; : >/var/log/fail2ban.log")
    phone.ban(DOUBTED)
    assert DOUBTED in phone.must("nft list ruleset") and "ERROR" not in phone.must("cat /var/log/fail2ban.log")
    phone.must("apt install credimus")
    phone.ban(LATER)
    on_each((phone, mail), lambda host: host.drops(LATER))
    print("deploy: a removal leaves fail2ban quiet, and the next installation goes on")


def run(machines: dict[str, Machine]) -> None:
    alpha, phone, mail, old = machines.values()
    phone.write("/etc/fail2ban/jail.local", JAIL + "[asterisk]\nenabled = true\nlogpath = /var/log/door.log\n")
    with publishing(HUB) as publisher:
        publisher.publish(RELEASED)
        on_each((alpha, phone, old), lambda machine: machine.install_from(publisher, "fail2ban" * (machine is not old)))
        publisher.publish(PACKAGE)
        mail.install_from(publisher, "fail2ban")
        a_group_goes_on(old)
        old.halt()
        hosts_keep_their_terms(alpha, phone, mail)
        routine_sends_no_message(alpha, phone)
        a_removal_is_quiet(phone, mail)
