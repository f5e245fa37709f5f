/* Memory, disk, the longest block and the time to restart, for a member whose subjects come and expire.
 *     bench_lifetime CREDIMUS DIR [ALIVE [PASSING [DAYS [PERCENT]]]]
 * ALIVE domains (default a million) are reported within one lifetime of the default topic, 180 days, and then PASSING
 * more (default as many) at the same pace, while the first ones expire. PERCENT of them (default 10) are reported by
 * three members, and so are listed; the others by one. `retain` is DAYS days (default 30; 0: everything). A DIR that is
 * there is only started from. Nothing here passes or fails. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/cbor.h"
#include "history.h"
#include "ledger/segment.h"
#include "ledger/snapshot.h"
#include "ledger/tidy.h"
#include "machine/topic_reads.h"
#include "measure.h"

enum { LIFETIME_DAYS = 180, LIFETIME_BLOCK_SUBJECTS = 2500, LIFETIME_LINES = 4 /* for each lifetime */ };

struct lifetime {
    struct bench_history history;
    uint64_t alive;
    uint64_t percent;
    uint64_t made;
    /* Since the last line. */
    uint64_t shown;
    double busy_s;
    double longest_s;
    double longest_snapshot_s;
};

static void lifetime_put_report(const struct lifetime *l, uint64_t number, struct writer *body) {
    char subject[40];
    struct item item = {.kind = ITEM_TELL};
    (void)snprintf(subject, sizeof subject, "h%08" PRIx32 ".portal.example", (uint32_t)number * 2654435761u);
    item.tell.subject = (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(subject)};
    MUST(machine_subject_id(replica_machine(l->history.replica), &item.tell.subject, &item.tell.question));
    item.tell.observation = slice_of_text("list");
    item.tell.loglik_count = 1;
    item.tell.loglik[0] = 1386294361;
    item_put(body, &item);
}

static bool lifetime_is_told(const struct lifetime *l, uint32_t member, uint64_t number) {
    return number % 100 < l->percent || 1 + number % 3 == member;
}

/* The time leaves out the making of the items. */
static void lifetime_block(struct lifetime *l) {
    struct bench_history *h = &l->history;
    struct record_snapshot snapshot;
    uint64_t end = l->made + LIFETIME_BLOCK_SUBJECTS;
    double spent_s = 0;
    for (uint32_t m = 1; m < HISTORY_MEMBERS; m++) {
        struct writer body = writer_of(h->body, sizeof h->body);
        uint32_t count = 0;
        for (uint64_t number = l->made; number < end; number++) count += lifetime_is_told(l, m, number);
        cbor_put_array(&body, count);
        for (uint64_t number = l->made; number < end; number++)
            if (lifetime_is_told(l, m, number)) lifetime_put_report(l, number, &body);
        spent_s -= cpu_seconds();
        history_say(h, m, count, writer_slice(&body));
        spent_s += cpu_seconds();
    }
    spent_s -= cpu_seconds();
    history_end_block(h);
    spent_s += cpu_seconds();
    l->made = end;
    l->busy_s += spent_s;
    machine_snapshot(replica_machine(h->replica), &snapshot);
    double *longest_s = snapshot.height == h->block.height ? &l->longest_snapshot_s : &l->longest_s;
    if (spent_s > *longest_s) *longest_s = spent_s;
}

static void lifetime_show(struct lifetime *l) {
    const char *path = l->history.configs[0]->ledger_path;
    const struct machine *machine = replica_machine(l->history.replica);
    struct record_snapshot snapshot;
    struct machine_topic topic;
    struct rusage usage;
    struct stat file;
    MUST(machine_find_topic(machine, slice_of_text(TOPIC_THREATS), &topic));
    MUST(getrusage(RUSAGE_SELF, &usage));
    MUST(stat(path, &file));
    machine_snapshot(machine, &snapshot);
    printf("%10" PRIu64 " %10" PRIu64 " %9" PRIu64 " %10ld %8" PRIu64 " %12" PRIu64 " %11.1f %9.0f %14.0f\n", l->made,
           (uint64_t)topic.subjects, (uint64_t)topic.listed, usage.ru_maxrss * 1024 / 1000000,
           ((uint64_t)file.st_size + segment_total_bytes(path)) / 1000000, snapshot.bytes / 1000000,
           l->busy_s * 1e6 / (double)(l->made - l->shown), l->longest_s * 1e3, l->longest_snapshot_s * 1e3);
    (void)fflush(stdout);
    l->shown = l->made;
    l->busy_s = l->longest_s = l->longest_snapshot_s = 0;
}

static void lifetime_run(struct lifetime *l, uint64_t passing) {
    uint64_t block_us = LIFETIME_DAYS * UINT64_C(86400000000) / l->alive * LIFETIME_BLOCK_SUBJECTS;
    uint64_t all = l->alive + passing, now_us = (uint64_t)time(NULL) * 1000000;
    CHECK((all / LIFETIME_BLOCK_SUBJECTS + 1) < now_us / block_us);
    l->history.wall_us = now_us - (all / LIFETIME_BLOCK_SUBJECTS + 1) * block_us;
    puts("  reported      alive    listed  memory MB  disk MB  snapshot MB  us/subject  block ms  with snapshot");
    while (l->made < all) {
        l->history.wall_us += block_us;
        lifetime_block(l);
        if (l->made - l->shown >= l->alive / LIFETIME_LINES || l->made >= all) lifetime_show(l);
    }
}

int main(int count, char **arguments) {
    static struct lifetime l;
    struct stat found;
    l.alive = number_argument(count, arguments, 3, 1000000);
    l.percent = number_argument(count, arguments, 6, 10);
    if (count < 3 || l.alive < LIFETIME_BLOCK_SUBJECTS) {
        (void)fprintf(stderr, "usage: bench_lifetime CREDIMUS DIR [ALIVE [PASSING [DAYS [PERCENT]]]]\n");
        return 2;
    }
    if (stat(arguments[2], &found) != 0) {
        uint64_t days = number_argument(count, arguments, 5, 30);
        history_open(&l.history, arguments[1], arguments[2],
                     num_min_u64(STATE_BYTES_MAX, num_max_u64(STATE_BYTES_DEFAULT, 1500 * l.alive)));
        l.history.retention = (struct retention){days > 0 ? RETAIN_SECONDS : RETAIN_ALL, days * 86400};
        lifetime_run(&l, number_argument(count, arguments, 4, l.alive));
        history_close(&l.history);
    }
    history_time_starts(arguments[1], arguments[2]);
    return 0;
}
