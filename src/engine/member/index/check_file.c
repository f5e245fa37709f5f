#include "index/check_file.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/check_render.h"
#include "arrays/group_table.h"
#include "base/check.h"
#include "conformal/lottery.h"
#include "replica/borrow.h"

/* In one step, which takes a millisecond or two. */
enum { CHECK_FILE_STEP_BOXES = 256, CHECK_FILE_STEP_BYTES = 16 * BALLOT_BOX_BYTES_MAX };

void check_file_begin(const struct group_check *check, struct check_file *ret_file) {
    *ret_file = (struct check_file){*check, check->until, {.is_unbounded = true}, {.is_unbounded = true}};
}

enum status check_file_gather(struct check_file *file, struct replica *replica, struct replica_time now) {
    const size_t end = file->boxes.bytes + CHECK_FILE_STEP_BYTES;
    for (unsigned i = 0; file->next.at.number > file->check.after.number; i++) {
        struct ballot_box box;
        struct slice bytes;
        if (i == CHECK_FILE_STEP_BOXES || file->boxes.bytes >= end) return STATUS_BUSY;
        TRY(replica_borrow_leaf(replica, now, file->next.leaf, &file->next.at.hash, &bytes));
        TRY(ballot_box_step_back(&file->next, bytes, &box));
        text_put(&file->boxes, bytes.data, bytes.bytes);
    }
    return file->boxes.failed ? STATUS_NO_SPACE : STATUS_OK;
}

static void check_file_put_sample(struct text *text, const struct group_table *table) {
    for (uint32_t i = 0; i < table->check->size; i++) {
        text_format(text, "%s{\"case\": %" PRIu64 ", \"subject\": ", i > 0 ? ",\n" : "[",
                    table->numbers[table->drawn[i]]);
        text_put_string(text, lottery_subject(&table->votes, table->drawn[i]));
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

static void check_file_put_votes(struct text *text, const struct group_table *table) {
    for (uint32_t m = 0; m < table->votes.members_count; m++)
        for (uint32_t i = 0; i < table->check->size; i++)
            text_put(text, &table->votes.members[m].answers[table->drawn[i]], 1);
}

static void check_file_put_summary(struct text *text, const struct group_table *table) {
    uint8_t value[CHECK_VALUE_BYTES_MAX], bytes[ITEM_BYTES_MAX];
    struct writer summary = writer_of(value, sizeof value), writer = writer_of(bytes, sizeof bytes);
    check_summary_put(&summary, table->check, &table->summary);
    const struct item item = group_check_item(table->check, CHECK_SUM_UP, writer_slice(&summary));
    item_put(&writer, &item);
    CHECK(writer_status(&summary) == STATUS_OK && writer_status(&writer) == STATUS_OK);
    text_put(text, bytes, writer.bytes);
}

static enum status check_file_put_rows(struct text *text, const struct group_table *table) {
    if (!hash_equal(&table->summary.digest, &table->check->summary.digest)) return STATUS_DIVERGED;
    for (uint32_t at = 0; at < table->votes.rows; at++) {
        uint8_t line[CHECK_ROW_BYTES_MAX];
        struct writer writer = writer_of(line, sizeof line);
        const struct check_row row = group_table_row(table, at);
        check_row_put(&writer, &row);
        text_put(text, line, writer.bytes);
    }
    return STATUS_OK;
}

static enum status check_file_produce(struct check_file *file, enum check_product product,
                                      struct group_table *table) {
    const struct slice boxes = slice_of(file->boxes.data, file->boxes.bytes);
    TRY(group_table_draw(&file->check, boxes, table));
    if (product == PRODUCT_SAMPLE) check_file_put_sample(&file->product, table);
    if (product == PRODUCT_VOTES) check_file_put_votes(&file->product, table);
    if (product >= PRODUCT_AUDIT) group_table_decide(table);
    if (product == PRODUCT_AUDIT && !group_table_agrees(table)) return STATUS_DIVERGED;
    if (product == PRODUCT_SUMMARY) check_file_put_summary(&file->product, table);
    if (product >= PRODUCT_ROWS) TRY(check_file_put_rows(&file->product, table));
    for (struct reader rest = reader_of(boxes); product == PRODUCT_BALLOTS && rest.bytes > 0;) {
        const struct reader start = rest;
        struct ballot_box box;
        TRY(ballot_box_take(&rest, &box));
        check_render_piece(&file->product, "box", slice_of(start.data, start.bytes - rest.bytes));
    }
    return file->product.failed ? STATUS_NO_SPACE : STATUS_OK;
}

enum status check_file_work(struct check_file *file, enum check_product product) {
    struct group_table *table = malloc(group_table_bytes(&file->check, file->boxes.bytes));
    const enum status status = table != NULL ? check_file_produce(file, product, table) : STATUS_NO_SPACE;
    free(table);
    text_free(&file->boxes);
    return status;
}

void check_file_free(struct check_file *file) {
    text_free(&file->boxes);
    text_free(&file->product);
}
