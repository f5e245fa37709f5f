#!/usr/bin/env python3
"""Writes, or compares, the test vectors of docs/clients/formats.md: every object in exact bytes, from fields that stand in this file.

usage: tests/oracle/formats.py [--write] tests/vectors/formats/vectors.json

Nothing here is taken from the C: the encoder is cbor.py, the signatures are ed25519.py. Without --write it makes everything
again and compares it with the file, byte for byte; tests/vectors/formats holds src/engine/common/wire against the same file.
"""
import base64
import json
import sys

sys.dont_write_bytecode = True
import cbor  # pylint: disable=wrong-import-position
import ed25519  # pylint: disable=wrong-import-position
import epochs  # pylint: disable=wrong-import-position
import readers  # pylint: disable=wrong-import-position
import verifier  # pylint: disable=wrong-import-position
from cbor import Tag  # pylint: disable=wrong-import-position
from readers import leaf, root, sha256  # pylint: disable=wrong-import-position

SEEDS = [bytes([i + 1]) * 32 for i in range(4)]
KEYS = [ed25519.key_of(seed) for seed in SEEDS]
NAMES = ["north", "east", "south", "v\u00e4st"]
CREATED_US = 1767323045000006
CREATED = "2026-01-02T03:04:05.000006Z"
STATE_BYTES = 1 << 30
THRESHOLD = [3, 4]

GENESIS = cbor.encode([0, 1, "lighthouses", CREATED_US, THRESHOLD, [[n, k] for n, k in zip(NAMES, KEYS)], STATE_BYTES])
CHAIN = sha256(GENESIS)
ZEROS = bytes(32)


def commitment(salt, hypothesis):
    return sha256(b"credimus/commitment/1", salt, (2**32 - 1 if hypothesis is None else hypothesis).to_bytes(4, "big"))


def shared_id(ask):
    """Of an ask with a subject: who asks it, how it is called and what it hides don't matter."""
    fields = ["", *ask[2:11], ZEROS, *ask[12:]]
    return sha256(b"credimus/question/2", *(cbor.encode(field) for field in fields))[:16]


def question_id(ask, asker):
    return sha256(b"credimus/question/1", asker.to_bytes(4, "big"), ask)[:16]


# --- items ---

SALTS = [bytes([0x50 + i]) * 32 for i in range(2)]
ASK_POOL = cbor.encode([1, "Is the lamp of Cape Mist lit?", ["lit", "dark"], 1, [0, 0], 2 * 10**9, 200, 3 * 10**9, 1, 60 * 10**6, 0,
                        commitment(SALTS[0], None), None])
ASK_PANEL = cbor.encode([1, "Which colour?", ["red", "green", "white", "\u7dd1"], 0, [0, -10**9, -2**31, 5], 10**9, 0, 2**40, 0, 1, 2**33,
                         commitment(SALTS[1], 2), "lamps"])
POOL, PANEL = question_id(ASK_POOL, 0), question_id(ASK_PANEL, 0)
# Under rules 3: about a subject, and open for as long as somebody says something; a number.
ASK_SUBJECT = [1, "Is the lamp of Cape Mist lit?", ["lit", "dark"], 1, [0, 0], 2 * 10**9, 0, 3 * 10**9, 1, 60 * 10**6, 0,
               commitment(SALTS[0], None), None, [["cape-mist.example", 1], 86400 * 10**6, None]]
ASK_NUMBER = cbor.encode([1, "How far is it seen?", [], 2, [], 25, 0, 50, 0, 60 * 10**6, 0, commitment(SALTS[0], None), None,
                          [None, 0, ["nautical miles", 2]]])
CONTENT = sha256(b"a photograph")
TELL_RATIO = cbor.encode([2, POOL, "watch of 1 March", [-2500000000], None, 0])
TELL_VECTOR = cbor.encode([2, PANEL, "spectrum 7", [0, -1, -50 * 10**9 // 2, 23], CONTENT, 1767323000000000])
ITEMS = [
    ("ask", "a pool of two hypotheses, an ordinary question of no family", ASK_POOL),
    ("ask", "a panel of four, a canary, with priors, a deadline and a family", ASK_PANEL),
    ("ask", "about a subject, and stays open", cbor.encode(ASK_SUBJECT)),
    ("ask", "a number", ASK_NUMBER),
    ("tell", "a value", cbor.encode([2, question_id(ASK_NUMBER, 0), "noon", -1875, None, 0])),
    ("tell", "one log-likelihood ratio, no content", TELL_RATIO),
    ("tell", "one log-likelihood a hypothesis, a content, a time", TELL_VECTOR),
    ("retract", "", cbor.encode([3, POOL, "watch of 1 March"])),
    ("close", "", cbor.encode([4, POOL])),
    ("answer", "to the challenge of height 64", cbor.encode([5, 64, sha256(b"answer")])),
    ("level", "major", cbor.encode([6, 2])),
    *[("reconfigure", about, change) for about, change in epochs.CHANGES],
    ("reveal", "an ordinary question", cbor.encode([8, POOL, SALTS[0], None])),
    ("reveal", "a canary", cbor.encode([8, PANEL, SALTS[1], 2])),
    ("close_family", "", cbor.encode([9, "lamps"])),
]

# Under rules 6: a report's marks, and a list's terms. Whatever says nothing is not written.
LIST_TERMS = [["malicious", "benign"], 1, 86400 * 10**6, 0, [[0, 0], 2297559925, 200, 1945910149, 0, 2, 1, 0, 0]]


def report_of(subject, *marks):
    return cbor.encode([2, POOL, "feed", [10**9], None, 0, ["threats", subject], *marks])


def proposal_of(*terms):
    return cbor.encode([10, "threats", LIST_TERMS, *terms])


ITEMS += [
    ("tell", "on a name and all below it", report_of("ads.example", [1, 0, 0])),
    ("tell", "only below a name, by hand, with the latest end", report_of("ads.example", [2, 2**60 - 1, 1])),
    ("tell", "on a network, with an end", report_of("192.0.2.0/24", [0, CREATED_US, 0])),
    ("topic", "a list that has the terms of a moved group", proposal_of()),
    ("topic", "witnesses that follow the group's size", proposal_of([None, 1, 256])),
    ("topic", "all witnesses, no covers, no objections", proposal_of([256, 0, 0])),
    ("topic", "the most objections", proposal_of([0, 1, 10**6])),
]
BAD_ITEMS = [
    ("marks that say nothing", report_of("ads.example", [0, 0, 0])),
    ("an unknown reach", report_of("ads.example", [3, 0, 0])),
    ("a flag of 2", report_of("ads.example", [0, 0, 2])),
    ("too late an end", report_of("ads.example", [0, 2**60, 0])),
    ("a mark too few", report_of("ads.example", [1, 0])),
    *[(f"all below {subject}", report_of(subject, [1, 0, 0])) for subject in ("com", "Ads.example", "192.0.2.0/24", "http://a.example/")],
    ("list terms that say nothing", proposal_of([0, 1, 256])),
    ("too many witnesses", proposal_of([257, 1, 256])),
    ("covers of 2", proposal_of([3, 2, 256])),
    ("too many objections", proposal_of([3, 1, 10**6 + 1])),
    ("list terms for the end of a topic", cbor.encode([10, "threats", None, [3, 1, 256]])),
]

# Under rules 8: the modes with a promise, whose other terms are 0.
ASK_MEDIAN = [1, "Is the coin biased to heads?", ["yes", "no"], 4, [0, 0], 0, 0, 4595119850, 0, 0, 0, commitment(SALTS[0], None), None]


def median_with(at, value):
    return cbor.encode([*ASK_MEDIAN[:at], value, *ASK_MEDIAN[at + 1:]])


ASK_OWNERLESS = [*ASK_MEDIAN, [["coin 7", 0], 0, None], 0, 0, 1]
ITEMS += [
    ("ask", "by the median of the totals", cbor.encode(ASK_MEDIAN)),
    ("ask", "of independent evidence", median_with(3, 5)),
    ("ask", "by the median, and waits for all", cbor.encode([*ASK_MEDIAN, [None, 0, None], 0, 1])),
    ("ask", "without an owner", cbor.encode(ASK_OWNERLESS)),
]
BAD_ITEMS += [
    ("a later round without an owner", cbor.encode([*ASK_MEDIAN, [["coin 7", 1], 0, None], 0, 0, 1])),
    ("an owner that is spelt out", cbor.encode([*ASK_MEDIAN, [None, 0, None], 0, 1, 0])),
    *[(f"a median with {name}", median_with(at, 1)) for name, at in (("a cap", 5), ("rho", 6), ("a margin", 8), ("a window", 9))],
    ("a median that decides at 0", median_with(7, 0)),
    ("a median in a family", median_with(12, "coins")),
    ("a standing median", median_with(13, [None, 1, None])),
    ("a median with support", cbor.encode([*ASK_MEDIAN, [None, 0, None], 1])),
    ("a pool without a cap", median_with(3, 1)),
    ("mode 6", median_with(3, 6)),
    ("a topic by the median", cbor.encode([10, "threats", [["yes", "no"], 4, 86400 * 10**6, 0, [[0, 0], 0, 0, 4595119850, 0, 0, 0, 0, 0]]])),
]

# --- batches ---


def body_of(items):
    return cbor.head(4, len(items)) + b"".join(items)


def header_of(member, seq, wall_us, prev, deps, items):
    """The COSE_Sign1 and its hash."""
    body = body_of(items)
    payload = cbor.encode([1, member, seq, wall_us, prev, deps, root([leaf(item) for item in items]), len(items), len(body)])
    protected = cbor.encode({1: -8, 4: member.to_bytes(2, "big")})
    signed = cbor.encode(["Signature1", protected, CHAIN, payload])
    return cbor.encode(Tag(18, [protected, {}, payload, ed25519.sign(SEEDS[member], signed)])), sha256(signed), body


FIRST = header_of(0, 1, 1767323046000000, ZEROS, [], [ASK_POOL, ASK_PANEL])
SECOND = header_of(1, 1, 1767323046500000, ZEROS, [[0, 1, FIRST[1]]], [TELL_RATIO, TELL_VECTOR])
THIRD = header_of(0, 2, 1767323047000000, FIRST[1], [[1, 1, SECOND[1]]], [])
FORKED = header_of(0, 2, 1767323047000001, FIRST[1], [[1, 1, SECOND[1]]], [])
HEADERS = [("the first of a lane, two asks", FIRST), ("with a reference to another lane", SECOND), ("empty, only moves the clock", THIRD)]

# --- votes, blocks, proofs ---


def vote_of(member, view, kind, block):
    signed = b"credimus/vote/1" + CHAIN + bytes(8) + view.to_bytes(8, "big") + bytes([kind]) + block
    return cbor.encode([0, view, kind, block, member, ed25519.sign(SEEDS[member], signed)]), ed25519.sign(SEEDS[member], signed)


def certificate_of(view, kind, block, members):
    return cbor.encode([0, view, kind, block, [[m, vote_of(m, view, kind, block)[1]] for m in members]])


def proof_of(kind, a, b):
    return cbor.encode([kind, *sorted([a, b])])


def renewal_of(member, begun, nonce):
    signed = b"credimus/renewal/1" + CHAIN + member.to_bytes(4, "big") + begun.to_bytes(8, "big") + nonce.to_bytes(8, "big")
    return [member, begun, nonce, ed25519.sign(SEEDS[member], signed)]


FORK_PROOF = proof_of(1, THIRD[0], FORKED[0])
VOTE_PROOF = proof_of(2, vote_of(3, 300, 2, ZEROS)[0], vote_of(3, 300, 3, sha256(b"block"))[0])
BLOCK = cbor.encode([1, CHAIN, 0, 2, 1, CHAIN, [[0, 1, FIRST[1]], [1, 1, SECOND[1]]], []])
BLOCK_PROOF = cbor.encode([1, CHAIN, 0, 3, 2, sha256(BLOCK), [[0, 2, THIRD[1]]], [VOTE_PROOF]])
RENEWAL = renewal_of(1, 512, 2**64 - 1)
BLOCK_RENEWAL = cbor.encode([1, CHAIN, 0, 4, 3, sha256(BLOCK_PROOF), [], [], [renewal_of(0, 0, 7), RENEWAL]])
VOTES = [("notarize", vote_of(0, 2, 1, sha256(BLOCK))[0]), ("nullify", vote_of(1, 1, 2, ZEROS)[0]),
         ("finalize", vote_of(2, 2, 3, sha256(BLOCK))[0])]

# --- records and the log ---


def belief(kind, question, title, hypotheses, mode, status, top, odds, rest):
    return cbor.encode([kind, question, title, hypotheses, mode, status, top, odds, *rest])


VERDICT = belief(12, POOL, "Is the lamp of Cape Mist lit?", ["lit", "dark"], 1, 1, 0, [0, -3 * 10**9],
                 [3, 3, 2, 1, [1, 1500000000, 4500000000], [1, -2**63, 2**63 - 1], THRESHOLD, 1, commitment(SALTS[0], None), -1, None])
QUESTIONS = [
    belief(14, POOL, "Is the lamp of Cape Mist lit?", ["lit", "dark"], 1, 1, 0, [0, -3 * 10**9],
           [3, 3, 2, 1, [1, 1500000000, 4500000000], [1, -2**63, 2**63 - 1], THRESHOLD, 1, commitment(SALTS[0], None), -1, None]),
    belief(14, PANEL, "Which colour?", ["red", "green", "white", "\u7dd1"], 0, 0, 3, [-5, -1000000005, -2147483653, 0],
           [1, 1, 0, 0, [1, -7, 7], [1, -9, 9], THRESHOLD, 1, commitment(SALTS[1], 2), None, "lamps"]),
]
WEIGHTS = [65536, 65536, 65536, 32768]
MEMBERS = [cbor.encode([15, i, NAMES[i], KEYS[i], WEIGHTS[i], 0, 65536, 0 if i < 3 else 32768, 0 if i < 3 else 5, 0]) for i in range(4)]
PARAMETERS = cbor.encode([16, *THRESHOLD, 0, None])
SUSPICION = cbor.encode([17, 3, 5, 0, 70000, 1])
RESULTS = root([leaf(cbor.encode([19, PANEL, 2, 1, [1, 2, 4090, 3]]))])
CALIBRATED = cbor.encode([19, PANEL, 2, 1, [1, 2, 4090, 3]])
CALIBRATION = cbor.encode([18, "lamps", 4, 1, 4, 1, 1, [0, 1], -4096, [[1, 4000, 0, 0], [1, 3900, 0, 1], [1, -200, 2, 0], [0, 0, 3, 0]],
                           RESULTS, 1])
UNRIVALLED = cbor.encode([18, "flags", 2, 9, 36, 8, 0, [1, 0], None, [[9, 4096, m, 0] for m in range(4)], RESULTS, 2])
HONEST = cbor.encode([18, "flags", 2, 9, 36, 8, 1, [0, 0], None, [[9, 4096, m, 0] for m in range(4)], RESULTS, 3, 2])
STATE = cbor.encode([13, 1, sha256(BLOCK), 1767323046250000, root([leaf(q) for q in QUESTIONS]), root([leaf(m) for m in MEMBERS]),
                     leaf(PARAMETERS)])
PROOF_RECORD = cbor.encode([11, FORK_PROOF])
LOG = [GENESIS, FIRST[0], SECOND[0], PROOF_RECORD, VERDICT, SUSPICION, STATE]
LEAVES = [leaf(entry) for entry in LOG]
ROOT = root(LEAVES)
INTERVAL = [1, -1, 1]
STAYS_OPEN = cbor.encode([14, shared_id(ASK_SUBJECT), "Is the lamp of Cape Mist lit?", ["lit", "dark"], 1, 1, 0, [0, -3 * 10**9], 3, 4, 1, 1,
                          INTERVAL, INTERVAL, THRESHOLD, 9, commitment(SALTS[0], None), None, None,
                          ["cape-mist.example", [86400 * 10**6, 0, 7, CREATED_US], None]])
NUMBER = cbor.encode([12, question_id(ASK_NUMBER, 0), "How far is it seen?", [], 2, 1, 0, [], 4, 4, 2, 0, [1, 1800, 1900], [1, -2**63, 2**63 - 1],
                      THRESHOLD, 9, commitment(SALTS[0], None), -1, None, [None, None, ["nautical miles", 2, 50, 1875, 1875]]])
RECORDS = [("question", STAYS_OPEN), ("verdict", NUMBER), ("genesis", GENESIS), ("proof", PROOF_RECORD), ("verdict", VERDICT), ("state", STATE), ("question", QUESTIONS[0]),
           ("question", QUESTIONS[1]), *[("member", m) for m in MEMBERS], ("parameters", PARAMETERS), ("suspicion", SUSPICION),
           ("calibration", CALIBRATION), ("calibration", UNRIVALLED), ("calibration", HONEST), ("calibrated", CALIBRATED), ("renewal", cbor.encode([22, RENEWAL, 700, 1024])),
           ("genesis", epochs.GENESIS),
           ("member", epochs.member_records(0)[4]), *[("roster", epochs.roster_record(e + 1, h)) for e, (h, _) in enumerate(epochs.ENDS)]]

RECORDS += [("topic", cbor.encode([23, "threats", LIST_TERMS, 1, ZEROS, 0, *more]))
            for more in ([], [["list", [0, 1, 256], 3]], [["list", [None, 0, 0], 256], "later"])]
# Under rules 8: a promise of four members at five places, of whom one is silent; a pool whose cap has cut off two.
RECORDS += [("verdict", cbor.encode([12, question_id(cbor.encode(ASK_MEDIAN), 0), *ASK_MEDIAN[1:4], 1, 0, [0, -5 * 10**9], 3, 9, 1, 1,
                                     *[[1, -405465109, 6594534891]] * 2, THRESHOLD, 9, commitment(SALTS[0], None), None, None, [None, None, None],
                                     [[0, 0], 0, 0, 4595119850, 0, 0, 0, 0, 0], 1, None, 0,
                                     [4, 5 * 10**9, 1, [0, -7135155036], [None, 7 * 10**9, None, 5405465109, 9 * 10**9]]])),
            ("verdict", cbor.encode([*cbor.decode(VERDICT), [None, None, None], [[0, 0], 2 * 10**9, 200, 3 * 10**9, 1, 0, 0, 60 * 10**6, 0], 1, None, 0, 2]))]

# --- what leaves the group ---


def text64(data):
    return base64.b64encode(data).decode()


CHECKPOINT = f"credimus/{CHAIN[:8].hex()}\n{len(LOG)}\n{text64(ROOT)}\nheight 1\nepoch 0\nthreshold 3/4\n"
SIGNATURES = [ed25519.sign(seed, CHECKPOINT.encode()) for seed in SEEDS]
SIGNERS = [0, 1, 2]
NOTE = CHECKPOINT + "\n" + "".join(
    f"{readers.DASH} {NAMES[m]} {text64(readers.key_id(NAMES[m], KEYS[m]) + SIGNATURES[m])}\n" for m in SIGNERS)


def lines(word, blobs):
    return "".join(f"{word} {text64(blob)}\n" for blob in blobs)


def certificate_file(record, index, proof, questions):
    return ("credimus/certificate/1\n" + lines("belief", [record]) + f"index {index}\n" + lines("proof", proof)
            + (f"questions {questions}\n" if questions else "") + lines("state", [STATE]) + f"state-index {len(LOG) - 1}\n"
            + lines("state-proof", readers.path(len(LOG) - 1, LEAVES)) + lines("parameters", [PARAMETERS]) + lines("member", MEMBERS) + "\n" + NOTE)


CERTIFICATES = [
    ("a verdict", certificate_file(VERDICT, 4, readers.path(4, LEAVES), 0)),
    ("where an open question stands", certificate_file(QUESTIONS[1], 1, readers.path(1, [leaf(q) for q in QUESTIONS]), 2)),
]


def receipt_of(member, index):
    protected = cbor.encode({1: -8, 4: member.to_bytes(2, "big"), 15: {1: f"credimus/{CHAIN.hex()}"}, 395: 1})
    signature = ed25519.sign(SEEDS[member], cbor.encode(["Signature1", protected, b"", ROOT]))
    proof = cbor.encode([len(LOG), index, readers.path(index, LEAVES)])
    return cbor.encode(Tag(18, [protected, {396: {-1: [proof]}}, None, signature]))


RECEIPTS = [("a verdict", 0, 4), ("a batch header", 3, 2), ("the genesis", 1, 0)]

GENESIS_JSON = json.dumps({"credimus": 1, "name": "lighthouses", "created": CREATED, "threshold": "3/4", "state_bytes_max": STATE_BYTES,
                           "members": [{"name": n, "key": k.hex()} for n, k in zip(NAMES, KEYS)]}, ensure_ascii=False)

# Of a group that goes on from another one, in which the third place is vacant.
SUCCESSOR = {"credimus": 1, "name": "lighthouses", "created": CREATED, "threshold": "3/4", "state_bytes_max": STATE_BYTES, "rules": 2,
             "members": [{"name": NAMES[0], "key": KEYS[0].hex()}, {"name": NAMES[1], "key": KEYS[1].hex()}, None,
                         {"name": NAMES[2], "key": KEYS[2].hex()}, {"name": NAMES[3], "key": KEYS[3].hex()}],
             "after": {"chain": CHAIN.hex(), "height": 9, "root": sha256(b"root").hex(), "state_bytes": 70000, "state": sha256(b"state").hex()}}


def successor():
    text = json.dumps(SUCCESSOR, ensure_ascii=False)
    read = readers.genesis_of(text)
    for fraction, micros in (("", 0), (".5", 500000), (".012", 12000), (".00001", 10)):
        shorter = readers.genesis_of(text.replace(".000006Z", f"{fraction}Z"))
        assert cbor.decode(shorter["canonical"])[3] == CREATED_US - 6 + micros, fraction
    return {"json": text, "bytes": read["canonical"].hex(), "chain": read["chain"].hex()}


def id_of(ask):
    if ask == cbor.encode(ASK_OWNERLESS):
        return sha256(b"credimus/question/2", *map(cbor.encode, ASK_OWNERLESS[1:]))[:16]
    return shared_id(ASK_SUBJECT) if ask == cbor.encode(ASK_SUBJECT) else question_id(ask, 0)


def vectors():
    return {
        "comment": "Bytes in hex, texts as they are. tests/oracle/formats.py makes this file, docs/clients/formats.md explains it.",
        "keys": [{"member": i, "name": NAMES[i], "seed": SEEDS[i].hex(), "key": KEYS[i].hex(),
                  "note_key_id": readers.key_id(NAMES[i], KEYS[i]).hex()} for i in range(4)],
        "genesis": {"json": GENESIS_JSON, "bytes": GENESIS.hex(), "chain": CHAIN.hex()},
        "successor": successor(),
        "commitments": [{"salt": SALTS[0].hex(), "hypothesis": None, "hash": commitment(SALTS[0], None).hex()},
                        {"salt": SALTS[1].hex(), "hypothesis": 2, "hash": commitment(SALTS[1], 2).hex()}],
        "items": [{"kind": k, "about": a, "bytes": b.hex(), "leaf": leaf(b).hex(),
                   **({"asker": 0, "question": id_of(b).hex()} if k == "ask" else {})} for k, a, b in ITEMS],
        "bad_items": [{"about": a, "bytes": b.hex()} for a, b in BAD_ITEMS],
        "headers": [{"about": a, "bytes": h.hex(), "hash": digest.hex(), "body": body.hex()} for a, (h, digest, body) in HEADERS],
        "votes": [{"kind": k, "bytes": b.hex()} for k, b in VOTES],
        "vote_certificates": [{"about": "notarization by three", "bytes": certificate_of(2, 1, sha256(BLOCK), [0, 1, 3]).hex()},
                              {"about": "nullification by four", "bytes": certificate_of(1, 2, ZEROS, [0, 1, 2, 3]).hex()}],
        "blocks": [{"about": "the first, two lanes move", "bytes": BLOCK.hex(), "hash": sha256(BLOCK).hex()},
                   {"about": "with a proof", "bytes": BLOCK_PROOF.hex(), "hash": sha256(BLOCK_PROOF).hex()},
                   {"about": "two lanes begin again", "bytes": BLOCK_RENEWAL.hex(), "hash": sha256(BLOCK_RENEWAL).hex()}],
        "proofs": [{"kind": "fork", "member": 0, "at": 2, "bytes": FORK_PROOF.hex()},
                   {"kind": "vote", "member": 3, "at": 300, "bytes": VOTE_PROOF.hex()}],
        "records": [{"kind": k, "bytes": b.hex(), "leaf": leaf(b).hex()} for k, b in RECORDS],
        "log": {"entries": [entry.hex() for entry in LOG], "root": ROOT.hex(),
                "paths": [[h.hex() for h in readers.path(i, LEAVES)] for i in range(len(LOG))]},
        "checkpoint": {"text": CHECKPOINT, "signatures": [s.hex() for s in SIGNATURES], "note": NOTE},
        "certificates": [{"about": a, "file": f} for a, f in CERTIFICATES],
        "epochs": epochs.vectors(),
        "receipts": [{"about": a, "member": m, "index": i, "entry": LOG[i].hex(), "bytes": receipt_of(m, i).hex()} for a, m, i in RECEIPTS],
    }


def check_readers():
    """The readers accept what was made, and nothing that differs."""
    members, roster = list(zip(NAMES, KEYS)), verifier.trust(GENESIS_JSON)
    for _, file in CERTIFICATES:
        claim = verifier.verify(file.encode(), roster)
        assert claim.belief[0] in (12, 14) and claim.signed.signers == [NAMES[m] for m in SIGNERS]
        at = file.index("belief ") + 40
        refused(lambda f=file, a=at: verifier.verify((f[:a] + ("A" if f[a] != "A" else "B") + f[a + 1:]).encode(), roster))
    for _, member, index in RECEIPTS:
        said = readers.read_receipt(receipt_of(member, index), LOG[index], members, CHAIN)
        assert said == {"member": member, "size": len(LOG), "index": index, "root": ROOT}
        refused(lambda m=member, i=index: readers.read_receipt(receipt_of(m, i), LOG[i - 1], members, CHAIN))
    for _, (header, digest, _) in HEADERS:
        assert readers.read_header(header, members, CHAIN)[1] == digest
        refused(lambda h=header: readers.read_header(h, members, ZEROS))
    epochs.check_readers(refused)
    for i in range(len(LOG)):
        assert readers.walk(LEAVES[i], i, len(LOG), readers.path(i, LEAVES)) == ROOT


def refused(attempt, about="something that was changed"):
    try:
        attempt()
    except (readers.Refused, ValueError):
        return
    raise AssertionError(f"accepted: {about}")


def main():
    arguments = [a for a in sys.argv[1:] if a != "--write"]
    if len(arguments) != 1:
        sys.exit(__doc__)
    text = json.dumps(vectors(), indent=1, ensure_ascii=False) + "\n"
    check_readers()
    if "--write" in sys.argv:
        with open(arguments[0], "w", encoding="utf-8") as file:
            file.write(text)
        return
    with open(arguments[0], encoding="utf-8") as file:
        assert file.read() == text, f"{arguments[0]} is not what docs/clients/formats.md says; tests/oracle/formats.py --write makes it again"


if __name__ == "__main__":
    main()
