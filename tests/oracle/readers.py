"""Readers of what leaves a group, written from docs/clients/formats.md and the standards and not from the C: trees of RFC 9162, signed notes
of C2SP, COSE Receipts of RFC 9942. verifier.py builds on them. Each raises Refused when something does not hold."""
import base64
import fractions
import functools
import hashlib
import json
import re

import cbor
import ed25519

DASH = "\u2014"
is_signed = functools.cache(ed25519.verify)


class Refused(Exception):
    pass


def demand(condition, what):
    if not condition:
        raise Refused(what)


def unbase64(text):
    """Only the one spelling that an encoder writes."""
    demand(re.fullmatch("([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?", text), "base64")
    data = base64.b64decode(text)
    demand(base64.b64encode(data).decode() == text, "base64 with spare bits")
    return data


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


# --- RFC 9162, section 2.1 ---


def leaf(entry):
    return sha256(b"\x00", entry)


def root(leaves):
    """Over hashes of leaves."""
    if not leaves:
        return sha256()
    if len(leaves) == 1:
        return leaves[0]
    k = 1 << (len(leaves) - 1).bit_length() - 1
    return sha256(b"\x01", root(leaves[:k]), root(leaves[k:]))


def path(index, leaves):
    if len(leaves) == 1:
        return []
    k = 1 << (len(leaves) - 1).bit_length() - 1
    if index < k:
        return path(index, leaves[:k]) + [root(leaves[k:])]
    return path(index - k, leaves[k:]) + [root(leaves[:k])]


def walk(hash_of_leaf, index, size, proof):
    """The root that a proof leads to, from the definition: the path's last hash is the other half of the whole tree."""
    demand(0 <= index < size, "the index is outside the tree")
    if size == 1:
        demand(not proof, "the path is too long")
        return hash_of_leaf
    demand(proof, "the path is too short")
    k = 1 << (size - 1).bit_length() - 1
    if index < k:
        return sha256(b"\x01", walk(hash_of_leaf, index, k, proof[:-1]), proof[-1])
    return sha256(b"\x01", proof[-1], walk(hash_of_leaf, index - k, size - k, proof[:-1]))


# --- tries, over pairs of key and value ---


def bit_of(key, bit):
    return key[bit // 8] >> 7 - bit % 8 & 1


def halves(leaves):
    """The first bit in which the keys differ, and the leaves with that bit clear and set."""
    bit = 256 - (int.from_bytes(min(leaves)[0], "big") ^ int.from_bytes(max(leaves)[0], "big")).bit_length()
    return bit, [[one for one in leaves if bit_of(one[0], bit) == side] for side in (0, 1)]


def trie_root(leaves):
    if len(leaves) < 2:
        return sha256(b"\x02", leaves[0][0], sha256(leaves[0][1])) if leaves else bytes(32)
    bit, sides = halves(leaves)
    return sha256(bytes([3, bit]), *map(trie_root, sides))


# --- genesis ---


def genesis_of(text):
    """What genesis.json says, and its canonical form."""
    genesis = json.loads(text)
    genesis = genesis.get("genesis", genesis)
    moment = re.fullmatch(r"(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:\.(\d{1,6}))?Z", genesis["created"])
    demand(moment, "the creation time")
    year, month, day, hour, minute, second = map(int, moment.groups()[:6])
    micros = int((moment[7] or "").ljust(6, "0"))
    days = 0
    for y in range(1970, year):
        days += 366 if y % 4 == 0 and (y % 100 != 0 or y % 400 == 0) else 365
    leap = year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)
    days += sum([31, 29 if leap else 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][:month - 1]) + day - 1
    created = (days * 86400 + hour * 3600 + minute * 60 + second) * 10**6 + micros
    numerator, denominator = map(int, genesis["threshold"].split("/"))
    members = [m and [m["name"], bytes.fromhex(m["key"])] for m in genesis["members"]]
    vacant = genesis.get("vacant", 0)
    rules = genesis.get("rules", 1)
    demand(genesis["credimus"] == 1 and rules >= 1, "a genesis of this form")
    rest = [vacant, rules] if rules > 1 else [vacant] if vacant else []
    after = genesis.get("after")
    if after:
        rest.append([bytes.fromhex(after["chain"]), after["height"], bytes.fromhex(after["root"]), after["state_bytes"],
                     bytes.fromhex(after["state"])])
    engine = ["native", "cometbft"].index(genesis.get("engine", "native"))
    if engine:
        rest += [engine] if after else [None, engine]
    version = 4 if engine else 3 if after else 2 if rules > 1 else 1
    canonical = cbor.encode([0, version, genesis["name"], created, [numerator, denominator], members,
                             genesis["state_bytes_max"], *rest])
    return {"members": members, "threshold": fractions.Fraction(numerator, denominator), "canonical": canonical,
            "chain": sha256(canonical), "places": members + [None] * vacant, "rules": rules,
            "height": after["height"] if after else 0}


# --- c2sp.org/signed-note and c2sp.org/tlog-checkpoint ---


def key_id(name, key):
    return sha256(name.encode(), b"\n\x01", key)[:4]


def read_note(note, members):
    """The signed text, and the names of those of `members`, pairs of name and key, who signed it."""
    text, gap, lines = note.rpartition("\n\n")
    demand(gap and lines.endswith("\n"), "no signed note")
    text += "\n"
    signers = []
    for line in lines[:-1].split("\n"):
        match = re.fullmatch(rf"{DASH} ([^\s\0-\x1f+]+) (\S+)", line)
        demand(match and len(blob := unbase64(match[2])) > 4, f"no signature line: {line}")
        for name, key in members:
            if name != match[1] or blob[:4] != key_id(name, key) or len(blob) != 68:
                continue
            demand(is_signed(key, text.encode(), blob[4:]), f"the signature of {name}")
            demand(name not in signers, f"{name} signs twice")
            signers.append(name)
    demand(signers, "nobody known has signed")
    return text, signers


def checkpoint_text(chain, height, size, log_root, epoch, numerator, denominator):
    return (f"credimus/{chain[:8].hex()}\n{size}\n{base64.b64encode(log_root).decode()}\nheight {height}\nepoch {epoch}\n"
            f"threshold {numerator}/{denominator}\n")


# --- RFC 9942 ---


def read_receipt(receipt, entry, members, chain):
    """Verifies as RFC 9942, section 5.2.1, says, and returns member, size, index and root."""
    value = cbor.decode(receipt)
    demand(isinstance(value, cbor.Tag) and value.number == 18, "not a tagged COSE_Sign1")
    protected, unprotected, payload, signature = value.value
    header = cbor.decode(protected)
    demand(header[1] in (-8, -19) and header[395] == 1, "not EdDSA over RFC9162_SHA256")
    demand(header[15][1] == f"credimus/{chain.hex()}", "a receipt of another chain")
    demand(payload is None, "the payload is not detached")
    proofs = unprotected[396][-1]
    demand(len(proofs) == 1, "not one proof")
    size, index, hashes = cbor.decode(proofs[0])
    signed_root = walk(leaf(entry), index, size, hashes)
    member = int.from_bytes(header[4], "big")
    message = cbor.encode(["Signature1", protected, b"", signed_root])
    demand(ed25519.verify(members[member][1], message, signature), "the signature over the root")
    return {"member": member, "size": size, "index": index, "root": signed_root}


# --- batch headers ---


def read_header(header, members, chain):
    """A COSE_Sign1 of RFC 9052 with the chain as external_aad: its payload, verified, and the hash of the header."""
    value = cbor.decode(header)
    demand(isinstance(value, cbor.Tag) and value.number == 18, "not a tagged COSE_Sign1")
    protected, unprotected, payload, signature = value.value
    parameters = cbor.decode(protected)
    demand(parameters[1] in (-8, -19) and unprotected == {}, "not the one form")
    fields = cbor.decode(payload)
    member = int.from_bytes(parameters[4], "big")
    demand(member == fields[1], "signed by another than it names")
    message = cbor.encode(["Signature1", protected, chain, payload])
    demand(ed25519.verify(members[member][1], message, signature), "the signature of the header")
    return fields, sha256(message)
