"""Suricata 7.0.3 or later loads each type of dataset, and alerts on exactly the listed packets of a capture file."""

import hashlib
import ipaddress
import re
import struct
import unittest

import skips
from blocklists import ListCase

CONFIGURATION = [
    "%YAML 1.1",
    "---",
    "outputs:",
    "  - fast: {enabled: yes, filename: fast.log}",
    "app-layer: {protocols: {dns: {udp: {enabled: yes}}}}",
]
RULES = {
    "ip": "ip.src; dataset:isset,ip,type ip,load ip.set",
    "domain": "dns.query; to_lowercase; dataset:isset,domain,type string,load domain.set",
    "hash": "dns.query; to_sha256; dataset:isset,hash,type sha256,load hash.set",
    "md5": "dns.query; to_md5; dataset:isset,md5,type md5,load md5.set",
    "url": "dns.query; dataset:isset,url,type string,load url.set",
    "email": "dns.query; dataset:isset,email,type string,load email.set",
}
URL = "http://a.example/x;y,1"
LISTED = [
    "192.0.2.1",
    "2001:db8::1",
    "198.51.100.0/24",
    "evil.example",
    URL,
    "0" * 40,
    hashlib.sha256(b"long.example").hexdigest(),
    hashlib.md5(b"short.example").hexdigest(),
]
# The sender, the name that it asks for, and the rule that must fire. The set of emails is empty.
QUERIES = [
    ("192.0.2.1", "good.example", "ip"),
    ("2001:db8::1", "good.example", "ip"),
    ("192.0.2.10", "good.example", None),
    ("2001:db8::2", "not-evil.example", None),
    ("192.0.2.2", "evil.example", "domain"),
    ("192.0.2.2", "Evil.Example", "domain"),
    ("192.0.2.2", URL, "url"),
    ("192.0.2.2", "long.example", "hash"),
    ("192.0.2.2", "short.example", "md5"),
]
FIRST_PORT = 40000


def packet(sender: str, port: int, name: str) -> bytes:
    """A DNS query as a record of a pcap file of raw IP."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack("!6H", port, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)
    udp = struct.pack("!4H", port, 53, 8 + len(query), 0) + query
    source = ipaddress.ip_address(sender)
    head = struct.pack("!BBHIBBH", 0x45, 0, 20 + len(udp), 0, 64, 17, 0)
    if source.version == 6:
        head = struct.pack("!IHBB", 6 << 28, len(udp), 17, 64)
    whole = head + source.packed + (source + 100).packed + udp
    return struct.pack("!4I", 1, 0, len(whole), len(whole)) + whole


class Suricata(ListCase):
    def test_only_listed_packets_raise_alerts(self) -> None:
        for kind in RULES:
            self.agreed(LISTED, "--format", "suricata", "--type", kind, "-o", f"{kind}.set")
        rules = [
            f'alert udp any any -> any any (msg:"{kind}"; {RULES[kind]}; sid:{i};)' for i, kind in enumerate(RULES, 1)
        ]
        packets = [packet(sender, port, name) for port, (sender, name, _) in enumerate(QUERIES, FIRST_PORT)]
        (self.folder / "pcap").write_bytes(
            struct.pack("!IHH4I", 0xA1B2C3D4, 2, 4, 0, 0, 65535, 101) + b"".join(packets)
        )
        self.call(
            "suricata",
            "-c",
            self.write("yaml", CONFIGURATION),
            "-S",
            self.write("rules", rules),
            "-r",
            "pcap",
            "-l",
            ".",
            "-k",
            "none",
            "--runmode",
            "single",
            "--init-errors-fatal",
        )
        alerts = re.findall(r"\] (\w+) \[\*\*\].*:(\d+) ->", self.read("fast.log"))
        self.assertCountEqual(
            alerts, [(kind, str(port)) for port, (_, _, kind) in enumerate(QUERIES, FIRST_PORT) if kind]
        )


skips.require(skips.missing("suricata"))
unittest.main()
