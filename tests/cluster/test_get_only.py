"""`status` works through a proxy that hangs up on every POST."""

import http.server
import json
import threading

from cluster import Cluster


class GetOnly(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = json.dumps(member.get(self.path)).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        self.close_connection = True


with Cluster(4) as cluster, http.server.HTTPServer(("127.0.0.1", 0), GetOnly) as proxy:
    member = cluster.members[0]
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{proxy.server_port}"
    said = cluster.run("status", "--url", url, "--token", f"{member.directory}/token", "--json")
    assert json.loads(said)["chain"] == member.status()["chain"]
