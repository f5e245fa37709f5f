"""python-cwt, which knows COSE's algorithm -19 (RFC 9864), verifies the batch headers and receipts of a new group."""

import pathlib
import sys

import cbor2
import cwt

from cluster import Cluster

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "oracle"))
import readers  # noqa: E402

ED25519 = -19


def verifies(signed: bytes, key: bytes, aad: bytes = b"", payload: bytes | None = None) -> bool:
    assert cbor2.loads(cbor2.loads(signed).value[0])[1] == ED25519
    cose_key = cwt.COSEKey.new({1: 1, 2: bytes(2), 3: ED25519, -1: 6, -2: key})
    try:
        cwt.COSE.new().decode(signed, cose_key, external_aad=aad, detached_payload=payload)
    except cwt.VerifyError:
        return False
    return True


with Cluster(4) as cluster:
    member = cluster.members[0]
    genesis = readers.genesis_of(pathlib.Path(cluster.genesis).read_text(encoding="utf-8"))
    member.ask(title="Is it signed as the standard says?", hypotheses=["yes", "no"], mode="pool")
    cluster.settle()
    receipt, entry = member.get("/v1/receipts/batches/0/1"), member.get("/v1/receipts/batches/0/1/entry")
    header = member.get("/v1/receipts/batches/0/1/header")
    assert entry == header[:-64] + bytes(64)
    root = readers.read_receipt(receipt, entry, genesis["members"], genesis["chain"])["root"]
    public = genesis["members"][0][1]
    assert verifies(header, public, aad=genesis["chain"]) and not verifies(header, public, aad=bytes(32))
    assert verifies(receipt, public, payload=root) and not verifies(receipt, public, payload=bytes(32))
print("python-cwt verifies a header and a receipt")
