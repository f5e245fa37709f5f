"""The commands on a topic of questions: tell, import, answer and record, and what the others show of it."""

import json
import pathlib
import subprocess

from cluster import Cluster
from tracked import adopt, due, read, record, rival_of, seal, subjects, truth_of

TOPIC = "--topic", "pumps"


def write(cluster: Cluster, name: str, *lines: str) -> str:
    path = pathlib.Path(cluster.directory, name)
    path.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
    return str(path)


def say(cluster: Cluster, *arguments: str, expect: int = 0, text: str | None = None) -> str:
    """Also the notes."""
    done = subprocess.run([cluster.binary, *arguments], capture_output=True, text=True, input=text, check=False)
    assert done.returncode == expect, (arguments, done.stdout, done.stderr)
    return done.stdout + done.stderr


def check_proposing(cluster: Cluster) -> None:
    terms = [
        "pumps",
        "--kind",
        "question",
        "--hypotheses",
        "worn,sound",
        "--one-in",
        "10",
        "--checker",
        "m0",
        "--check-one-in",
        "1",
        "--answer-within",
        "2d",
        "--waiting-max",
        "50000",
        "--window",
        "1h",
        "--deadline",
        "3h",
    ]
    assert "early: a topic of questions" in say(
        cluster, "topic", "propose", cluster.members[0].directory, *terms, "--early", expect=1
    )
    swapped = [term.replace("worn,sound", "sound,worn") for term in terms]
    assert "another order" not in say(cluster, "topic", "propose", cluster.members[1].directory, *swapped)
    for member in cluster.members[:3]:
        said = say(cluster, "topic", "propose", member.directory, *terms)
        assert ("same hypotheses in another order" in said) == (member is cluster.members[0]), said
    assert (
        "m0 answers each question within 2 days, and at most 50000 verdicts wait" in said
        and "one-in 10" in said
        and "jury" not in said
    ), said
    assert "begin a new record" in say(
        cluster, "topic", "propose", cluster.members[0].directory, "pumps", "--checker", "m1", "--new-record"
    )
    cluster.run("topic", "vote", cluster.members[0].directory, "pumps", "none")
    cluster.settle()


def check_telling(cluster: Cluster) -> None:
    tell = "tell", cluster.members[0].directory, "=one,0", *TOPIC
    for options, code, words in [
        (["--loglik", "0,-3"], 1, "worn=-3.2,sound=0"),
        (["--llr", "2"], 1, "with the name"),
        (["--loglik", "worn=0,worn=1"], 2, "twice"),
        (["--loglik", "worn=0,1"], 2, "a name with each"),
        (["--loglik", "worn=0"], 1, '"sound" is missing'),
        (["--loglik", "worn=0,sound=nan"], 1, 'for "sound"'),
    ]:
        assert words in say(cluster, *tell, *options, expect=code), options
    cluster.run(*tell, "--loglik", "sound=-inf,worn=-0.12345678912345", "--ack", "final")
    said = say(cluster, "show", *tell[1:])
    assert "favours worn, by 8.00 nats" in said and "Waiting for the reports of m1, m2, m3" in said, said
    seal(cluster, "pumps", ["=one,0"], cluster.members[1:])
    said = say(cluster, "show", *tell[1:])
    assert "since too few answers had confirmed" in said and "a credit of 20" in said, said
    assert not [word for word in ("odds", "ballot", "jury", "%", "calibrat") if word in said], said


def check_importing(cluster: Cluster) -> None:
    some = subjects("q", 120)
    worn = {one: 0 if truth_of(one) == "worn" else -900 for one in some}
    files = [
        write(
            cluster, "a.csv", "id,loglik_worn,loglik_sound", *(f"{one},{worn[one]},-100.123456789012" for one in some)
        ),
        write(
            cluster,
            "b.csv",
            "sound,subject,worn",
            *(f"-100,{one},{worn[one] or '-1e-3'}".replace("-900", "-inf") for one in some),
        ),
        write(
            cluster,
            "c.jsonl",
            *(json.dumps({"subject": one, "loglik": {"sound": -100, "worn": worn[one]}}) for one in some),
        ),
    ]
    first = cluster.members[0].directory
    for lines, words in [
        (["id,worn", "x,0"], 'of "sound"'),
        (["id,worn,sound", "x,0,-1", "y,nan,0"], ":3:"),
        (["id,vote", "x,worn"], "log-likelihoods"),
        (["worn,sound", "0,-1"], "subject"),
        (["id,neg_loglik_worn,neg_loglik_sound", "x,3,0.5"], "change their signs"),
        (["id,-loglik_worn,-loglik_sound", "x,3,0.5"], "change their signs"),
        (["id,worn,sound", "x,0.2,0.003", "y,0.00001,0.4"], "look like likelihoods"),
    ]:
        said = say(cluster, "import", first, write(cluster, "bad.csv", *lines), *TOPIC, expect=1)
        assert words in said, said
    assert '"loglik":{"worn":0,"sound":-50}' in say(cluster, "import", first, files[0], *TOPIC, "--dry-run")
    assert cluster.members[0].get("/v1/topics/pumps")["subjects"] == 1
    for member, file in zip(cluster.members, files, strict=False):
        assert "120 questions: 120 accepted" in say(cluster, "import", member.directory, file, *TOPIC)
    with subprocess.Popen(
        [cluster.binary, "import", cluster.members[3].directory, "-", *TOPIC],
        stdin=subprocess.PIPE,
        text=True,
        stdout=subprocess.DEVNULL,
    ) as pipe:
        assert pipe.stdin is not None
        print(pathlib.Path(files[0]).read_text(encoding="utf-8"), end="", file=pipe.stdin, flush=True)
        cluster.wait_until(
            lambda: record(cluster.members[0], "pumps")["sealed"] == 121, "the open pipe has brought its rows"
        )
    assert pipe.returncode == 0
    cluster.settle()
    assert all(
        {report["favours"] for report in read(cluster.members[0], "pumps", one)["reports"]} == {truth_of(one)}
        for one in some[:2]
    )
    again = "import", first, write(cluster, "again.csv", "id,worn,sound", "q0,-5,0"), *TOPIC
    assert "add --keep-earlier" in cluster.run(*again, expect=1)
    said = say(cluster, *again, "--keep-earlier")
    assert "1 reported on before" in said and "reports that differ" in said, said


def check_verbose_pipe(cluster: Cluster) -> None:
    line = [cluster.binary, "import", cluster.members[0].directory, "-", *TOPIC]
    with subprocess.Popen(line, stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as station:
        assert station.stdin is not None and station.stderr is not None
        print('plant/pump1 {"subject": "v", "loglik": {"worn": 0, "sound": -3}}', file=station.stdin, flush=True)
        assert station.wait(60) == 1 and "without -v" in station.stderr.read()


def check_answering(cluster: Cluster) -> None:
    answer = "answer", cluster.members[0].directory, *TOPIC
    for arguments in [], ["q0"], ["q0", "worn", "--due"], ["--due", "--correct"], ["", "worn"]:
        say(cluster, *answer, *arguments, expect=2)
    assert "and that is m0" in say(cluster, "answer", cluster.members[1].directory, "q0", "worn", *TOPIC, expect=1)
    assert "only a topic of the kind question" in say(cluster, *answer[:2], "--due", "--topic", "threats", expect=1)
    assert "worn, sound" in say(cluster, *answer, "q0", "wrn", expect=1)
    assert "1 answer accepted" in say(cluster, *answer, "q0", "worn") and "--correct" in say(
        cluster, *answer, "q0", "sound", expect=1
    )
    assert "1 answer accepted" in say(cluster, *answer, "q1", "?")
    table = cluster.run(*answer, "--due").splitlines()
    assert (
        len(table) == 120
        and table[1].startswith('"\'=one,0",,')
        and len(json.loads(cluster.run(*answer, "--due", "--json"))["due"]) == 119
    )
    assert "holds no answers" in say(cluster, *answer, "--from", write(cluster, "due.csv", *table), expect=1)
    assert "1 answer accepted" in say(
        cluster, *answer, "--from", write(cluster, "due.csv", table[0], table[1].replace(",,", ",worn,"), table[2])
    )
    verdicts = write(cluster, "verdicts.csv", "subject,status,outcome,reason,reports", "q0,decided,worn,,4")
    assert 'the line "subject,truth"' in say(cluster, *answer, "--from", "-", text="a,worn\nb,worn\n", expect=1)
    assert "a table of verdicts" in say(cluster, *answer, "--from", verdicts, expect=1)
    assert "1 given before" in say(cluster, *answer, "--from", verdicts, "--column", "truth=outcome")
    rows = [f"{one},{rival_of(one)}" for one in subjects("q", 120)[4:]]
    slipped = write(cluster, "t.csv", "id,truth", "nobody,worn", "q2,rusty", "q3,worn", "q3,sound", *rows)
    assert "contradict 116 of 116 calls, so none was sent" in say(cluster, *answer, "--from", slipped, expect=1)
    said = say(cluster, *answer, "--from", slipped, "--contradict", expect=1)
    for words in (
        "t.csv:2: nobody: no such question",
        't.csv:3: q2: truth: "rusty"',
        "t.csv:4: q3: ",
        "t.csv:5: q3: ",
        "116 answers accepted",
        "4 refused",
    ):
        assert words in said, said
    mended = "subject,truth\n" + "".join(f"{one},{truth_of(one)}\n" for one in subjects("q", 120))
    said = json.loads(cluster.run(*answer, "--from", "-", "--correct", "--json", text=mended))
    assert (said["accepted"], said["repeated"], said["contradicted"], said["refused"]) == (119, 1, 0, []), said


def check_long_file(cluster: Cluster) -> None:
    """Only the first questions are worn, so the history shows in which order their answers came."""
    adopt(cluster, "long")
    early, late = [f"e{i}0" for i in range(300)], [f"l{i}1" for i in range(10200)]
    seal(cluster, "long", early)
    seal(cluster, "long", late)
    file = write(
        cluster, "long.csv", "id,truth", *(f"{one},{truth_of(one)}" for one in late + early), f"{late[0]},worn"
    )
    said = say(cluster, "answer", cluster.members[0].directory, "--from", file, "--topic", "long", expect=1)
    assert "10499 answers accepted" in said and "long.csv:2: " in said and "long.csv:10502: " in said, said
    assert record(cluster.members[0], "long")["history"][0]["undecided"][1] == 0
    assert [one["subject"] for one in due(cluster.members[0], "long")] == late[:1]


def check_showing(cluster: Cluster) -> None:
    cluster.settle()
    reader, report = cluster.members[2].directory, pathlib.Path(cluster.directory, "record.html")
    said = cluster.run("record", reader, *TOPIC, "--report", str(report))
    assert "if m0 answers truly" in said and "Of 61 checked questions that were worn, it called 0 sound" in said, said
    assert "<svg" in report.read_text(encoding="utf-8") and "m3" in report.read_text(encoding="utf-8")
    assert json.loads(cluster.run("record", reader, *TOPIC, "--json"))["answers"] == 121
    assert "not a topic of questions" in cluster.run("record", reader, "--topic", "threats", expect=1)
    for command in "status", "members":
        assert "topic pumps: 0 of 121 questions decided, at 1 in 10; 121 answered, 0 due" in say(
            cluster, command, reader
        )
    assert "low_credit" in cluster.run("show", reader, "--text", "q119")
    assert "q119" in cluster.run("export", reader, *TOPIC, "--format", "csv")
    assert "has no ballots" in cluster.run("export", reader, *TOPIC, "--format", "ballots", expect=1)
    seal(cluster, "long", ["198.51.100.10"])
    question = read(cluster.members[2], "long", "198.51.100.10")
    assert question["outcome"] == "worn"
    assert "STIX has no place" in cluster.run(
        "export", reader, question["question"], "--format", "stix", "--hypothesis", "worn", expect=1
    )
    assert '"reason": "low_credit"' in cluster.run("watch", reader, *TOPIC, "--after", "start", "--once").replace(
        '":"', '": "'
    )


def check_paging(cluster: Cluster) -> None:
    adopt(cluster, "paged")
    seal(cluster, "paged", subjects("p", 3))
    line = "certificate", cluster.members[0].directory, "--topic=paged", "--after=0", "-o", write(cluster, "t.cert")
    for limit, is_more in (1, True), (3, False):
        assert json.loads(cluster.run(*line, f"--limit={limit}", "--json"))["more"] == is_more


def check_asked_questions(cluster: Cluster) -> None:
    """Those have no topic, and a count of their own."""

    def missing() -> list[str]:
        return [
            one["detail"]
            for one in cluster.members[0].get("/v1/health")["troubles"]
            if one.get("cause") == "reports_missing"
        ]

    def ask(count: int, reporters: int) -> None:
        asked = [
            cluster.members[0].ask(title=f"{reporters} {i}", hypotheses=["a", "b"], deadline=3) for i in range(count)
        ]
        for member in cluster.members[:reporters]:
            cluster.wait_until(lambda member=member: member.show(asked[-1]), "it knows the questions")
            member.tell_lines([{"question": one, "observation": "x", "llr": 20} for one in asked])
        cluster.wait_until(
            lambda: all(cluster.members[0].show(one)["status"] != "open" for one in asked), "they have ended"
        )

    ask(5, 1)
    assert missing() == []
    ask(5, 2)
    assert missing() == ["5 questions have ended without a quorum, and with no report from m2, m3"]
    ask(1, 3)
    assert missing() == ["5 questions have ended without a quorum, and with no report from m3"]


with Cluster(4) as group:
    for check in (
        check_proposing,
        check_telling,
        check_importing,
        check_verbose_pipe,
        check_answering,
        check_long_file,
        check_showing,
        check_paging,
        check_asked_questions,
    ):
        check(group)
