/* A spot check can't be taken back, so whatever is wrong with a request is named before anything is signed.
 *
 *     checkers  [name ...], or {members: [name ...], time_limit}, in a topic's proposal
 *     opening   {size}
 *     answers   {seed, answers: [class or null ...]} */
#ifndef API_CHECK_FORM_H
#define API_CHECK_FORM_H

#include "api/names_form.h"
#include "machine/juries/check_reads.h"
#include "text/json.h"

/* Zeros stand for what is not given. */
struct checkers_form {
    struct names_form members;
    uint64_t limit_us;
};
enum status check_form_take_checkers(struct json *json, struct checkers_form *form) MUST_USE;
/* Lays them over the terms, which then borrow the scratch. A roster without places takes any names. */
enum status check_form_set_checkers(struct checkers_form *form, const struct roster *roster, bool is_new,
                                    uint8_t scratch[CHECKERS_BYTES_MAX], struct topic_terms *terms,
                                    struct refusal *ret_refusal) MUST_USE;

enum status check_form_take_opening(struct json *json, const struct machine *machine,
                                    const struct record_topic *topic, uint32_t self, uint32_t *ret_size,
                                    struct refusal *ret_refusal) MUST_USE;
/* `ret_answers` is undefined on failure. */
enum status check_form_take_answers(struct json *json, const struct group_check *check,
                                    int8_t ret_answers[CHECK_SAMPLE_MAX], struct refusal *ret_refusal) MUST_USE;

#endif
