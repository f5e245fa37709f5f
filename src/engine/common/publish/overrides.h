/* A host blocks what two lists say, unless its owner says otherwise. What the owner says at the member are its **overrides**: the
 * member's allow list, its objections, and the bans that it has lifted lately. They travel behind the own list, with positions of
 * their own, so that no work on that list can hold them up (docs/clients/formats.md, "Overrides"):
 *
 *     credimus/overrides/1
 *     topic <name>
 *     since <position>      0: it starts from none
 *     add <origin> <time> <reach> <kinds> <text>      any number of these two; of an override's lines, the last counts
 *     drop <origin> <time> <reach> <kinds> <text>
 *     position <n>          above 0
 */
#ifndef PUBLISH_OVERRIDES_H
#define PUBLISH_OVERRIDES_H

#include "publish/allowlist.h"
#include "text/text.h"

enum override_origin {
    OVERRIDE_ALLOWED,
    OVERRIDE_OBJECTED,
    OVERRIDE_LIFTED, /* tells a host that its own fail2ban should forget the ban too */
    OVERRIDE_SEEN,   /* the address for which a host has banned an IPv6 /64, for bouncers that can't match networks */
    OVERRIDE_ENDED,  /* frees the subject from a certified list that is older than its time */
    OVERRIDE_MEMORY, /* how far the member's memory reaches; its time is a count */
    OVERRIDE_REMOVED, /* withdraws an entry of the allow list that a host has kept */
    OVERRIDE_UNDONE,  /* the same for an objection */
    OVERRIDE_ORIGINS,
};
/* How long a host keeps what its member has forgotten: enough for an owner who looks in once a week. */
enum { OVERRIDES_KEPT_S = 7 * 86400 };
/* The reach of an address or a network, beside those of enum allowlist_reach. */
enum { OVERRIDE_NETWORK = ALLOW_REACHES };

/* All fields but the time tell one override from another. */
struct override {
    char *text;      /* NULL for a network; a set owns it */
    uint64_t time_s; /* when an objection ends, or a ban was lifted; else 0 */
    struct prefix network;
    uint8_t reach;
    uint8_t kinds; /* bits of ALLOW_KIND */
};

/* Starts zeroed. Once settled, it is sorted and has no override twice. */
struct override_set {
    struct override *at;
    size_t count;
};

void override_set_add_allowlist(struct override_set *set, const struct allowlist *list);
/* `reach` counts only for a domain. */
void override_set_add_subject(struct override_set *set, const struct subject *subject, enum allowlist_reach reach,
                              uint64_t time_s);
void override_set_add_network(struct override_set *set, struct prefix network);
void override_set_add_copy(struct override_set *set, const struct override *override, uint64_t time_s);
void override_set_settle(struct override_set *set);
void override_set_free(struct override_set *set);

/* An override has come (`before` is NULL), gone (`after` is NULL), or has another time. */
typedef void override_listener(void *context, const struct override *before, const struct override *after);
/* Takes over `next`, which is settled, and returns whether it differs. `tell` may be NULL. */
bool override_set_replace(struct override_set *set, struct override_set next, override_listener *tell, void *context);
/* The same for the part of a set of networks that lies within one; `next` has nothing outside it. */
bool override_set_replace_within(struct override_set *set, const struct prefix *network, struct override_set next,
                                 override_listener *tell, void *context);
/* Adds what it frees to a list, which then needs settling. */
void override_set_spell(const struct override_set *set, struct allowlist *list);
/* An override that covers the whole subject, or NULL. It is for single questions, and goes through the set. */
const struct override *override_set_find(const struct override_set *set, const struct subject *subject);
/* The one of a settled set that differs at most in its time, or NULL. */
const struct override *override_set_same(const struct override_set *set, const struct override *override);
/* Its text, or its network's. */
const char *override_text(const struct override *override, char ret_room[PREFIX_TEXT_BYTES]);

/* Lines. */

void override_put(struct text *text, enum override_origin origin, const struct override *override, bool is_added);
/* Adds all that the sets of all origins have. */
void override_sets_put(struct text *text, const struct override_set *sets);
/* As the last field of a line: any bytes but NUL, with %XX for those that are not printable ASCII, and for blanks and '%'. */
void override_put_escaped(struct text *text, const char *plain);
/* The inverse, for the caller to free. NULL for an empty text, and for what would not be written so. */
char *override_unescaped(struct slice escaped);

/* Reads what prefix_text writes, and nothing else. */
bool override_read_network(const char *text, struct prefix *ret_network);

/* Takes the lines of changes that begin `rest`, having checked them. `ret_origins` has a bit for each origin that they name.
 * STATUS_BAD_FORMAT. */
enum status override_take_lines(struct slice *rest, struct slice *ret_lines, unsigned *ret_origins) MUST_USE;
/* The settled set that checked lines of this origin make of `set`. */
struct override_set override_set_changed(const struct override_set *set, enum override_origin origin,
                                         struct slice lines);

/* Texts are borrowed. */
struct overrides_update {
    struct slice topic;
    uint64_t since;
    struct slice changes;
    unsigned origins; /* as above */
    uint64_t position;
};
void overrides_update_put_head(struct text *text, const struct overrides_update *update);
void overrides_update_put_end(struct text *text, const struct overrides_update *update);
/* Takes one update off `rest`. Accepts only what can be written. STATUS_VERSION, STATUS_BAD_FORMAT, STATUS_OVERFLOW. */
enum status overrides_update_take(struct slice *rest, struct overrides_update *ret_update) MUST_USE;

/* What a host says of itself when it asks for them: "<date> <kept> <until> <names>". A member must not believe it. */
#define OVERRIDES_HELD_HEADER "Credimus-Held"
struct overrides_held {
    uint64_t date_s;  /* of its certified list */
    uint64_t kept;    /* overrides that the member has forgotten */
    uint64_t until_s; /* when it gives up the first of them */
    char names[160];  /* of as many as fit, separated by blanks */
};
/* The whole header, in printable ASCII. */
void overrides_held_put(const struct overrides_held *held, char *ret_line, size_t capacity);
/* Its value. What is not printable becomes a question mark. STATUS_BAD_FORMAT, STATUS_OVERFLOW. */
enum status overrides_held_read(struct slice value, struct overrides_held *ret_held) MUST_USE;

#endif
