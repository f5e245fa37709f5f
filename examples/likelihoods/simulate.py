"""Prints a month of made-up readings from a pump's vibration sensor, to try likelihoods.py on.

Each reading's noise is much like the last one's. With DRIFT, its zero also moves by about that much each day.

usage: python3 simulate.py [DRIFT]
"""

import random
import sys

chance, drift = random.Random(1), float(sys.argv[1]) if len(sys.argv) > 1 else 0
print("day,question,truth,reading")
for day in range(1, 31):
    zero = drift * chance.gauss(0, 1)
    for pump in range(1, 41):
        truth, noise = chance.choice(["sound", "worn"]), chance.gauss(0, 1)
        for _ in range(20):
            print(f"{day},pump {pump},{truth},{zero + 2 * (truth == 'worn') + noise:.3f}")
            noise = 0.8 * noise + 0.6 * chance.gauss(0, 1)
