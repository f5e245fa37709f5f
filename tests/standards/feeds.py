"""credimus feed reads medallion, OASIS's TAXII server, and reads the MISP stand-in as PyMISP does.

Run by the Python that has both (test_sharing.py).
"""

import json
import pathlib
import sys
import threading
import time
from collections.abc import Callable

import medallion
import pymisp
import requests
from werkzeug.serving import make_server

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "cluster"))
from cluster import Cluster
from feed_reader import FALSE_POSITIVE, PUBLISHED, SEEN, Reader
from feed_servers import COLLECTION, Json, Misp, indicator, sighting

TAXII = "application/taxii+json;version=2.1"


def start_medallion(folder: str) -> str:
    data = pathlib.Path(folder, "medallion.json")
    collection = {
        "id": COLLECTION,
        "can_read": True,
        "can_write": True,
        "media_types": [],
        "objects": [],
        "manifest": [],
    }
    data.write_text(
        json.dumps({"api": {"information": {"max_content_length": 10**6}, "status": [], "collections": [collection]}})
    )
    backend = {"module": "medallion.backends.memory_backend", "module_class": "MemoryBackend", "filename": str(data)}
    settings = {"users": {"reader": "pass word"}, "taxii": {"max_page_size": 10}, "backend": backend}
    for part in settings:
        medallion.set_config(medallion.application_instance, part, settings)
    medallion.register_blueprints(medallion.application_instance)
    server = make_server("127.0.0.1", 0, medallion.application_instance)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.port}/api/collections/{COLLECTION}/objects/"


def check_medallion(reader: Reader) -> None:
    url = start_medallion(reader.cluster.directory)
    options = ("--taxii", url, "--allow-http", "--user", "reader", "--auth", reader.secret("pass word"))

    def add(*objects: Json) -> None:
        headers = {"Accept": TAXII, "Content-Type": TAXII}
        requests.post(
            url, json={"objects": objects}, headers=headers, auth=("reader", "pass word"), timeout=120
        ).raise_for_status()

    reader.fails("HTTP 401", *options[:3])
    reader.run(*options, objects=0)
    add(sighting("h24.example"), *(indicator(f"h{i}.example") for i in range(25)))
    reader.fails("--max-pages", *options, "--max-pages", "1")
    assert reader.evidence("h24.example") == [SEEN, PUBLISHED]
    reader.run(*options, pages=3, items=15)
    reader.run(*options, objects=0)
    add(indicator("h0.example", revoked=True, modified="2020-10-02T00:00:00.000Z"), indicator("new.example"))
    reader.run(*options, objects=2, items=1, taken_back=1)
    assert reader.evidence("h0.example") == [] and len(reader.questions(".example")) == 26
    reader.run("--taxii", url + "?match[type]=sighting", *options[2:], objects=1)


class WritableMisp(Misp):
    """With what PyMISP needs to connect and to write."""

    def routes(self) -> dict[str, Callable[[Json], Json]]:
        types = json.loads((pathlib.Path(pymisp.__file__).parent / "data" / "describeTypes.json").read_text())
        return super().routes() | {
            "/servers/getVersion": lambda _: {"version": "2.5.0", "pymisp_recommended_version": pymisp.__version__},
            "/users/view/me": lambda _: {"User": {"id": "1"}, "Role": {"id": "5"}, "UserSetting": {}},
            "/attributes/describeTypes.json": lambda _: types,
            "/events/add": self.add_event,
            "/sightings/add": self.add_sighting,
        }

    def add_event(self, event: Json) -> Json:
        for attribute in event["Attribute"]:
            self.add(attribute["value"], 9000, {"Tag": event.get("Tag", [])}, **attribute)
        return {"Event": event}

    def add_sighting(self, seen: Json) -> Json:
        return {"Sighting": self.sight(next(row for row in self.rows if row["value"] == seen["value"]), seen["type"])}


def check_pymisp(reader: Reader) -> None:
    server = WritableMisp("key")
    options = (*server.options, "--auth", reader.secret("key"))
    client = pymisp.PyMISP(server.root, "key")
    for marking in ("green", "red"):
        event = pymisp.MISPEvent()
        event.info = "wave"
        event.add_tag(f"tlp:{marking}")
        event.add_attribute("domain", f"{marking}.pymisp.example")
        event.add_attribute("link", f"https://report.pymisp.example/{marking}")
        client.add_event(event)
    reader.run(*options, objects=4, items=1)
    client.add_sighting({"value": "green.pymisp.example", "type": "1"})
    first = len(server.requests)
    reader.run(*options, items=1)
    assert reader.evidence("green.pymisp.example") == [FALSE_POSITIVE, PUBLISHED]

    # PyMISP spells both searches as the feed does, and finds the same in the answers.
    _, for_sightings, for_attributes = server.requests[first:]
    (seen,) = client.search_sightings(date_from=1, date_to=int(time.time()), include_attribute=True, pythonify=True)
    assert for_sightings.keys() <= server.requests[-1].keys(), (for_sightings, server.requests[-1])
    (found,) = client.search(
        "attributes",
        uuid=[seen["attribute"].uuid],
        page=1,
        limit=1000,
        order="Attribute.id",
        published=True,
        deleted=[0, 1],
        include_context=True,
        include_event_tags=True,
        include_sightings=True,
        pythonify=True,
    )
    assert server.requests[-1] | for_attributes == server.requests[-1], (for_attributes, server.requests[-1])
    assert (found.value, found.tags[0].name, len(found.sightings)) == ("green.pymisp.example", "tlp:green", 1)


with Cluster(4, rules=3) as cluster:
    check_medallion(Reader(cluster))
    check_pymisp(Reader(cluster))
