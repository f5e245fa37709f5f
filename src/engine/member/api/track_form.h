/* The terms of a proposal that only a topic of questions has (api/topic.h). Terms that could never give an answer or a verdict are
 * refused, with what would mend them. */
#ifndef API_TRACK_FORM_H
#define API_TRACK_FORM_H

#include "api/names_form.h"
#include "wire/terms.h"

/* What is given, of the terms that take more than a copy. */
struct track_form {
    struct slice checker; /* NULL data: not given */
    const struct names_form *checkers;
    struct names_form stations;
    uint32_t period_s;
    bool has_answers_needed, has_waiting_max, has_window, is_new_record;
};

/* Lays them over terms that have the others already, and that then borrow the scratch. A roster without places takes any names. */
enum status track_form_set(struct track_form *form, const struct roster *roster, bool is_new,
                           uint8_t scratch[TRACK_CHECKERS_BYTES_MAX + TRACK_STATIONS_BYTES_MAX],
                           struct topic_terms *terms, struct refusal *ret_refusal) MUST_USE;
/* Whether these members are too few of its checkers to make an answer, or too few of its stations for a verdict. Then it says so. */
bool track_form_lacks_members(const struct roster *roster, const struct track_terms *terms, struct refusal *ret_lack);

#endif
