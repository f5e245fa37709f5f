/* Columns and fields that change what a row means: markings, verdicts, switches, expiry and remarks. */
#ifndef READER_MEANING_H
#define READER_MEANING_H

#include "reader/field/advice.h"
#include "reader/field/marking.h"
#include "reader/field/remarks.h"

/* Why a row counts neither for nor against, the gravest last. */
enum row_omission {
    OMISSION_NONE,
    OMISSION_SILENT,   /* empty, unknown or failed */
    OMISSION_REMARK,   /* a remark objects to it */
    OMISSION_TYPE,     /* it is about something that is no subject, such as a file's name */
    OMISSION_PRIVATE,  /* a private address among public ones, which in a report on an incident is the victim's */
    OMISSION_UNIT,     /* a reading in another unit */
    OMISSION_UNCHOSEN, /* by the guide */
    OMISSIONS,
};

struct omissions {
    uint32_t counts[OMISSIONS];
    struct names causes[OMISSIONS];
    struct names restrictions; /* that were not understood */
};

struct meaning_reader {
    const struct guide *guide;
    uint64_t now_us;
    struct omissions *omissions;
    struct remarks *remarks; /* may be NULL */
    bool is_allow_list;      /* its rows count if they are harmless */
};

static inline struct marking_reader meaning_markings(struct meaning_reader reader) {
    return (struct marking_reader){reader.guide, &reader.omissions->restrictions};
}

/* All zeros: nothing speaks against the row. */
struct meaning {
    enum marking marking;
    bool is_benign;
    bool is_withdrawn;
    enum row_omission omission;
    /* Remarks that object only to some kinds of subject; see meaning_settle. */
    bool spares_address;   /* others use it too */
    bool spares_host;      /* it is abused, at one URL */
    struct remark *remark; /* the last that was not understood */
};

void meaning_join(struct meaning *meaning, struct meaning more);
/* Call once the row's subject is known. */
void meaning_settle(struct meaning *meaning, struct meaning_reader reader, struct slice subject);

/* In a block list, whatever doesn't count for a subject is an exception. */
static inline bool meaning_excepts(struct meaning meaning) {
    return meaning.is_benign || meaning.is_withdrawn || meaning.omission != OMISSION_NONE;
}

/* The role that a name, or the end of a path, suggests among rows about threats; COLUMN_REMARK if there is none. */
enum column_role meaning_role_of(struct slice name);
/* The same among the rows of a sensor or judge, whose "status" or "active" says nothing about threats. */
enum column_role meaning_role_in_log(struct slice name);

/* Adds what a cell says, after the guide's mapping; other roles than those above say nothing. A marking that is not
 * understood counts as red. Any other such value is refused, with the options that would help. */
enum status meaning_add(struct meaning *meaning, struct meaning_reader reader, const struct cell *cell,
                        struct blame *ret_blame) MUST_USE;
/* Adds free words, which are never refused. */
void meaning_add_words(struct meaning *meaning, struct meaning_reader reader, struct slice words);
void meaning_omit(struct meaning *meaning, struct meaning_reader reader, enum row_omission omission,
                  struct slice cause);

/* Whether a cell stands for no value, as "", "-" and "n/a" do. */
bool meaning_is_blank(struct slice value);
/* Whether it is blank, or says that there is no answer, as "unknown" and "timeout" do. */
bool meaning_abstains(struct slice value);
/* 1 for yes, true, on and the like; 0 for their opposites; -1 for anything else. */
int meaning_truth(struct slice value);

#endif
