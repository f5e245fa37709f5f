/* Cases: subjects whose answer is known, with the judges' votes on them. */
#ifndef FIT_CASES_H
#define FIT_CASES_H

#include <stddef.h>
#include <stdint.h>

/* The judge abstained, or wasn't asked. */
enum { CASE_NO_VOTE = UINT8_MAX };

struct known_case {
    const uint8_t *votes; /* by judge: a hypothesis, or CASE_NO_VOTE */
    uint8_t truth;
};

/* A view: it owns nothing. */
struct cases {
    uint32_t hypotheses; /* 2 .. JURY_HYPOTHESES_MAX */
    uint32_t judges;     /* 1 .. MEMBERS_MAX */
    size_t count;
    const struct known_case *list;
};

#endif
