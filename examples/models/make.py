#!/usr/bin/env python3
"""Writes the tables beside it: what four classifiers say about handwritten digits that they were not trained on."""

import csv
from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np
from sklearn.datasets import load_digits
from sklearn.discriminant_analysis import LinearDiscriminantAnalysis
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.neighbors import KNeighborsClassifier

KNOWN, TODAY = 400, 200
NAMES = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
MODELS = {
    "logistic": LogisticRegression(max_iter=1000),
    "forest": RandomForestClassifier(random_state=1),
    "neighbours": KNeighborsClassifier(10, weights="distance"),
    "linear": LinearDiscriminantAnalysis(solver="lsqr", shrinkage=0.3),
}


def write(name: str, header: list[str], rows: Iterable[Sequence[str]]) -> None:
    with Path(__file__).with_name(name).open("w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([header, *rows])


def main() -> None:
    images, digits = load_digits(return_X_y=True)
    known, today, rest = np.split(np.random.default_rng(1).permutation(len(digits)), [KNOWN, KNOWN + TODAY])
    for member, (name, model) in enumerate(MODELS.items()):
        own = rest[member :: len(MODELS)]
        scores = model.fit(images[own] / 16, digits[own]).predict_proba(images / 16)
        rows = [[f"image{i}", name, *(f"{p:.3g}" for p in row)] for i, row in enumerate(scores)]
        write(f"m{member}-known.csv", ["id", "model", *NAMES, "truth"], ([*rows[i], NAMES[digits[i]]] for i in known))
        write(f"m{member}-today.csv", ["id", "model", *NAMES], (rows[i] for i in today))
    write("truth.csv", ["id", "truth"], ([f"image{i}", NAMES[digits[i]]] for i in today))


if __name__ == "__main__":
    main()
