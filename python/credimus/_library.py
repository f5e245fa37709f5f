"""credimus/verify.h for ctypes. The library beside this file was built with it, from the same sources."""

from ctypes import CDLL, POINTER, Structure, c_char, c_char_p, c_int, c_int64, c_size_t, c_uint8, c_uint32, c_uint64
from importlib.resources import files

HOLDS, INVALID, MISUSE, UNEXPECTED = range(4)
GENESIS_SIZE = 26880


class Policy(Structure):
    """struct credimus_policy"""

    _fields_ = [
        *((name, c_char_p) for name in ("expect", "min_probability")),
        *((name, c_uint32) for name in ("min_margin", "threshold_numerator", "threshold_denominator")),
    ]


class Verdict(Structure):
    """struct credimus_verdict"""

    _fields_ = [
        ("question", c_uint8 * 16),
        ("title", c_char * 513),
        ("outcome", c_char * 129),
        *((name, c_uint32) for name in ("status", "is_verdict", "flip_margin", "signers", "needed", "members")),
        *((name, c_uint64) for name in ("height", "time_us")),
    ]


class Belief(Structure):
    """struct credimus_belief"""

    _fields_ = [
        ("verdict", Verdict),
        ("log_odds", c_int64 * 64),
        *((name, c_uint32) for name in ("hypotheses_count", "is_open")),
        ("hypotheses", c_char * 129 * 64),
        ("subject", c_char * 401),
        ("unit", c_char * 33),
        ("tolerance", c_char * 25),
    ]


class Handover(Structure):
    """struct credimus_handover"""

    _fields_ = [("data", c_char_p), ("size", c_size_t)]


class Signer(Structure):
    """struct credimus_signer"""

    _fields_ = [
        *((name, c_uint64) for name in ("first_epoch", "last_epoch")),
        *((name, c_uint32) for name in ("member", "is_current")),
        ("name", c_char * 65),
    ]


BUFFER = (c_char_p, c_size_t)

library = CDLL(str(files("credimus") / "libcredimus.so"))
library.credimus_judge_belief.argtypes = (*BUFFER * 3, POINTER(Policy), *BUFFER, POINTER(Belief), POINTER(c_char_p))
library.credimus_receipt_signer.argtypes = (*BUFFER * 3, POINTER(Handover), c_size_t, POINTER(Signer))
library.credimus_genesis_read.argtypes = (*BUFFER * 2, POINTER(c_size_t))
library.credimus_verify_text.argtypes = (c_int,)
library.credimus_verify_text.restype = c_char_p
