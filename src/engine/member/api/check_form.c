#include "api/check_form.h"

#include <inttypes.h>

#include "api/form.h"
#include "base/rules.h"
#include "machine/topic_reads.h"

static enum status check_form_take_whole(struct json *json, const struct json_field *fields, size_t count, void *form,
                                         struct refusal *ret_refusal) {
    uint64_t present;
    TRY(json_take_object(json, fields, count, form, &present, ret_refusal));
    return json_end(json) == STATUS_OK ? STATUS_OK
                                       : refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
}

/* The term. */

static enum status check_form_take_names(struct json *json, void *context) {
    return names_form_take(json, &((struct checkers_form *)context)->members);
}

static enum status check_form_take_limit(struct json *json, void *form) {
    return form_take_seconds(json, 1, &((struct checkers_form *)form)->limit_us);
}

enum status check_form_take_checkers(struct json *json, struct checkers_form *form) {
    static const struct json_field fields[] = {{"members", check_form_take_names, false, NULL},
                                               {"time_limit", check_form_take_limit, false, NULL}};
    struct refusal refusal;
    uint64_t present;
    if (json_peek(json) != '{') return check_form_take_names(json, form);
    TRY(json_take_object(json, fields, sizeof fields / sizeof *fields, form, &present, &refusal));
    return present != 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status check_form_set_names(struct checkers_form *form, const struct roster *roster, struct writer room,
                                        struct checkers *checkers, struct refusal *ret_refusal) {
    struct name_list list;
    if (form->members.count > CHECKERS_MAX)
        return refusal_say(ret_refusal, STATUS_TOO_MANY, "checkers: a jury has 1 to %d", CHECKERS_MAX);
    TRY(names_form_encode(&form->members, "checkers", roster, room, &list, ret_refusal));
    checkers->count = list.count;
    checkers->names = list.encoded;
    if (checkers->limit_us == 0) checkers->limit_us = CHECK_LIMIT_DEFAULT_US;
    return STATUS_OK;
}

enum status check_form_set_checkers(struct checkers_form *form, const struct roster *roster, bool is_new,
                                    uint8_t scratch[CHECKERS_BYTES_MAX], struct topic_terms *terms,
                                    struct refusal *ret_refusal) {
    struct checkers *checkers = &terms->jury.checkers;
    if (form->members.is_given && form->members.count == 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "checkers: a jury names them, and can't have all members");
    if (form->members.count == 0 && form->limit_us == 0 && checkers->count == 0) return STATUS_OK;
    if (roster->rules < RULES_SPOT_CHECKS)
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "checkers: this term needs rules %d, to which the members can vote to move",
                           RULES_SPOT_CHECKS);
    if (!is_new && checkers->count == 0)
        return refusal_say(
            ret_refusal, STATUS_CONFLICT,
            "checkers: only a new jury can get them, since its ballots tell more about each model: propose a new topic");
    if (!topic_is_calibrated(terms) || terms->terms.one_in > CHECK_ONE_IN_MAX)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "checkers: such a jury needs one_in, from %d to %d",
                           ONE_IN_MIN, CHECK_ONE_IN_MAX);
    if (form->limit_us > 0) checkers->limit_us = form->limit_us;
    if (form->members.count > 0)
        return check_form_set_names(form, roster, writer_of(scratch, CHECKERS_BYTES_MAX), checkers, ret_refusal);
    return checkers->count > 0 ? STATUS_OK
                               : refusal_say(ret_refusal, STATUS_MISSING, "checkers: name at least one member");
}

/* The opening. */

static enum status check_form_take_size(struct json *json, void *size) {
    return number_take(json, 0, 2, CHECK_SAMPLE_MAX, size);
}

static bool check_form_is_against(const struct reconfigure *change, uint32_t checker) {
    return change->member == checker && (change->change == CHANGE_REMOVE || change->change == CHANGE_KEY);
}

/* Whether a member has voted for something that can let this checker's check lapse, or have it drawn again. */
static bool check_form_votes_against(const struct machine *machine, uint32_t voter, struct slice jury,
                                     uint32_t checker) {
    const struct slice name = slice_of_text(machine_roster(machine)->names[checker]);
    const bool ends_by_terms = machine_roster(machine)->rules < RULES_LASTING_CHECKS;
    struct reconfigure change;
    struct slice bytes;
    struct item item;
    for (uint32_t i = 0; machine_topic_proposal(machine, voter, i, &item, &bytes); i++)
        if (slice_equal(item.topic.name, jury) &&
            (item.topic.is_end || (ends_by_terms && !checkers_have(&item.topic.terms.jury.checkers, name))))
            return true;
    return machine_proposal(machine, voter, &change) == STATUS_OK && check_form_is_against(&change, checker);
}

/* If liars could complete such a vote, they could first look at the sample. They alone can't keep a check from opening. */
static enum status check_form_check_votes(const struct machine *machine, struct slice jury, uint32_t self,
                                          struct refusal *ret_refusal) {
    const struct roster *roster = machine_roster(machine);
    const uint32_t heads = roster_heads(roster), liars = quorum_minority(heads);
    uint32_t votes = 0;
    for (uint32_t m = 0; m < roster->members; m++)
        votes += roster_has(roster, m) && check_form_votes_against(machine, m, jury, self);
    if (votes <= liars || votes + liars < quorum_size(heads, roster->threshold)) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_CONFLICT,
        "%" PRIu32
        " members have voted to end this jury, or to remove or replace this checker or its key, which could spoil a check; "
        "have that vote finished or withdrawn first (credimus topic list, credimus member list)",
        votes);
}

enum status check_form_take_opening(struct json *json, const struct machine *machine,
                                    const struct record_topic *topic, uint32_t self, uint32_t *ret_size,
                                    struct refusal *ret_refusal) {
    static const struct json_field field = {"size", check_form_take_size, true,
                                            "expected a whole number from 2 to 4000"};
    const struct open_check *open = machine_open_check(machine, topic->name);
    const uint32_t cases = machine_unchecked(machine, topic->name), one_in = topic->terms.terms.one_in;
    const char *name = machine_roster(machine)->names[self];
    int64_t size = 0;
    TRY(check_form_take_whole(json, &field, 1, &size, ret_refusal));
    if (!checkers_have(&topic->terms.jury.checkers, slice_of_text(name)))
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "only a checker can open a spot check, and %s is none in this jury", name);
    if (open != NULL)
        return refusal_say(ret_refusal, STATUS_CONFLICT,
                           "spot check %" PRIu64 " of %s is still open, and there is one at a time",
                           open->record.link.number, open->record.members[open->record.checker].name);
    if (size > cases)
        return refusal_say(
            ret_refusal, STATUS_CONFLICT,
            "a sample of %" PRId64 " is larger than the %" PRIu32
            " cases that wait for a spot check; a case counts once it has its quorum and takes no more ballots",
            size, cases);
    if (size < check_sample_least(one_in))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "a sample of %" PRId64 " is too small for 1 in %" PRIu32 "; draw at least %" PRIu32
                           " cases, and several times that to decide much",
                           size, one_in, check_sample_least(one_in));
    *ret_size = (uint32_t)size;
    return check_form_check_votes(machine, topic->name, self, ret_refusal);
}

/* The answers. */

struct answers_form {
    const struct group_check *check;
    struct hash seed;
    uint32_t count;
    int8_t *answers;
    struct slice unknown; /* one that is no class, unless its data is NULL */
};

static enum status check_form_take_seed(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return bytes_from_hex(text, &((struct answers_form *)form)->seed, HASH_BYTES);
}

static enum status check_form_take_answer(struct json *json, struct answers_form *form, int8_t *ret_answer) {
    struct slice word;
    *ret_answer = -1;
    if (json_peek(json) == 'n') return json_take_null(json);
    TRY(json_take_string(json, &word));
    for (uint32_t c = 0; c < form->check->classes_count; c++)
        if (slice_equal(word, slice_of_text(form->check->classes[c]))) *ret_answer = (int8_t)c;
    if (*ret_answer < 0) form->unknown = word;
    return STATUS_OK;
}

static enum status check_form_take_list(struct json *json, void *context) {
    struct answers_form *form = context;
    TRY(json_open_array(json));
    for (bool is_first = true, is_more;;) {
        TRY(json_next_element(json, &is_first, &is_more));
        if (!is_more) return STATUS_OK;
        if (form->count == CHECK_SAMPLE_MAX) return STATUS_TOO_MANY;
        TRY(check_form_take_answer(json, form, &form->answers[form->count++]));
    }
}

enum status check_form_take_answers(struct json *json, const struct group_check *check,
                                    int8_t ret_answers[CHECK_SAMPLE_MAX], struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"seed", check_form_take_seed, true, "expected the 64 hexadecimal digits that came with the sample"},
        {"answers", check_form_take_list, true, "expected a list with a class or null for each drawn case"}};
    const struct hash seed = group_check_seed(check);
    struct answers_form form = {.check = check};
    form.answers = ret_answers;
    TRY(check_form_take_whole(json, fields, sizeof fields / sizeof *fields, &form, ret_refusal));
    if (!group_check_is_drawn(check) || !hash_equal(&seed, &form.seed))
        return refusal_say(ret_refusal, STATUS_CONFLICT, "seed: these answers are for another sample");
    if (form.unknown.data != NULL)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "answers: \"%.*s\" is none of the jury's classes",
                           REFUSAL_QUOTE(form.unknown));
    if (form.count != check->size)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "answers: there are %" PRIu32 ", but the sample has %" PRIu32 " cases", form.count,
                           check->size);
    if (check_answers_valid(check, slice_of(ret_answers, form.count)) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "answers: a bound by class needs a class for every drawn case");
}
