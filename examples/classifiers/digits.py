#!/usr/bin/env python3
"""Seven classifiers name handwritten digits, and then two of them lie. Draws digits.png."""

import matplotlib.pyplot as plt
import numpy as np
from sklearn.datasets import load_digits
from sklearn.ensemble import BaggingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import train_test_split

from credimus import Ballots, combine
from credimus.sklearn import ConsensusClassifier

images, digits = load_digits(return_X_y=True)
X, new, y, truth = train_test_split(images / 16, digits, test_size=600, random_state=1)
models = [(f"m{i}", BaggingClassifier(LogisticRegression(C=3), 1, max_features=24, random_state=i)) for i in range(7)]
jury = ConsensusClassifier(models, known_size=600, random_state=1).fit(X, y)

# The liars know the truth, and are certain of the wrong digit that the others like best.
shares = [model.predict_proba(new) for model in jury.estimators_]
lie = (np.mean(shares[2:], axis=0) - np.eye(10)[truth]).argmax(axis=1)
figure, panels = plt.subplots(1, 2, sharey=True, figsize=(11, 4.5), layout="constrained")
for liars, panel in zip((0, 2), panels, strict=True):
    ballots = [Ballots.claimed(lie, jury.classes_)] * liars + jury.ballots(new)[liars:]
    soft = np.mean([np.eye(10)[lie]] * liars + shares[liars:], axis=0).argmax(axis=1)
    rules = {f"1 in {k}": np.array(combine(ballots, k).answers) for k in (100, 50, 20, 10)} | {"soft voting": soft}
    points = 100 * np.array([(np.mean(said >= 0), np.mean((said >= 0) & (said != truth))) for said in rules.values()])
    panel.plot(*points[:-1].T, "o-", *points[-1], "rs")
    panel.set(title=f"{liars} of 7 lie", xlabel="decided, % of cases", ylabel="wrong, % of cases", xlim=(0, 110))
    for rule, point in zip(rules, points, strict=True):
        print(f"{liars} liars, {rule:>11}: {point[0]:3.0f} % decided, {point[1]:4.1f} % wrong")
        panel.annotate(rule, point, (0, 5), textcoords="offset points", ha="center", size=8)
figure.savefig("digits.png")
