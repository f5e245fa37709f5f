/* Forms: what clients write as JSON objects, turned into items (docs/clients/formats.md).
 *
 *     ask      {title, hypotheses, mode | independent, prior | prior_quanta, cap, rho, decide_at, min_margin, window, deadline,
 *               canary, subject, standing, lifetime, min_support, wait_for_all, one_in}
 *              {title, mode: "number", unit, decimals, tolerance, cap, min_margin, window, deadline, subject, standing, lifetime}
 *     tell     {question, observation, llr | loglik | probability | value, unit, content | content_base64, observed_at, round}
 *     retract  {question, observation}
 *     close    {question}
 *
 * A tell or retract may have {topic, subject} in place of its question, whose id is then left at zeros. Such a tell may
 * have a vote and its odds, or a loglik by name, and may lack its observation, until api/round.h or form_settle_listed has judged it. In a list it may have
 * {reach, for | until, by_hand}.
 * Amounts are in nats, durations in seconds. Invariant: a draft that comes back with STATUS_OK satisfies item_valid;
 * the replica does the checks that need the state, such as whether the question exists. */
#ifndef API_FORM_H
#define API_FORM_H

#include "api/number.h"
#include "text/json.h"
#include "wire/hashed_item.h"

/* `item` and `content` borrow from the JSON text and from `scratch`. The commitment of an ask is left at zeros: it
 * takes the member's key to make it. */
struct draft {
    struct item item;
    uint32_t opening;     /* for an ask, the value to hide: a canary's true hypothesis, or OPENING_ORDINARY */
    struct slice encoded; /* the item as it arrived in CBOR; stays empty for JSON */
    struct slice content; /* the item's attachment; may be empty */
    uint8_t *scratch;     /* CONTENT_BYTES_MAX bytes, set by the caller */
    uint32_t rules;       /* the rules that will execute an ask, set by the caller */
    /* Normalises a question's subject. Set by the caller; NULL leaves subjects unchanged. */
    size_t (*spell)(struct slice text, char ret_subject[SUBJECT_BYTES_MAX]);
    char subject[SUBJECT_BYTES_MAX];
    struct slice written_subject; /* of a tell or retract in JSON, before that */
    /* The value as written. Its decimals and unit depend on the question (form_settle_value). */
    struct slice value;
    struct slice unit; /* empty: not said */
    uint64_t for_us;   /* how long a report counts, until api/marks.h makes an end of it; 0: not said */
    bool has_observation;
    bool has_vote;
    bool may_round;            /* the field `round` */
    struct number_flaws flaws; /* of the log-likelihoods */
    const char *advice;        /* if set, replaces the detail of a field's refusal */
    struct slice vote;         /* a hypothesis; with NULL data, an abstention */
    uint32_t
        names_count; /* of log-likelihoods that came with their hypotheses, until api/round.h has put them in order */
    struct slice names[TRACK_HYPOTHESES_MAX];
    struct slice unreadable;   /* the one of them whose number was refused, or empty */
    struct hashed_item hashed; /* for the caller's use; its item is NULL unless that has hashed it */
};

/* Each takes one object; the refusal names the field. */
typedef enum status (*form_take)(struct json *json, struct draft *draft, struct refusal *ret_refusal);
enum status form_take_ask(struct json *json, struct draft *draft, struct refusal *ret_refusal) MUST_USE;
/* The same for exactly one encoded ask, whose commitment is still zeros. */
enum status form_take_encoded_ask(struct slice bytes, struct draft *draft, struct refusal *ret_refusal) MUST_USE;
enum status form_take_tell(struct json *json, struct draft *draft, struct refusal *ret_refusal) MUST_USE;
/* Converts the value to the question's scale. STATUS_TOO_FINE, STATUS_NOT_A_NUMBER, STATUS_OVER_ITEM_LIMIT, or
 * STATUS_BAD_VALUE for the wrong unit. */
enum status form_settle_value(struct draft *draft, const struct about *about, struct refusal *ret_refusal) MUST_USE;
/* Refuses a tell that is made for a jury or a series. */
enum status form_settle_listed(const struct draft *draft, struct refusal *ret_refusal) MUST_USE;
enum status form_take_retract(struct json *json, struct draft *draft, struct refusal *ret_refusal) MUST_USE;
enum status form_take_close(struct json *json, struct draft *draft, struct refusal *ret_refusal) MUST_USE;

/* Single values: 2 .. HYPOTHESES_MAX texts; a duration of at least `low` microseconds. */
enum status form_take_hypotheses(struct json *json, struct slice *ret_hypotheses, uint32_t *ret_count) MUST_USE;
enum status form_take_seconds(struct json *json, int64_t low, uint64_t *ret_us) MUST_USE;

/* 32 hex characters; STATUS_BAD_FORMAT. */
enum status form_read_question(struct slice text, struct question_id *ret_question) MUST_USE;
/* Parses a number in a path: digits only, no leading zero, up to `most` (at most INT64_MAX). STATUS_BAD_FORMAT. */
enum status form_read_number(struct slice text, uint64_t most, uint64_t *ret_number) MUST_USE;

/* A list of objects: an array, or a sequence separated by white space. With `is_lines`, each must be on its own
 * line. */
struct form_list {
    struct json json;
    form_take take; /* NULL for a CBOR sequence, in which each item counts as a line */
    struct reader sequence;
    enum item_kind kind; /* of the items of the sequence */
    bool is_lines;
    bool is_array;
    bool is_first;
    uint64_t index;     /* of the object taken last, from 0 */
    uint64_t line;      /* where it began, from 1 */
    uint64_t last_line; /* where the one before ended */
};
struct form_list form_list_of(uint8_t *text, size_t bytes, form_take take, bool is_lines);
/* The same for api/binary.h. */
struct form_list form_list_of_binary(struct slice bytes, enum item_kind kind);
/* Reads the next object; STATUS_NOT_FOUND once all input is consumed. */
enum status form_list_next(struct form_list *list, struct draft *draft, struct refusal *ret_refusal) MUST_USE;

#endif
