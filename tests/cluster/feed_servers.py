"""Feed servers on the loopback address: a TAXII 2.1 collection and a stand-in for MISP, both able to misbehave."""

import contextlib
import datetime
import http.server
import json
import ssl
import threading
import time
import urllib.parse
import uuid
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]
COLLECTION = "91a7b528-80eb-42ed-a74d-c6fbd5a26116"


def uuid_of(name: str) -> str:
    return str(uuid.UUID(bytes=uuid.uuid5(uuid.NAMESPACE_DNS, name).bytes, version=4))


def stix(kind: str, name: str, **fields: object) -> Json:
    times = dict.fromkeys(("created", "modified"), "2020-10-01T00:00:00.000Z")
    return {"type": kind, "spec_version": "2.1", "id": f"{kind}--{uuid_of(name)}", **times, **fields}


def indicator(domain: str, **fields: object) -> Json:
    pattern = f"[domain-name:value = '{domain}']"
    return stix("indicator", domain, pattern_type="stix", pattern=pattern, valid_from="2020-10-01T00:00:00Z") | fields


def sighting(domain: str, number: int = 0, **fields: object) -> Json:
    return stix("sighting", f"{number}.{domain}", sighting_of_ref=indicator(domain)["id"], **fields)


class Request(http.server.BaseHTTPRequestHandler):
    server: "Server"
    arguments: Json

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.path, _, query = self.path.partition("?")
        self.arguments = json.loads(body) if body else dict(urllib.parse.parse_qsl(query))
        self.server.requests.append(self.arguments)
        fault = self.server.faults.pop(0) if self.server.faults else None
        with contextlib.suppress(OSError):  # the client hangs up on what it refuses
            if self.headers.get("Authorization") != self.server.authorization:
                self.send({"message": "Authentication failed."}, 403)
            else:
                (fault or self.server.answer)(self)

    do_POST = do_GET

    def send(self, body: object, status: int = 200, headers: Json | None = None) -> None:
        """A header that is None is left out."""
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(data), **(headers or {})}.items():
            if value is not None:
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_: object) -> None:
        pass


Fault = Callable[[Request], object]


class Server(http.server.ThreadingHTTPServer):
    """Each request is answered by the next of `faults`; properly if that is None or none is left."""

    def __init__(self, authorization: str | None = None, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.root = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.authorization = authorization
        self.faults: list[Fault | None] = []
        self.requests: list[Json] = []
        self.rows: list[Json] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def answer(self, request: Request) -> None:
        raise NotImplementedError


class Taxii(Server):
    has_cursors = True

    @property
    def options(self) -> list[str]:
        return ["--taxii", f"{self.root}/api/collections/{COLLECTION}", "--allow-http"]

    def add(self, *objects: Json, age: float = 0) -> None:
        """All at the same instant."""
        added = datetime.datetime.fromtimestamp(time.time() - age, datetime.timezone.utc)
        ids = {thing["id"] for thing in objects}
        rows = [{"added": f"{added:%Y-%m-%dT%H:%M:%S.%fZ}", "object": thing} for thing in objects]
        self.rows = [row for row in self.rows if row["object"]["id"] not in ids] + rows

    def delete(self, thing: Json) -> None:
        self.rows = [row for row in self.rows if row["object"]["id"] != thing["id"]]

    def answer(self, request: Request) -> None:
        asked = request.arguments
        assert request.path == f"/api/collections/{COLLECTION}/objects/", request.path
        after = asked.get("added_after", "").rstrip("Z").ljust(26, "0") + "Z"
        rows = [row for row in self.rows if row["added"] > after]
        if "match[id]" in asked:
            rows = [row for row in rows if row["object"]["id"] in asked["match[id]"].split(",")]
        first = int(asked.get("next", "0").removeprefix("a+b&c="))
        page = rows[first : first + int(asked.get("limit", 100))]
        if not page:
            return request.send({})
        envelope = {"more": first + len(page) < len(rows), "objects": [row["object"] for row in page]}
        if self.has_cursors and envelope["more"]:
            envelope["next"] = f"a+b&c={first + len(page)}"
        return request.send(envelope, headers={"X-TAXII-Date-Added-Last": page[-1]["added"]})


class Misp(Server):
    """Answers in the shapes of MISP's MispAttribute::fetchAttributes, Sighting::restSearch and JsonExport: numbers are
    strings, an attribute holds its event, and tags and sightings come only when they are asked for."""

    ORGANISATION = {"id": "2", "name": "Harbor CERT", "uuid": uuid_of("harbor")}
    limit_max = 1000  # a role's cap on the size of a page
    allowance: int | None = None  # searches for attributes until the rate limit
    added = 0

    @property
    def options(self) -> list[str]:
        return ["--misp", self.root, "--allow-http"]

    def add(self, domain: str, age: int = 0, event: Json | None = None, **fields: object) -> Json:
        """An attribute in an event of its own."""
        self.added += 1
        number, stamp = str(self.added), str(int(time.time()) - age)
        context = {
            "id": number,
            "uuid": uuid_of(number),
            "info": "wave",
            "distribution": "1",
            "published": True,
            "publish_timestamp": stamp,
            "Orgc": self.ORGANISATION,
            "Tag": [],
            **(event or {}),
        }
        row = {
            "id": number,
            "event_id": number,
            "uuid": uuid_of(domain),
            "type": "domain",
            "category": "Network activity",
            "value": domain,
            "to_ids": True,
            "deleted": False,
            "distribution": "5",
            "timestamp": stamp,
            "Sighting": [],
            "Event": context,
            **fields,
        }
        self.rows.append(row)
        return row

    def sight(self, row: Json, kind: str = "0") -> Json:
        seen = {
            "uuid": uuid_of(f"{len(row['Sighting'])}.{row['value']}"),
            "attribute_id": row["id"],
            "event_id": row["event_id"],
            "org_id": "2",
            "type": kind,
            "source": "",
            "date_sighting": str(int(time.time()) - 1),
            "Organisation": self.ORGANISATION,
        }
        row["Sighting"].append(seen)
        return seen

    @staticmethod
    def matches(row: Json, asked: Json) -> bool:
        event = row["Event"]
        return (
            int(event["publish_timestamp"]) >= int(asked.get("publish_timestamp", 0))
            and (event["published"] or not asked.get("published"))
            and (not row["deleted"] or bool(asked.get("deleted")))
            and all(row[key] in asked[key] for key in ("uuid", "type") if key in asked)
        )

    @staticmethod
    def shown(row: Json, asked: Json) -> Json:
        row = dict(row)
        if asked.get("includeEventTags") and row["Event"]["Tag"]:
            row["Tag"] = row.get("Tag", []) + [tag | {"inherited": 1} for tag in row["Event"]["Tag"]]
        if not asked.get("includeContext"):
            row["Event"] = {key: row["Event"][key] for key in ("id", "uuid", "info", "distribution")}
        if not asked.get("includeSightings"):
            del row["Sighting"]
        return row

    def page(self, asked: Json) -> list[Json]:
        limit = min(asked.get("limit", self.limit_max), self.limit_max)
        return [row for row in self.rows if self.matches(row, asked)][(asked.get("page", 1) - 1) * limit :][:limit]

    @staticmethod
    def is_skipped(row: Json, asked: Json) -> bool:
        """Decided only after the page is cut."""
        return bool(asked.get("excludeDecayed") and row.get("decayed"))

    def attributes(self, asked: Json) -> Json:
        rows = [self.shown(row, asked) for row in self.page(asked) if not self.is_skipped(row, asked)]
        return {"response": {"Attribute": rows}}

    def sightings(self, asked: Json) -> Json:
        found = []
        for row in self.rows:
            more = {"value": row["value"]}
            if asked.get("includeAttribute"):
                more["Attribute"] = {key: row[key] for key in ("id", "uuid", "type", "category", "to_ids", "value")}
            found += [
                {"Sighting": seen | more}
                for seen in row["Sighting"]
                if asked["from"] <= int(seen["date_sighting"]) <= asked["to"]
            ]
        return {"response": found}

    def routes(self) -> dict[str, Callable[[Json], Json]]:
        return {"/attributes/restSearch": self.attributes, "/sightings/restSearch": self.sightings}

    def answer(self, request: Request) -> None:
        route, asked, headers = self.routes().get(request.path), request.arguments, {}
        if request.path == "/attributes/restSearch":
            if self.allowance == 0:
                return request.send({"message": "Rate limit exceeded."}, 429, {"X-Rate-Limit-Reset": 900})
            self.allowance = self.allowance and self.allowance - 1
            headers["X-Skipped-Elements-Count"] = sum(self.is_skipped(row, asked) for row in self.page(asked))
        return request.send(route(asked) if route else {"message": "Not Found"}, 200 if route else 404, headers)


class Events(Misp):
    """The same attributes as a static feed. Deleted ones are left out, and a file that is in `broken` is that text."""

    def __init__(self) -> None:
        self.broken: dict[str, bytes | None] = {}
        self.paths: list[str] = []
        super().__init__()

    @property
    def options(self) -> list[str]:
        return ["--misp", f"{self.root}/feed/manifest.json", "--allow-http"]

    def events(self) -> dict[str, Json]:
        events: dict[str, Json] = {}
        for row in self.rows:
            event = events.setdefault(row["Event"]["uuid"], row["Event"] | {"Attribute": []})
            if not row["deleted"]:
                event["Attribute"].append({key: value for key, value in row.items() if key != "Event"})
        return events

    def answer(self, request: Request) -> None:
        self.paths.append(name := request.path.removeprefix("/feed/").removesuffix(".json"))
        if name != "manifest":
            body = self.broken.get(name, {"Event": self.events().get(name)})
            return request.send(body, 200 if body else 404)
        manifest = {
            key: {"Orgc": event["Orgc"], "info": event["info"], "timestamp": event["publish_timestamp"]}
            for key, event in self.events().items()
        }
        tag = f'"{uuid_of(json.dumps(manifest))}"'
        if request.headers.get("If-None-Match") == tag:
            return request.send(b"", 304)
        return request.send(manifest or [], headers={"ETag": tag})
