"""scripts/lint-c on small trees: each refusal beside the nearest thing that passes."""
import subprocess
import tempfile
from pathlib import Path

LINT = Path(__file__).resolve().parents[2] / "scripts" / "lint-c"
FIRST = """struct box { int size; };
static int box_size(const struct box *box) { return box->size; }
static int box_fill(int size,
                    struct box *ret_box) {
    return ret_box->size = size;
}
int main(void) { return 0; }
"""
# A second file, and what is said of it.
CASES = {
    "static void box_fill(void) {}": "b.c:1: 'box_fill' is also defined at a.c:3",
    "int box_fill(void);\n/*\nint box_size(void) {} */\nint main(void) {}": "",
    "\nenum box { BOX };": "b.c:2: 'box' is also defined at a.c:1",
    "struct box other = {0};": "",
    "    CHECK(box_fill(1, &box) == 1);": "b.c:1: 'box_fill' in a CHECK",
    "    CHECK(fclose(file) == 0);": "b.c:1: 'fclose' in a CHECK",
    "    CHECK(ports->box_size(&box));": "b.c:1: '->box_size' in a CHECK",
    "    CHECK(a &&\n          count++ < 2);": "b.c:1: '++' in a CHECK",
    "    CHECK(count = 2);": "b.c:1: '=' in a CHECK",
    '    CHECK(box_size(&(struct box){.size = 1}) <= strlen("a = b(c)"));\n    MUST(fclose(file));': "",
}

with tempfile.TemporaryDirectory() as tree:
    subprocess.run(["git", "init", "-q", tree], check=True)
    Path(tree, "a.c").write_text(FIRST)
    for second, expected in CASES.items():
        Path(tree, "b.c").write_text(second)
        result = subprocess.run([LINT], cwd=tree, capture_output=True, text=True, check=False)
        assert result.returncode == bool(expected) and result.stdout.startswith(expected), (second, result)
