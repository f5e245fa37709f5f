"""Tables of several models' log-probabilities: a made-up one, and the real ones in $PREDICTIONS."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd


class Predictions(NamedTuple):
    classes: list[str]
    scores: np.ndarray  # members, cases, classes
    truth: np.ndarray


def tables(chance: np.random.Generator, names: str = "*.csv") -> Iterator[Predictions]:
    """A file has the columns subject, truth and MEMBER:CLASS."""
    truth = chance.integers(3, size=1300)
    scores = chance.normal(3 * np.eye(3)[truth] - 9) + chance.normal(size=(7, len(truth), 3))
    yield Predictions(["cat", "dog", "fox"], scores.round(1), truth)
    if not (folder := os.environ.get("PREDICTIONS")):
        print("real predictions are left out, since PREDICTIONS is not set")
        return
    for file in sorted(Path(folder).glob(names)):
        frame = pd.read_csv(file, index_col="subject", dtype={"truth": str})
        answers = frame.pop("truth")
        classes = list(dict.fromkeys(column.partition(":")[2] for column in frame))
        print(file.name)
        scores = frame.to_numpy().reshape(len(frame), -1, len(classes)).swapaxes(0, 1)
        yield Predictions(classes, scores, answers.map(classes.index).to_numpy())
