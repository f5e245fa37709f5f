/* The reader of block lists, shared by the files that know one syntax each. Private to this room.
 *
 * Invariant: a subject is listed only if its line blocks all of it. Every line is counted by its outcome. */
#ifndef READER_INTAKE_H
#define READER_INTAKE_H

#include "formats/list/filters.h"
#include "reader/field/typed.h"
#include "subject/range.h"
#include "text/scan.h"

enum line_outcome {
    LINE_OTHER, /* not in this syntax */
    LINE_BOILERPLATE,
    LINE_LISTED,
    LINE_EXCEPTION,
    LINE_NARROWER, /* a valid rule that blocks less than a whole subject */
    LINE_OMITTED,  /* counted among the reports' omissions */
    LINE_BAD,
    LINE_OUTCOMES,
};

/* Addresses that are cut out of the entries. */
struct intake_hole {
    struct address_range range;
    bool spares_narrower; /* an entry within it stays, as where the longest prefix wins */
};

struct intake {
    struct reports *reports;
    struct report entry;    /* what all entries share, and the current line and marking */
    struct meaning comment; /* what the comment at the end of the line says */
    enum status status;     /* once the reports are full */
    uint32_t lines[LINE_OUTCOMES];
    bool is_switching_off; /* the line takes back the rule that it repeats */
    bool has_filters;      /* some line is more than an entry, so all are in `filters` */
    struct filters filters;
    struct intake_hole *holes;
    uint32_t holes_count;

    /* In JSON. */
    struct names keys;             /* that the reports' notes have */
    char holder[TOKENS_KEY_BYTES]; /* the key of the array that is being read */
    struct names paths;            /* of subjects */
    uint32_t unknown;              /* objects without a subject */
    bool has_confidence, has_allowed;

    /* What earlier lines have said. */
    enum marking footer;                      /* of the comments that no entry has followed */
    enum marking whole;                       /* of JSON's objects that have no subject */
    struct slice fields;                      /* Zeek's names of the columns after the type */
    uint32_t comma_urls;                      /* lines that are one URL with a comma in it */
    bool is_allowing, has_allowed_some;       /* under a heading such as "# whitelist" */
    struct slice rest;                        /* of the file */
    uint64_t heading_line;                    /* of the one that allows */
    bool has_looked_ahead, has_later_heading; /* such as "# blacklist" */
    bool is_adblock, is_clash;
    bool is_in_comment; /* of BIND, which is written as in C */
    struct {
        struct slice name;
        int64_t braces; /* that are open */
        bool is_open, is_primary, is_empty, is_elsewhere;
    } zone;
    struct {
        enum { PRIVOXY_NONE, PRIVOXY_BLOCK, PRIVOXY_UNBLOCK, PRIVOXY_OTHER, PRIVOXY_SETTINGS } section;
        bool goes_on; /* its heading, on the next line */
    } privoxy;
    bool has_other_origin;
    bool is_in_soa;
    struct slice origin; /* of the zone, without its last dot */
    bool is_in_elements;
    int64_t braces;              /* that are open */
    enum line_effect set_effect; /* of the current set */
};

void intake_begin(struct intake *ret_list, struct reports *reports);
void intake_count(struct intake *list, enum line_outcome outcome, struct slice line);
/* Applies the exceptions, judges the whole and frees the list. `status` is that of reading it. */
enum status intake_end(struct intake *list, enum status status, struct blame *blame) MUST_USE;

/* Each gives LINE_BAD if the text is not of its kind. */
enum line_outcome intake_add_names(struct intake *list, struct slice host, enum line_effect effect,
                                   enum reach_of_name reach);
enum line_outcome intake_add_addresses(struct intake *list, struct slice text, enum line_effect effect);
enum line_outcome intake_add_url(struct intake *list, bool is_secure, struct slice host, struct slice path,
                                 enum line_effect effect);
/* The short way for a line that is an IPv4 address and nothing else, which needs neither spelling nor rules. False, with nothing
 * done, if it has to take the long one. */
bool intake_add_quad(struct intake *list, struct slice text);
/* Any indicator, as further fields qualify it. */
enum line_outcome intake_add_any(struct intake *list, struct slice text, struct meaning meaning);
/* The same, but only the URL if the text is a host and the place has a path. */
enum line_outcome intake_add_at_path(struct intake *list, struct slice text, struct typed_place place,
                                     struct meaning meaning);
/* An exception for the names that match. One with other characters than theirs and stars matches none. */
struct intake_pattern {
    struct slice text;
    bool is_label_bound, is_important;  /* as in struct filter_pattern */
    bool is_open_before, is_open_after; /* as if it had a star there */
};
void intake_add_pattern(struct intake *list, struct intake_pattern pattern);
/* Of a set with this name: "allowed_v4" holds exceptions. */
enum line_effect intake_effect_of(struct slice name);

/* The outcome of a line with several subjects. */
static inline enum line_outcome intake_worse(enum line_outcome a, enum line_outcome b) { return a > b ? a : b; }

typedef enum line_outcome intake_syntax(struct intake *list, struct slice line);
/* intake_access.c */
intake_syntax intake_access, intake_ipfilter, intake_wrappers, intake_apache;
/* intake_adblock.c */
intake_syntax intake_adblock;
/* intake_dns.c */
intake_syntax intake_hosts, intake_dnsmasq, intake_unbound, intake_zone, intake_bind;
/* intake_firewall.c */
intake_syntax intake_ipset, intake_nft, intake_pf;
/* intake_ids.c */
intake_syntax intake_rule, intake_dataset, intake_zeek;
/* intake_proxy.c */
intake_syntax intake_privoxy, intake_clash;
bool intake_looks_like_clash(struct slice text);

#endif
