/* Checks a report's item, batch and author (verifier/logged.h).
 *
 * Invariant: the author's key is that of the epoch which the header's seq names. The log has no signatures, so with any other key a
 * later holder of the place could sign an old header as its own. */
#include "verifier/logged.h"

static enum status logged_check_leaf(struct slice leaf, uint64_t index, const struct hash *proof, uint32_t count,
                                     const struct checkpoint *checkpoint) {
    struct hash hash;
    merkle_leaf(leaf, &hash);
    return merkle_inclusion_check(&hash, index, checkpoint->size, proof, count, &checkpoint->root);
}

/* Before rules 4, the leaf has the signature too. */
enum status logged_check_batch(const struct certificate *certificate, const struct hash *chain,
                               const struct checkpoint *checkpoint, struct logged_report *report) {
    uint8_t buffer[HEADER_BYTES_MAX];
    TRY(header_read(certificate->belief, chain, &report->header, &report->header_hash));
    report->log_index = certificate->index;
    const struct slice leaves[] = {header_unsigned(certificate->belief, buffer), certificate->belief};
    for (size_t i = 0; i < sizeof leaves / sizeof *leaves; i++)
        if (logged_check_leaf(leaves[i], certificate->index, certificate->proof, certificate->proof_count,
                              checkpoint) == STATUS_OK)
            return STATUS_OK;
    return STATUS_BAD_PROOF;
}

enum status logged_check_item(const struct certificate *certificate, struct logged_report *report) {
    const struct item_path *path = &certificate->report.path;
    struct reader reader = reader_of(path->item);
    struct item item;
    TRY(item_path_check(path, &report->header));
    TRY(item_take(&reader, &item, NULL));
    TRY(reader_end(&reader));
    if (item.kind != ITEM_TELL) return STATUS_BAD_TYPE;
    report->tell = item.tell;
    report->item_index = (uint32_t)path->index;
    return STATUS_OK;
}

/* Follows the handovers to the roster of that epoch. A proof of its record has to lead to the checkpoint's root. */
static enum status logged_find_roster(const struct certificate *certificate, const struct hash *chain,
                                      const struct checkpoint *checkpoint, uint64_t epoch, struct roster *roster) {
    const struct claim_report *claim = &certificate->report;
    struct slice rest = certificate->handovers, bytes;
    struct handover handover;
    if (epoch == 0) return claim->roster_proof_count == 0 ? STATUS_OK : STATUS_BAD_PROOF;
    do {
        TRY(certificate_next_handover(certificate, &rest, &bytes));
        TRY(handover_read(bytes, &handover));
        TRY(handover_verify(&handover, chain, roster, roster));
    } while (roster->epoch < epoch);
    if (claim->roster_proof_count == 0) return STATUS_OK;
    return logged_check_leaf(handover.roster, handover.log.count, claim->roster_proof, claim->roster_proof_count,
                             checkpoint);
}

static bool logged_is_pinned(const struct roster *pinned, const struct logged_report *report) {
    const uint32_t place = report->header.member;
    return roster_has(pinned, place) && memcmp(pinned->keys[place], report->key, KEY_BYTES) == 0 &&
           slice_equal(slice_of_text(pinned->names[place]), slice_of_text(report->author));
}

enum status logged_check_author(const struct certificate *certificate, const struct genesis *genesis,
                                const struct roster *pinned, const struct checkpoint *checkpoint,
                                struct logged_report *report) {
    const uint64_t epoch = seq_epoch(report->header.seq);
    const uint32_t place = report->header.member;
    const bool is_after_pin = pinned != NULL && epoch > pinned->epoch;
    struct roster roster;
    struct hash chain;
    genesis_chain(genesis, &chain);
    roster_of(genesis, &roster);
    TRY(logged_find_roster(certificate, &chain, checkpoint, epoch, &roster));
    if (!roster_has(&roster, place)) return STATUS_UNKNOWN_MEMBER;
    TRY(header_verify(certificate->belief, &chain, roster.keys[place]));
    memcpy(report->author, roster.names[place], sizeof report->author);
    memcpy(report->key, roster.keys[place], KEY_BYTES);
    /* Retired keys can forge the handovers up to the pinned roster, and so give a place any name. The later ones are verified from it. */
    report->is_vouched = pinned == NULL || epoch == 0 || is_after_pin || certificate->report.roster_proof_count > 0 ||
                         logged_is_pinned(pinned, report);
    return STATUS_OK;
}
