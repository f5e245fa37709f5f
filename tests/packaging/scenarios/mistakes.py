"""An owner's slips from set-up to purge, each undone as the manual says. The member's machine is a host too."""

from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, LATER, Machine, on_each

MACHINES = ["alpha", "mail", "late"]
BACK_UP, RESTORE = "systemctl start credimus-backup@alpha", "credimus setup restore /srv/alpha.tar"
PUT_ASIDE = "credimus setup undo member --member alpha --force"
TIMER = """MEMBERS=https://alpha.example:8100,/etc/credimus/host/token
CREDIMUS_CA_FILE=/etc/credimus/host/member.crt
GENESIS=/srv/trust.json
FORMAT=nft
LOAD='nft -f "$LIST"'
"""


def the_address_is_mistyped(alpha: Machine) -> str:
    """Returns the line for hosts."""
    assert "Public lists" not in alpha.must("echo n | script -qc 'credimus setup member https://alpha' /dev/null")
    assert "finds no address for alpah.example" in alpha.must("credimus setup member alpah.example")
    said = alpha.must("credimus setup undo member; credimus setup member alpha.example")
    assert "warning" not in said and BACK_UP in said, said
    return said.splitlines()[-1]


def fail2ban_is_left_stopped(host: Machine) -> None:
    assert "fail2ban is stopped" in host.must("systemctl stop fail2ban; credimus status")
    host.must("systemctl start fail2ban")
    host.await_jail()
    assert "fail2ban is stopped" not in host.must("credimus status")


def unbans_wait_for_the_member(alpha: Machine, mail: Machine) -> None:
    mail.ban(LATER, AGREED)
    alpha.drops(BANNED, LATER, AGREED)
    alpha.must("systemctl stop credimus@alpha")
    for host, source in ((alpha, LATER), (mail, AGREED)):
        assert "how to free it on this host" in host.run(f"credimus unban {source}").stderr
    alpha.must("systemctl start credimus@alpha")
    on_each((alpha, mail), lambda host: host.must("systemctl start credimus-report"))
    mail.drops(BANNED)


def a_timer_is_forgotten_at_the_purge(alpha: Machine) -> None:
    alpha.must(f"credimus roster save {alpha.directory} --with-genesis -o /srv/trust.json")
    alpha.write("/etc/credimus/lists/firewall.env", TIMER)
    alpha.must("systemctl start credimus-list@firewall; systemctl start credimus-list@firewall")
    said = alpha.must("apt-get -qq -y purge credimus")
    left = alpha.must("find /etc /var /usr -name '*credimus*' -prune").split()
    assert len(left) == 3 and all(f" {path} are kept" in said for path in left), (left, said)
    assert BANNED in alpha.must("nft list table inet credimus")
    alpha.drops()


def a_backup_fails(alpha: Machine) -> bytes:
    alpha.must("touch /var/backups/credimus")
    assert alpha.run(BACK_UP).returncode != 0 and "THE BACKUP HAS FAILED" in alpha.run("credimus status").stdout
    alpha.must(f"rm /var/backups/credimus; {BACK_UP}")
    assert "BACKUP" not in alpha.must("credimus status")
    return (alpha.root / "var/backups/credimus/alpha.tar").read_bytes()


def a_new_member_is_made_in_haste(alpha: Machine, mail: Machine, saved: bytes) -> None:
    alpha.delete()
    alpha.install(services="fail2ban")
    alpha.set_up_host(alpha.host_line("alpha.example"))
    mail.ban(LATER)
    Cluster.wait_until(lambda: mail.must("find /var/spool/credimus -type f -size +0"), "a spool")
    (alpha.root / "srv/alpha.tar").write_bytes(saved)
    assert PUT_ASIDE in alpha.run(RESTORE).stderr
    alpha.must(f"{PUT_ASIDE}; {RESTORE}")
    mail.must("systemctl start credimus-report")
    mail.drops(BANNED, LATER)
    alpha.must("credimus setup undo host")
    alpha.set_up_host(alpha.host_line(), "--replace")
    alpha.drops(BANNED, LATER)


def the_wrong_file_is_restored(alpha: Machine, mail: Machine) -> None:
    alpha.must(f"{BACK_UP}; {PUT_ASIDE}; {RESTORE}")
    mail.drops(BANNED)
    alpha.must(f"{PUT_ASIDE}; credimus setup restore /var/backups/credimus/alpha.tar")


def run(machines: dict[str, Machine]) -> None:
    alpha, mail, late = machines.values()
    on_each(machines.values(), lambda machine: machine.install(services="fail2ban"))
    line = the_address_is_mistyped(alpha)
    on_each((alpha, mail), lambda host: host.set_up_host(line))
    mail.ban(BANNED)
    alpha.drops(BANNED)
    fail2ban_is_left_stopped(alpha)
    unbans_wait_for_the_member(alpha, mail)
    saved = a_backup_fails(alpha)
    late.set_up_host(line)
    a_new_member_is_made_in_haste(alpha, mail, saved)
    late.drops(BANNED)
    late.set_up_host(alpha.host_line(), "--replace")
    late.ban(AGREED)
    on_each(machines.values(), lambda host: host.drops(BANNED, LATER, AGREED))
    the_wrong_file_is_restored(alpha, mail)
    mail.ban(DOUBTED)
    on_each(machines.values(), lambda host: host.drops(BANNED, LATER, AGREED, DOUBTED))
    Cluster.wait_until(lambda: '"cause"' not in alpha.must("credimus status --json"), "the member is well", 90)
    a_timer_is_forgotten_at_the_purge(alpha)
