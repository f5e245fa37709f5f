"""Hosts from `setup`: their settings, their records at the member, their addresses, and the verdict on their health.
tests/packaging/scenarios has the same under systemd.

usage: test_net_hosts.py PART
"""

import contextlib
import json
import re
import shlex
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

import clocks
import network
import skips
from cluster import Cluster
from owners import HOTEL, HUB, LISTED, LISTED_V6, OFFICE, OTHER, SHARED, Host, Member, world

wait = Cluster.wait_until


def settings() -> None:
    """Whatever the owner has written stays, and only what is named changes."""
    with world(1) as work:
        alpha, web = Member(work), Host(work, "web", 0)
        with contextlib.ExitStack() as serving:
            listen = "import socket, sys; door = socket.create_server(('', 443)); print(flush=True); sys.stdin.read()"
            server = serving.enter_context(
                subprocess.Popen(
                    network.inside(0, sys.executable, "-c", listen), stdin=subprocess.PIPE, stdout=subprocess.PIPE
                )
            )
            server.stdout.readline()
            assert "run this with --spare-port 443." in web.join(alpha)
            assert "serves web" not in web.run("setup host --spare-port 443")
        first = re.findall("^OPTIONS=(.*) --spare-port 443$", web.settings.read_text(), re.M)[0]
        assert "--spare untracked-replies,ssh:22" in first
        before = web.settings.read_text().split("OPTIONS=")[0]
        edited = f'# mine\n{before}HTTPS_PROXY=\nOPTIONS="{first} \\\n  --ports=25 --max-age 2h"\n'
        web.settings.write_text(edited)
        for again in ("setup host", "setup host --mend", f"setup host {alpha.line}"):
            assert "nftables.env" not in web.run(again) and web.settings.read_text() == edited
        web.run("setup host --ports 22,6000-6010 --observe --track yes")
        expected = edited.replace("=25", "=22,6000-6010").replace('2h"', '2h --observe"').replace("untracked-", "")
        assert web.settings.read_text() == expected, web.settings.read_text()
        assert "SETTINGS ARE NOT IN FORCE" in web.run("status --check", 1)
        for words, why in (
            ("--ports 22,70000", '"22,70000"'),
            ("--spare-port ssh", '"ssh"'),
            ("--observe --enforce", "either"),
        ):
            assert why in web.run(f"setup host {words}", 2) and web.settings.read_text() == expected
        web.follow()
        full = "/proc/sys/net/netfilter/nf_conntrack_"
        assert "--track no" in web.run("status --check", 1, first=f"mount --bind {full}max {full}count")

        for broken, why in (
            ("--max-agee", "unknown option --max-agee"),
            ("--spare-port 0 --max-age", "--spare-port takes"),
        ):
            web.settings.write_text(expected.replace("--max-age", broken))
            assert re.search(f"nftables.env is broken.*{why}", web.run("setup host", 1))
            assert re.search(f"nftables.env: {why}", web.run("status --check", 1))
        web.run("setup host --check-in")
        assert "web says: " in alpha.run("status --check", 1)
        web.run("setup host --spare-port none --enforce --ports all --track no")
        assert web.settings.read_text() == edited.replace(" --ports=25", "")
        # Within quotes, systemd needs no backslash. A comment has no quotes.
        folded = f"# NOTE='tis mine\n{before}OPTIONS='{first}\n  --observe\n  --ports=25'\nHTTPS_PROXY=\n"
        web.settings.write_text(folded)
        assert "would drop only on port 25;" in web.run("setup host")
        assert "drops listed addresses only on port 22\n" in web.run("setup host --enforce --ports 22")
        assert web.settings.read_text() == folded.replace(" --observe", "").replace("=25", "=22")
        web.settings.write_text(edited.replace("MEMBERS=", "MEMBER="))
        assert "MEMBERS= in" in web.run("status", 2)
        web.join(alpha)


def scan_fills_record(host: Host) -> bool:
    """The kernel misses some packets of a burst, so one scan may not be enough."""
    with socket.socket(type=socket.SOCK_DGRAM) as scanner:
        scanner.bind((LISTED, 0))
        for port in range(1, 40000):
            scanner.sendto(b"?", (network.address(host.number), port))
    return "record is full" in host.run("status")


def visitors() -> None:
    """The kernel's record says who has come, and decides nothing."""
    with world(1) as work:
        alpha, web = Member(work), Host(work, "web", 0)
        web.join(alpha, "--observe")
        alpha.run(f"report {LISTED} {LISTED_V6} {OFFICE}")
        web.says("would block 3 entries", "status")
        assert not any(web.drops(source, port) for source in (LISTED, LISTED_V6, OTHER) for port in (22, 443, 443))
        seen = json.loads(web.run("status --json"))["this_host"]["kernel"]["visitors"]
        ports = [{"port": "443", "packets": 2}, {"port": "22", "packets": 1}]
        assert {each["address"]: (each["packets"], each["ports"]) for each in seen} == {
            LISTED: (3, ports),
            "2001:db8:5::/64": (3, ports),
        }, seen
        web.follow()
        assert "would have dropped 3 packets from it, and has let all pass" in web.run(f"why {LISTED_V6}")
        web.run("setup host --check-in")
        is_current = re.compile(r"^web .* ok, only observes$", re.M).search
        Cluster.wait_until(lambda: is_current(alpha.run("status")), "the follower has said how far it is")

        web.run("setup host --enforce --ports 22,6000-6010")
        web.follow()
        assert "no record of a packet from it that it has dropped" in web.run(f"why {LISTED}")
        for source in (LISTED, LISTED_V6):
            assert [web.drops(source, port) for port in (22, 23, 443, 5999, 6000, 6010, 6011)] == [1, 0, 0, 0, 1, 1, 0]
        assert re.search(r"has dropped \d packets from it:\n.*\n.* 22 \(", web.run(f"why {LISTED}"))

        # Only the first fragment names the port.
        for source, family, address in (
            (LISTED, socket.AF_INET, network.address(0)),
            (LISTED_V6, socket.AF_INET6, "fd77::1"),
        ):
            for port, outcome in ((5000, ConnectionRefusedError), (6000, TimeoutError)):
                with socket.socket(family, socket.SOCK_DGRAM) as caller, contextlib.suppress(outcome):
                    caller.settimeout(1)
                    caller.bind((source, 0))
                    caller.connect((address, port))
                    caller.send(bytes(4000))
                    caller.recv(1)

        web.run("setup host --ports all")
        web.follow()
        Cluster.wait_until(lambda: scan_fills_record(web), "a scan fills the kernel's record")
        assert web.drops(OFFICE) and web.drops(LISTED, 61000) and not web.drops(OTHER)
        said = web.run(f"why {OFFICE}")
        assert re.search(r"has dropped \d packets? from it", said), said
        web.stop()
        assert web.run("status --check", 2).startswith("CRITICAL: the follower has stopped\n")
        network.call(*network.inside(0, "nft", "flush", "table", "inet", "credimus_threats"))
        assert "this host blocks nothing: " in web.run("status") and "drops nothing" in web.run(f"why {LISTED}")


def records() -> None:
    """Namesakes and clones become hosts of their own, and one step retires a host."""
    with world(3) as work:
        alpha = Member(work)
        assert "credimus-host:" not in alpha.run("setup member --keep-line")
        assert re.match("[0-9a-f]{64}\n", alpha.run(alpha.sign_in))
        shop, blog, clone = Host(work, "www.shop.example", 0), Host(work, "www.blog.example", 1), Host(work, "www", 2)
        shop.join(alpha, "--replace")
        assert "is alive on another machine" in blog.run("setup host --name www --replace", 1, alpha.line)
        blog.join(alpha, "--replace")
        shutil.copytree(shop.root / "etc", clone.root / "etc", dirs_exist_ok=True)
        clone.settings.write_text(shop.settings.read_text().replace(str(shop.root), str(clone.root)))
        clone.write("etc/machine-id", "c" * 32)
        for machine in (shop, clone):
            machine.run("setup host --check-in")
        assert "shares its token" not in alpha.run("status --check", None)
        shop.run("setup host --check-in")
        assert "www shares its token with another machine" in alpha.run("status --check", 1)
        shutil.copy(shop.root / "etc/machine-id", clone.root / "etc")
        assert "takes a line" in clone.run("setup host --name other", 1)
        assert "becomes a host of its own" in clone.join(alpha)
        # Behind the same NAT as the first.
        Host(work, "www", 0).run("setup host --replace", text=alpha.line)
        Host(work, "1st-Of-Very-Many-Servers-With-Long-Names", 0).run("setup host", text=alpha.line)
        assert set(alpha.hosts()) == {
            "www",
            "www.blog.example",
            "www-2",
            "www-3",
            "host-1st-of-very-many-servers-wi",
        }, alpha.hosts()
        blog.run(f"report {LISTED} --spool {blog.root}/spool")
        for host in (shop, blog, clone):
            wait(lambda host=host: host.drops(LISTED), "the ban")
        said = alpha.run("status")
        assert len(re.findall(r"^www\.blog\.example ", said, re.M)) == 1 and "FOLLOWER" not in said, said
        assert not re.search(
            "partner|liar|places|own list", said.split("the only member")[0].replace("partners 0", "")
        ), said

        # A host that has stopped blocking still lives, and reports.
        blog.stop()
        alpha.stop()
        alpha.come_up()
        blog.run("setup host --check-in")
        heir = Host(work, "heir", 2)
        assert "is alive on another" in heir.run("setup host --name www.blog.example --replace", 1, alpha.line)

        alpha.run("source remove www.blog.example")
        assert "www.blog" not in alpha.run("status --json") and "give its line" in blog.run("status --check", 2)
        wait(lambda: not shop.drops(LISTED), "its ban is gone")
        for line in (
            f"backup {work}/all.tar --all",
            "export --format list",
            "token revoke browser",
            "config check",
            "show",
            "topic list",
        ):
            alpha.run(line)
        assert "nowhere" in alpha.run("tls new nowhere", 1) and "only a host" in shop.run("token add more", 2)


def addresses() -> None:
    """Those of a set-up and of a dead host end, with notice. Those of a host that calls don't."""
    preload = clocks.library() or skips.skip("libfaketime is missing")
    with world(2) as work:
        clock = str(work / "clock")
        clocks.set_clock(clock, 0)
        SHARED.update(clocks.faked(preload, clock))
        SHARED.update(FAKETIME_DONT_FAKE_MONOTONIC="0", DONT_FAKE_MONOTONIC="0")  # a mere jump would end nothing
        alpha, web, dead = Member(work), Host(work, "web", 0), Host(work, "dead", 1)
        web.client = HOTEL
        for host, ignored in ((web, OTHER), (dead, OFFICE)):
            host.write("etc/fail2ban/jail.local", f"[DEFAULT]\nignoreip = {ignored}\n")
        assert f"{HOTEL}, from which you run this, is allowed for 30 days" in web.run("setup host", text=alpha.line)
        dead.run("setup host", text=alpha.line)
        assert "198.51.100." not in (web.root / "etc/credimus/allow/setup").read_text()

        def allowed_on(day: int) -> set[str]:
            clocks.set_clock(clock, day * clocks.DAY)
            web.run("setup host --check-in")
            wait(
                lambda: re.search(
                    rf"^{OTHER} .*seen at {time.strftime('%F', time.gmtime(time.time() + day * clocks.DAY - 30))}",
                    alpha.run("allow --list"),
                    re.M,
                ),
                "a stamp",
            )
            return set(re.findall(r"^198\.\S+", alpha.run("allow --list"), re.M))

        assert allowed_on(22) == {HOTEL, OTHER, OFFICE} and "RUNS OUT" not in alpha.run("status --check", None)
        assert allowed_on(24) == {HOTEL, OTHER, OFFICE}
        alpha.says(f"{HOTEL} is allowed only until .* from which you set up web")
        alpha.run(f"allow --remove {HOTEL}")
        alpha.says(f"{OFFICE} is allowed only until .* nothing is heard .* dead")
        assert allowed_on(31) == {OTHER}

        web.write("etc/fail2ban/jail.local", "[DEFAULT]\nignoreip = 11.0.0.0/24 11.0.1.0/24 11.0.2.0/24\n")
        assert "spared by this host only: 11.0.2.0/24, since the member says: without a line" in web.run("setup host")
        assert "spared by this host only" not in web.run("setup host", text=alpha.line)
        assert OTHER not in alpha.run("allow --list")
        assert any("too often" in web.run("setup host") for _ in range(22))


def notifier() -> None:
    """It is told of each lasting change once, as text, and again until that has worked."""
    with world(1) as work:
        alpha, web = Member(work), Host(work, "web", 0)
        web.join(alpha)
        told = work / "told"

        def turns(count: int, script: str = f"cat >>{told}", expect: int = 0) -> str:
            told.write_text("")
            web.write("notify", f"#!/bin/sh\n{script}\n").chmod(0o755)
            for _ in range(count):
                web.run(f"status --notify {web.root}/notify", expect)
            return told.read_text()

        def end_outage() -> None:
            """The follower notes its trouble a moment late. Until then, an OK may be the one from before."""
            noted = web.root / "var/lib/credimus-follow/nftables/state/following"
            wait(lambda: b"trouble own:" in noted.read_bytes(), "the follower has noted the outage")
            alpha.come_up()
            web.says("^OK")

        assert turns(4) == ""
        blind = alpha.write("blind", alpha.run("token add blind --role list").splitlines()[0])
        blind.chmod(0o600)
        said = alpha.run(f"status https://{HUB}:8100 --check --token {blind} --ca {alpha.directory}/tls-ca.crt", 3)
        assert said.startswith("UNKNOWN: this token can't see") and "--role read" in said, said
        alpha.stop()
        assert turns(2) == ""
        end_outage()
        assert turns(1) == ""
        alpha.stop()
        assert turns(2) == "" and turns(4).count("CRITICAL: the member does not answer\n") == 1
        end_outage()
        assert turns(2) == "" and turns(2, "echo no route >&2; exit 3", 1) == ""
        assert "notify has failed: no route" in web.run("status --check", 1)
        turns(1, "sleep 100 & sleep 100", 1)
        assert "did not end within 30 seconds" in web.run("status --check", 1)
        wait(
            lambda: subprocess.run(["pgrep", "-r", "S", "-x", "sleep"], capture_output=True, check=False).returncode,
            "all of it ends",
        )
        assert turns(4) == "OK: all is well\n" == web.run("status --check")

        name = "$(touch harm) `id` \x1b[2J%s"
        web.write("etc/fail2ban/jail.conf", f"[DEFAULT]\naction = nftables\n[{name}]\nenabled = true\n")
        assert "do not report: $(touch harm) `id` ?[2J%s\n" in turns(3) and not Path("harm").exists()
        assert 'no jail "sshd"' in web.run("setup host --skip-jails sshd", 2)
        web.run(f"setup host --skip-jails {shlex.quote(name)}")
        assert turns(3) == "OK: all is well\n"

        settings = web.root / "etc/credimus/lists/nftables.env"
        good = settings.read_text()
        settings.write_text(good.replace("MEMBERS=https://", "MEMBERS="))
        assert "MEMBERS=" in web.run("status --check", 3) and turns(4).count("does not begin with a URL") == 1
        settings.write_text(good)
        assert turns(3) == "OK: all is well\n"

        # A member that has just started can't know yet that a host is mended.
        web.stop()
        web.run("setup host --check-in")
        notify = f"status --notify {web.root}/notify"
        assert "web says: " in "".join(alpha.run(notify) for _ in range(3))
        alpha.stop()
        alpha.come_up()
        assert "".join(alpha.run(notify) for _ in range(4)) == ""
        web.follow()
        wait(lambda: alpha.hosts()["web"]["state"] == "ok", "the member has heard from the follower")
        assert (said := "".join(alpha.run(notify) for _ in range(4))) == "OK: all is well\n", said

        second = Path(alpha.directory).with_name("beta")
        second.mkdir()
        for file in ("config.json", "genesis.json"):
            shutil.copy(f"{alpha.directory}/{file}", second)
        said = "".join(alpha.run(notify) for _ in range(4))
        assert said.count("WARNING: no member is checked\n") == 1 and "CREDIMUS_MEMBER" in said, said


{each.__name__: each for each in (settings, visitors, records, addresses, notifier)}[sys.argv[1]]()
