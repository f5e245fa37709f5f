"""Other people's TAXII clients and STIX readers against a member. Run by `make conformance`."""

import datetime

import cabby
import stix2
import stix2validator
from cabby.exceptions import UnsuccessfulStatusError
from taxii2client.v21 import Collection, Server, as_pages

from cluster import Cluster
from verdicts import BENIGN, MALICIOUS, decide

THREATS = ["bad.example", "45.9.20.7", "2a0e:1d00::/48", "http://worse.example/it's", "a@worst.example", "ab" * 32]


def read(collection: Collection, **filters: object) -> list[dict]:
    pages = as_pages(collection.get_objects, per_request=2, **filters)
    found = [thing for page in pages for thing in page.get("objects", [])]
    for thing in found:
        stix2.parse(thing, allow_custom=False, version="2.1")
        result = stix2validator.validate_instance(thing, stix2validator.ValidationOptions(version="2.1"))
        assert result.is_valid and not result.warnings, (thing, result.as_dict())
    return found


def check_subscription(cluster: Cluster, collection: Collection) -> None:
    for threat in THREATS:
        decide(cluster, {threat: MALICIOUS})
    decide(cluster, {"good.example": BENIGN})
    identity, *indicators = read(collection)
    assert [indicator["name"] for indicator in indicators] == THREATS
    assert {indicator["created_by_ref"] for indicator in indicators} == {identity["id"]}
    assert len(collection.get_manifest(type="indicator")["objects"]) == len(THREATS)

    polled_at = datetime.datetime.now(datetime.timezone.utc)
    decide(cluster, {THREATS[0]: BENIGN})
    (revoked,) = read(collection, added_after=polled_at)
    assert revoked["id"] == indicators[0]["id"]
    assert collection.object_versions(revoked["id"])["versions"] == [indicators[0]["modified"], revoked["modified"]]
    assert collection.get_object(revoked["id"], version="first")["objects"] == [indicators[0]]
    source = stix2.TAXIICollectionSource(collection)
    assert source.get(revoked["id"]).revoked
    assert len(source.query([stix2.Filter("type", "=", "indicator")])) == len(THREATS)


def check_taxii_1(url: str) -> None:
    try:
        cabby.create_client(discovery_url=url).discover_services()
    except UnsuccessfulStatusError as refusal:
        assert "Use a TAXII 2.1 client" in str(refusal), refusal
    else:
        raise AssertionError("cabby was not refused")


def main() -> None:
    cluster = Cluster(4)
    member = cluster.members[0]
    member.configure(reads_without_token="nobody")
    url = f"http://{member.config['api']}/taxii2/"
    with cluster:
        (collection,) = Server(url, user="siem", password=member.token).default.collections
        assert collection.can_read and not collection.can_write
        check_subscription(cluster, collection)
        check_taxii_1(url)
    print("taxii2-client, stix2 and stix2-validator read the collection; cabby is told to use TAXII 2.1")


main()
