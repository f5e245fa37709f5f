"""The search for a subject in a list with covers, as docs/clients/formats.md describes it, on Python's ipaddress."""

import ipaddress
import re
from collections.abc import Callable

Lookup = Callable[[str], str | None]  # a subject's entry
PLACES = {"decided": "listed", "disputed": "disputed", "free": "free"}


def is_name(text: str) -> bool:
    labels = text.split(".")
    is_plain = all(re.fullmatch("[a-z0-9_-]+", label) for label in labels)
    return is_plain and len(labels) > 1 and not labels[-1].isdigit() and len(text) <= 253


def above(subject: str) -> list[str]:
    """Nearest first."""
    if is_name(subject):
        return [subject.split(".", i)[-1] for i in range(1, subject.count("."))]
    try:
        network = ipaddress.ip_network(subject)
    except ValueError:
        return []
    if subject != str(network).removesuffix(f"/{network.max_prefixlen}"):
        return []
    widths = range(network.prefixlen - 1, (10 if network.version == 4 else 20) - 1, -1)
    return [str(network.supernet(new_prefix=bits)) for bits in widths]


def place(entry: str) -> str:
    _, outcome, _, state, *_ = entry.split("\t")
    return PLACES[state] if outcome == "0" else "free"


def place_below(entry: str | None) -> str | None:
    said = re.search(r"\tby=\d+\tbelow=(\w+),", entry or "")
    return said and PLACES[said[1]]


def by_cover(subject: str, lookup: Lookup) -> tuple[str, str | None]:
    for cover in above(subject):
        if (entry := lookup(cover)) and (said := place_below(entry) if is_name(subject) else place(entry)):
            return said, entry
    return "free", None


def by_host(rest: str, lookup: Lookup) -> tuple[str, str | None]:
    authority = re.split("[/?#]", rest)[0]
    if "@" in authority or not is_name(name := authority.split(":")[0]):
        return "free", None
    if (host := lookup(name)) and place(host) == "free":
        return "free", host
    found = (place_below(host), host) if place_below(host) else by_cover(name, lookup)
    return ("disputed", host) if host and place(host) == "disputed" and found[0] == "listed" else found


def nearest(subject: str, lookup: Lookup) -> tuple[str, str | None]:
    """The subject's place, and the entry that decides it."""
    own = lookup(subject)
    if not (url := re.fullmatch("http(s?)://(.+)", subject)):
        return (place(own), own) if own else by_cover(subject, lookup)
    twin = f"http{'' if url[1] else 's'}://{url[2]}"
    own = own or (lookup(twin) if len(twin.encode()) <= 400 else None)
    if own and place(own) == "listed":
        return "listed", own
    found = by_host(url[2], lookup)
    return (place(own), own) if own and found[0] != "listed" else found
