/* Setting up takes facts from one machine to another through a person, who can only be asked to paste one word. That word is a
 * ticket, which users know as a line:
 *
 *     credimus-host:BASE64          from a member to its hosts
 *     credimus-invitation:BASE64    from a member to another organisation
 *     credimus-answer:BASE64        from that organisation to the members
 *
 * The bytes are the version 1, the chain id, `key`, a u16 for `place`, then `name`, `peer`, `api` and `authority`, each after a
 * u16 for its length, and the first four bytes of the SHA-256 of the prefix and all those. That checksum catches accidents and
 * proves nothing; for that, people compare fingerprints.
 *
 * Invariant: a name or an address that is accepted needs no quoting in a path, a unit's name or a file of settings. */
#ifndef CMD_TICKET_H
#define CMD_TICKET_H

#include "home/directory.h"

enum ticket_kind { TICKET_HOST, TICKET_INVITATION, TICKET_ANSWER, TICKET_KINDS };

/* A terminal takes lines of 4095 bytes. A name leaves room for a prefix in a token's. */
enum {
    TICKET_TEXT_BYTES = 4096,
    TICKET_AUTHORITY_BYTES_MAX = 2048,
    TICKET_NAME_BYTES_MAX = DIRECTORY_NAME_BYTES_MAX
};

struct ticket {
    enum ticket_kind kind;
    struct hash chain;
    uint8_t key[KEY_BYTES];               /* a token for `api`; in an answer, the newcomer's public key */
    uint16_t place;                       /* the sender's */
    char name[TICKET_NAME_BYTES_MAX + 1]; /* the newcomer's; for hosts, their member's */
    char peer[CONFIG_ADDRESS_BYTES];      /* where members reach the sender; may be empty */
    char api[CONFIG_ADDRESS_BYTES];       /* the sender's; empty in an answer */
    uint8_t authority
        [TICKET_AUTHORITY_BYTES_MAX]; /* the certificate that vouches for `api`, in DER; empty in an answer */
    size_t authority_bytes;
};

static inline bool ticket_name_valid(const char *name) { return directory_name_valid(name); }
/* HOST:PORT, of letters, digits and the punctuation of names and addresses. */
bool ticket_address_valid(const char *address);

void ticket_put(const struct ticket *ticket, char ret_text[TICKET_TEXT_BYTES]);
/* Reads the first ticket in a text, such as a pasted command. STATUS_NOT_FOUND, STATUS_BAD_FORMAT or STATUS_VERSION. */
enum status ticket_read(struct slice text, struct ticket *ret_ticket) MUST_USE;

#endif
