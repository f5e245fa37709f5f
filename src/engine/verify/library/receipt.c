/* Receipts in plain C types. A receipt names its signer's place but no epoch, so each key that the place has had is
 * tried. */
#include "credimus/verify.h"

#include "verifier/receipt.h"
#include "wire/handover.h"

_Static_assert(CREDIMUS_NAME_SIZE == MEMBER_NAME_BYTES_MAX + 1, "any name fits");

struct receipt_search {
    struct slice receipt;
    struct slice entry;
    struct hash chain;
    struct roster roster; /* of the epoch that is being tried */
    struct credimus_signer signer;
    enum status status; /* STATUS_OK once a key fits; until then, why none did */
};

static void receipt_try_epoch(struct receipt_search *search) {
    struct credimus_signer *signer = &search->signer;
    struct receipt read;
    signer->is_current = 0;
    if (!roster_has(&search->roster, signer->member)) return;
    const uint8_t *key = search->roster.keys[signer->member];
    enum status status = receipt_verify(search->receipt, search->entry, &search->chain, key, &read);
    if (search->status != STATUS_OK) {
        search->status = status;
        signer->first_epoch = search->roster.epoch;
    }
    if (status != STATUS_OK) return;
    signer->is_current = 1;
    signer->last_epoch = search->roster.epoch;
    memcpy(signer->name, search->roster.names[signer->member], sizeof signer->name);
}

/* Every handover must verify, even those after the signer is found: they say whether its key is still in use. */
static enum status receipt_find_signer(struct receipt_search *search, struct slice genesis,
                                       const struct credimus_handover *handovers, size_t handovers_count) {
    struct genesis founders;
    struct receipt read;
    const uint8_t *signature;
    TRY(genesis_read(genesis, &founders));
    genesis_chain(&founders, &search->chain);
    roster_of(&founders, &search->roster);
    TRY(receipt_read(search->receipt, &search->chain, &read, &signature));
    search->signer.member = read.member;
    search->status = STATUS_UNKNOWN_MEMBER;
    receipt_try_epoch(search);
    for (size_t i = 0; i < handovers_count; i++) {
        struct handover handover;
        TRY(handover_read(slice_of(handovers[i].data, handovers[i].size), &handover));
        TRY(handover_verify(&handover, &search->chain, &search->roster, &search->roster));
        receipt_try_epoch(search);
    }
    return search->status;
}

int credimus_receipt_signer(const uint8_t *receipt, size_t receipt_size, const uint8_t *entry, size_t entry_size,
                            const uint8_t *genesis, size_t genesis_size, const struct credimus_handover *handovers,
                            size_t handovers_count, struct credimus_signer *signer) {
    struct receipt_search search = {.receipt = slice_of(receipt, receipt_size), .entry = slice_of(entry, entry_size)};
    enum status status = receipt_find_signer(&search, slice_of(genesis, genesis_size), handovers, handovers_count);
    if (status == STATUS_OK) *signer = search.signer;
    return (int)status;
}

int credimus_receipt_verify(const uint8_t *receipt, size_t receipt_size, const uint8_t *entry, size_t entry_size,
                            const uint8_t *genesis, size_t genesis_size, uint32_t *member) {
    struct credimus_signer signer;
    int reason =
        credimus_receipt_signer(receipt, receipt_size, entry, entry_size, genesis, genesis_size, NULL, 0, &signer);
    if (reason == 0) *member = signer.member;
    return reason;
}
