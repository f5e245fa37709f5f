"""scripts/lint-tidy joins a folder's files. It must find what it finds in each alone, and nothing else."""

import json
import re
import unittest

from project import ROOT, Project, skips

CLEAN = "#include <string.h>\nsize_t {0}(const char *text) {{ return strlen(text); }}\n"
# A check, and a file that fails it.
FAULTS = {
    "readability-duplicate-include": "#include <string.h>\n#include <string.h>\n",
    "clang-diagnostic-unused-const-variable": "static const int unused = 1;\n",
    "clang-diagnostic-unused-function": "static inline void unused(void) {}\n",
    "misc-no-recursion": "int again(int n) { return n ? again(n - 1) : 0; }\n",
    "misc-redundant-expression": '#include "same.h"\n',
    "bugprone-integer-division": "#ifndef QUIET\ndouble half(int n) { return 1.0 * (n / 2); }\n#endif\n",
}


class LintTidy(Project):
    def findings(self, files: dict[str, str], expect: int) -> set[str]:
        self.write(".clang-tidy", (ROOT / ".clang-tidy").read_text(encoding="utf-8"))
        self.write("src/same.h", "static inline int same(int n) { return n > 1 && n > 1; }\n")
        entries = []
        for name, text in files.items():
            self.write(f"src/{name}.c", text)
            path, build = f"../src/{name}.c", str(self.folder / "build")
            entries.append({"directory": build, "file": path, "command": f"clang -Wall -Werror -c {path}"})
        self.write("build/compile_commands.json", json.dumps(entries))
        said = self.call(str(ROOT / "scripts" / "lint-tidy"), "build", expect=expect)
        return set(re.findall(r"^src/(?:b\.c|same\.h):\d+:\d+: error: .*\[([\w-]+)", said, re.M))

    def test_a_fault_between_clean_files_is_found(self) -> None:
        files = {"a": CLEAN.format("a") + "#define QUIET\n", "b": CLEAN.format("b"), "c": CLEAN.format("c")}
        self.findings(files, expect=0)
        self.assertEqual(len(list(self.folder.glob(".cache/credimus/tidy/*"))), 1, "they are checked as one")
        for check, text in FAULTS.items():
            self.assertEqual(self.findings(files | {"b": text}, expect=1), {check})

    def test_files_that_clash_only_when_joined_are_clean(self) -> None:
        self.findings(dict.fromkeys("abc", "enum { SIZE };\nint main(void) { return SIZE; }\n"), expect=0)


skips.require(skips.missing("clang-tidy", "clang"))
unittest.main()
