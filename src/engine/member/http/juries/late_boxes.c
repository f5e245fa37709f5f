#include "http/juries/late_boxes.h"

#include <stdlib.h>

#include "api/check_render.h"
#include "base/check.h"
#include "base/num.h"
#include "http/server/state.h"
#include "index/jury_search.h"
#include "wire/certificate.h"
#include "wire/line.h"

enum { LATE_PORTION_BOXES = 16, LATE_BALLOTS_KEPT = 1 << 19 };
/* Beyond this, a table goes without its older boxes, and its readers say so. */
#define LATE_LINES_BYTES_MAX (CERTIFICATE_BARE_BYTES_MAX / 4 * 3)

void late_cases_free(struct late_cases *late) {
    free(late->starts);
    text_free(&late->cases);
    *late = (struct late_cases){0};
}

/* 0 if there is none. A jury with checkers boxes all cases, but has late ballots only if it is early. */
static uint64_t late_boxes_find(struct request *request, uint64_t until) {
    const struct machine *machine = http_machine(request->http);
    struct machine_topic topic;
    uint64_t leaf = 0;
    if (machine_find_topic(machine, slice_of_text(request->topic), &topic) != STATUS_OK ||
        (topic_has_checkers(&topic.record.terms) && !topic.record.terms.jury.is_early))
        return 0;
    const enum status status =
        jury_find_box(&http_index(request->http)->source, machine_boxes(machine, topic.record.name), until,
                      verdicts_end(request->http), &leaf);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) request->docket.failure = status;
    return leaf;
}

static void late_boxes_begin_cases(struct request *request, struct late_cases *late) {
    struct docket_run *run = &request->docket;
    const uint64_t count =
        num_max_u64(run->until.number - run->after, LATE_BALLOTS_KEPT / machine_heads(http_machine(request->http)));
    run->late.has_cases = late->newest > 0 && late->after <= run->after &&
                          run->until.number <= late->after + late->count &&
                          late_boxes_find(request, late->after + late->count) == late->newest;
    if (!run->late.has_cases) run->late.newest = run->late.next = late_boxes_find(request, run->after + count);
    if (run->late.newest == 0) return;
    late_cases_free(late);
    *late = (struct late_cases){.after = run->after,
                                .count = count,
                                .starts = calloc(count, sizeof *late->starts),
                                .cases.is_unbounded = true};
    CHECK(late->starts != NULL);
    run->late.has_cases = true;
}

static enum status late_boxes_keep_cases(struct late_cases *late, const struct ballot_box *box) {
    for (struct reader rest = reader_of(box->cases); rest.bytes > 0;) {
        const struct reader start = rest;
        struct boxed_case one;
        TRY(boxed_case_take(&rest, HYPOTHESES_MAX, &one));
        if (one.number <= late->after || one.number - late->after > late->count) continue;
        late->starts[one.number - late->after - 1] = late->cases.bytes + 1;
        text_put(&late->cases, start.data, start.bytes - rest.bytes);
    }
    return late->cases.failed ? STATUS_NO_SPACE : STATUS_OK;
}

static enum status late_boxes_take_next(struct http *http, struct docket_run *run) {
    const struct index_source *log = &http_index(http)->source;
    struct ballot_box box;
    struct slice bytes;
    const enum status status = log->leaf(log->context, run->late.next, &bytes);
    run->late.next = 0;
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    struct reader reader = reader_of(bytes);
    TRY(ballot_box_take(&reader, &box));
    if (box.sealed <= run->after || run->late.lines.bytes >= LATE_LINES_BYTES_MAX) return STATUS_OK;
    run->late.next = box.link.previous_leaf;
    run->late.count++;
    if (!run->is_table) return late_boxes_keep_cases(&http->late, &box);
    check_render_piece(&run->late.lines, "later", bytes);
    return STATUS_OK;
}

bool late_boxes_portion(struct request *request) {
    struct docket_run *run = &request->docket;
    struct late_run *late = &run->late;
    if (!late->has_begun && run->has_ballots) late->newest = late->next = late_boxes_find(request, run->until.number);
    if (!late->has_begun && !run->is_table) late_boxes_begin_cases(request, &request->http->late);
    late->has_begun = late->lines.is_unbounded = true;
    for (unsigned i = 0; i < LATE_PORTION_BOXES && late->next > 0 && run->failure == STATUS_OK; i++)
        run->failure = late_boxes_take_next(request->http, run);
    if (run->failure != STATUS_OK) return true;
    if (late->has_cases && late->newest > 0 && late->next == 0) request->http->late.newest = late->newest;
    return late->next == 0;
}

void late_boxes_complete(const struct request *request, struct docket_entry *entry) {
    const struct late_cases *late = &request->http->late;
    const uint64_t i = entry->before.number - late->after;
    struct boxed_case one;
    if (!request->docket.late.has_cases || i >= late->count || late->starts[i] == 0) return;
    struct reader reader =
        reader_of(slice_of(late->cases.data + late->starts[i] - 1, late->cases.bytes - late->starts[i] + 1));
    MUST(boxed_case_take(&reader, HYPOTHESES_MAX, &one));
    boxed_case_complete(&one, entry);
}

/* The file's checkpoint may be older than the newest. Its state record is its last leaf. */
static enum status late_boxes_prove(struct request *request, struct slice file, struct writer *proof) {
    const struct late_run *late = &request->docket.late;
    struct hash hashes[MERKLE_PROOF_MAX];
    struct slice line;
    uint64_t last;
    size_t count;
    while (!line_next_is(file, "state-index")) TRY(line_take(&file, &line));
    TRY(line_take_decimal(&file, "state-index", &last));
    while (!line_next_is(file, "later")) TRY(line_take(&file, &line));
    if (late->newest > last) return STATUS_NOT_FINAL;
    TRY(replica_prove_leaf(http_replica(request->http), late->newest, last + 1, hashes, &count));
    line_put_decimal(proof, "boxes", late->count);
    line_put_decimal(proof, "box-index", late->newest);
    certificate_put_proof(proof, "box-proof", hashes, (uint32_t)count);
    return writer_status(proof);
}

void late_boxes_put(struct request *request, struct text *file) {
    struct late_run *late = &request->docket.late;
    uint8_t lines[64 * (MERKLE_PROOF_MAX + 1)];
    struct writer proof = writer_of(lines, sizeof lines);
    if (late->count == 0 || late_boxes_prove(request, slice_of(file->data, file->bytes), &proof) != STATUS_OK) return;
    check_render_piece(file, "later", writer_slice(&proof));
    file->failed |= late->lines.failed;
    text_put(file, late->lines.data, late->lines.bytes);
    text_free(&late->lines);
}
