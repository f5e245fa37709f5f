"""An owner's slips around backups, each undone as docs/operate/backup.md says. The member's machine is a host too."""

from cluster import Cluster
from machines import AGREED, BANNED, DOUBTED, LATER, Machine, on_each

MACHINES = ["alpha", "mail", "late"]
BACK_UP, RESTORE = "systemctl start credimus-backup@alpha", "credimus setup restore /srv/alpha.tar"
PUT_ASIDE = "credimus setup undo member --member alpha --force"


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
    line = alpha.host_line("alpha.example")
    on_each((alpha, mail), lambda host: host.set_up_host(line))
    mail.ban(BANNED)
    alpha.drops(BANNED)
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
