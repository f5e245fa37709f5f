"""Runs docs/start/group.md and docs/operate/members.md: four strangers found a group, each on its own host, a fifth
joins, a key is lost and replaced, one leaves. Nobody writes a file but by those commands. What the page says a command
prints, it prints.

What people do between the blocks is done here: lines and files go over the chat, and they read fingerprints to each
other."""

import re
import shutil
import signal

from village import FOUNDERS, Village, all_agree, blocks_of, run_block, visit


def run_page(village: Village) -> None:
    told = 0
    founding = blocks_of("docs/start/group.md", "Found the group")
    for block, expected in founding + blocks_of("docs/operate/members.md", "Joining by hand"):
        if "member new delta" in block:  # its disk is gone
            village.stop("delta", signal.SIGKILL)
            shutil.rmtree(village.folder / "delta" / "delta")
        said = run_block(village, block, expected)
        prints = {
            re.search(r"fingerprint.*\n  ([\d ]{35})\n", text).group(1)
            for text in said.values()
            if "fingerprint" in text
        }
        assert len(prints) <= 1, prints
        if "credimus start" in block:
            all_agree(village, list(village.running))
            told += 1
        print(f"{block.splitlines()[0]}: {len(block.splitlines()) - 1} commands", flush=True)
    assert told == 3, told
    village.stop("eagle")
    all_agree(village, FOUNDERS)


visit(run_page)
