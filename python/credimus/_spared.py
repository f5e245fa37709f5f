"""What no list may block, whatever its members report, as in src/engine/common/publish/filter.c.

Of the Public Suffix List it knows only that a single label is one.
"""

import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator
from ipaddress import IPv4Network, IPv6Network, ip_network, summarize_address_range

Network = IPv4Network | IPv6Network

RESERVED_NETWORKS = (
    "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16",
    "224.0.0.0/3", "::/8", "fc00::/7", "fe80::/9", "ff00::/8",
)  # fmt: skip
RESERVED = tuple(map(ip_network, RESERVED_NETWORKS))
RESERVED_OR_TOP_NAME = re.compile(r"([\w-]+\.)*(localhost|localdomain|local|home\.arpa)|[a-z]{2,24}|xn--[a-z0-9-]+")
ADDRESS = re.compile(r"([0-9]+\.|[0-9a-f]*:)[0-9a-f.:/]+")
PREFIX_BITS_MIN = {4: 10, 6: 20}


def _network(subject: str) -> Network | None:
    try:
        return ip_network(subject) if ADDRESS.fullmatch(subject) else None
    except ValueError:
        return None


def _span(network: Network) -> tuple[int, int, int]:
    return network.version, int(network.network_address), int(network.broadcast_address)


def _is_spared_network(network: Network) -> bool:
    is_reserved = any(network.network_address in one and network.prefixlen >= one.prefixlen for one in RESERVED)
    return is_reserved or network.prefixlen < PREFIX_BITS_MIN[network.version]


def is_spared(subject: str) -> bool:
    """Whether it is private, loopback, link-local or multicast, too wide a network, or a top-level domain."""
    network = _network(subject)
    return bool(RESERVED_OR_TOP_NAME.fullmatch(subject)) if network is None else _is_spared_network(network)


def _pieces(network: Network, holes: list[tuple[int, int, int]]) -> Iterator[str]:
    """The holes are sorted. Only those inside the network count, since the nearest entry decides."""
    version, first, last = _span(network)
    inside = holes[bisect_left(holes, (version, first)) : bisect_left(holes, (version, last + 1))]
    address = type(network.network_address)
    for _, start, end in [*(hole for hole in inside if hole[2] <= last), (version, last + 1, last)]:
        if first < start:
            for piece in summarize_address_range(address(first), address(start - 1)):
                yield str(piece.network_address if piece.num_addresses == 1 else piece)
        first = max(first, end + 1)


def blockable(listed: Iterable[str], freed: Iterable[str]) -> set[str]:
    """The listed subjects that are not spared, with what is freed or reserved cut out of their networks."""
    holes = sorted(map(_span, [*RESERVED, *filter(None, map(_network, freed))]))
    found = set()
    for subject in listed:
        network = _network(subject)
        if network is None:
            found.update([] if is_spared(subject) else [subject])
        elif not _is_spared_network(network):
            found.update(_pieces(network, holes) if "/" in subject else [subject])
    return found
