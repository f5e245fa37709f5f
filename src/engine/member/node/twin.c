/* What the replica has found out about another machine with this member's key (replica/twin.c) must reach the owner's log. */
#include "node/state.h"

static const char *const twin_words[] = {
    [TWIN_NONE] = "no other machine shows this member's key any more",
    [TWIN_ALLEGED] = "partners say that another machine uses this member's key, and serve only that one. "
                     "Stop for good the machine that you don't want",
    [TWIN_GIVES_WAY] = "another machine runs with this member's key, and gives way to this one. "
                       "Stop for good the machine that you don't want; if you have only one, replace the key",
    [TWIN_GOES_ON] = "another machine runs with this member's key, so this one gives way and signs nothing. "
                     "Stop for good the machine that you don't want; if you have only one, replace the key",
    [TWIN_CONTRADICTS] =
        "another machine with this member's key has signed what conflicts with this ledger, so this one "
        "sends nothing. Keep it off, or stop both, move ledger.db* aside here, and start only this one",
};

bool node_is_silent(const struct node *node) { return node->twin >= TWIN_GOES_ON; }

void node_follow_twin(struct node *node) {
    struct member_set partners;
    enum replica_twin twin = replica_twin(node->replica, &partners);
    if (twin == node->twin || node->closing) return;
    node->twin = twin;
    node_log(twin == TWIN_NONE ? LOG_INFO : LOG_ERROR, "%s", twin_words[twin]);
}
