#include "wire/name_list.h"

#include "base/check.h"
#include "wire/field.h"

static enum status name_list_skip(struct reader *reader, uint32_t count) {
    struct slice before = slice_of(NULL, 0), name;
    for (uint32_t i = 0; i < count; i++, before = name) {
        TRY(field_take_text(reader, &name));
        if (!field_name_valid(name)) return STATUS_BAD_FORMAT;
        if (!slice_precedes(before, name)) return STATUS_NOT_CANONICAL;
    }
    return STATUS_OK;
}

enum status name_list_valid(const struct name_list *list, size_t bytes_max) {
    struct reader reader = reader_of(list->encoded);
    if (list->count > MEMBERS_MAX) return STATUS_TOO_MANY;
    if (list->encoded.bytes > bytes_max) return STATUS_TOO_LARGE;
    TRY(name_list_skip(&reader, list->count));
    return reader_end(&reader);
}

void name_list_put(struct writer *writer, const struct name_list *list) {
    cbor_put_array(writer, list->count);
    writer_put(writer, list->encoded.data, list->encoded.bytes);
}

enum status name_list_take(struct reader *reader, size_t bytes_max, struct name_list *ret_list) {
    TRY(field_take_count(reader, MEMBERS_MAX, &ret_list->count));
    const struct reader start = *reader;
    TRY(name_list_skip(reader, ret_list->count));
    ret_list->encoded = slice_of(start.data, start.bytes - reader->bytes);
    return ret_list->encoded.bytes <= bytes_max ? STATUS_OK : STATUS_TOO_LARGE;
}

bool name_list_next(struct name_list *rest, struct slice *ret_name) {
    struct reader reader = reader_of(rest->encoded);
    if (rest->count == 0) return false;
    MUST(field_take_text(&reader, ret_name));
    *rest = (struct name_list){rest->count - 1, slice_of(reader.data, reader.bytes)};
    return true;
}

bool name_list_has(const struct name_list *list, struct slice name) {
    struct slice one;
    for (struct name_list rest = *list; name_list_next(&rest, &one);)
        if (slice_equal(one, name)) return true;
    return false;
}

struct name_list name_list_unite(struct name_list a, struct name_list b, struct writer *room) {
    const size_t at = room->bytes;
    struct slice of_a = {0}, of_b = {0};
    uint32_t count = 0;
    for (bool has_a = name_list_next(&a, &of_a), has_b = name_list_next(&b, &of_b); has_a || has_b; count++) {
        const bool takes_a = has_a && !(has_b && slice_precedes(of_b, of_a)),
                   takes_b = has_b && !(has_a && slice_precedes(of_a, of_b));
        cbor_put_text(room, takes_a ? of_a : of_b);
        if (takes_a) has_a = name_list_next(&a, &of_a);
        if (takes_b) has_b = name_list_next(&b, &of_b);
    }
    return (struct name_list){count, slice_of(room->data + at, room->bytes - at)};
}
