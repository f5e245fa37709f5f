/* Parses questions from JSON (docs/trust/belief.md, "Questions and evidence"), with the defaults of belief/question.h; or takes them encoded. */
#include "api/form.h"

#include "api/number.h"
#include "base/decimal.h"
#include "base/num.h"
#include "base/rules.h"
#include "base/upper_bound.h"
#include "belief/question.h"
#include "codec/utf8.h"
#include "text/removed.h"

/* Nobody can close a question without an owner, so by default it ends after a day. */
#define ASK_OWNERLESS_DEADLINE_US (UINT64_C(86400) * 1000000)

struct ask_form {
    struct item_ask *ask;
    uint32_t prior_count;
    struct slice canary;  /* the text of the true hypothesis */
    struct slice subject; /* as it was written */
    struct slice cap;     /* in nats or the number's unit, which may be given later in the object */
    struct slice tolerance;
    bool is_standing;
    bool is_independent;
    bool is_owned;
};

static struct item_ask *ask_form_item(void *form) { return ((struct ask_form *)form)->ask; }

static enum status ask_form_take_text(struct json *json, size_t bytes_max, struct slice *ret_text) {
    TRY(json_take_string(json, ret_text));
    return ret_text->bytes <= bytes_max ? STATUS_OK : STATUS_TOO_LARGE;
}

static enum status take_title(struct json *json, void *form) {
    return ask_form_take_text(json, TITLE_BYTES_MAX, &ask_form_item(form)->title);
}

enum status form_take_hypotheses(struct json *json, struct slice *ret_hypotheses, uint32_t *ret_count) {
    bool is_first = true;
    bool more;
    *ret_count = 0;
    TRY(json_open_array(json));
    for (;;) {
        TRY(json_next_element(json, &is_first, &more));
        if (!more) break;
        if (*ret_count == HYPOTHESES_MAX) return STATUS_TOO_MANY;
        TRY(ask_form_take_text(json, HYPOTHESIS_BYTES_MAX, &ret_hypotheses[*ret_count]));
        ++*ret_count;
    }
    return *ret_count >= HYPOTHESES_MIN ? STATUS_OK : STATUS_WRONG_HYPOTHESES;
}

static enum status ask_form_take_hypotheses(struct json *json, void *form) {
    return form_take_hypotheses(json, ask_form_item(form)->hypotheses, &ask_form_item(form)->hypotheses_count);
}

static enum status ask_form_take_mode(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    for (uint32_t mode = 0; mode <= MODE_INDEPENDENT; mode++) {
        if (!mode_is_known((enum question_mode)mode) ||
            !slice_equal(text, slice_of_text(question_mode_name((enum question_mode)mode))))
            continue;
        ask_form_item(form)->mode = (enum question_mode)mode;
        ask_form_item(form)->about.is_number = mode == MODE_NUMBER;
        return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status take_prior(struct json *json, void *form) {
    return number_take_prior(json, HYPOTHESES_MAX, ask_form_item(form)->prior,
                             &((struct ask_form *)form)->prior_count);
}

static enum status take_prior_quanta(struct json *json, void *form) {
    return number_take_many(json, 0, HYPOTHESES_MAX, ask_form_item(form)->prior,
                            &((struct ask_form *)form)->prior_count);
}

static enum status take_cap(struct json *json, void *form) {
    return json_take_number(json, &((struct ask_form *)form)->cap);
}

static enum status take_tolerance(struct json *json, void *form) {
    return json_take_number(json, &((struct ask_form *)form)->tolerance);
}

static enum status ask_form_take_unit(struct json *json, void *form) {
    return ask_form_take_text(json, UNIT_BYTES_MAX, &ask_form_item(form)->about.unit);
}

static enum status take_decimals(struct json *json, void *form) {
    int64_t decimals;
    enum status status = number_take(json, 0, 0, DECIMALS_MAX, &decimals);
    if (status != STATUS_OK) return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
    ask_form_item(form)->about.decimals = (uint32_t)decimals;
    return STATUS_OK;
}

/* Accepts any text; it is normalised later. */
static enum status ask_form_take_subject(struct json *json, void *form) {
    return ask_form_take_text(json, 8 * SUBJECT_BYTES_MAX, &((struct ask_form *)form)->subject);
}

static enum status ask_form_take_standing(struct json *json, void *form) {
    return json_take_bool(json, &((struct ask_form *)form)->is_standing);
}

static enum status ask_form_take_independent(struct json *json, void *form) {
    return json_take_bool(json, &((struct ask_form *)form)->is_independent);
}

static enum status ask_form_take_owned(struct json *json, void *form) {
    return json_take_bool(json, &((struct ask_form *)form)->is_owned);
}

static enum status ask_form_take_wait_for_all(struct json *json, void *form) {
    return json_take_bool(json, &ask_form_item(form)->waits_for_all);
}

static enum status take_rho(struct json *json, void *form) {
    int64_t thousandths;
    enum status status = number_take(json, 3, 0, 1000, &thousandths);
    if (status != STATUS_OK) return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
    ask_form_item(form)->rho_thousandths = (uint32_t)thousandths;
    return STATUS_OK;
}

static enum status take_decide_at(struct json *json, void *form) {
    return number_take(json, 9, 1, PARAMETER_LIMIT_QUANTA, &ask_form_item(form)->decide_at);
}

static enum status ask_form_take_one_in(struct json *json, void *form) {
    int64_t one_in;
    enum status status = number_take(json, 0, ONE_IN_MIN, ONE_IN_MAX, &one_in);
    if (status != STATUS_OK) return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
    ask_form_item(form)->decide_at = upper_bound_logarithm_of((uint32_t)one_in);
    return STATUS_OK;
}

static enum status ask_form_take_members(struct json *json, uint32_t *ret_members) {
    int64_t members;
    enum status status = number_take(json, 0, 0, MEMBERS_MAX, &members);
    if (status != STATUS_OK) return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
    *ret_members = (uint32_t)members;
    return STATUS_OK;
}

static enum status take_min_margin(struct json *json, void *form) {
    return ask_form_take_members(json, &ask_form_item(form)->min_margin);
}

static enum status ask_form_take_min_support(struct json *json, void *form) {
    return ask_form_take_members(json, &ask_form_item(form)->min_support);
}

enum status form_take_seconds(struct json *json, int64_t low, uint64_t *ret_us) {
    int64_t us;
    enum status status = number_take(json, 6, low, (int64_t)QUESTION_DURATION_MAX_US, &us);
    if (status != STATUS_OK) return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
    *ret_us = (uint64_t)us;
    return STATUS_OK;
}

static enum status take_window(struct json *json, void *form) {
    return form_take_seconds(json, 1, &ask_form_item(form)->window_us);
}

static enum status take_deadline(struct json *json, void *form) {
    return form_take_seconds(json, 0, &ask_form_item(form)->deadline_us);
}

static enum status take_lifetime(struct json *json, void *form) {
    return form_take_seconds(json, 1, &ask_form_item(form)->about.lifetime_us);
}

static enum status take_canary(struct json *json, void *form) {
    return ask_form_take_text(json, HYPOTHESIS_BYTES_MAX, &((struct ask_form *)form)->canary);
}

enum {
    TITLE,
    HYPOTHESES,
    MODE,
    INDEPENDENT,
    PRIOR,
    PRIOR_QUANTA,
    CAP,
    RHO,
    DECIDE_AT,
    MIN_MARGIN,
    MIN_SUPPORT,
    WAIT_FOR_ALL,
    WINDOW,
    DEADLINE,
    CANARY,
    SUBJECT,
    STANDING,
    LIFETIME,
    UNIT,
    DECIMALS,
    TOLERANCE,
    ONE_IN,
    OWNED,
    ASK_FIELDS
};

static const struct json_field ask_fields[ASK_FIELDS] = {
    [TITLE] = {"title", take_title, true, "expected text of 1 to 512 bytes"},
    [HYPOTHESES] = {"hypotheses", ask_form_take_hypotheses, false,
                    "a question needs at least two hypotheses (at most 64, of up to 128 bytes each)"},
    [MODE] = {"mode", ask_form_take_mode, false, "expected median, independent, pool or number"},
    [INDEPENDENT] = {"independent", ask_form_take_independent, false, "expected true or false"},
    [PRIOR] = {"prior", take_prior, false, "expected a list of probabilities above 0 that add up to 1"},
    [PRIOR_QUANTA] = {"prior_quanta", take_prior_quanta, false, NULL},
    [CAP] = {"cap", take_cap, false, NULL},
    [RHO] = {"rho", take_rho, false, "expected a number from 0 to 1, with at most 3 decimals"},
    [DECIDE_AT] = {"decide_at", take_decide_at, false, "expected nats above 0, up to 50000"},
    [MIN_MARGIN] = {"min_margin", take_min_margin, false, "expected a whole number from 0 to 256"},
    [MIN_SUPPORT] = {"min_support", ask_form_take_min_support, false, "expected a whole number from 0 to 256"},
    [WAIT_FOR_ALL] = {"wait_for_all", ask_form_take_wait_for_all, false, "expected true or false"},
    [WINDOW] = {"window", take_window, false, "expected seconds above 0, with at most 6 decimals"},
    [DEADLINE] = {"deadline", take_deadline, false, "expected seconds, or 0 for none"},
    [CANARY] = {"canary", take_canary, false, NULL},
    [SUBJECT] = {"subject", ask_form_take_subject, false, NULL},
    [STANDING] = {"standing", ask_form_take_standing, false, "expected true or false"},
    [LIFETIME] = {"lifetime", take_lifetime, false, "expected seconds above 0, with at most 6 decimals"},
    [UNIT] = {"unit", ask_form_take_unit, false, "expected text of up to 32 bytes"},
    [DECIMALS] = {"decimals", take_decimals, false, "expected a whole number from 0 to 15"},
    [TOLERANCE] = {"tolerance", take_tolerance, false, NULL},
    [ONE_IN] = {"one_in", ask_form_take_one_in, false, "expected a whole number from 2 to 1000000"},
    [OWNED] = {"owned", ask_form_take_owned, false, "expected true or false"},
};

static bool ask_form_has_field(uint64_t present, int field) { return (present >> field & 1) != 0; }

/* Which hypothesis a canary names. */
static enum status find_canary(const struct item_ask *ask, struct slice canary, uint32_t *ret_opening,
                               struct refusal *ret_refusal) {
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) {
        if (!slice_equal(ask->hypotheses[i], canary)) continue;
        *ret_opening = i;
        return STATUS_OK;
    }
    return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                       "canary: the true answer must be one of the hypotheses, spelt exactly the same");
}

/* The group must accept blank texts because earlier releases did, but they are indistinguishable, so the API refuses
 * new ones. */
static bool has_blank(const struct item_ask *ask) {
    for (uint32_t i = 0; i < ask->hypotheses_count; i++)
        if (utf8_blank(ask->hypotheses[i])) return true;
    return utf8_blank(ask->title);
}

static enum status check_ask(const struct draft *draft, uint64_t present, uint32_t prior_count,
                             struct refusal *ret_refusal) {
    bool has_both = ask_form_has_field(present, PRIOR) && ask_form_has_field(present, PRIOR_QUANTA);
    bool has_prior = ask_form_has_field(present, PRIOR) || ask_form_has_field(present, PRIOR_QUANTA);
    if (has_both) return refusal_say(ret_refusal, STATUS_DUPLICATE, "give either prior or prior_quanta, not both");
    if (has_prior && prior_count != draft->item.ask.hypotheses_count)
        return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES, "prior: expected one number for each hypothesis");
    if (item_rules(&draft->item) == RULES_TERMS && draft->rules < RULES_TERMS)
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "%s: the group has to move to rules %d first (credimus member propose DIR rules %d)",
                           ask_fields[draft->item.ask.waits_for_all ? WAIT_FOR_ALL : MIN_SUPPORT].name, RULES_TERMS,
                           RULES_TERMS);
    enum status status = item_valid(&draft->item);
    if (status == STATUS_OK && has_blank(&draft->item.ask))
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "the title or a hypothesis is blank");
    if (status == STATUS_OK) return STATUS_OK;
    if (status == STATUS_DUPLICATE) return refusal_say(ret_refusal, status, "hypotheses: two of them are the same");
    if (status == STATUS_BAD_FORMAT)
        return refusal_say(ret_refusal, status,
                           "title and hypotheses: expected 1 to %d and %d bytes of text without control characters",
                           TITLE_BYTES_MAX, HYPOTHESIS_BYTES_MAX);
    return refusal_of(ret_refusal, status, NULL);
}

/* Checks the required and forbidden fields for each kind of question. */
static enum status check_kind(bool is_number, uint64_t present, struct refusal *ret_refusal) {
    static const int of_labels[] = {HYPOTHESES, PRIOR, PRIOR_QUANTA, RHO, DECIDE_AT, CANARY},
                     of_numbers[] = {UNIT, DECIMALS, TOLERANCE};
    const int *strange = is_number ? of_labels : of_numbers;
    size_t count = is_number ? sizeof of_labels / sizeof *strange : sizeof of_numbers / sizeof *strange;
    int needed = is_number ? TOLERANCE : HYPOTHESES;
    for (size_t i = 0; i < count; i++)
        if (ask_form_has_field(present, strange[i]))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%s: not allowed in a question whose answer is %s",
                               ask_fields[strange[i]].name, is_number ? "a number" : "one of its hypotheses");
    if (ask_form_has_field(present, needed)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_MISSING, "%s: the field is missing", ask_fields[needed].name);
}

enum { NATS_SCALE = 9 };

static enum status settle_amount(struct slice text, uint32_t scale, const char *name, int64_t *ret_value,
                                 struct refusal *ret_refusal) {
    enum status status = decimal_parse(text, scale, ret_value);
    if (status == STATUS_OK && (*ret_value < 1 || *ret_value > PARAMETER_LIMIT_QUANTA)) status = STATUS_BAD_VALUE;
    if (status == STATUS_TOO_FINE && scale < NATS_SCALE)
        return refusal_say(ret_refusal, status, "%s: it has more decimals than the question allows", name);
    return status == STATUS_OK ? STATUS_OK : refusal_of(ret_refusal, status, name);
}

/* A number is decided when it can't be moved by more than the tolerance, which is also each member's cap. */
static enum status settle_number(const struct ask_form *form, struct refusal *ret_refusal) {
    struct item_ask *ask = form->ask;
    TRY(settle_amount(form->tolerance, ask->about.decimals, "tolerance", &ask->decide_at, ret_refusal));
    ask->cap = ask->decide_at;
    return STATUS_OK;
}

static enum status settle_standing(const struct ask_form *form, uint64_t present, struct refusal *ret_refusal) {
    struct item_ask *ask = form->ask;
    if (ask_form_has_field(present, LIFETIME) && ask_form_has_field(present, STANDING) && !form->is_standing)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "lifetime: only standing questions have one");
    if (form->is_standing && !ask_form_has_field(present, LIFETIME))
        ask->about.lifetime_us = QUESTION_DURATION_MAX_US;
    if (ask->about.lifetime_us > 0 && !ask_form_has_field(present, WINDOW))
        ask->window_us = num_min_u64(ask->window_us, ask->about.lifetime_us);
    return STATUS_OK;
}

/* Without a deadline, one silent member would hold the verdict back for good. */
static enum status settle_waiting(struct item_ask *ask, uint64_t present, struct refusal *ret_refusal) {
    if (!ask->waits_for_all) return STATUS_OK;
    if (ask->about.lifetime_us > 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "wait_for_all: a standing question has no last report to wait for");
    if (!ask_form_has_field(present, DEADLINE)) ask->deadline_us = QUESTION_WINDOW_DEFAULT_US;
    return STATUS_OK;
}

static enum status settle_subject(struct draft *draft, const struct ask_form *form, struct refusal *ret_refusal) {
    struct slice *subject = &draft->item.ask.about.subject;
    *subject = form->subject;
    if (draft->spell != NULL) *subject = slice_of(draft->subject, draft->spell(form->subject, draft->subject));
    if (subject->bytes > 0 && subject->bytes <= SUBJECT_BYTES_MAX) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "subject: expected 1 to %d bytes of text", SUBJECT_BYTES_MAX);
}

static enum status ask_form_check_retired(const struct item_ask *ask, struct refusal *ret_refusal) {
    if (!item_ask_is_retired(ask)) return STATUS_OK;
    const char *name = ask->mode == MODE_PANEL ? "mode panel" : "family";
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%s has been removed; %s", name,
                       removed_instead(REMOVED_FIELD, slice_of_text(name)));
}

/* `independent` chooses between the two trimmed modes, and may repeat what `mode` says. */
static enum status ask_form_settle_mode(const struct ask_form *form, uint64_t present, struct refusal *ret_refusal) {
    struct item_ask *ask = form->ask;
    if (!ask_form_has_field(present, MODE)) ask->mode = form->is_independent ? MODE_INDEPENDENT : MODE_MEDIAN;
    TRY(ask_form_check_retired(ask, ret_refusal));
    if (!ask_form_has_field(present, INDEPENDENT) || form->is_independent == (ask->mode == MODE_INDEPENDENT))
        return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                       "independent: this contradicts the mode %s; leave out one of them",
                       question_mode_name(ask->mode));
}

static enum status ask_form_settle_trimmed(const struct draft *draft, const struct ask_form *form, uint64_t present,
                                           struct refusal *ret_refusal) {
    static const char expiring[] = "its bound on wrong verdicts holds only for evidence that stays";
    static const char bounded[] = "its verdicts already allow for all liars below a third";
    static const struct {
        int field;
        const char *why;
    } strange[] = {
        {CAP, "it leaves out extreme members instead of capping them"},
        {RHO, "its members' evidence may overlap in any way, unless it is asked as independent"},
        {MIN_MARGIN, bounded},
        {MIN_SUPPORT, bounded},
        {WINDOW, "it counts each report at once"},
        {STANDING, expiring},
        {LIFETIME, expiring},
    };
    for (size_t i = 0; i < sizeof strange / sizeof *strange; i++)
        if (ask_form_has_field(present, strange[i].field) && (strange[i].field != STANDING || form->is_standing))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                               "%s: not for this question, since %s; it needs a pool (--evidence own)",
                               ask_fields[strange[i].field].name, strange[i].why);
    form->ask->window_us = 0;
    if (draft->rules >= RULES_TRIMMED) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_OLDER_RULES,
        "for this question the group has to move to rules %d first (credimus member propose DIR rules %d); until then, ask a pool (--evidence own)",
        RULES_TRIMMED, RULES_TRIMMED);
}

/* Whoever owned a shared question could close it when it goes against them, and so wipe the others' reports. */
static bool ask_form_is_shared(const struct draft *draft, const struct ask_form *form, uint64_t present) {
    return ask_form_has_field(present, SUBJECT) && mode_is_trimmed(form->ask->mode) && !form->is_owned &&
           !ask_form_has_field(present, CANARY) && draft->rules >= RULES_OWNERLESS;
}

static enum status ask_form_settle_one_in(const struct draft *draft, const struct ask_form *form, uint64_t present,
                                          struct refusal *ret_refusal) {
    const struct item_ask *ask = form->ask;
    if (form->is_owned)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "owned: with one_in, a question has no owner");
    if (!mode_is_trimmed(ask->mode))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "one_in: a %s has no bound on wrong verdicts",
                           question_mode_name(ask->mode));
    if (ask_form_has_field(present, DECIDE_AT))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "give either one_in or decide_at, not both");
    if (ask_form_has_field(present, CANARY))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "canary: with one_in, a question has no owner who could reveal it");
    if (draft->rules >= RULES_OWNERLESS) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                       "one_in: the group has to move to rules %d first (credimus member propose DIR rules %d)",
                       RULES_OWNERLESS, RULES_OWNERLESS);
}

enum status form_take_ask(struct json *json, struct draft *draft, struct refusal *ret_refusal) {
    struct item_ask *ask = &draft->item.ask;
    struct ask_form form = {.ask = ask};
    uint64_t present;
    draft->content = slice_of(NULL, 0);
    draft->opening = OPENING_ORDINARY;
    draft->item.kind = ITEM_ASK;
    *ask = (struct item_ask){.decide_at = QUESTION_DECIDE_AT_DEFAULT, .window_us = QUESTION_WINDOW_DEFAULT_US};
    TRY(json_take_object(json, ask_fields, ASK_FIELDS, &form, &present, ret_refusal));
    TRY(ask_form_settle_mode(&form, present, ret_refusal));
    if (ask_form_has_field(present, ONE_IN)) TRY(ask_form_settle_one_in(draft, &form, present, ret_refusal));
    ask->is_ownerless = ask_form_has_field(present, ONE_IN) || ask_form_is_shared(draft, &form, present);
    if (ask->is_ownerless && !ask_form_has_field(present, DEADLINE)) ask->deadline_us = ASK_OWNERLESS_DEADLINE_US;
    TRY(check_kind(ask->about.is_number, present, ret_refusal));
    if (ask->about.is_number)
        TRY(settle_number(&form, ret_refusal));
    else if (mode_is_trimmed(ask->mode))
        TRY(ask_form_settle_trimmed(draft, &form, present, ret_refusal));
    else
        ask->cap = QUESTION_CAP_DEFAULT;
    if (ask_form_has_field(present, CAP))
        TRY(settle_amount(form.cap, ask->about.is_number ? ask->about.decimals : NATS_SCALE, "cap", &ask->cap,
                          ret_refusal));
    TRY(settle_standing(&form, present, ret_refusal));
    TRY(settle_waiting(ask, present, ret_refusal));
    if (ask_form_has_field(present, SUBJECT)) TRY(settle_subject(draft, &form, ret_refusal));
    if (ask->mode == MODE_POOL && draft->rules > RULES_FIRST && !ask_form_has_field(present, CAP))
        ask->cap = question_pool_cap(ask->decide_at);
    TRY(check_ask(draft, present, form.prior_count, ret_refusal));
    if (!ask_form_has_field(present, CANARY)) return STATUS_OK;
    return find_canary(ask, form.canary, &draft->opening, ret_refusal);
}

/* What is valid in a batch, but not a client's to say. */
static enum status ask_form_check_encoded(const struct draft *draft, struct refusal *ret_refusal) {
    const struct item_ask *ask = &draft->item.ask;
    const uint32_t rules = item_rules(&draft->item);
    TRY(ask_form_check_retired(ask, ret_refusal));
    if (!hash_equal(&ask->commitment, &(struct hash){{0}}))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "commitment: leave it at zeros, since the member makes it; ask a canary in JSON");
    if (ask->round > 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "round: leave it at 0, since the member counts them");
    if (ask->window_us > QUESTION_DURATION_MAX_US || ask->deadline_us > QUESTION_DURATION_MAX_US ||
        ask->about.lifetime_us > QUESTION_DURATION_MAX_US)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "window, deadline and lifetime: expected 10,000 years at most");
    if (rules <= draft->rules) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_OLDER_RULES,
        "for this question the group has to move to rules %u first (credimus member propose DIR rules %u)", rules,
        rules);
}

enum status form_take_encoded_ask(struct slice bytes, struct draft *draft, struct refusal *ret_refusal) {
    struct reader reader = reader_of(bytes);
    struct item_ask *ask = &draft->item.ask;
    draft->content = slice_of(NULL, 0);
    draft->opening = OPENING_ORDINARY;
    enum status status = item_take(&reader, &draft->item, NULL);
    if (status == STATUS_BAD_VALUE)
        return refusal_say(
            ret_refusal, status,
            "a field is outside its range; the modes median and independent take no cap, rho, min_margin, min_support, window or lifetime");
    if (status != STATUS_OK) return refusal_of(ret_refusal, status, "not a valid item in deterministic CBOR");
    if (draft->item.kind != ITEM_ASK)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "this path takes items of kind %d, not %d", (int)ITEM_ASK,
                           (int)draft->item.kind);
    if (reader.bytes > 0)
        return refusal_say(ret_refusal, STATUS_TRAILING_BYTES, "this path takes one encoded ask in each request");
    TRY(ask_form_check_encoded(draft, ret_refusal));
    if (ask->about.subject.bytes > 0)
        TRY(settle_subject(draft, &(struct ask_form){.subject = ask->about.subject}, ret_refusal));
    return check_ask(draft, 0, 0, ret_refusal);
}
