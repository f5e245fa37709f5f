#include "publish/own_text.h"

#include "wire/line.h"

#define OWN_FIRST_LINE "credimus/own/"

void own_update_put_head(struct writer *writer, const struct own_update *update) {
    writer_put_text(writer, update->version == 1 ? OWN_FIRST_LINE "1\n" : OWN_FIRST_LINE "2\n");
    if (update->version == 1) line_put_base64(writer, "chain", slice_of(update->chain.bytes, HASH_BYTES));
    writer_put_text(writer, "topic ");
    writer_put(writer, update->topic.data, update->topic.bytes);
    writer_put_u8(writer, '\n');
    line_put_decimal(writer, "marking", update->marking);
    line_put_decimal(writer, "covers", update->has_covers);
    line_put_decimal(writer, "since", update->since);
}

void own_update_put_end(struct writer *writer, const struct own_update *update) {
    line_put_decimal(writer, "position", update->position);
}

static enum status own_update_take_head(struct slice *rest, struct own_update *update) {
    struct slice line;
    uint64_t marking, covers;
    TRY(line_take(rest, &line));
    update->version = slice_equal(line, slice_of_text(OWN_FIRST_LINE "1")) ? 1 : 2;
    if (update->version == 2 && !slice_equal(line, slice_of_text(OWN_FIRST_LINE "2"))) return STATUS_VERSION;
    if (update->version == 1) TRY(line_take_hash(rest, "chain", &update->chain));
    TRY(line_take_value(rest, "topic", &update->topic));
    TRY(line_take_decimal(rest, "marking", &marking));
    TRY(line_take_decimal(rest, "covers", &covers));
    if (!topic_name_valid(update->topic) || marking >= MARKINGS || covers > 1) return STATUS_BAD_FORMAT;
    update->marking = (enum marking)marking;
    update->has_covers = covers == 1;
    return line_take_decimal(rest, "since", &update->since);
}

enum status own_update_take(struct slice *rest, struct own_update *ret_update) {
    struct own_update update = {0};
    struct delta_change change;
    struct slice left = *rest;
    TRY(own_update_take_head(&left, &update));
    update.changes = left;
    while (!line_next_is(left, "position")) TRY(delta_next_change(&left, &change));
    update.changes.bytes -= left.bytes;
    TRY(line_take_decimal(&left, "position", &update.position));
    if (update.position == 0) return STATUS_BAD_FORMAT;
    *rest = left;
    *ret_update = update;
    return STATUS_OK;
}
