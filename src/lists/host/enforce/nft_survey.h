/* The kernel's notices of changes can be lost. Then the only way to know whether our table is as we left it is to read it back.
 * A **survey** does that without keeping anything: it boils what it reads down to fingerprints. They guard against accidents
 * only, since whoever can change the rule set needs no trick.
 *
 * Functions return 0, an errno, or an answer of enforce/firewall_order.h. The socket has nothing left to read, before and after. */
#ifndef ENFORCE_NFT_SURVEY_H
#define ENFORCE_NFT_SURVEY_H

#include <stdalign.h>

#include "enforce/nft_batch.h"

/* The most that the kernel sends at once. */
struct nft_buffer {
    alignas(8) uint8_t data[32768];
};

/* An attribute of a message; empty if it is missing. */
struct slice nft_field(const struct nlmsghdr *message, uint16_t type);
/* 0 if it is missing. */
uint64_t nft_number(const struct nlmsghdr *message, uint16_t type);
/* The kernel's refusal in a message, or 0. */
int nft_refusal(const struct nlmsghdr *message);

int nft_survey_generation(int socket, uint32_t *ret_generation);
/* ENOENT if a set, or with NFT_SETS the table, is missing. FIREWALL_UNFIT for a set of another type or with other flags. */
int nft_survey_presence(int socket, const struct nft_names *names, unsigned set);

/* A set's fingerprint is the sum of those of its pieces. */
uint64_t nft_piece_fingerprint(const struct prefix *piece);
int nft_survey_set(int socket, const struct nft_names *names, unsigned set, uint64_t *ret_fingerprint);

/* The sets of the record, in the places of the list's. */
struct nft_names nft_record_names(const struct nft_names *names, bool observes);

struct nft_element {
    struct slice key;
    uint32_t flags;
    uint64_t packets, left_ms; /* of the record */
};
typedef void nft_element_visit(void *context, const struct nft_element *element);
int nft_survey_elements(int socket, const struct nft_names *names, unsigned set, nft_element_visit *visit,
                        void *context);

struct nft_table_survey {
    uint64_t fingerprint; /* of the table, its chain and its rules, without their counters */
    bool is_awake;
    bool is_plain; /* it is also made of only our sets and chains, and accepts by default */
    unsigned rules_count;
    uint64_t packets; /* the sum of the counters */
};
int nft_survey_table(int socket, const struct nft_names *names, struct nft_table_survey *ret_survey);

#endif
