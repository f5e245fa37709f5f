#include "api/names_form.h"

#include "base/heap.h"
#include "codec/cbor.h"

enum status names_form_take(struct json *json, struct names_form *form) {
    form->is_given = true;
    if (json_peek(json) == 'n') return json_take_null(json);
    TRY(json_open_array(json));
    for (bool is_first = true, is_more;;) {
        TRY(json_next_element(json, &is_first, &is_more));
        if (!is_more) return form->count > 0 ? STATUS_OK : STATUS_BAD_VALUE;
        if (form->count == MEMBERS_MAX) return STATUS_TOO_MANY;
        TRY(json_take_string(json, &form->names[form->count++]));
    }
}

void names_form_of_roster(const struct roster *roster, struct names_form *ret_form) {
    ret_form->is_given = true;
    ret_form->count = 0;
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m)) ret_form->names[ret_form->count++] = slice_of_text(roster->names[m]);
}

static bool names_form_precedes(const void *a, const void *b) {
    return slice_precedes(*(const struct slice *)a, *(const struct slice *)b);
}

enum status names_form_encode(struct names_form *form, const char *field, const struct roster *roster,
                              struct writer room, struct name_list *ret_list, struct refusal *ret_refusal) {
    heap_sort(form->names, form->count, sizeof *form->names, names_form_precedes);
    for (uint32_t i = 0; i < form->count; i++) {
        if (roster->members > 0 && !roster_has_name(roster, form->names[i]))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%s: no member is called \"%.*s\"", field,
                               REFUSAL_QUOTE(form->names[i]));
        if (i > 0 && slice_equal(form->names[i], form->names[i - 1]))
            return refusal_say(ret_refusal, STATUS_DUPLICATE, "%s: a member is named twice", field);
        cbor_put_text(&room, form->names[i]);
    }
    if (writer_status(&room) != STATUS_OK)
        return refusal_say(ret_refusal, STATUS_TOO_LARGE, "%s: their names take more than %zu bytes; name fewer",
                           field, room.capacity);
    *ret_list = (struct name_list){form->count, writer_slice(&room)};
    return STATUS_OK;
}
