/* How long a member takes to be ready, after a long history.
 *     bench_start CREDIMUS DIR [PIECES [QUESTION [open]]]     default ten million pieces of evidence, 100,000 a question
 * Makes a group of four in DIR and the ledger of its first member: the other three tell, each block has a batch of each, and a
 * question is closed when the next one is asked, unless all are to stay open. Then starts that member three times and says when it was up, and what
 * processor time and memory it had used by then. A DIR that is there is only started from. Nothing here passes or fails. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/prng.h"
#include "codec/cbor.h"
#include "history.h"
#include "measure.h"

enum { TELLERS = 3, TELLS = 3000 };
#define BLOCK_US UINT64_C(100000)

struct bench_start {
    struct bench_history history;
    struct prng prng;
    struct question_id question;
    bool is_asked;
    bool stays_open;
    uint64_t told; /* about it */
};

static void put_ask(struct bench_start *h, struct writer *body) {
    struct item item = {.kind = ITEM_ASK, .ask.mode = MODE_POOL};
    char title[64];
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    (void)snprintf(title, sizeof title, "which, at height %" PRIu64 "?", h->history.block.height + 1);
    item.ask.title = slice_of_text(title);
    item.ask.hypotheses_count = 2;
    item.ask.hypotheses[0] = slice_of_text("first");
    item.ask.hypotheses[1] = slice_of_text("second");
    item.ask.cap = QUESTION_CAP_DEFAULT;
    item.ask.decide_at = PARAMETER_LIMIT_QUANTA;
    item.ask.window_us = BLOCK_US;
    item_put(&writer, &item);
    item_question_id(1, writer_slice(&writer), &h->question);
    writer_put(body, bytes, writer.bytes);
    h->is_asked = true;
    h->told = 0;
}

static void put_close(const struct bench_start *h, struct writer *body) {
    struct item item = {.kind = ITEM_CLOSE};
    item.close.question = h->question;
    item_put(body, &item);
}

static void put_tells(struct bench_start *h, uint32_t member, struct writer *body) {
    cbor_put_array(body, TELLS);
    for (uint32_t i = 0; i < TELLS; i++) {
        struct item item = {.kind = ITEM_TELL};
        char name[32];
        (void)snprintf(name, sizeof name, "sensor %u, %" PRIu64, member, h->history.block.height * TELLS + i);
        item.tell.question = h->question;
        item.tell.observation = slice_of_text(name);
        item.tell.loglik_count = 1;
        item.tell.loglik[0] = prng_between(&h->prng, -QUANTA_PER_NAT, QUANTA_PER_NAT);
        item_put(body, &item);
    }
}

static void bench_start_put_change(struct bench_start *h, struct writer *body) {
    bool closes = h->is_asked && !h->stays_open;
    cbor_put_array(body, closes ? 2 : 1);
    if (closes) put_close(h, body);
    put_ask(h, body);
}

/* A question is asked and closed in blocks of their own, so that whoever tells knows it. */
static void say_all(struct bench_start *h, uint64_t most) {
    bool is_over = !h->is_asked || h->told >= most;
    for (uint32_t m = 1; m <= (is_over ? 1 : TELLERS); m++) {
        struct writer body = writer_of(h->history.body, sizeof h->history.body);
        uint32_t items = !is_over ? TELLS : h->is_asked && !h->stays_open ? 2 : 1;
        if (is_over) bench_start_put_change(h, &body);
        if (!is_over) put_tells(h, m, &body);
        CHECK(writer_status(&body) == STATUS_OK);
        history_say(&h->history, m, items, writer_slice(&body));
    }
    if (!is_over) h->told += TELLERS * TELLS;
}

static void make_history(struct bench_start *h, uint64_t pieces, uint64_t most) {
    uint64_t blocks = pieces / (TELLERS * TELLS) + pieces / most + 2, done = 0;
    h->history.wall_us = (uint64_t)time(NULL) * 1000000 - blocks * BLOCK_US;
    while (done < pieces) {
        uint64_t before = h->told;
        h->history.wall_us += BLOCK_US;
        say_all(h, most);
        history_end_block(&h->history);
        if (h->told > before) done += h->told - before;
    }
    printf("%" PRIu64 " pieces of evidence in %" PRIu64 " blocks\n", done, h->history.block.height);
}

int main(int count, char **arguments) {
    static struct bench_start bench;
    struct stat found;
    if (count < 3) {
        (void)fprintf(stderr, "usage: bench_start CREDIMUS DIR [PIECES [QUESTION [open]]]\n");
        return 2;
    }
    uint64_t pieces = number_argument(count, arguments, 3, 10000000),
             most = number_argument(count, arguments, 4, 100000);
    if (stat(arguments[2], &found) != 0) {
        bench.prng = prng_seeded(1);
        bench.stays_open = count > 5;
        history_open(&bench.history, arguments[1], arguments[2], STATE_BYTES_DEFAULT);
        make_history(&bench, pieces, most);
        history_close(&bench.history);
    }
    history_time_starts(arguments[1], arguments[2]);
    return 0;
}
