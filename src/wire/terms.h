/* Terms: what decides a question besides its evidence (docs/formats.md, "Terms and topics").
 *
 *     terms        [[prior ...], cap, rho, decide_at, min_margin, min_support, min_contributors, window_us, deadline_us]
 *     topic terms  [[hypothesis ...], mode, lifetime_us, marking, terms] */
#ifndef WIRE_TERMS_H
#define WIRE_TERMS_H

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"

enum question_mode { MODE_PANEL = 0, MODE_POOL = 1, MODE_NUMBER = 2 };

/* How widely a report may be shared (FIRST Traffic Light Protocol 2.0). A group is a community, so anything
 * restricted to one organisation, or to it and its clients, is not for the group. */
enum marking { MARKING_GREEN, MARKING_AMBER, MARKING_AMBER_STRICT, MARKING_RED, MARKINGS };
/* "green", "amber", "amber+strict", "red". */
extern const char *const marking_names[MARKINGS + 1];

/* Units and ranges are those of an ask (wire/item.h). */
struct terms {
    int64_t prior[HYPOTHESES_MAX];
    int64_t cap;
    int64_t decide_at;
    uint32_t rho_thousandths;
    uint32_t min_margin;
    uint32_t min_support;
    uint32_t min_contributors; /* 0: a quorum. Only a topic can ask for another number. */
    uint64_t window_us;
    uint64_t deadline_us;
};

#define TERMS_BYTES_MAX (9 * HYPOTHESES_MAX + 64)

enum status terms_valid(const struct terms *terms, uint32_t hypotheses_count) MUST_USE;
void terms_put(struct writer *writer, const struct terms *terms, uint32_t hypotheses_count);
/* `ret_terms` is undefined on failure. */
enum status terms_take(struct reader *reader, uint32_t hypotheses_count, struct terms *ret_terms) MUST_USE;

/* All that the subjects of a topic share. Its list is of the first hypothesis. */
struct topic_terms {
    uint32_t hypotheses_count;
    struct slice hypotheses[HYPOTHESES_MAX];
    enum question_mode mode;
    uint64_t lifetime_us;
    enum marking marking;
    struct terms terms;
};

#define TOPIC_TERMS_BYTES_MAX (HYPOTHESES_MAX * (HYPOTHESIS_BYTES_MAX + 2) + TERMS_BYTES_MAX + 32)

enum status topic_terms_valid(const struct topic_terms *terms) MUST_USE;
void topic_terms_put(struct writer *writer, const struct topic_terms *terms);
/* Texts are borrowed. `ret_terms` is undefined on failure. */
enum status topic_terms_take(struct reader *reader, struct topic_terms *ret_terms) MUST_USE;

/* A lower-case letter, then those, digits and hyphens: safe in paths, file names and firewall rules. */
bool topic_name_valid(struct slice name);

/* The topic that every group has, and the terms that it begins with. */
#define TOPIC_THREATS "threats"
void topic_terms_threats(struct topic_terms *ret_terms);

#endif
