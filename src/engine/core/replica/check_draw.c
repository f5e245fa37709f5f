#include "replica/check_draw.h"

#include "base/check.h"
#include "crypto/ed25519.h"
#include "crypto/secret.h"
#include "machine/juries/check_reads.h"
#include "replica/state.h"

/* A signature is deterministic, and this one is shown to nobody. The checker commits before there is a `block`. The others add it,
 * because a lying checker could repeat its nonce. */
static struct hash check_draw_secret(const struct replica *r, const struct item_check *item, const struct hash *nonce,
                                     const struct hash *block) {
    uint8_t message[3 * HASH_BYTES + TOPIC_NAME_BYTES_MAX + 64], signature[SIGNATURE_BYTES];
    struct writer writer = writer_of(message, sizeof message);
    struct hash secret;
    writer_put_text(&writer, "credimus/spot-secret/1");
    writer_put(&writer, r->chain.bytes, HASH_BYTES);
    writer_put(&writer, nonce->bytes, HASH_BYTES);
    writer_put(&writer, (block != NULL ? block : &(const struct hash){{0}})->bytes, HASH_BYTES);
    writer_put_u64(&writer, item->jury);
    writer_put_u64(&writer, item->number);
    writer_put(&writer, item->topic.data, item->topic.bytes);
    CHECK(writer_status(&writer) == STATUS_OK);
    ed25519_sign(r->signer, writer_slice(&writer), signature);
    sha256_of(slice_of(signature, sizeof signature), &secret);
    crypto_wipe(signature, sizeof signature);
    return secret;
}

enum status replica_draft_check(const struct replica *r, const struct record_topic *topic, uint32_t size,
                                const struct hash *nonce, struct hash *ret_commitment, struct item *ret_item) {
    if (r->signer == NULL) return STATUS_NOT_ALLOWED;
    *ret_item = (struct item){.kind = ITEM_CHECK,
                              .check = {.topic = topic->name,
                                        .jury = topic->caseload.since_height,
                                        .number = topic->checks.opened + 1,
                                        .step = CHECK_OPEN,
                                        .tag = *nonce,
                                        .size = size,
                                        .value = slice_of(ret_commitment, HASH_BYTES)}};
    struct hash secret = check_draw_secret(r, &ret_item->check, nonce, NULL);
    *ret_commitment = check_commitment(r->self, secret.bytes);
    crypto_wipe(&secret, sizeof secret);
    return STATUS_OK;
}

void replica_join_draws(struct replica *r) {
    const struct open_check *open;
    if (r->signer == NULL || r->leaves_draws_alone) return;
    for (uint32_t place = 0; (open = machine_open_check_next(r->machine, &place)) != NULL;) {
        const struct group_check *check = &open->record;
        enum check_step step;
        struct hash value = {{0}};
        if (!open_check_awaits(open, r->self, &step) || step > CHECK_REVEAL) continue;
        const struct item item = group_check_item(check, step, slice_of(&value, HASH_BYTES));
        const bool is_checker = check->members[check->checker].place == r->self;
        value = check_draw_secret(r, &item.check, &check->nonce, is_checker ? NULL : &check->block);
        if (step == CHECK_COMMIT) value = check_commitment(r->self, value.bytes);
        replica_say(r, &item);
    }
}
