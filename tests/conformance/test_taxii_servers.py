"""`credimus feed` against medallion and OpenTAXII, as released, on the loopback address. Run by `make conformance`."""

import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator

import requests

from cluster import Cluster, free_base_port
from feed_reader import PUBLISHED, SEEN, Reader
from feed_servers import COLLECTION, Json, indicator, sighting

USER, PASSWORD = "reader", "sesame"
MEDIA_TYPE = "application/taxii+json;version=2.1"
LATER = "2021-01-01T00:00:00.000Z"

# Its command line can't choose an address, it fails to answer a POST, and it never commits a DELETE. So changes come on
# standard input, and are made by its own functions.
OPENTAXII = f"""
import json, sys, threading
from opentaxii.cli import app
from opentaxii.entities import Account
with app.app_context():
    api = app.taxii_server.servers.taxii2.persistence.api
    root = api.add_api_root("root")
    collection = api.add_collection(root.id, "indicators")
    account = Account(None, {USER!r}, {{str(collection.id): "modify"}}, is_admin=True)
    app.taxii_server.auth.api.update_account(account, {PASSWORD!r})
print(f"/taxii2/{{root.id}}/collections/{{collection.id}}/", flush=True)
def store():
    for line in sys.stdin:
        with app.app_context():
            if isinstance(change := json.loads(line), list):
                api.add_objects(root.id, collection.id, change)
            else:
                api.delete_object(collection.id, change)
                api.db.session.commit()
        print("stored", file=sys.__stdout__, flush=True)
threading.Thread(target=store, daemon=True).start()
app.run("127.0.0.1", int(sys.argv[1]), debug=False)
"""


# Adds objects, or deletes the one with an id.
Change = Callable[[list[Json] | str], None]


@contextlib.contextmanager
def running(command: list[str], port: int, folder: pathlib.Path, **environment: str) -> Iterator[subprocess.Popen]:
    def listens() -> bool:
        assert server.poll() is None, (folder / "server.log").read_text()
        socket.create_connection(("127.0.0.1", port)).close()
        return True

    with (
        (folder / "server.log").open("w") as log,
        subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, env=os.environ | environment
        ) as server,
    ):
        try:
            Cluster.wait_until(listens, "the server listens")
            yield server
        finally:
            server.kill()


@contextlib.contextmanager
def medallion(folder: pathlib.Path, port: int) -> Iterator[tuple[str, Change]]:
    collection = {"id": COLLECTION, "title": "indicators", "can_read": True, "can_write": True}
    collection |= {"media_types": ["application/stix+json;version=2.1"], "objects": [], "manifest": []}
    information = {"title": "root", "versions": [MEDIA_TYPE], "max_content_length": 1 << 20}
    data = {"root": {"information": information, "status": [], "collections": [collection]}}
    (folder / "data.json").write_text(json.dumps(data))
    backend = {"module": "medallion.backends.memory_backend", "module_class": "MemoryBackend"}
    config = {"backend": backend | {"filename": str(folder / "data.json")}, "users": {USER: PASSWORD}}
    (folder / "medallion.json").write_text(json.dumps(config | {"taxii": {"max_page_size": 20}}))
    program = str(pathlib.Path(sys.executable).with_name("medallion"))
    with running([program, "--host", "127.0.0.1", "--port", str(port), str(folder / "medallion.json")], port, folder):
        url = f"http://127.0.0.1:{port}/root/collections/{COLLECTION}/"
        session = requests.Session()
        session.auth = (USER, PASSWORD)
        session.headers.update(dict.fromkeys(("Accept", "Content-Type"), MEDIA_TYPE))

        def change(what: list[Json] | str) -> None:
            if isinstance(what, list):
                session.post(f"{url}objects/", json={"objects": what}).raise_for_status()
            else:
                session.delete(f"{url}objects/{what}/").raise_for_status()

        yield url, change


@contextlib.contextmanager
def opentaxii(folder: pathlib.Path, port: int) -> Iterator[tuple[str, Change]]:
    def database(name: str) -> dict[str, object]:
        return {"db_connection": f"sqlite:///{folder}/{name}.db", "create_tables": True}

    store = {"class": "opentaxii.persistence.sqldb.Taxii2SQLDatabaseAPI", "parameters": database("objects")}
    config = {
        "auth_api": {"parameters": database("accounts") | {"secret": "s" * 32}},
        "taxii1": None,
        "taxii2": {"title": "test", "public_discovery": True, "max_content_length": 1 << 20, "persistence_api": store},
        "logging": {"opentaxii": "error", "root": "error"},
    }
    (path := folder / "opentaxii.yml").write_text(json.dumps(config))
    with running([sys.executable, "-c", OPENTAXII, str(port)], port, folder, OPENTAXII_CONFIG=str(path)) as server:

        def change(what: list[Json] | str) -> None:
            print(json.dumps(what), file=server.stdin, flush=True)
            assert "stored\n" in server.stdout

        yield f"http://127.0.0.1:{port}{server.stdout.readline().strip()}", change


def check_following(reader: Reader, url: str, change: Change, ending: str) -> None:
    options = ("--taxii", url, "--allow-http", "--user", USER, "--auth", reader.secret(PASSWORD), "--page-size", "7")
    domains = [f"h{i}{ending}" for i in range(30)]

    def held() -> dict[str, list[float]]:
        reader.cluster.settle()
        found = reader.held(ending)
        return {domain: sorted(round(quanta / 1e9, 3) for quanta in found[domain].values()) for domain in found}

    reader.run(*options, objects=0)
    change([*map(sighting, domains[:4])])
    change([*map(indicator, domains)])
    reader.run(*options, items=34, invalid=0)
    expected = dict.fromkeys(domains, [PUBLISHED]) | dict.fromkeys(domains[:4], [SEEN, PUBLISHED])
    assert held() == expected
    reader.run(*options, items=0, objects=0)

    change(
        [indicator(domains[0], modified=LATER, revoked=True), indicator(domains[1], modified=LATER, valid_until=LATER)]
    )
    change([sighting(domains[2], modified=LATER, revoked=True)])
    reader.run(*options, taken_back=5)
    change(indicator(domains[3])["id"])
    reader.run(*options, "--rescan", "0", vanished=1, taken_back=2, items=0)
    assert held() == dict.fromkeys([domains[2], *domains[4:]], [PUBLISHED])


def main() -> None:
    with Cluster(4) as cluster:
        for server in (medallion, opentaxii):
            with server(pathlib.Path(cluster.directory), free_base_port(1)) as (url, change):
                check_following(Reader(cluster), url, change, f".{server.__name__}.example")
            print(f"{server.__name__}: new, revoked, expired and deleted objects are followed")


main()
