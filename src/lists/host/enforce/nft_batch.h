/* The kernel changes nftables in transactions, each a **batch** of netlink messages. This spells the few that a follower needs.
 * libnftables would spare us that, but it reads every network of a set back before it changes one (src/lists/host/README.md). */
#ifndef ENFORCE_NFT_BATCH_H
#define ENFORCE_NFT_BATCH_H

#include <libmnl/libmnl.h>

#include "enforce/spares.h"

/* A change to a set of intervals costs the kernel time for each element that it has. So the commonest lengths have hash tables of
 * their own: addresses, and the /64 in which hosts report IPv6. */
enum { NFT_SETS = 5 };
extern const struct nft_kind {
    const char *name; /* how the set's name ends */
    bool is_v6;
    uint8_t bits; /* of all its pieces; 0: any other, as intervals */
} nft_kinds[NFT_SETS];

enum { NFT_NAME_BYTES = 96 };
/* The first chain has the hook. It only looks the sender up, so that others pay for no spares, and sends the listed to the second. */
#define NFT_HOOK_CHAIN "look_up"
#define NFT_CHAIN      "block"

/* The **record** of an own table is four sets in which the kernel counts the packets that it drops, or would drop: for each family by
 * sender, and by sender, protocol and port. A sender of IPv6 is a /64. Scanners fill those with ports fastest, so these forget sooner.
 * A set that is full takes no new key, which changes no verdict. */
enum { NFT_RECORDS = 4, NFT_RECORD_KEYS_MAX = 32768, NFT_RECORD_DAYS = 7, NFT_RECORD_PORTS_DAYS = 2 };
static inline bool nft_record_is_v6(unsigned record) { return record >= 2; }
static inline bool nft_record_has_ports(unsigned record) { return record % 2 == 1; }
/* Observing has sets of other names, so that nothing that has passed is ever counted as dropped. */
const char *nft_record_name(unsigned record, bool observes);
uint64_t nft_record_lasts_ms(unsigned record);
/* Sets and chains. */
enum { NFT_TABLE_PARTS = NFT_SETS + NFT_RECORDS + 2 };

/* All in the family inet. */
struct nft_names {
    char table[NFT_NAME_BYTES];
    char sets[NFT_SETS][NFT_NAME_BYTES];
};

/* What the rules of an own table depend on. */
struct nft_policy {
    struct spares spares;
    uint16_t first_client_port; /* a lower port of this host is taken for a service's */
    bool tracks;                /* replies are known by connection tracking; otherwise by their ports and flags */
};

/* A batch with this much room takes any one of the calls below, and its end. Only nft_batch_replace_table takes eight times as much. */
enum { NFT_BATCH_ROOM_BYTES = 8192 };

struct nft_batch {
    const struct nft_names *names;
    uint8_t *data; /* aligned for any type */
    size_t bytes;  /* before the open message */
    struct nlmsghdr *open;
    struct nlattr *elements; /* of the open message, while more may join them */
    unsigned elements_set;
    unsigned rules_count;
};

unsigned nft_set_of(const struct prefix *piece);
/* Those of a list's sets, in its own table if `table` is NULL. */
struct nft_names nft_names_of(const char *name, const char *table);
uint32_t nft_set_flags(unsigned set);
uint32_t nft_set_key_bytes(unsigned set);
/* The first address after a network. */
struct prefix nft_interval_end(struct prefix network);

/* A lone request about the table or its chain, or about one of its sets if `set` is below NFT_SETS. */
struct nlmsghdr *nft_batch_request(void *data, const struct nft_names *names, uint16_t type, uint16_t flags,
                                   unsigned set);

void nft_batch_begin(struct nft_batch *batch);
size_t nft_batch_bytes(const struct nft_batch *batch);
void nft_batch_make_set(struct nft_batch *batch, unsigned set);
/* A table with empty sets and the chain that drops what comes from their addresses, in the place of any of its name. With
 * `keeps_record` it fails unless that one has all the same parts. */
void nft_batch_replace_table(struct nft_batch *batch, const struct nft_policy *policy, bool keeps_record);
void nft_batch_delete_table(struct nft_batch *batch);
void nft_batch_empty_set(struct nft_batch *batch, unsigned set);
/* The batch fails if the piece is there already, or is missing. */
void nft_batch_change(struct nft_batch *batch, const struct prefix *piece, bool adds);
void nft_batch_end(struct nft_batch *batch);
/* The kernel will refuse the batch with ERESTART unless the rule set is still of this generation. 0: of any. */
void nft_batch_guard(struct nft_batch *batch, uint32_t generation);

#endif
