/* Each member owes the group a summary of every answered spot check, and readers want samples and tables. None is stored: all are computed from
 * the log (index/check_file.h). The **desk** gathers for one job at a time, and has a thread of the loop's pool do the computing.
 * While it owes nothing, it **audits** each jury's last final check: it computes that summary, and notes if the group's is another.
 * It also keeps looking for ballots that were missing, since a peer that has them may come back.
 *
 * Invariant: the summary has a place and a thread of its own, and comes first, so no reader can hold it up. */
#ifndef DESK_CHECK_DESK_H
#define DESK_CHECK_DESK_H

#include <uv.h>

#include "desk/check_notes.h"
#include "index/check_file.h"
#include "index/index.h"

/* What the desk needs of its member. All calls are made on the loop. */
struct desk_ports {
    void *context;
    uv_loop_t *loop;
    const struct index_source *log;
    uint32_t self;
    struct replica *(*replica)(void *context);
    struct replica_time (*now)(void *context);
    bool (*may_submit)(void *context);
    /* The replica has something to send. */
    void (*flush)(void *context);
    /* A product is ready, or the desk has become due. */
    void (*wake)(void *context, bool has_product);
};

/* The first is for the summary, or for work that the desk gives itself. */
enum { DESK_JOBS = 4 };

/* It starts zeroed, but for its ports. */
struct check_desk {
    struct desk_ports ports;
    bool is_closed;
    struct desk_job *jobs[DESK_JOBS];
    uint32_t next_jury;                  /* where the search for a summary that is owed goes on */
    uint64_t audited_height, audited_ms; /* when it last found nothing to audit */
    struct check_notes notes;
};

/* Borrowed until the loop goes on. STATUS_BUSY: ask again when there is news. STATUS_MISSING: neither this member nor a peer has the
 * ballots. Otherwise it fails as check_file_work does. */
enum status check_desk_ask(struct check_desk *desk, const struct group_check *check, enum check_product product,
                           struct slice *ret_product) MUST_USE;
/* Whether a step has something to do that should not wait for the next pulse. */
bool check_desk_is_due(const struct check_desk *desk);
void check_desk_step(struct check_desk *desk);
/* A job that is being computed frees itself later. */
void check_desk_close(struct check_desk *desk);

#endif
