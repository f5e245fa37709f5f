/* A term of a proposal that names some members. */
#ifndef API_NAMES_FORM_H
#define API_NAMES_FORM_H

#include "text/json.h"
#include "wire/name_list.h"
#include "wire/roster.h"

struct names_form {
    bool is_given;
    uint32_t count;
    struct slice names[MEMBERS_MAX]; /* borrowed */
};

/* An array with at least one name, or null for none. */
enum status names_form_take(struct json *json, struct names_form *form) MUST_USE;
void names_form_of_roster(const struct roster *roster, struct names_form *ret_form);
/* Sorts the names into `room`, which the list then borrows. Each must be a member's, unless the roster has no places. */
enum status names_form_encode(struct names_form *form, const char *field, const struct roster *roster,
                              struct writer room, struct name_list *ret_list, struct refusal *ret_refusal) MUST_USE;

#endif
