/* What the user says about a file where its content doesn't: which column is what, what a value means, which rows are
 * wanted, and how times are written (credimus-tables(5), "Options").
 *
 * Wherever a guide is only read, NULL is one that says nothing. */
#ifndef READER_GUIDE_H
#define READER_GUIDE_H

#include "reader/field/moment.h"
#include "reader/tokens.h"
#include "text/heading.h"

/* What a column, or a field in JSON, is taken for. */
#define COLUMN_ROLES(X)                                                                                              \
    X(REMARK, "remark") /* any other; it is searched for markings and objections */                                  \
    X(IGNORE, "ignore")                                                                                              \
    X(SUBJECT, "subject")                                                                                            \
    X(THING, "thing") /* a subject that may be any text */                                                           \
    X(PART, "part")   /* completes the subject: a netmask, the end of a range, or a path */                          \
    X(TYPE, "type")                                                                                                  \
    X(REPORT, "report")                                                                                              \
    X(SOURCE, "source")                                                                                              \
    X(TIME, "time")                                                                                                  \
    X(COUNT, "count")                                                                                                \
    X(CONFIDENCE, "confidence")                                                                                      \
    X(OBSERVATION, "observation")                                                                                    \
    X(ID, "id")                                                                                                      \
    X(MARKING, "marking")                                                                                            \
    X(VERDICT, "verdict") /* every word must be understood */                                                        \
    X(LABELS, "labels")   /* free words, of which some count */                                                      \
    X(ACTIVE, "active")                                                                                              \
    X(REVOKED, "revoked")                                                                                            \
    X(EXPIRY, "expiry")                                                                                              \
    X(SCORE, "score")   /* 0: nothing was found */                                                                   \
    X(STATUS, "status") /* of a sensor or judge */                                                                   \
    X(ERROR, "error")                                                                                                \
    X(QUESTION, "question")                                                                                          \
    X(LLR, "llr")                                                                                                    \
    X(LOGLIK, "loglik")                                                                                              \
    X(PROBABILITY, "probability")                                                                                    \
    X(VOTE, "vote")                                                                                                  \
    X(TRUTH, "truth") /* the known answer */                                                                         \
    X(VALUE, "value")                                                                                                \
    X(UNIT, "unit")                                                                                                  \
    X(CONTENT, "content")                                                                                            \
    X(CONTENT_BASE64, "content_base64")

enum column_role {
#define COLUMN_ENUM(code, name) COLUMN_##code,
    COLUMN_ROLES(COLUMN_ENUM)
#undef COLUMN_ENUM
        COLUMN_ROLES_COUNT,
};
const char *column_role_name(enum column_role role);

enum { GUIDE_RULES_MAX = 64, GUIDE_WORD_BYTES = 2 * 64 };

struct guide_pair {
    struct slice left, right;
    enum column_role role; /* of a column */
};

struct guide_rules {
    uint32_t count;
    struct guide_pair list[GUIDE_RULES_MAX];
};

/* From SCALE_PROBABILITIES on, and then NULL. */
extern const char *const score_scale_names[];

/* Whose guesses are made. A stored sample is bound to the votes as the release that drew it has read them. This gets no
 * further value: since 0.11.0 a draw keeps its votes (jury/kept_votes.h). Samples of 0.10.0 rest on RELEASE_LATEST. */
enum reading_release { RELEASE_LATEST, RELEASE_0_9, RELEASE_0_8, RELEASE_0_7, RELEASES_COUNT };

/* Texts are borrowed. */
struct guide {
    struct guide_rules columns; /* ROLE=NAME|NUMBER|PATH */
    struct guide_rules maps;    /* [COLUMN:]VALUE=WORD */
    struct guide_rules choices; /* COLUMN=VALUE */
    struct moment_style times;
    enum score_scale scale;
    const char *base_rates; /* CLASS=SHARE,...; may be NULL */
    bool keeps_digits;      /* classes that have no other names are 0 and 1, and a lone probability is that of 1 */
    enum reading_release release;
};

/* Each adds a rule as it is typed; false if it is malformed or one too many. */
bool guide_add_column(struct guide *guide, const char *text);
bool guide_add_map(struct guide *guide, const char *text);
bool guide_add_choice(struct guide *guide, const char *text);
bool choices_add(struct guide_rules *choices, const char *text);

/* A column is known by its name and its number, from 1. A field in JSON has its path as name, and number 0. */
struct column {
    struct slice name;
    uint32_t number;
};

/* Whether `given` is the column's number or name. Case, and "[]" in a path, make no difference. */
bool column_is(struct column column, struct slice given);
/* Whether it stands for all columns that begin so, as "svm:*" does. In a path, ".*" is a key instead. */
static inline bool column_is_many(struct slice given) {
    return given.bytes > 1 && given.data[given.bytes - 1] == '*' && given.data[given.bytes - 2] != '.';
}
/* A star at either end of the pattern stands for any text. A pattern with fewer stars than `stars_min` fits nothing. */
bool guide_fits(struct slice text, struct slice pattern, unsigned stars_min);
/* Whether the user has given it a role. */
bool guide_role(const struct guide *guide, struct column column, enum column_role *ret_role);
/* Whether the user has given any column this role. */
bool guide_assigns(const struct guide *guide, enum column_role role);
/* The word that stands for a value; the value itself if there is none. */
struct slice guide_map(const struct guide *guide, struct column column, struct slice value);
/* The word for all of the column's values that are not understood, by "*"; empty if there is none. */
struct slice guide_map_rest(const struct guide *guide, struct column column);
/* The word for a remark: by the whole text, by "*WORDS*" that it contains, or by "COLUMN:*". Empty if there is none. */
struct slice guide_map_remark(const struct guide *guide, struct column column, struct slice remark);
/* Whether a row with these fields is among the chosen ones. Of several values for one column, any will do. */
bool choices_admit(const struct guide_rules *choices, const struct column *columns, const struct slice *values,
                   uint32_t count);
/* Whether one of the choices is by this column. */
bool choices_name(const struct guide_rules *choices, struct column column);
static inline bool guide_chooses(const struct guide *guide, const struct column *columns, const struct slice *values,
                                 uint32_t count) {
    return guide == NULL || choices_admit(&guide->choices, columns, values, count);
}
/* Refuses a rule that names none of the columns. */
enum status guide_check(const struct guide *guide, const struct column *columns, uint32_t count,
                        struct blame *ret_blame) MUST_USE;

static inline bool guide_has_columns(const struct guide *guide) {
    return guide != NULL && guide->columns.count + guide->choices.count > 0;
}

static inline enum reading_release guide_release(const struct guide *guide) {
    return guide != NULL ? guide->release : RELEASE_LATEST;
}

static inline bool guide_has_base_rates(const struct guide *guide) {
    return guide != NULL && guide->base_rates != NULL;
}

static inline struct moment_style guide_times(const struct guide *guide) {
    return guide != NULL ? guide->times : (struct moment_style){0};
}

#endif
