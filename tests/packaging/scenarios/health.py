"""Each fault runs the manual's recipes once, and once more when it is mended. A healthy week runs them never."""

import contextlib
import http.server
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

from cluster import Cluster
from machines import BANNED, HUB, Machine, on_each
from publisher import TOP

MACHINES = ["alpha", "web", "beta"]
FOLLOWER, PORT = "credimus-follow@nftables", 8099
MAIL, WEBHOOK = re.findall(r"^```sh\n(.*?)^```", (TOP / "docs/operate/health.md").read_text(), re.M | re.S)
# libfaketime shares a semaphore, which the services' sandboxes keep from their children.
LIBRARY = "/usr/lib/moved-clock.so"
MOVED_CLOCK = f"LD_PRELOAD={LIBRARY} FAKETIME_DAYS={{}}"
MOVER = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *now) {
    const char *days = getenv("FAKETIME_DAYS");
    int code = syscall(SYS_clock_gettime, clock, now);
    if (code == 0 && days && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        now->tv_sec += atol(days) * 86400;
    return code;
}
time_t time(time_t *copy) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return copy ? *copy = now.tv_sec : now.tv_sec;
}
"""


class Owner:
    """It gets mail from the member's machine, and the host calls its webhook."""

    def __init__(self, alpha: Machine, web: Machine) -> None:
        self.alpha, self.web = alpha, web
        self.posts: list[str] = []
        self.known = (0, 0)

    @contextlib.contextmanager
    def listening(self) -> Iterator[None]:
        posts = self.posts

        class Hook(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                posts.append(self.rfile.read(int(self.headers["Content-Length"])).decode().splitlines()[0])
                self.send_response(204)
                self.end_headers()

        with http.server.HTTPServer((HUB, PORT), Hook) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield
            finally:
                server.shutdown()

    def news(self) -> tuple[list[str], list[str]]:
        mails = re.findall(r"^Subject: alpha: (.*)", self.alpha.run("cat /var/mail/*").stdout, re.M)
        return mails[self.known[0] :], self.posts[self.known[1] :]

    def hears(self, mail: str | None, post: str | None) -> None:
        expected = ([mail] if mail else [], [post] if post else [])
        with contextlib.suppress(AssertionError):
            Cluster.wait_until(lambda: self.news() == expected, "the messages", 20)
        assert self.news() == expected, self.news()
        self.known = (self.known[0] + len(expected[0]), self.known[1] + len(expected[1]))

    def waits(self) -> None:
        """Five turns of the timers, without the minutes between them."""
        for _ in range(5):
            for machine in (self.web, self.alpha):
                machine.must("systemctl reset-failed credimus-check || true; systemctl start credimus-check")


def sets_up_unattended(alpha: Machine, web: Machine) -> str:
    """The manual's recipe can be repeated, and keeps its line valid."""
    section = (TOP / "docs/use/hosts.md").read_text().split("### Unattended set-up")[1].split("\n#")[0]
    on_member, on_host = re.findall(r"(?:^    .*\n)+", section, re.M)
    lines = set()
    for _ in range(2):
        lines.add(alpha.must(f"cd /srv\n{on_member}cat host.line").splitlines()[-1])
        web.write("/srv/host.line", "\n".join(lines) + "\n")
        assert "a test ban went through" in web.must(f"cd /srv\n{on_host}")
    (line,) = lines
    return line


def verdict_is(machine: Machine, words: str) -> None:
    Cluster.wait_until(lambda: machine.run("credimus status --check").stdout.startswith(words), words, 120)


def advice_mends(alpha: Machine, web: Machine) -> None:
    """Each is typed as `status` prints it."""
    backup = "systemctl start credimus-backup@alpha"
    for machine, fault, advice in (
        (web, "fail2ban-client stop door", "Then: (.*)"),
        (web, "fail2ban-client set door delaction credimus-setup", "-> (.*)"),
        (web, "systemctl stop fail2ban", "Then: (.*)"),
        (web, f"systemctl stop {FOLLOWER}", "Then: (.*)"),
        (web, f"systemctl disable {FOLLOWER}", "-> (.*)"),
        (alpha, "systemctl disable credimus@alpha", "-> (.*)"),
        (alpha, f"credimus token add x --role read; {backup}; credimus token revoke x", r"(systemctl \S+ \S+)\."),
        (alpha, "systemctl disable credimus-check.timer", "-> (.*)"),
    ):
        machine.must(fault)
        Cluster.wait_until(lambda m=machine: m.run("credimus status --check").returncode, fault, 120)
        machine.must(re.findall(advice, machine.run("credimus status --check").stdout)[0])
        verdict_is(machine, "OK")
    alpha.must("systemctl stop credimus-check.timer")
    for machine, line in ((alpha, "status"), (alpha, "setup member"), (web, "status"), (web, "setup host --for auto")):
        said = machine.must(f"script -qec 'credimus {line}' /dev/null")
        print(said)
        assert said.count("\n") <= 15
    alpha.must(backup)  # that set-up has revoked the lasting line


def the_timer_tells_in_time(owner: Owner) -> None:
    for verb, mail, post in (
        ("stop", "WARNING: a host is in trouble", "CRITICAL: the follower has stopped"),
        ("start", "OK: all is well", "OK: all is well"),
    ):
        began = time.monotonic()
        owner.web.must(f"systemctl {verb} {FOLLOWER}")
        while not all(owner.news()):
            assert time.monotonic() - began < 600, owner.news()
            time.sleep(2)
        print(f"deploy: both have told {time.monotonic() - began:.0f} s after the follower's {verb}")
        owner.hears(mail, post)


def each_fault_is_told_once(owner: Owner, beta: Machine) -> None:
    alpha, web = owner.alpha, owner.web

    def fault(breaks: Callable[[], object], mail: str, post: str | None, mends: Callable[[], object]) -> None:
        breaks()
        verdict_is(*((web, post) if post else (alpha, mail)))
        owner.waits()
        owner.hears(mail, post)
        mends()
        verdict_is(web, "OK")
        web.must("credimus setup host --check-in")
        verdict_is(alpha, "OK")
        owner.waits()
        owner.hears("OK: all is well", post and "OK: all is well")

    def does(machine: Machine, script: str) -> Callable[[], object]:
        return lambda: machine.must(script)

    in_trouble, away = "WARNING: a host is in trouble", "CRITICAL: the member does not answer"
    stopped = "WARNING: fail2ban has stopped"
    fault(does(web, "systemctl stop fail2ban"), in_trouble, stopped, does(web, "systemctl start fail2ban"))
    fault(does(alpha, "systemctl stop credimus@alpha"), away, away, does(alpha, "systemctl start credimus@alpha"))
    backups, backup = "/var/backups/credimus", "systemctl start credimus-backup@alpha"
    breaks = does(alpha, f"mkdir -p {backups}; mount -t tmpfs -o size=4k full {backups}; ! {backup}")
    fault(breaks, "WARNING: the backup has failed", None, does(alpha, f"umount {backups}; {backup}"))
    alpha.admit(beta)
    alpha.must(backup)
    breaks = does(beta, "systemctl stop credimus@beta")
    fault(breaks, "CRITICAL: too few members", None, does(beta, "systemctl start credimus@beta"))


def a_healthy_week_is_quiet(owner: Owner, beta: Machine) -> None:
    """Nobody attacks, so no host has anything to report."""
    alpha, web = owner.alpha, owner.web
    for machine in (alpha, web, beta):
        compiler = ["cc", "-shared", "-fPIC", "-xc", "-", "-o", f"{machine.root}{LIBRARY}"]
        subprocess.run(compiler, input=MOVER, text=True, check=True)
    for day in range(1, 8):
        moved = MOVED_CLOCK.format(day)
        for machine in (alpha, web, beta):
            for units in ("credimus@", "credimus-"):
                machine.must(f"mkdir -p /etc/systemd/system/{units}.service.d")
                machine.write(f"/etc/systemd/system/{units}.service.d/clock.conf", f"[Service]\nEnvironment={moved}\n")
            machine.must(
                f"systemctl daemon-reload; systemctl reset-failed; systemctl try-restart 'credimus@*' {FOLLOWER}"
            )
        # The clocks have jumped, which takes the services a moment. A real day has none of that.
        for member in (alpha, beta):
            member.must(f"{moved} credimus status --trust-clock")
        for machine in (web, alpha):
            check = f"{moved} credimus status --check"
            Cluster.wait_until(lambda m=machine, c=check: m.run(c).returncode == 0, "the new day", 120)
        alpha.must("systemctl start credimus-backup@alpha")
        owner.waits()
    owner.hears(None, None)
    assert re.search(r"^web .* ok$", alpha.must(f"{moved} credimus status"), re.M)


def run(machines: dict[str, Machine]) -> None:
    alpha, web, beta = machines.values()
    owner = Owner(alpha, web)
    on_each(machines.values(), lambda machine: machine.install("fail2ban" * (machine is not beta)))
    line = sets_up_unattended(alpha, web)
    for machine, recipe in ((alpha, MAIL), (web, WEBHOOK.replace("https://ntfy.example", f"http://{HUB}:{PORT}"))):
        machine.set_up_host(line)
        machine.write("/etc/credimus/notify", recipe)
        machine.must("chmod +x /etc/credimus/notify")
    web.ban(BANNED)
    on_each((alpha, web), lambda machine: verdict_is(machine, "OK"))
    with owner.listening():
        the_timer_tells_in_time(owner)
        on_each((alpha, web), lambda machine: machine.must("systemctl stop credimus-check.timer"))
        advice_mends(alpha, web)
        each_fault_is_told_once(owner, beta)
        a_healthy_week_is_quiet(owner, beta)
