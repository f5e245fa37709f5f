"""What can go wrong. Mistakes in arguments raise Python's own ValueError, TypeError and OSError."""

from typing import Any


class Error(Exception):
    """The base of this module's exceptions."""


class Unreachable(Error):
    """The member did not answer. A write may or may not have arrived; it is safe to repeat it, but see `measure`."""


class BadAnswer(Error):
    """The answer is not one that a Credimus member gives."""


class Refused(Error):
    """The member said no.

    Attributes:
        error: The reason's stable name, such as "QUESTION_CLOSED"; "PROXY" if a proxy has refused instead.
        problem: The whole refusal (RFC 9457); for a list, `problem["index"]` is the item at fault.
    """

    def __init__(self, problem: dict[str, Any]) -> None:
        super().__init__(problem)
        self.problem = problem
        self.error = str(problem["error"])

    def __str__(self) -> str:
        return f"{self.problem.get('detail')} ({self.error})"


class Pending(Error):
    """The member has stored the write, but the group has not yet confirmed it as far as `ack` asked for."""


class InvalidCertificate(Error):
    """The certificate is damaged, forged or from another group. Nothing in it can be believed."""


class TwoHistories(InvalidCertificate):
    """Keys of the group have signed two histories, and the certificate is not of the one that you trust.

    Attributes:
        proof: A file for `credimus proof verify`.
    """

    def __init__(self, proof: bytes) -> None:
        super().__init__(proof)
        self.proof = proof

    def __str__(self) -> str:
        return "keys of this group have signed two histories, and this is not the one you trust"


class NotChecked(Error):
    """The certificate may be valid, but it takes a newer release or a later roster to tell."""


class InvalidReceipt(Error):
    """The receipt does not prove the entry, or one of the handovers does not hold."""


class UnexpectedVerdict(Error):
    """The certificate is valid, but fails a default, or does not say what the caller required.

    Attributes:
        code: The reason's stable name, such as "NO_VERDICT".
        waiver: The argument that can accept it, such as "allow_partial". None if the caller has demanded this.
    """

    def __init__(self, sentence: str, code: str = "WRONG_OUTCOME", waiver: str | None = None) -> None:
        super().__init__(sentence)
        self.code, self.waiver = code, waiver
