#include "ledger/restorer.h"

static enum status restorer_on_height(void *replica, uint64_t height, struct slice block, struct slice finalization,
                                      const struct checkpoint *checkpoint) {
    return replica_restore_height(replica, height, block, finalization, checkpoint);
}
static enum status restorer_on_batch(void *replica, struct slice header, struct slice body, struct slice contents) {
    return replica_restore_batch(replica, header, body, contents);
}
static enum status restorer_on_waiting(void *replica, uint64_t number, const struct hash *hash, struct slice item,
                                       struct slice content) {
    return replica_restore_waiting(replica, number, hash, item, content);
}
static enum status restorer_on_block(void *replica, const struct hash *hash, struct slice block) {
    return replica_restore_block(replica, hash, block);
}
static enum status restorer_on_certificate(void *replica, struct slice certificate) {
    return replica_restore_certificate(replica, certificate);
}
static enum status restorer_on_vote(void *replica, const struct vote *vote) {
    return replica_restore_vote(replica, vote);
}
static enum status restorer_on_certified(void *replica, const struct checkpoint *checkpoint,
                                         const struct checkpoint_signature *signatures, uint32_t count) {
    return replica_restore_certified(replica, checkpoint, signatures, count);
}
static enum status restorer_on_proof(void *replica, struct slice proof) {
    return replica_restore_proof(replica, proof);
}

struct ledger_visitor ledger_restorer(struct replica *replica) {
    return (struct ledger_visitor){.context = replica,
                                   .height = restorer_on_height,
                                   .batch = restorer_on_batch,
                                   .waiting = restorer_on_waiting,
                                   .block = restorer_on_block,
                                   .certificate = restorer_on_certificate,
                                   .vote = restorer_on_vote,
                                   .certified = restorer_on_certified,
                                   .proof = restorer_on_proof};
}
