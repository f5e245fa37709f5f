"""scripts/install-deps with a stand-in for apt, which hands out a real package: it is unpacked, never installed."""

import unittest

from project import Project, skips

PROGRAMS = ("promtool", "nginx", "caddy", "haproxy", "mosquitto", "mosquitto_pub", "mosquitto_sub", "named", "unbound")
CONTROL = "Package: servers\nVersion: 1\nArchitecture: all\nMaintainer: A <a@example.org>\nDescription: all of them\n"
APT = """#!/bin/sh
echo "$*" >>"$HOME/apt.log"
[ -z "${OFFLINE:-}" ] || exit 100
for word; do case $word in Dir::Cache=*) cp "$HOME/servers.deb" "${word#*=}/archives" ;; esac; done
"""


class InstallDeps(Project):
    def setUp(self) -> None:
        super().setUp()
        self.write("stand-ins/apt-get", APT)
        self.write("stand-ins/dpkg-query", "#!/bin/sh\necho installed\n")
        self.environment["PATH"] = f"{self.folder}/stand-ins:{self.environment['PATH']}"

    def pack(self, *programs: str) -> None:
        self.write("package/DEBIAN/control", CONTROL)
        self.write("package/DEBIAN/postinst", '#!/bin/sh\ntouch "$HOME/started"\n')
        self.write("package/usr/lib/any-linux-gnu/libany.so", "")
        for number, program in enumerate(programs):
            script = f'#!/bin/sh\necho {program} "$#" "$LD_LIBRARY_PATH"\n'
            self.write(f"package/usr/{'sbin' if number % 2 else 'bin'}/{program}", script)
        self.call("dpkg-deb", "--nocheck", "--build", "package", "servers.deb")

    def test_servers_are_unpacked_once_and_run_with_their_libraries(self) -> None:
        self.pack(*PROGRAMS, "rbldnsd")
        self.assertIn("could not download", self.call("scripts/install-deps", "servers", "a b", expect=1, OFFLINE="y"))
        self.call("scripts/install-deps", "servers", "a b")
        for program in PROGRAMS:
            said = self.call(f"a b/bin/{program}", "one word", "two")
            self.assertRegex(said, f"^{program} 2 /.*:/.*/a b/tree/usr/lib/any-linux-gnu$")
        installs = [line for line in self.read("apt.log").splitlines() if " install " in line]
        self.assertEqual(["--download-only" in line for line in installs], [True])
        self.assertFalse((self.folder / "started").exists())
        self.assertEqual(self.call("scripts/install-deps", "servers", "a b", OFFLINE="y"), "")

    def test_a_program_that_no_package_holds_is_an_error(self) -> None:
        self.pack(*PROGRAMS)
        self.assertIn("hold no rbldnsd", self.call("scripts/install-deps", "servers", "into", expect=1))

    def test_a_clang_that_dpkg_merely_knows_of_gets_its_runtime(self) -> None:
        self.write("stand-ins/dpkg-query", "#!/bin/sh\ncase $2 in *Status*) echo not-installed ;; *) echo ;; esac\n")
        self.write("stand-ins/apt-cache", "#!/bin/sh\necho '  Depends: clang-19'; echo '  Candidate: 1'\n")
        self.write("stand-ins/id", "#!/bin/sh\necho 0\n")
        self.call("scripts/install-deps", "tools")
        self.assertIn(" clang libclang-rt-19-dev ", self.read("apt.log"))

    def test_without_a_folder_nothing_is_fetched(self) -> None:
        self.assertIn("usage:", self.call("scripts/install-deps", "servers", expect=2))
        self.assertFalse((self.folder / "apt.log").exists())


skips.require(skips.missing("dpkg", "dpkg-deb"))
unittest.main()
