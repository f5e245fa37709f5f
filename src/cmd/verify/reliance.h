/* For commands that verify many certificates of one topic, one after another, as `credimus verify` does a single one. */
#ifndef CMD_RELIANCE_H
#define CMD_RELIANCE_H

#include "cli/client/trusting.h"
#include "verifier/judge.h"

/* Large: hold it on the heap. Begin with zeros, load `trusting`, and end with trust_free. */
struct reliance {
    struct trusting trusting;
    struct verify_policy policy;
    struct judge_terms terms;
    struct verify_result result; /* of the last certificate that has passed; it borrows from that */
    struct judge_refusal refusal;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

/* In place of loading `trusting`: trusts this genesis. */
void reliance_trust(struct reliance *reliance, const struct genesis *genesis);
/* Returns false with a refusal. A history that forks from that of an earlier certificate is refused. */
bool reliance_accepts(struct reliance *reliance, struct slice file) MUST_USE;
/* Prints the refusal of what has this name, and returns the exit status of `credimus verify`. */
int reliance_refuse(const struct invocation *invocation, const char *name, const struct judge_refusal *refusal);

#endif
