"""A token goes over plain HTTP only to a loopback address, unless its URL is named, or a follower has stored it."""

import os
import pathlib

import following
import network
from cluster import Cluster

NEIGHBOUR = f"{network.SUBNET}.254"


class Listener(following.Server):
    """Listens on every address of this program's own network."""

    def server_bind(self) -> None:
        self.socket.bind(("", 0))
        self.server_address = self.socket.getsockname()


def main() -> None:
    network.enter()
    seen: list[str] = []
    with Cluster(4) as cluster:
        member = cluster.members[0]
        token = os.path.join(member.directory, "token")

        def overhear(request: following.Handler) -> None:
            seen.extend(request.headers.get_all("Authorization", []))
            body, status = following.relay(member, request)
            request.send_file(body, status)

        following.tell(cluster.members[:3], ["listed.example"])
        with Listener(answer=overhear) as server:
            port = server.server_address[1]
            far, near = f"http://{NEIGHBOUR}:{port}", f"http://localhost:{port}"
            fetch = ["--token", token, "--topic", "threats", "-o", f"{cluster.directory}/list.cert"]
            said = cluster.run("certificate", far, *fetch, expect=1)
            assert f"CREDIMUS_ALLOW_HTTP={far}" in said, said
            with following.Follower(cluster, "new") as follower:
                assert "in the clear" in follower.once(f"{far},{token}", expect=1)
                follower.once(far)
                follower.once(f"{far},{token}", expect=1)
                assert not seen

                # As a release without the guard has left it.
                pathlib.Path(follower.state, "allow-http").unlink()
                for _ in range(2):
                    follower.once(f"{far},{token}")
                assert seen
            cluster.run("certificate", near, *fetch)
            os.environ["CREDIMUS_ALLOW_HTTP"] = f"http://{NEIGHBOUR}:1 {far}/"
            cluster.run("certificate", far, *fetch)


main()
