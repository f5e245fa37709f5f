/* Sends JSON Lines to the member and tracks the outcome. */
#ifndef IMPORT_DELIVER_H
#define IMPORT_DELIVER_H

#include "import/weigh/tally.h"

/* A request that fills batches, yet takes little of the member's memory. */
enum { DELIVER_BYTES = 4 << 20, DELIVER_LINES = 4096 };

struct delivery {
    struct importer *importer;
    const char *ack; /* how safe everything is to be */
    /* Each request waits until it is committed, whatever `ack` is, for as long as the group keeps up. */
    bool is_paced;
    bool is_series;   /* where only a member's first reading in a round counts */
    bool is_jury;     /* where a request is taken even if all its votes turn out to be late */
    bool is_station;  /* then they are reports in a topic of questions */
    const char *task; /* whose progress is shown */
    size_t done, total;
    uint64_t retracted;
    uint64_t accepted;
    uint64_t duplicates; /* told before, in the same words */
    uint64_t skipped;    /* by the member, because their round had closed */
    uint64_t refused;    /* accepted, but had no effect when executed */
    uint64_t late;       /* those of them that a verdict or a seal overtook */
    char why[256];       /* of the first of those */
    uint64_t former;     /* ballots on cases of an ended jury */
    uint64_t different;  /* duplicates that are not the ballot that counts */
    json_t *calibration; /* borrowed, for the report to a calibrated jury's member: from own_model_report */
    bool keeps_earlier;  /* those are then no failure */
    bool has_warned;
    bool enough; /* all items reached `ack` */
};

struct delivery deliver_begin(struct importer *importer, const char *ack);

/* Shows the progress of a task, in units of the caller's choice. */
void deliver_show(struct delivery *delivery, const char *task, size_t total);
void deliver_step(struct delivery *delivery, size_t units);
void deliver_hide(struct delivery *delivery);

/* Posts lines to /v1/`path`, waiting while the member is full. Any reply, even a refusal, gives STATUS_OK; release
 * it with reply_free. */
enum status deliver_post(struct delivery *delivery, const char *path, struct slice lines, struct reply *ret_reply);
static inline bool deliver_is_taken(const struct reply *reply) {
    return reply->status >= 200 && reply->status <= 299;
}
/* For the reply to lines that were sent again: so many of its duplicates were accepted by earlier tries. */
void deliver_credit(struct reply *reply, long long earlier);
/* Adds up what was accepted; `bytes` is for the progress bar. */
void deliver_count(struct delivery *delivery, const struct reply *reply, size_t bytes);
/* Posts lines with the delivery's `ack` and counts them if they are taken; returns as deliver_post does. */
enum delivery_kind { DELIVER_EVIDENCE, DELIVER_RETRACTIONS };
enum status deliver_send(struct delivery *delivery, enum delivery_kind kind, struct slice lines,
                         struct reply *ret_reply);
/* Drops the lines of evidence that the member says come too late, and counts them. Any other refusal is left for the
 * delivery to find. */
enum status deliver_drop_late(struct delivery *delivery, struct upload *upload, size_t from, uint64_t *late);
bool deliver_is_late(const json_t *refusal);
/* STATUS_DUPLICATE_OBSERVATION if some were `different`, unless that is waived. `fate` says what became of the others. */
enum status deliver_judge_different(const struct delivery *delivery, const char *fate) MUST_USE;
/* How a message about a refused request ends. */
const char *deliver_so_far(const struct delivery *delivery);
/* Prints the totals. Fails without a sentence if they fall short of what was requested. */
enum status deliver_report(const struct delivery *delivery, const struct tally *tally);

#endif
