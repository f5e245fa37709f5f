"""Following a list, from a real group and from sources that lie."""

import unittest
from collections.abc import Iterator

import roster
from cluster import Cluster
from credimus import Member, Unreachable, Update, follow, verify_blocklist
from following import Handler, Server, certificate, entries, relay, tell


def until(updates: Iterator[Update], subject: str, *, is_blocked: bool = True) -> list[Update]:
    seen = [next(updates)]
    while seen[-1].blocklist.blocks(subject) != is_blocked:
        seen.append(next(updates))
    return seen


class Following(unittest.TestCase):
    def test_changes_add_up_to_the_list_across_a_new_key(self) -> None:
        tell(group[:3], [f"host{n}.example" for n in range(50)])
        with follow([Member(member.directory) for member in group[:2]], cluster.genesis, interval=0.05) as updates:
            seen = until(updates, "host49.example")
            roster.rotate(cluster, group[3], group[:3], 0)
            tell(group[:3], ["8.8.4.0/24"])
            seen += until(updates, "8.8.4.4")
            for member in group[:3]:
                member.post(
                    "/v1/retract?ack=final", {"topic": "threats", "subject": "host7.example", "observation": "o"}
                )
            seen += until(updates, "host7.example", is_blocked=False)
        subjects: set[str] = set()
        for update in seen:
            self.assertLessEqual(set(update.gone), subjects)
            subjects = (subjects | set(update.changed)) - set(update.gone)
        cluster.settle()
        self.assertEqual(
            subjects, {entry.subject for entry in verify_blocklist(certificate(group[0]), cluster.genesis)}
        )
        heights = [update.blocklist.topic.height for update in seen]
        self.assertEqual(heights, sorted(set(heights)))
        self.assertEqual(list(updates), [])

    def test_a_false_delta_changes_nothing(self) -> None:
        lies = [
            (b"entry true.", b"entry fake."),
            (b"entry true.", b"gone true."),
            (b"\nentry true.", b"\n\xff\nentry true."),
        ]

        def lie(request: Handler) -> None:
            body, status = relay(group[0], request)
            is_delta = body.startswith(b"credimus/delta") and b"entry true." in body
            request.send_file(body.replace(*lies.pop()) if is_delta and lies else body, status)

        tell(group[:3], ["first.example"])
        with Server(answer=lie) as liar, follow([Member(liar.url)], cluster.genesis, interval=0.01) as updates:
            until(updates, "first.example")
            tell(group[:3], ["true.example"])
            seen = until(updates, "true.example")
        self.assertEqual((lies, {subject for update in seen for subject in update.changed}), ([], {"true.example"}))

    def test_without_a_fresh_list_it_says_why(self) -> None:
        tell(group[:3], ["old.example"])
        cluster.settle()
        file = certificate(group[0])
        for text, max_age, words in (
            (file, 0, "dates from"),
            (file.replace(entries(file)[0] + b"\n", b""), 3600, "not valid"),
        ):
            with (
                Server(answer=lambda request, text=text: request.send_file(text)) as server,
                follow([Member(server.url)], cluster.genesis, max_age=max_age, interval=0.01) as updates,
            ):
                for _ in range(2):
                    self.assertRaisesRegex(Unreachable, words, next, updates)


with Cluster(4, rules=6) as cluster:
    group = cluster.members
    assert unittest.main(exit=False).result.wasSuccessful()
