"""Behind a proxy nothing is open by accident: real nginx, Caddy and HAProxy before a member, as the package's samples
have them and as people set them up in a minute. Strangers who come that way read nothing without a token, whatever they
say the host is; with one they read and write as anybody else. The member's own user needs none, and what the setting
says counts with a reload."""

import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
from collections.abc import Callable

import skips
from cluster import Cluster, Member, free_base_port

SAMPLES = pathlib.Path(__file__).resolve().parents[2] / "packaging" / "proxy"
BARE_NGINX = "server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass http://{api}; }} }}\n"
# Keeps connections, and says nothing of whom it speaks for.
SILENT_NGINX = BARE_NGINX.replace("proxy_pass", 'proxy_http_version 1.1; proxy_set_header Connection ""; proxy_pass')
HAPROXY = """global
    {user}
defaults
    mode http
    timeout connect 5s
    timeout client 30s
    timeout server 30s
listen member
    bind 127.0.0.1:{port}
    server member {api}
"""


def nginx(folder: pathlib.Path, site: str) -> list[str]:
    """Its workers are of the system's user for such things, where there is one and we may choose."""
    user = "user www-data;" if os.geteuid() == 0 else ""
    (folder / "nginx.conf").write_text(
        f"{user} daemon off; pid {folder}/pid; error_log {folder}/log; events {{}} http {{ access_log off; "
        f"client_body_temp_path {folder}/body; proxy_temp_path {folder}/proxy; fastcgi_temp_path {folder}/f; "
        f"uwsgi_temp_path {folder}/u; scgi_temp_path {folder}/s; {site} }}\n"
    )
    return ["nginx", "-p", str(folder), "-c", str(folder / "nginx.conf")]


def nginx_sample(folder: pathlib.Path, port: int, api: str) -> list[str]:
    site = (SAMPLES / "nginx.conf").read_text()
    for old, new in (("listen 443 ssl", f"listen 127.0.0.1:{port}"), ("http://127.0.0.1:8100", f"http://{api}")):
        assert old in site, old
        site = site.replace(old, new)
    return nginx(folder, "\n".join(line for line in site.splitlines() if "ssl_certificate" not in line))


def caddy_sample(folder: pathlib.Path, port: int, api: str) -> list[str]:
    site = (SAMPLES / "Caddyfile").read_text()
    for old, new in (
        ("credimus.example {", f"http://127.0.0.1:{port}, http://localhost:{port}, http://credimus.example:{port} {{"),
        ("127.0.0.1:8100", api),
    ):
        assert old in site, old
        site = site.replace(old, new)
    (folder / "Caddyfile").write_text("{\nadmin off\ndefault_bind 127.0.0.1\n}\n" + site)
    return ["caddy", "run", "--adapter", "caddyfile", "--config", str(folder / "Caddyfile")]


def haproxy(folder: pathlib.Path, port: int, api: str) -> list[str]:
    (folder / "haproxy.cfg").write_text(
        HAPROXY.format(port=port, api=api, user="user www-data" if os.geteuid() == 0 else "")
    )
    return ["haproxy", "-db", "-f", str(folder / "haproxy.cfg")]


SETUPS = {
    "nginx, the sample": ("nginx", nginx_sample),
    "nginx, one line": ("nginx", lambda folder, port, api: nginx(folder, BARE_NGINX.format(port=port, api=api))),
    "nginx that says nothing": (
        "nginx",
        lambda folder, port, api: nginx(folder, SILENT_NGINX.format(port=port, api=api)),
    ),
    "Caddy, the sample": ("caddy", caddy_sample),
    "HAProxy": ("haproxy", haproxy),
}
# Only their system user gives these away, and only root can start them as one.
SILENT = ("nginx that says nothing", "HAProxy")


def ask(port: int, path: str, token: str | None = None, host: str | None = None) -> tuple[int, str]:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    if host:
        headers["Host"] = host
    connection.request("GET", path, headers=headers)
    answer = connection.getresponse()
    body = answer.read().decode(errors="replace")
    connection.close()
    return answer.status, body


def check(cluster: Cluster, member: Member, port: int, tokens: dict[str, str]) -> None:
    for host in (None, "localhost", f"127.0.0.1:{port}", member.config["api"]):
        for path in ("/v1/questions", "/v1/status", "/v1/events", "/v1/genesis", "/taxii2/"):
            code, body = ask(port, path, host=host)
            assert code in (401, 403), (host, path, code, body)
    assert ask(port, "/v1/questions", tokens["read"])[0] == 200 and ask(port, "/v1/questions", "0" * 64)[0] == 401
    assert ask(port, "/")[0] == 200  # the page itself has nothing in it
    url = f"http://127.0.0.1:{port}"
    token = os.path.join(member.directory, "token")
    question = cluster.run(
        "ask", "--url", url, "--token", token, "--title", f"Through {port}?", "--hypotheses", "a,b", "--evidence", "own"
    ).strip()
    assert (
        json.loads(cluster.run("show", "--url", url, "--token", token, question, "--json"))["title"]
        == f"Through {port}?"
    )
    assert "token" in cluster.run("show", "--url", url, expect=1)


def behind(
    cluster: Cluster,
    member: Member,
    folder: pathlib.Path,
    make: Callable[[pathlib.Path, int, str], list[str]],
    tokens: dict[str, str],
) -> None:
    folder.mkdir()
    if os.geteuid() == 0:
        os.chmod(folder, 0o755)
    port = free_base_port(2)
    process = subprocess.Popen(
        make(folder, port, member.config["api"]),
        stdin=subprocess.DEVNULL,
        stdout=open(folder / "out", "wb"),
        stderr=subprocess.STDOUT,
        env={**os.environ, "HOME": str(folder)},
    )
    try:

        def listens() -> bool:
            with socket.create_connection(("127.0.0.1", port), 1):
                return True

        cluster.wait_until(listens, f"the proxy listens: {(folder / 'out').read_text()}")
        check(cluster, member, port, tokens)
        origin = f"http://127.0.0.1:{port}" if make in (nginx_sample, caddy_sample) else ""
        assert json.loads(ask(port, "/taxii2/", tokens["read"])[1])["api_roots"] == [f"{origin}/taxii2/root/"]
    finally:
        process.send_signal(signal.SIGTERM)
        process.wait(30)


PERSON, SERVICE = 1234, 33
PROBES = ("/v1/status", "/metrics", "/healthz")


def as_user(user: int, port: int, path: str) -> str:
    words = ["setpriv", f"--reuid={user}", "--clear-groups", "curl", "-s", "-o", "/dev/null", "-w", "%{http_code}"]
    url = f"http://127.0.0.1:{port}{path}"
    return subprocess.run([*words, url], capture_output=True, text=True, check=True, timeout=60).stdout


def by_setting(cluster: Cluster, member: Member) -> None:
    """Of this machine itself."""
    port = int(member.config["api"].rsplit(":", 1)[1])
    assert ask(port, "/v1/status")[0] == 200
    has_users = skips.can_try("other users of this machine", skips.not_root() or skips.missing("setpriv"))
    assert not has_users or [as_user(PERSON, port, path) for path in PROBES] == ["401", "200", "200"]
    for readers, code in (("nobody", 401), ("machine", 200), ("people", 200)):
        member.configure(reads_without_token=readers)
        member.process.send_signal(signal.SIGHUP)
        cluster.wait_until(lambda code=code: ask(port, "/v1/status")[0] == code, f"{readers}: {code}")
    if has_users:
        assert as_user(PERSON, port, "/v1/status") == "200"
        # A service of this machine, which could be a proxy that says nothing.
        assert [as_user(SERVICE, port, path) for path in PROBES] == ["401", "200", "200"]


def main() -> None:
    with Cluster(4) as cluster:
        member = cluster.members[0]
        path = os.path.join(member.directory, "token-read")
        tokens = {"old": cluster.run("token", "new", path).strip()}
        tokens["read"] = cluster.run("token", "new", path).strip()
        assert len(tokens["read"]) == 64 and tokens["read"] != tokens["old"] and os.stat(path).st_mode & 0o777 == 0o600
        member.process.send_signal(signal.SIGHUP)
        cluster.wait_until(lambda: member.request("GET", "/v1/status", token=tokens["read"]), "the token counts")
        by_setting(cluster, member)
        folder = pathlib.Path(cluster.directory)
        os.chmod(folder, 0o755)
        for number, (name, (program, make)) in enumerate(SETUPS.items()):
            if skips.can_try(name, skips.missing(program) or (skips.not_root() if name in SILENT else None)):
                behind(cluster, member, folder / f"proxy-{number}", make, tokens)
                print(f"{name}: closed without a token, open with one", flush=True)


main()
