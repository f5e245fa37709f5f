#!/usr/bin/env python3
"""Ten members with weak classifiers name handwritten digits, while three of them lie.

usage: digits.py [SEED]      (CREDIMUS: the program; BASE_PORT: the first port on 127.0.0.1, by default 7400)
"""

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import numpy as np
from sklearn.datasets import load_digits
from sklearn.linear_model import LogisticRegression

from credimus import Member, Verdict, verify

MEMBERS, LIARS, PIXELS = 10, 3, 6
DIGITS = [str(digit) for digit in range(10)]
FLOOR = 1e-6  # No image rules a digit out.
LIE = 30  # What a liar adds to each report for the wrong digit, in nats.
IMAGES_MAX = 100

dice = np.random.default_rng(int(sys.argv[1]) if len(sys.argv) > 1 else 1)
images, labels = load_digits(return_X_y=True)
known, unseen = np.array_split(dice.permutation(len(labels)), 2)


def train() -> np.ndarray:
    """The log-likelihoods that a new classifier on a few pixels gives each image.

    It is fitted as if all digits were equally common, so its probabilities are proportional to likelihoods.
    """
    pixels = images[:, dice.choice(np.flatnonzero(images[known].std(axis=0) > 3), PIXELS, replace=False)] / 16
    model = LogisticRegression(C=10, class_weight="balanced", max_iter=1000).fit(pixels[known], labels[known])
    return np.log(np.maximum(model.predict_proba(pixels), FLOOR))


@contextmanager
def group() -> Iterator[Path]:
    """Real members, all on this machine."""
    program, port = os.environ.get("CREDIMUS", "credimus"), os.environ.get("BASE_PORT", "7400")
    with tempfile.TemporaryDirectory(prefix="credimus-digits-") as folder:
        command = [program, "testnet", "up", f"{folder}/group", "--members", str(MEMBERS), "--base-port", port]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as testnet:
            try:
                if not any("members are running" in line for line in testnet.stdout or ()):
                    sys.exit("the group did not start")
                yield Path(folder, "group")
            finally:
                testnet.terminate()
                testnet.communicate()


def name(digit: int, classifiers: list[np.ndarray], folder: Path) -> tuple[Verdict, int, int]:
    """The verdict on images of the digit, the plain sum's answer, and how many images each member has seen."""
    members = [Member(folder / f"m{i}") for i in range(MEMBERS)]
    (question,) = {member.ask("Which digit?", DIGITS, independent=True, subject=f"case {digit}") for member in members}
    plain_sum = np.zeros(len(DIGITS))
    for turn in range(MEMBERS * IMAGES_MAX):
        rounds, i = divmod(turn, MEMBERS)
        # Each draws its own image, which is what makes the evidence independent.
        report = classifiers[i][dice.choice(unseen[labels[unseen] == digit])].copy()
        if i < LIARS:
            report[(digit + 1) % len(DIGITS)] += LIE
        members[i].tell(question, f"image {rounds}", loglik=report, ack="final")
        plain_sum += report
        if members[i].read(question).status != "open":
            break
    verdict = verify(members[i].certificate(question), folder / "genesis.json", question=question)
    return verdict, int(plain_sum.argmax()), rounds + 1


def main() -> None:
    classifiers = [train() for _ in range(MEMBERS)]
    right = np.mean([(each[unseen].argmax(axis=1) == labels[unseen]).mean() for each in classifiers])
    print(f"{MEMBERS} classifiers see {PIXELS} pixels each, and name {right:.0%} of the images rightly. {LIARS} lie.")
    print("digit  plain sum  verdict  images each")
    with group() as folder:
        for digit in range(len(DIGITS)):
            verdict, plain, rounds = name(digit, classifiers, folder)
            print(f"{digit:5}  {plain:9}  {verdict.outcome or 'none':>7}  {rounds:11}", flush=True)
    print(f"The last certificate, verified offline, says:\n{verdict.explain()}")


if __name__ == "__main__":
    main()
