"""Files of sharing platforms by other people's programs: run by the Python that has them (test_sharing.py).

usage: sharing.py write FOLDER | judge FILE
"""

import datetime
import json
import pathlib
import sys

import stix2  # type: ignore[import-untyped]
import stix2validator  # type: ignore[import-untyped]
from misp_stix_converter import (  # type: ignore[import-untyped]
    ExternalSTIX2toMISPParser,
    MISPtoSTIX20Parser,
    MISPtoSTIX21Parser,
)
from pymisp import MISPEvent, MISPSighting

# By type in MISP, as people write them; the last one is context.
VALUES = {
    "domain": "Login-Harbor.example",
    "ip-dst|port": "198.51.100.8|443",
    "url": "http://Shop.example/a",
    "email-src": "Bill@shop.example",
    "sha256": "E3B0C44298FC1C149AFBF4C8996FB92427AE41E4649B934CA495991B7852B855",
    "filename|sha1": "a.exe|da39a3ee5e6b4b0d3255bfef95601890afd80709",
    "filename": "readme.md",
    "mutex": "Global\\x",
    "hostname|port": "c2.example|8080",
    "domain|ip": "d.example|198.51.100.9",
    "AS": "AS174",
    "user-agent": "evil/1.0",
    "link": "https://report.example",
}


def write(folder: pathlib.Path) -> None:
    """One event as MISP has it, and as misp-stix makes STIX 2.0 and 2.1 of it; and a bundle by stix2 itself."""
    event = MISPEvent()
    event.info, event.distribution = "wave", 1
    for kind, value in VALUES.items():
        event.add_attribute(kind, value, to_ids=kind != "link")
    sighting = MISPSighting()
    sighting.from_dict(
        value=VALUES["domain"], date_sighting=1790925600, type="0", uuid="4fa16e78-9e42-4192-8d42-709eb35f6154"
    )
    event.attributes[0].Sighting = [sighting]
    (folder / "event.json").write_text(json.dumps({"Event": json.loads(event.to_json())}))
    for converter, name in ((MISPtoSTIX21Parser, "stix21.json"), (MISPtoSTIX20Parser, "stix20.json")):
        parser = converter()
        parser.parse_misp_event(json.loads(event.to_json()))
        (folder / name).write_text(str(parser.bundle.serialize()))
    since = datetime.datetime(2026, 10, 1)
    benign = stix2.v21.Indicator(
        pattern="[domain-name:value = 'cdn.example']", pattern_type="stix", indicator_types=["benign"], valid_from=since
    )
    (folder / "benign.json").write_text(stix2.v21.Bundle(benign).serialize())


def judge(file: pathlib.Path) -> None:
    """What an export says to the strict reader of stix2, to the validator, and to MISP: printed as JSON."""
    bundle = stix2.parse(file.read_text(), allow_custom=False, version="2.1")
    results = stix2validator.validate_file(str(file), stix2validator.ValidationOptions(version="2.1"))
    parser = ExternalSTIX2toMISPParser()
    parser.load_stix_bundle(bundle)
    parser.parse_stix_bundle()
    event = parser.misp_event
    values = [attribute.value for attribute in event.attributes] + [
        value.value for thing in event.objects for value in thing.attributes
    ]
    patterns = [thing.pattern for thing in bundle.objects if thing.type == "indicator"]
    print(json.dumps({"valid": results.is_valid, "patterns": patterns, "values": [str(value) for value in values]}))


if sys.argv[1] == "write":
    write(pathlib.Path(sys.argv[2]))
else:
    judge(pathlib.Path(sys.argv[2]))
