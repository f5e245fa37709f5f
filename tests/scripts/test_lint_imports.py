"""scripts/lint-imports notices each way in which the program could outgrow the oldest supported system."""

import unittest

from project import ROOT, Project

SYMBOLS = """libjansson.so.4 libjansson4 #MINVER#
 json_object_get@libjansson.so.4 2.14
 json_object_getn@libjansson.so.4 2.14
libzip.so.4 libzip4 #MINVER#
 zip_open@Base 1.0
 zip_new@Base 1:1.7.1-2
"""


class Imports(Project):
    def lint(self, symbol: str, asked: str = "dependency('jansson', version: '>=2.13')", expect: int = 1) -> str:
        self.write("meson.build", f"a = {asked}\nb = dependency('libzip', version: '>=1.7')\n")
        self.write("dpkg/info/some.symbols", SYMBOLS)
        self.write("bin/nm", f"#!/bin/sh\necho 'memcpy@GLIBC_2.14 U'; echo '{symbol} U'\n")
        variables = {"PATH": f"{self.folder}/bin:{self.environment['PATH']}", "DPKG_ADMINDIR": f"{self.folder}/dpkg"}
        return self.call(str(ROOT / "scripts" / "lint-imports"), "build", expect=expect, **variables)

    def test_what_the_old_system_has_passes(self) -> None:
        for symbol in "json_object_get@libjansson.so.4", "dlopen@GLIBC_2.34", "__isoc23_strtol@GLIBC_2.38":
            self.assertEqual(self.lint(symbol, expect=0), "")

    def test_newer_symbols_are_named(self) -> None:
        self.assertIn("json_object_getn, which Jansson 2.13 lacks", self.lint("json_object_getn@libjansson.so.4"))
        self.assertIn("zip_new of libzip", self.lint("zip_new"))
        self.assertIn("glibc 2.34", self.lint("arc4random_buf@GLIBC_2.36"))

    def test_newer_libraries_are_named(self) -> None:
        self.assertIn("Ubuntu 22.04 has 2.13.1", self.lint("free", "dependency('jansson', version: '>=2.14')"))
        self.assertIn("libxml-2.0 is new", self.lint("free", "dependency('libxml-2.0')"))


if __name__ == "__main__":
    unittest.main()
