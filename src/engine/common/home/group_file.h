/* The group file, which a directory with a key needs to become a member: the genesis, the members' addresses, and proof
 * of the current roster if it has changed.
 *
 *     {"credimus_group": 1, "genesis": {...},               as in genesis.json (home/config.h)
 *      "addresses": ["alpha.example:7100", null, ...],      one per place; null: unknown
 *      "handovers": "handover ...\n...",                    optional; see wire/handover_file.h
 *      "newcomers": [{"member": 1, "key": "64 hex"}, ...]}  optional; whom members of a small group propose to add
 *
 * Operators need to compare only the genesis. Handovers are signed and links are pinned to keys, so tampering with
 * addresses can only keep members from connecting. */
#ifndef HOME_GROUP_FILE_H
#define HOME_GROUP_FILE_H

#include <jansson.h>

#include "home/config.h"
#include "wire/handover_file.h"

#define GROUP_MARK "credimus_group"
/* Room for the handovers, plus a genesis and addresses with every character escaped. */
#define GROUP_BYTES_MAX (HANDOVER_FILE_BYTES_MAX + ((size_t)1 << 20))

/* A newcomer to a small group starts before it is in the roster, at the place that a member proposes for it. */
struct group_newcomer {
    uint32_t member;
    uint8_t key[KEY_BYTES];
};
enum { GROUP_NEWCOMERS_MAX = MEMBERS_MIN - 1 };

/* Large: hold it on the heap. */
struct group_file {
    struct genesis genesis;
    struct hash chain;
    struct roster roster; /* from the handovers, or else the genesis */
    char addresses[MEMBERS_MAX][CONFIG_ADDRESS_BYTES];
    char *handovers; /* owned; NULL: there are none */
    struct group_newcomer newcomers[GROUP_NEWCOMERS_MAX];
    uint32_t newcomers_count;
};

/* Parses strictly and verifies the handovers. Also accepts a bare genesis, which has no addresses. Statuses as
 * genesis_load and handover_file_follow. Release with group_file_free. */
enum status group_file_load(const char *path, struct group_file **ret_group,
                            struct config_detail *ret_detail) MUST_USE;
/* Creates the file, mode 0644, from `genesis`, `addresses` and `handovers`. STATUS_CONFLICT when there is one already,
 * STATUS_IO. */
enum status group_file_write(const char *path, const struct group_file *group,
                             struct config_detail *ret_detail) MUST_USE;
/* Adds a newcomer from an object with the key in hex and the place under `place_name`. STATUS_BAD_VALUE unless that place is
 * vacant, STATUS_TOO_MANY. */
enum status group_file_add_newcomer(struct group_file *group, const json_t *json, const char *place_name) MUST_USE;
/* NULL is ignored. */
void group_file_free(struct group_file *group);

/* The genesis in JSON and back; `path` is named in refusals. A new reference. */
json_t *genesis_json(const struct genesis *genesis);
enum status genesis_take(const char *path, json_t *json, struct genesis *ret_genesis,
                         struct config_detail *ret_detail) MUST_USE;

/* A file of one JSON value without duplicate keys. As file_read, and STATUS_BAD_FORMAT, with the line. A new
 * reference. */
enum status json_file_load(const char *path, size_t bytes_max, json_t **ret_json,
                           struct config_detail *ret_detail) MUST_USE;
/* As file_create; takes the reference. */
enum status json_file_create(const char *path, unsigned mode, json_t *json,
                             struct config_detail *ret_detail) MUST_USE;

#endif
