/* libcredimus: the one call that says whether you can act on a certificate. The calls of credimus/verify.h check only that it is valid
 * and meets your demands. This one also applies the defaults of credimus_rely(3), as `credimus verify` does. */
#ifndef CREDIMUS_RELY_H
#define CREDIMUS_RELY_H

#include <stddef.h>
#include <stdint.h>

#include "credimus/group_check.h"
#include "credimus/track.h"
#include "credimus/verify.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Waivers, as bits. An inquiry's `one_in`, `allows_independent` and `not_before_us` name other terms than the defaults too. */
#define CREDIMUS_VALID_ONLY       1 /* no default applies; what you demand still does */
#define CREDIMUS_ALLOW_UNPROMISED 2 /* an asked number, pool or standing question, which has no bound */
#define CREDIMUS_ALLOW_PARTIAL    4 /* a table that ends before its jury's last case, or lacks their count */
#define CREDIMUS_ALLOW_BROKEN_BOUND                                                                                  \
    8                             /* verdicts whose track record is now over its bound, or whose jury's is broken */
#define CREDIMUS_ALLOW_REFUTED 16 /* a verdict that its answer contradicts, or whose topic or record has ended */

/* Demands, as bits. A table is a page of a stream: its count is fresh, and it has a row if that counts more. */
#define CREDIMUS_DEMAND_PRESENT 1
/* As at a gate: a question or a round was sealed within an hour or a period, or since `not_before_us`. */
#define CREDIMUS_DEMAND_RECENT 2
/* A question's period is the newest that has ended, or has ended since `not_before_us`. */
#define CREDIMUS_DEMAND_NEWEST 4

/* Zero it, and set `size` and `now_us`. The other zeros are the safe defaults. */
struct credimus_reliance {
    size_t size;
    struct credimus_inquiry inquiry;
    uint64_t now_us; /* your clock, in microseconds since the Unix epoch; the library reads none */
    uint32_t waivers;
    uint32_t wants_whole; /* not 0: a table may lack at most `max_missing` cases that have begun */
    uint64_t max_missing;
    /* Names with commas between them, or NULL. They must include all whom a track record has trusted alone. Unless it is NULL, one of them
     * must have answered a spot check. */
    const char *checkers;
    /* A single case does not show its jury's spot checks. So a gate passes a fresh table of that jury here, signed since the case was
     * sealed, or an empty text if it has none. With NULL, a case passes whatever the checks have found. */
    const uint8_t *jury_table;
    size_t jury_table_size;
    /* Above 0, the jury's last check must have found the bound kept, on the cases from this second on. Pass its certificate too, with the
     * ballots if it has older cases, and `memory` to compute it again, aligned as by malloc. */
    uint64_t checked_since_s;
    const uint8_t *last_check;
    size_t last_check_size;
    void *memory;
    size_t memory_size;
    /* A member can leave a question's answer out of its certificate. So a gate passes the topic's answers since the seal here, or an empty
     * text if it has got none. With NULL, only an answer in the certificate refutes the verdict. */
    const uint8_t *answers;
    size_t answers_size;
    uint64_t demands;
};

#define CREDIMUS_FAULT_SIZE 256

/* Zero it, set `size`, and point to the parts that you want. Those are written only for CREDIMUS_HOLDS, and each may be NULL. */
struct credimus_judgement {
    size_t size;
    struct credimus_findings *findings;
    struct credimus_account *account; /* of a spot check, it has the jury's `pending` and `lapsed` */
    struct credimus_audit *audit;
    struct credimus_track *track;
    /* The call writes the rest. The strings are static, and NULL for CREDIMUS_HOLDS. */
    const char *code;   /* a stable name for the refusal, such as "NO_VERDICT" */
    const char *waiver; /* the option of `credimus verify` that accepts it, such as "allow-partial"; or NULL */
    size_t memory_size; /* above 0, the result is CREDIMUS_MISUSE: call again with so much `memory` */
    char fault[CREDIMUS_FAULT_SIZE]; /* what is wrong, as a clause */
};

/* Returns what credimus_trust_judge does, and CREDIMUS_UNEXPECTED also for a valid certificate that fails a default. `scratch` has
 * CREDIMUS_SCRATCH_SIZE bytes. */
int credimus_rely(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                  const struct credimus_reliance *reliance, void *scratch, size_t scratch_size,
                  struct credimus_judgement *judgement);

#ifdef __cplusplus
}
#endif

#endif
