/* Where an import's reports may go: into a topic, or to questions with the terms that the import chose
 * (credimus-import(1), "Which question"). */
#ifndef IMPORT_DESTINATION_H
#define IMPORT_DESTINATION_H

#include "import/importer.h"
#include "import/weigh/model.h"

/* Members' sources often overlap, but with a higher rho few questions would be decided (src/engine/common/belief/README.md, "Mode pool").
 * Addresses change hands within months, and what a feed still lists is renewed in time. */
enum { WISH_RHO_THOUSANDTHS = 200, WISH_LIFETIME_S = 180 * 86400 };

/* What the options say. */
struct import_wish {
    bool asks;           /* new subjects and questions may be created */
    const char *topic;   /* nothing may go elsewhere; NULL: none was named */
    enum marking widest; /* the strictest marking that is shared */
    int64_t rho_thousandths;
    uint64_t lifetime_s;                  /* 0: forever */
    uint64_t for_s;                       /* how long a report in the topic counts; 0: its lifetime */
    bool has_mode, has_rho, has_lifetime; /* or else it is the default */
};

struct destination {
    struct importer *importer;
    const struct import_wish *wish;
    const struct model *model;
    /* The rest is filled by destination_find. */
    long long rules;
    uint64_t remembers_since_us; /* as in the member's status; 0: it doesn't say */
    uint64_t clock_s;            /* the member's, by which reports end */
    bool is_clock_in_doubt;      /* so the member takes no reports */
    bool is_clock_behind;        /* the group's last block */
    char member[MEMBER_NAME_BYTES_MAX + 1];
    json_t *topics;    /* all of the group's; the caller releases it */
    const char *topic; /* NULL: reports go to questions, and what follows is not set */
    enum marking marking;
    int64_t lifetime_s;
    int64_t height; /* since which it has its terms */
    bool is_reversed;
    bool has_ends;   /* its reports may end before its lifetime has passed */
    bool has_covers; /* and all that the import reads goes there, so that no cover arrives without its exceptions */
};

enum status destination_find(struct destination *destination);

/* When a report in the topic ends. At most one is set, and with neither it lasts the lifetime. */
struct destination_end {
    uint64_t until_us; /* as the file says */
    uint64_t for_s;    /* from whenever it is sent, so it needs renewing */
};
/* `until_us` is the end that the file gives it, or 0 or REPORT_ENDLESS. */
struct destination_end destination_end_of(const struct destination *destination, uint64_t until_us, int64_t now_s);

/* How the hypotheses of a belief or topic fit the model's. Two may be in either order. */
enum model_fit { FIT_NONE, FIT_SAME, FIT_REVERSED };
enum model_fit destination_fit(const struct destination *destination, const json_t *belief);
/* Whether the question has the terms that this import would ask for. Without --ask: that any import could. */
bool destination_has_terms(const struct destination *destination, const json_t *belief);
/* The strictest marking that the question may take. */
enum marking destination_marking_of(const struct destination *destination, const json_t *belief);
/* The request that asks about a subject outside any topic. A new reference. */
json_t *destination_ask(const struct destination *destination, struct slice subject, enum marking marking);

#endif
