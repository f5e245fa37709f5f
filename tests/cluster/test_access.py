"""Who may do what: every route with every kind of caller, the life of named tokens, the list role and the audit log."""

import base64
import hashlib
import http.client
import itertools
import json
import pathlib
import re
import signal
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, Member

SOURCES = sorted((pathlib.Path(__file__).resolve().parents[2] / "src").rglob("*routes.c"), key=lambda path: path.name)
ROLES = ["list", "own", "read", "report", "enrol", "write", "admin"]
REMOTE = {"Via": "1.1 proxy"}

# The decisions, apart from the table of routes. Any other GET needs `read`, and any other method at least `write`.
OPEN = {"/healthz", "/readyz", "/v1/problems/{error}", "/", "/web/{file}"}
FOR_LISTS = {"/v1/topics/{topic}/list", "/v1/topics/{topic}/certificate", "/v1/genesis", "/v1/handovers/{epoch}",
             "/v1/successors", "/v1/token", "/v1/invitation"}
READS_WITH_A_BODY = {"/v1/lookup", "/v1/topics/{topic}/lookup", "/v1/topics/{topic}/reports"}
FOR_WRITERS = {"/v1/questions", "/v1/retract", "/v1/close", "/v1/hosts/{host}/retract",
               "/v1/topics/{topic}/sources", "/v1/topics/{topic}/unblocks", "/v1/topics/{topic}/spot-checks",
               "/v1/topics/{topic}/spot-checks/{check}/answers", "/v1/topics/{topic}/spot-checks/{check}/abandon",
               "/v1/topics/{topic}/answers"}
FOR_HOSTS = {"/v1/topics/{topic}/sightings", "/v1/topics/{topic}/unbans"}
LIMITED = re.compile(
    r"/v1/(evidence|retract|topics|juries|status|verdicts|genesis|successors|handovers/.*|token"
    r"|certificates/\{question\}(/report)?|questions/\{question\}(/evidence|/history)?|topics/\{topic\}"
    r"(/(reports|lookup|question|rounds|current|cases|table|certificate|list|witnesses|objections|entries|moves"
    r"|answers(/table)?|assets|due|record|spot-checks.*))?)")


def all_routes() -> list[tuple[str, str]]:
    table = "".join(path.read_text() for path in SOURCES)
    macros = dict(re.findall(r"#define (TAXII_\w+) +(.*)", (SOURCES[-1].with_name("taxii.h")).read_text()))

    def spell(words: str) -> str:
        return "".join(text or spell(macros[name]) for text, name in re.findall(r'"([^"]+)"|(\w+)', words))
    found = [(method, spell(path)) for method, path in re.findall(r'\{"([A-Z]+)", ([^,]+), ROLE_', table)]
    assert len(found) == table.count(".handle =") > 50
    return found


def needed_for(method: str, path: str) -> str | None:
    if path in ("/v1/topics/{topic}/own", "/v1/topics/{topic}/bans", "/v1/topics/{topic}/bans/lookup", "/v1/check-in"):
        return "own"
    if method == "GET":
        return None if path in OPEN else "list" if path in FOR_LISTS else "read"
    if path in READS_WITH_A_BODY or path.startswith("/taxii2/"):
        return "read"
    if path in ("/v1/hosts/{host}", "/v1/evidence"):
        return "station" if path == "/v1/evidence" else "enrol"
    return "report" if path in FOR_HOSTS else "write" if path in FOR_WRITERS else "admin"


def may(role: str, needed: str) -> bool:
    if needed == "station":
        return role in ("station", "write", "admin")
    role = "read" if role == "station" else role
    if "enrol" in (role, needed):
        return role == "admin" or (role == "enrol" and needed in ("list", "own", "enrol"))
    role = role.replace("report,own", "report,list,own")
    return needed in role.split(",") if role.startswith("report") else ROLES.index(role) >= ROLES.index(needed)


def call(member: Member, path: str, token: str | None, method: str = "GET", body: bytes | None = None,
         headers: dict[str, str] = REMOTE) -> tuple[int, str]:
    link = member.connection()
    link.request(method, path, body, headers | ({"Authorization": f"Bearer {token}"} if token else {}))
    response = link.getresponse()
    text = "" if response.getheader("Content-Type") == "text/event-stream" else response.read().decode(errors="replace")
    link.close()
    return response.status, text


def fetch(member: Member, path: str, token: str | None) -> tuple[int, str]:
    """Asks again if a slow machine lets the member's wait run out."""
    answers: list[tuple[int, str]] = []
    Cluster.wait_until(lambda: answers.append(call(member, path, token)) or answers[-1][0] != 503, path)
    return answers[-1]


def rest_of(stream: http.client.HTTPResponse) -> bytes:
    try:
        return stream.read()
    except http.client.IncompleteRead as cut:
        return cut.partial


def add(cluster: Cluster, name: str, role: str, *options: str, at: int = 0) -> str:
    return cluster.run("token", "add", cluster.members[at].directory, name, "--role", role, *options).strip()


def audit(cluster: Cluster, *options: str, at: int = 0) -> list[dict]:
    return [json.loads(line)
            for line in cluster.run("audit", cluster.members[at].directory, "--json", *options).splitlines()]


def tell(member: Member, token: str, *subjects: str, topic: str = "threats", ack: str = "committed") -> tuple[int, str]:
    body = json.dumps([{"topic": topic, "subject": s, "observation": "our-honeypot", "llr": 3} for s in subjects])
    return call(member, f"/v1/evidence?ack={ack}", token, "POST", body.encode())


def fill(cluster: Cluster) -> None:
    for name, *terms in (("other",), ("inner", "--tlp", "amber"), ("judges", "--kind", "jury", "--hypotheses", "a,b")):
        for member in cluster.members[:3]:
            cluster.run("topic", "propose", member.directory, name, *terms)
    cluster.settle()
    for member in cluster.members[:3]:
        for topic in ("threats", "inner"):
            assert tell(member, member.token, "listed.example", topic=topic)[0] == 200
    tell(cluster.members[0], cluster.members[0].token, "lonely.example")
    cluster.settle()


def every_route_admits_exactly_its_callers(cluster: Cluster) -> None:
    member = cluster.members[1]
    expired = add(cluster, "old", "admin", "--expires", "2s", at=1)
    callers = {add(cluster, f"a-{role}", role, at=1): role for role in ROLES} | {member.token: "admin"}
    callers[add(cluster, "both", "report,list", at=1)] = "report,list"
    callers[add(cluster, "host", "report,own", at=1)] = "report,own"
    for role in ("read", "write"):
        callers[cluster.run("token", "new", f"{member.directory}/token-{role}").strip()] = role
    member.reload("token-read has changed")
    revoked = add(cluster, "gone", "admin", at=1)
    cluster.run("token", "revoke", member.directory, "gone")
    cluster.wait_until(lambda: call(member, "/v1/token", expired)[0] == 401, "the token expires")

    for is_public in (False, True):
        for method, route in all_routes():
            needed = needed_for(method, route)
            path = re.sub(r"\{.*?\}", "0", route.replace("{topic}", "threats"))
            strangers = None if needed is None or (is_public and needed == "list") else 401
            cases = [(token, headers, 403 if needed and not may(role, needed) else None)
                     for token, role in callers.items() for headers in (REMOTE, {}) if not is_public]
            cases += [(token, headers, needed and 401) for token in (expired, revoked) for headers in (REMOTE, {})]
            cases += [(None, REMOTE, strangers), ("0" * 64, REMOTE, 401 if route == "/v1/token" else strangers),
                      (None, {}, 401 if needed in ("report", "enrol", "station", "write", "admin") else None)]
            if route == "/v1/check-in":  # a higher role is no host
                cases = [(token, headers, wanted or (None if callers.get(token) == "report,own" else 403))
                         for token, headers, wanted in cases]
            for token, headers, wanted in cases:
                code, text = call(member, path, token, method, None if method == "GET" else b"?", headers)
                assert code == wanted if wanted else code not in (401, 403), (method, path, token, headers, code, text)
        if not is_public:
            member.configure(public_lists=["threats"])
            member.reload('"public_lists" in config.json has changed')


def the_list_role_verifies_lists_and_learns_no_report(cluster: Cluster) -> None:
    member, folder = cluster.members[0], pathlib.Path(cluster.directory)
    url = f"http://{member.config['api']}"
    add(cluster, "firewall", "list", "-o", f"{folder}/firewall")
    token = (folder / "firewall").read_text().strip()
    cluster.run("certificate", url, "--token", f"{folder}/firewall", "--topic", "threats", "-o", f"{folder}/list.cert")
    (folder / "served.json").write_text(call(member, "/v1/genesis", token)[1])
    assert "listed.example" in cluster.run("verify", f"{folder}/list.cert", "--genesis", f"{folder}/served.json",
                                           "--format", "list")
    said = cluster.run("roster", "save", url, "--token", f"{folder}/firewall", "-o", f"{folder}/roster", expect=1)
    assert "no roster is needed" in said, said
    basic = {"Authorization": "Basic " + base64.b64encode(f"any:{token}".encode()).decode()}
    assert "listed.example" in call(member, "/v1/topics/threats/list", None, headers=REMOTE | basic)[1]

    # One member's report looks like none.
    route = "/v1/topics/threats/certificate?subject="
    assert "\nbelief " in fetch(member, route + "listed.example", token)[1]
    assert "\nabsent lonely.example\n" in fetch(member, route + "lonely.example", token)[1]
    assert call(member, route + "lonely.example&at=2026-01-01T00:00:00Z", token)[0] == 403
    assert "lonely" not in fetch(member, "/v1/topics/threats/list?format=entries", token)[1]

    amber, narrow = add(cluster, "partner", "list", "--tlp", "amber"), add(cluster, "one", "list", "--topics", "other")
    member.configure(public_lists=["threats", "inner", "judges", "missing"])
    member.reload('"public_lists" in config.json has changed')
    for caller, visible in ((token, {"threats", "other"}), (amber, {"threats", "other", "inner"}), (narrow, {"other"}),
                            (None, {"threats"})):
        refusals = set()
        for topic in ("threats", "other", "inner", "judges", "missing"):
            for resource in ("list", "certificate", "certificate?subject=listed.example"):
                code, text = fetch(member, f"/v1/topics/{topic}/{resource}", caller)
                assert code == (200 if topic in visible else 403 if caller else 401), (topic, resource, code, text)
                refusals |= set() if code == 200 else {json.loads(text)["detail"]}
        assert len(refusals) == 1, refusals

    for voter in cluster.members[:3]:
        cluster.run("topic", "propose", voter.directory, "other", "--tlp", "red")
    cluster.settle()
    assert [call(member, "/v1/topics/other/list", caller)[0] for caller in (token, amber, narrow)] == [403] * 3


def tokens_are_listed_and_never_stored(cluster: Cluster) -> None:
    member = cluster.members[0]
    token = add(cluster, "siem", "read", "--expires", "2099-01-01T00:00:00Z")
    assert json.loads(call(member, "/v1/token", token)[1]) == {
        "role": "read", "name": "siem", "expires": "2099-01-01T00:00:00Z"}
    rows = {row["name"]: row for row in json.loads(cluster.run("token", "list", member.directory, "--json"))["tokens"]}
    assert (rows["siem"]["state"], rows["token"]["role"], rows["one"]["topics"]) == ("valid", "admin", ["other"])
    assert rows["siem"]["last_used"] >= rows["siem"]["created"]
    assert re.search(r"partner +list +valid .* any, up to amber", cluster.run("token", "list", member.directory))
    stored = pathlib.Path(member.directory, "tokens.json").read_text()
    assert token not in stored and hashlib.sha256(token.encode()).hexdigest() in stored

    for code, words, *arguments in (
        (1, "exists", "add", "siem", "--role", "read"),
        (2, "--role", "add", "new"),
        (2, "token file", "add", "token-read", "--role", "read"),
        (2, "lower-case", "add", "A\n", "--role", "read"),
        (2, "need --role list", "add", "new", "--role", "admin", "--topics", "threats"),
        (2, "names of topics", "add", "new", "--role", "list", "--topics", "threats,"),
        (2, "next 100 years", "add", "new", "--role", "read", "--expires", "2001-01-01T00:00:00Z"),
        (1, "already exists", "add", "new", "--role", "read", "-o", cluster.genesis),
        (1, "no token has that name", "revoke", "new"),
        (1, "token new", "revoke", "token"),
    ):
        said = cluster.run("token", arguments[0], member.directory, *arguments[1:], expect=code)
        assert words in said, said
    assert "token add" in cluster.run("token", "new", f"{member.directory}/token-ci", expect=1)
    assert pathlib.Path(member.directory, "tokens.json").read_text() == stored

    cluster.run("token", "revoke", member.directory, "siem")
    again = add(cluster, "siem", "read")
    assert [call(member, "/v1/status", caller)[0] for caller in (token, again)] == [401, 200]
    with ThreadPoolExecutor(8) as pool:
        many = list(pool.map(lambda i: add(cluster, f"many-{i}", "read"), range(8)))
    assert {call(member, "/v1/status", caller)[0] for caller in many} == {200}


def a_damaged_file_admits_no_named_token(cluster: Cluster) -> None:
    member = cluster.members[0]
    token, file = add(cluster, "patient", "read"), pathlib.Path(member.directory, "tokens.json")
    good = file.read_text()
    file.write_text(good[:-9])
    assert [call(member, "/v1/status", caller)[0] for caller in (token, member.token)] == [401, 200]
    assert "tokens.json, line" in cluster.run("config", "check", member.directory, expect=1)
    assert "every named token is refused" in pathlib.Path(member.directory, "log").read_text()
    file.write_text(good)
    assert call(member, "/v1/status", token)[0] == 200


def streams_end_with_their_tokens(cluster: Cluster) -> None:
    member = cluster.members[0]
    tokens = {name: add(cluster, name, "read") for name in ("busy", "idle", "stays")}
    tokens["file"] = cluster.run("token", "new", f"{member.directory}/token-read").strip()
    member.reload("token-read has changed")
    tokens["brief"] = add(cluster, "brief", "read", "--expires", "2s")
    streams = {}
    for name, token in reversed(tokens.items()):
        link = member.connection()
        link.request("GET", "/v1/events" + "?types=epoch" * (name in ("idle", "brief")),
                     headers=REMOTE | {"Authorization": f"Bearer {token}"})
        streams[name] = link.getresponse()
        assert streams[name].status == 200 or name == "brief"
    cluster.run("token", "new", f"{member.directory}/token-read")
    member.reload("token-read has changed")
    for name in ("idle", "busy"):
        cluster.run("token", "revoke", member.directory, name)
    question = member.ask(title="After the revocation?", hypotheses=["yes", "no"], mode="pool")
    member.tell_lines([{"question": question, "observation": "o", "llr": 1}], "committed")
    assert any(question.encode() in line for line in streams.pop("stays"))
    for name, stream in streams.items():
        assert question.encode() not in rest_of(stream), name


def requests_under_way_end_with_their_tokens(cluster: Cluster) -> None:
    member = cluster.members[0]
    slow, waiting = add(cluster, "slow", "write"), add(cluster, "waiting", "write")
    body = json.dumps({"topic": "threats", "subject": "late.example", "observation": "o", "llr": 1}).encode()
    host, port = member.config["api"].rsplit(":", 1)
    with socket.create_connection((host, int(port)), 60) as link, link.makefile("rb") as answer:
        link.sendall(f"POST /v1/evidence HTTP/1.1\r\nHost: {host}\r\nAuthorization: Bearer {slow}\r\n"
                     f"Content-Length: {len(body)}\r\nExpect: 100-continue\r\n\r\n".encode())
        assert b" 100 " in answer.readline() and answer.readline() == b"\r\n"
        cluster.run("token", "revoke", member.directory, "slow")
        link.sendall(body)
        assert b" 401 " in answer.readline()
    assert [line["event"] for line in audit(cluster, "--name", "slow")] == ["refusal"]

    for other in cluster.members[2:]:
        other.kill()
    with ThreadPoolExecutor(1) as pool:
        answer = pool.submit(tell, member, waiting, "stuck.example", ack="final")
        cluster.wait_until(lambda: audit(cluster, "--name", "waiting"), "the write is taken")
        cluster.run("token", "revoke", member.directory, "waiting")
        code, text = answer.result()
    assert code == 401 and "may still count" in text, text


def the_audit_log_says_who_wrote_what(cluster: Cluster) -> None:
    member = cluster.members[0]
    first, second = add(cluster, "ci", "write"), add(cluster, "analyst", "write")
    early = json.loads(tell(member, first, "a.example", "b.example")[1])
    late = json.loads(tell(member, second, "a.example", "c.example")[1])
    assert call(member, "/v1/evidence", first, "POST", b"[")[0] == 400
    assert call(member, "/v1/proposals", first, "POST", b"{}")[0] == 403
    written, malformed, refused = audit(cluster, "--name", "ci")
    assert written.items() >= {"event": "write", "address": "127.0.0.1", "path": "/v1/evidence", "items": 2,
                               "first_seq": early["first_seq"], "index": early["index"]}.items(), written
    assert (malformed["status"], malformed["items"], refused["reason"], refused["status"]) == (400, 0, "role", 403)
    for name, answer in (("ci", early), ("analyst", late)):
        assert [line["token"] for line in audit(cluster, "--batch", str(answer["seq"]))] == [name]
    assert f"2 items in batch {early['seq']}" in cluster.run("audit", member.directory, "--since", "1h")
    assert audit(cluster, "--since", "2099-01-01T00:00:00Z") == []

    claimed = {"X-Forwarded-For": f'\x1b[2J", "token": "ci {second}'}
    assert call(member, f"/v1/families/{first}%0A%1B%FF%22?cursor={first}", first[:-1] + "x", headers=claimed)[0] == 401
    line = audit(cluster, "--event", "refusal")[-1]
    assert (line["path"], line["reason"], "token" in line) == ("/v1/families/...%0A%1B%FF%22", "unknown token", False)
    for file in pathlib.Path(member.directory).glob("audit-*"):
        assert re.fullmatch(r"[ -~\n]*", text := file.read_text()) and not re.search("[0-9a-f]{33}", text)
        assert file.stat().st_mode & 0o077 == 0


def a_flood_is_added_up_and_revocations_outlast_a_restore(cluster: Cluster) -> None:
    member, backup = cluster.members[1], f"{cluster.directory}/backup.db"
    kept, dropped = add(cluster, "kept", "read", at=1), add(cluster, "dropped", "read", at=1)
    limited = cluster.run("token", "add", member.directory, "limited", "--role", "read", "--topics", "other").strip()
    cluster.run("backup", member.directory, backup)
    cluster.run("token", "revoke", member.directory, "dropped")
    refused = int(member.get("/metrics").split(b"\ncredimus_http_requests_refused_total ")[1].split()[0])
    member.kill(signal.SIGTERM)
    lines = audit(cluster, "--event", "refusal", at=1)
    assert sum(line.get("requests", 1) for line in lines) == refused > len(lines)
    subprocess.run("rm ledger.db*", shell=True, cwd=member.directory, check=True)
    cluster.run("restore", backup, member.directory)
    member.start()
    cluster.wait_until(lambda: cluster.answers(member), "the member answers")
    assert [call(member, "/v1/token", token)[0] for token in (kept, dropped)] == [200, 401]
    assert [call(member, f"/v1/topics/{topic}", limited)[0] for topic in ("other", "inner")] == [200, 403]


def a_limited_token_reaches_only_its_topics(cluster: Cluster) -> None:
    member = cluster.members[0]
    cluster.run("topic", "propose", member.directory, "inner", "--lifetime", "9d")
    assert tell(member, member.token, "ours.example", topic="other")[0] == 200
    ours, theirs = (member.get(f"/v1/topics/{topic}/lookup?subject={subject}.example")["subjects"][0]["question"]
                    for topic, subject in (("other", "ours"), ("inner", "listed")))
    member.show(theirs)  # so that it is cached
    tokens = {role: add(cluster, f"only-{role}", role, "--topics", "other") for role in ("read", "station", "write")}
    assert "needs --topics" in cluster.run("token", "add", member.directory, "any", "--role", "station", expect=2)
    for (method, route), (role, token) in itertools.product(all_routes(), tokens.items()):
        if not (needed := needed_for(method, route)):
            continue
        answers = []
        for topic, question in (("other", ours), ("inner", theirs), ("absent", "0" * 32)):
            path = route.replace("{topic}", topic).replace("{question}", question).replace("{check}", "last")
            path = re.sub(r"\{.*?\}", "0", path)
            query = f"?after=start&topic={topic}" if route == "/v1/verdicts" else ""
            code, text = call(member, path + query, token, method, None if method == "GET" else b"")
            answers.append((code, text.replace(path, "")))
            assert not re.search("inner|judges|threats|listed.example", answers[-1][1]), (path, text)
        is_open = LIMITED.fullmatch(route) and may(role, needed)
        assert (answers[0][0] != 403) == bool(is_open), (method, route, answers[0])
        if re.search(r"\{topic|\{question|verdicts", route):
            assert answers[1] == answers[2] and answers[1][0] in (403, 404), (route, answers)
    assert call(member, f"/v1/questions/{ours}", token)[0] == 200
    assert call(member, f"/v1/questions/{theirs}?read=local", token, headers={})[0] == 404
    for caller in (token, member.token):
        code, text = call(member, "/v1/verdicts?after=start", caller)
        assert code == 200 and ("listed.example" in text) == (caller != token), text
    secret, listed = (pathlib.Path(cluster.directory, name) for name in ("limited.token", "list.txt"))
    add(cluster, "importer", "write", "--topics", "other", "-o", str(secret))
    listed.write_text("imported.example\n")
    remote = ["--url", f"http://{member.config['api']}", "--token", str(secret)]
    cluster.run("import", *remote, str(listed), "--topic", "other", "--source", "ours")
    cluster.run("import", *remote, str(listed), "--topic", "threats", expect=1)
    for i, stray in enumerate(({"topic": "inner", "subject": "listed.example"}, {"question": theirs})):
        for route, more in (("evidence", {"llr": 3}), ("retract", {})):
            items = [{"topic": "other", "subject": f"n{i}.example"}, stray]
            body = json.dumps([item | more | {"observation": "our-honeypot"} for item in items]).encode()
            for query, accepted in (("dry_run=true", 0), ("atomic=true", 0), ("atomic=false&ack=committed", 1)):
                code, text = call(member, f"/v1/{route}?{query}", token, "POST", body)
                assert (code, json.loads(text)["accepted"]) == (403, accepted), text
    assert any(line.get("reason") == "topic" and line["token"] == "only-write" for line in audit(cluster))


def main() -> None:
    with Cluster(4) as cluster:
        cluster.damages = True
        fill(cluster)
        every_route_admits_exactly_its_callers(cluster)
        the_list_role_verifies_lists_and_learns_no_report(cluster)
        tokens_are_listed_and_never_stored(cluster)
        a_damaged_file_admits_no_named_token(cluster)
        streams_end_with_their_tokens(cluster)
        the_audit_log_says_who_wrote_what(cluster)
        requests_under_way_end_with_their_tokens(cluster)
        a_flood_is_added_up_and_revocations_outlast_a_restore(cluster)
    with Cluster(4) as cluster:
        fill(cluster)
        a_limited_token_reaches_only_its_topics(cluster)


if __name__ == "__main__":
    main()
