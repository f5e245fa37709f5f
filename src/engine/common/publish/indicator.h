/* Indicators: a group's verdicts as STIX 2.1 objects, for `credimus export` and for the TAXII collection.
 * Pure: the caller supplies all ids and times.
 *
 * Invariant: a benign verdict never becomes a threat, and only a valid pattern becomes a pattern. */
#ifndef PUBLISH_INDICATOR_H
#define PUBLISH_INDICATOR_H

#include <jansson.h>
#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "publish/filter.h"

enum { INDICATOR_ID_BYTES = 64 };

/* What the group believes about one question. All texts are UTF-8 and belong to the caller. */
struct indicator_verdict {
    const char *chain;    /* in hex */
    const char *question; /* in hex */
    struct slice title;
    struct slice subject; /* empty: the title may name one */
    uint32_t hypotheses_count;
    struct slice hypotheses[HYPOTHESES_MAX];
    double posterior[HYPOTHESES_MAX];
    bool is_decided;
    uint32_t one_in; /* of a calibrated jury, whose posterior is only a 1 that marks the verdict */
    uint32_t flip_margin;
    uint32_t contributors;
    uint64_t height;
    const char *certificate_sha256; /* in hex; may be NULL */
    const char *certificate_url;    /* may be NULL */
    const char *marking;            /* of its topic, one of marking_names; may be NULL */
    struct filter *filter;          /* for a subject of a list; otherwise NULL */
};

/* The user's choices; all zero for the defaults. */
struct indicator_options {
    const char *hypothesis; /* the one that the indicator stands for */
    const char *pattern;    /* replaces the subject's */
    bool takes_undecided;
};

/* Which version of which object this is (STIX 2.1, 3.6). Times are since the Unix epoch, written in milliseconds. */
struct indicator_version {
    const char *id;
    uint64_t created_us; /* also valid_from */
    uint64_t modified_us;
    uint64_t valid_until_us; /* 0: no end; else at least a millisecond after created_us */
    bool is_revoked;
};

/* Why a verdict makes no indicator. The first three hold for the whole life of a question. */
enum indicator_objection {
    INDICATOR_FITS,
    INDICATOR_NO_HYPOTHESIS,
    INDICATOR_NO_PATTERN,
    INDICATOR_LEFT_OUT, /* by the filter */
    INDICATOR_NOT_BELIEVED,
    INDICATOR_UNDECIDED,
};

enum indicator_objection indicator_judge(const struct indicator_verdict *verdict,
                                         const struct indicator_options *options);

/* "TYPE--UUID", always the same for the same arguments. `question` and `edition` may be empty. */
void indicator_id(const char *type, const char *chain, const char *question, const char *edition,
                  char ret_id[INDICATOR_ID_BYTES]);

/* A new reference. The verdict fits, or it is NOT_BELIEVED or UNDECIDED and this version ends or revokes it. */
json_t *indicator_of(const struct indicator_verdict *verdict, const struct indicator_options *options,
                     const struct indicator_version *version);
/* A new reference: the group, which every indicator names as its creator. It never changes. */
json_t *indicator_identity(const char *chain);

#endif
