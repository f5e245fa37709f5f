"""What a source takes back is gone, in each form that servers send; and feeds reach their end."""

import json
import pathlib
import time

from cluster import Cluster
from feed_reader import FALSE_POSITIVE, PUBLISHED, SEEN, Reader
from feed_servers import Events, Json, Misp, Taxii, indicator, sighting, stix, uuid_of

LATER, RESCAN = "2021-01-01T00:00:00.000Z", ("--rescan", "0")
RED = ["marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"]


def weights(reader: Reader, ending: str) -> dict[str, list[float]]:
    """In nats, by the first label of the subject."""
    reader.cluster.settle()
    return {
        subject.split(".")[0]: sorted(round(quanta / 1e9, 3) for quanta in reports.values())
        for subject, reports in reader.held(ending).items()
    }


def republish(row: Json, **fields: object) -> None:
    row.update(fields, timestamp=str(int(time.time())))
    row["Event"]["publish_timestamp"] = row["timestamp"]


def indicator_falls_with_its_sightings_and_returns_with_them(reader: Reader) -> None:
    server = Taxii()
    forms = {
        "revoked": {"revoked": True},
        "both": {"revoked": True, "valid_until": LATER},
        "expired": {"valid_until": LATER},
        "marked": {"object_marking_refs": RED},
    }
    for name in forms:
        server.add(indicator(f"{name}.stix.example"), sighting(f"{name}.stix.example"))
    server.add(sighting("revoked.stix.example", 1, x_opencti_negative=True))
    reader.run(*server.options, items=9)
    server.add(*(indicator(f"{name}.stix.example", modified=LATER, **form) for name, form in forms.items()))
    reader.run(*server.options, taken_back=8)
    assert weights(reader, ".stix.example") == {"revoked": [FALSE_POSITIVE]}
    server.add(indicator("revoked.stix.example"), indicator("expired.stix.example", modified="2022-01-01T00:00:00Z"))
    reader.run(*server.options, superseded=1, items=2)
    assert weights(reader, ".stix.example") == {"revoked": [FALSE_POSITIVE], "expired": [SEEN, PUBLISHED]}


def indicator_expires_without_a_word(reader: Reader) -> None:
    server = Taxii()
    until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2))
    server.add(
        indicator("a.short.example", valid_until=until), sighting("a.short.example"), indicator("b.short.example")
    )

    def has_expired() -> bool:
        reader.run(*server.options)
        return weights(reader, ".short.example") == {"b": [PUBLISHED]}

    reader.cluster.wait_until(has_expired, "the indicator and its sighting are retracted")


def repetition_moves_up_when_the_first_is_revoked(reader: Reader) -> None:
    second = sighting("a.twice.example", 2, first_seen=LATER)
    reader.load([indicator("a.twice.example"), sighting("a.twice.example", 1), second])
    assert weights(reader, ".twice.example") == {"a": [0.231, SEEN, PUBLISHED]}
    reader.load([sighting("a.twice.example", 1, revoked=True)])
    assert weights(reader, ".twice.example") == {"a": [SEEN, PUBLISHED]}


def sightings_under_another_model_fall_too(reader: Reader) -> None:
    model = pathlib.Path(reader.cluster.directory, "model.json")
    model.write_text('{"credimus_model": 1, "hypotheses": ["malicious", "benign"], "reports": {"seen": [0.5, 0.1]}}')
    reader.load([indicator("a.model.example")])
    reader.load([sighting("a.model.example")], "--model", str(model))
    reader.load([sighting("a.model.example", 1, count=0)])
    assert weights(reader, ".model.example") == {"a": [0, PUBLISHED, 1.609]}
    reader.load([indicator("a.model.example", revoked=True)])
    reader.load([sighting("a.model.example", 2)], "--model", str(model))
    assert weights(reader, ".model.example") == {"a": [0]}


def withdrawal_works_without_the_record_of_imports(reader: Reader) -> None:
    for name, options in (("topic", ()), ("own", ("--lifetime", "9d"))):
        domain = f"{name}.lost.example"
        reader.load([indicator(domain), sighting(domain)], *options)
        pathlib.Path(reader.member.directory, "imports.db").unlink()
        never = sighting(domain, 1, revoked=True)
        said = reader.load([indicator(domain, revoked=True), sighting(domain), never], *options, "--json")
        assert json.loads(said)["retracted"] == 2, said


def deleted_objects_are_found_by_a_rescan(reader: Reader) -> None:
    server, other = Taxii(), Taxii()
    things = [indicator(f"h{i}.deleted.example") for i in range(30)]
    server.add(*things, sighting("h0.deleted.example", x_opencti_negative=True))
    other.add(things[1])
    for each in (server, other):
        reader.run(*each.options)
    server.delete(things[0])
    server.delete(things[1])
    reader.run(*server.options, *RESCAN, "--keep-vanished", taken_back=0)
    server.faults = [lambda request: request.send({"objects": things[3:]})]  # a read that misses two
    reader.run(*server.options, *RESCAN, vanished=1, taken_back=2)
    assert set(weights(reader, ".deleted.example")) == {f"h{i}" for i in range(1, 30)}
    server.rows, other.rows = [], []
    reader.run(*other.options, *RESCAN, vanished=1)
    reader.run(*server.options, *RESCAN, vanished=0)
    reader.run(*server.options, *RESCAN, "--force", taken_back=28)


def opinion_on_many_things_counts_for_its_indicators(reader: Reader) -> None:
    others = [f"{kind}--{uuid_of(str(i))}" for kind in ("malware", "report", "observed-data") for i in range(30)]
    thing = indicator("a.opinion.example")
    seen = stix("domain-name", "b", value="b.opinion.example")
    placeholder = "indicator--c1034564-a9fb-429b-a1c1-c80116cc8e1e"
    reader.load(
        [
            thing,
            stix("opinion", "many", opinion="agree", object_refs=[*others, thing["id"]]),
            stix("sighting", "of malware", sighting_of_ref=others[0], observed_data_refs=others[60:]),
            seen,
            stix("sighting", "of b", sighting_of_ref=placeholder, x_opencti_sighting_of_ref=seen["id"]),
        ]
    )
    assert weights(reader, ".opinion.example") == {"a": [SEEN, PUBLISHED], "b": [SEEN]}
    named = stix("opinion", "named", opinion="agree", object_refs=[others[0], indicator("c.opinion.example")["id"]])
    reader.load([indicator("c.opinion.example"), named], "--source", "opinions")
    assert weights(reader, "c.opinion.example") == {"c": [round(SEEN + PUBLISHED, 3)]}
    assert "unknown id" in reader.load([sighting("never.opinion.example")], expect=1)


def attribute_falls_with_its_sightings(reader: Reader) -> None:
    server = Misp()
    names = ("cleared", "deleted", "object", "expired", "purged", "unpublished", "objected")
    rows = {name: server.add(f"{name}.misp.example", 9000) for name in names}
    for row in rows.values():
        server.sight(row)
    reader.run(*server.options, items=14)
    republish(rows["cleared"], to_ids=False)
    republish(rows["deleted"], deleted=True)
    republish(rows["object"], Object={"id": "1", "deleted": True})
    server.sight(rows["expired"], "2")
    server.sight(rows["objected"], "2")["Organisation"] = {"uuid": uuid_of("stranger")}
    server.rows.remove(rows["purged"])
    rows["unpublished"]["Event"]["published"] = False
    reader.run(*server.options, taken_back=8)
    reader.run(*server.options, *RESCAN, vanished=2, taken_back=2)
    expected = {"expired": [0], "unpublished": [SEEN, PUBLISHED], "objected": [0, SEEN, PUBLISHED]}
    assert weights(reader, ".misp.example") == expected


def misp_is_read_to_the_end_despite_filters_and_rate_limit(reader: Reader) -> None:
    server = Misp()
    rows = [server.add(f"h{i}.limit.example", 9000, decayed=4 <= i < 12) for i in range(24)]
    options = (*server.options, "--page-size", "2", "--filter", '{"excludeDecayed": 1}', *RESCAN)
    for run in range(2):
        server.allowance = 5
        reader.fails("pause of 900 s", *options)
        rows[run]["Event"]["published"] = False
    server.allowance = 5
    reader.run(*options)
    assert set(weights(reader, ".limit.example")) == {f"h{i}" for i in (*range(4), *range(12, 24))}


def odd_object_costs_at_most_itself(reader: Reader) -> None:
    server = Taxii()
    things = [indicator(f"h{i}.odd.example", name=f"<{i}>") for i in range(6)]
    page = json.dumps({"objects": [*things, 7, indicator("cut\0.odd.example")]}).encode()
    for i, odd in enumerate((rb"\u0000", rb"\ud83d\n", b"\xff", b"\t", b'", "name": "')):
        page = page.replace(b"<%d>" % i, odd)
    server.faults = [lambda request: request.send(page)]
    reader.run(*server.options, "--keep-vanished", invalid=3)
    assert set(weights(reader, ".odd.example")) == {"h0", "h1", "h2", "h3", "h5"}


def run_that_understood_nothing_fails_and_keeps_its_bookmark(reader: Reader) -> None:
    server = Taxii()
    server.add(indicator("a.baffled.example"), age=60)
    reader.run(*server.options, items=1)
    server.add(stix("identity", "fine"), indicator("b.baffled.example", spec_version="3.0"))
    reader.fails("none of its reports could be read", *server.options)
    server.rows[-1]["object"]["spec_version"] = "indicator"
    reader.run(*server.options, items=1)


def static_feed_is_followed_by_its_manifest(reader: Reader) -> None:
    server = Events()
    rows = [server.add(f"h{i}.static.example", 9000) for i in range(5)]
    rows[1]["Event"] = rows[0]["Event"]
    large = Events()
    for i in range(600):  # more keys than other JSON objects may have
        large.add(f"h{i}.old.example", 9000)
    reader.run(*large.options, "--since", "1h", pages=0)
    files = [row["Event"]["uuid"] for row in rows]
    server.broken = {files[3]: None, files[4]: b'{"Event": {"Attri'}
    reader.run(*server.options, items=3, invalid=2)
    server.broken = {}
    reader.run(*server.options, pages=2, items=2)
    server.paths.clear()
    reader.run(*server.options, pages=0)
    republish(rows[0], deleted=True)
    republish(rows[3], comment="edited")
    server.rows.remove(rows[2])
    server.broken = {files[3]: b"<html>"}
    reader.run(*server.options, vanished=2, invalid=1)
    assert server.paths == ["manifest", "manifest", files[0], files[3]]
    assert set(weights(reader, ".static.example")) == {"h1", "h3", "h4"}
    Reader(reader.cluster, 1).run(*server.options, "--since", "1h", "--keep-vanished", items=1)
    server.faults = [lambda request: request.send({"../../secret": {"timestamp": 1}})]
    reader.fails("not a manifest", *server.options)


def long_url_is_said_to_be_too_long(reader: Reader) -> None:
    server = Misp()
    server.add("https://long.example/?t=" + "a1" * 300, type="url")
    server.add("https://long.example/?t=" + "a1" * 180, type="url")
    reader.run(*server.options, items=2, shortened=1)


def main() -> None:
    with Cluster(4) as cluster:
        for case in (
            indicator_falls_with_its_sightings_and_returns_with_them,
            indicator_expires_without_a_word,
            repetition_moves_up_when_the_first_is_revoked,
            sightings_under_another_model_fall_too,
            withdrawal_works_without_the_record_of_imports,
            deleted_objects_are_found_by_a_rescan,
            opinion_on_many_things_counts_for_its_indicators,
            attribute_falls_with_its_sightings,
            misp_is_read_to_the_end_despite_filters_and_rate_limit,
            odd_object_costs_at_most_itself,
            run_that_understood_nothing_fails_and_keeps_its_bookmark,
            static_feed_is_followed_by_its_manifest,
            long_url_is_said_to_be_too_long,
        ):
            print(case.__name__, flush=True)
            case(Reader(cluster))


if __name__ == "__main__":
    main()
