#include "wire/juries/checkers.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/name_list.h"
#include "wire/terms.h"

enum { CHECKERS_FIELDS = 2, CHECK_HISTORY_FIELDS = 9 };

/* The term. */

static struct name_list checkers_list(const struct checkers *checkers) {
    return (struct name_list){checkers->count, checkers->names};
}

enum status checkers_valid(const struct checkers *checkers) {
    const struct name_list list = checkers_list(checkers);
    if (checkers->count > CHECKERS_MAX) return STATUS_TOO_MANY;
    if ((checkers->count > 0) != (checkers->limit_us > 0)) return STATUS_BAD_VALUE;
    return name_list_valid(&list, CHECKERS_BYTES_MAX);
}

void checkers_put(struct writer *writer, const struct checkers *checkers) {
    const struct name_list list = checkers_list(checkers);
    cbor_put_array(writer, CHECKERS_FIELDS);
    name_list_put(writer, &list);
    cbor_put_uint(writer, checkers->limit_us);
}

enum status checkers_take(struct reader *reader, struct checkers *ret_checkers) {
    struct name_list list;
    TRY(cbor_take_array_exactly(reader, CHECKERS_FIELDS));
    TRY(name_list_take(reader, SIZE_MAX, &list));
    if (list.count > CHECKERS_MAX) return STATUS_TOO_MANY;
    *ret_checkers = (struct checkers){.count = list.count, .names = list.encoded};
    TRY(cbor_take_uint(reader, &ret_checkers->limit_us));
    return ret_checkers->count > 0 && ret_checkers->limit_us > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

struct slice checkers_name(const struct checkers *checkers, uint32_t i) {
    struct name_list rest = checkers_list(checkers);
    struct slice name = {0};
    CHECK(i < checkers->count);
    for (uint32_t taken = 0; taken <= i; taken++) (void)name_list_next(&rest, &name);
    return name;
}

bool checkers_have(const struct checkers *checkers, struct slice name) {
    const struct name_list list = checkers_list(checkers);
    return name_list_has(&list, name);
}

/* The history. */

const char *check_finding_name(enum check_finding finding) {
    static const char *const names[] = {NULL, "lapsed", "broken", "unclear", "kept"};
    return names[finding];
}

void check_history_put(struct writer *writer, const struct check_history *history) {
    const uint64_t numbers[CHECK_HISTORY_FIELDS] = {history->opened,       history->ended,      history->lapsed,
                                                    history->lapsed_cases, history->last_final, history->broken,
                                                    history->finding,      history->one_in,     history->newest_s};
    cbor_put_array(writer, CHECK_HISTORY_FIELDS);
    for (size_t i = 0; i < CHECK_HISTORY_FIELDS; i++) cbor_put_uint(writer, numbers[i]);
}

enum status check_history_take(struct reader *reader, struct check_history *ret_history) {
    uint32_t finding;
    TRY(cbor_take_array_exactly(reader, CHECK_HISTORY_FIELDS));
    TRY(field_take_u63(reader, &ret_history->opened));
    TRY(cbor_take_uint_max(reader, ret_history->opened, &ret_history->ended));
    TRY(cbor_take_uint_max(reader, ret_history->ended, &ret_history->lapsed));
    TRY(field_take_u63(reader, &ret_history->lapsed_cases));
    TRY(cbor_take_uint_max(reader, ret_history->ended, &ret_history->last_final));
    TRY(cbor_take_uint_max(reader, ret_history->ended, &ret_history->broken));
    TRY(field_take_u32(reader, FINDING_KEPT, &finding));
    ret_history->finding = (enum check_finding)finding;
    TRY(field_take_u32(reader, ONE_IN_MAX, &ret_history->one_in));
    TRY(cbor_take_uint_max(reader, UINT64_MAX / 1000000, &ret_history->newest_s));
    return ret_history->opened - ret_history->ended <= 1 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The item. */

const char *check_step_name(enum check_step step) {
    static const char *const names[] = {"opening", "commitment", "secret", "answers", "summary", "abandonment"};
    return names[step];
}

enum status item_check_valid(const struct item_check *check) {
    if (!topic_name_valid(check->topic)) return STATUS_BAD_FORMAT;
    if (check->step > CHECK_ABANDON || check->size > (check->step == CHECK_OPEN ? CHECK_SAMPLE_MAX : 0))
        return STATUS_BAD_VALUE;
    if (check->step < CHECK_ANSWER) return check->value.bytes == HASH_BYTES ? STATUS_OK : STATUS_BAD_VALUE;
    if (check->step == CHECK_ABANDON) return check->value.bytes == 0 ? STATUS_OK : STATUS_BAD_VALUE;
    return check->value.bytes > 0 && check->value.bytes <= CHECK_VALUE_BYTES_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

void item_check_put(struct writer *writer, const struct item_check *check) {
    cbor_put_text(writer, check->topic);
    cbor_put_uint(writer, check->jury);
    cbor_put_uint(writer, check->number);
    cbor_put_uint(writer, check->step);
    field_put_hash(writer, &check->tag);
    cbor_put_uint(writer, check->size);
    cbor_put_bytes(writer, check->value);
}

enum status item_check_take(struct reader *reader, struct item_check *ret_check) {
    uint32_t step;
    TRY(field_take_text(reader, &ret_check->topic));
    TRY(cbor_take_uint(reader, &ret_check->jury));
    TRY(cbor_take_uint(reader, &ret_check->number));
    TRY(field_take_u32(reader, CHECK_ABANDON, &step));
    ret_check->step = (enum check_step)step;
    TRY(cbor_take_hash(reader, &ret_check->tag));
    TRY(field_take_u32(reader, CHECK_SAMPLE_MAX, &ret_check->size));
    return cbor_take_bytes(reader, &ret_check->value);
}
