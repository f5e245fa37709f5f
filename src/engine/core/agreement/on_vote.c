/* Votes count once per member, two conflicting ones are a proof, and q of a kind make a certificate (rules 4 to 6).
 *
 * Invariant: a vote is kept at most once for each view of the window, kind and member. */
#include "agreement/state.h"
#include "base/check.h"
#include "base/num.h"

static struct vote kept_vote(const struct agreement *a, const struct view *view, enum vote_kind kind,
                             uint32_t member) {
    const struct block_vote *kept = &view->votes[kind].votes[member];
    struct vote vote = {
        .epoch = a->config.epoch, .view = view->number, .kind = kind, .block = kept->block, .member = member};
    memcpy(vote.signature, kept->signature, SIGNATURE_BYTES);
    return vote;
}

static bool votes_hold(const struct view_votes *votes, uint32_t member, const struct hash *block) {
    return member_set_has(&votes->from, member) && hash_equal(&votes->votes[member].block, block);
}

/* Only a member itself can fill its place on the shelf, so a forgery hides nobody else's vote. */
bool agreement_shelve_vote(struct agreement *a, uint32_t from, const struct vote *vote) {
    if (vote->kind != VOTE_NOTARIZE || vote->epoch != a->config.epoch || vote->member != from) return false;
    if (from >= a->config.members || from == a->config.self) return false;
    struct view *view = agreement_view_at(a, vote->view);
    if (view == NULL || agreement_certificate_of(view, VOTE_NOTARIZE) == NULL) return false;
    struct view_votes *votes = &view->votes[VOTE_NOTARIZE];
    bool is_first = !member_set_has(&votes->from, from) && !member_set_has(&votes->unread, from);
    /* If the leader showed us another block, show_other_block has to answer. */
    if (!is_first || !votes_hold(votes, agreement_leader(a, vote->view), &vote->block)) return false;
    member_set_add(&votes->unread, from);
    votes->votes[from].block = vote->block;
    memcpy(votes->votes[from].signature, vote->signature, SIGNATURE_BYTES);
    return true;
}

/* Verifies the member's shelved vote, if it has one; a forged one is forgotten. */
static void votes_read_shelved(const struct agreement *a, struct view *view, enum vote_kind kind, uint32_t member) {
    struct view_votes *votes = &view->votes[kind];
    if (!member_set_has(&votes->unread, member)) return;
    member_set_remove(&votes->unread, member);
    const struct vote vote = kept_vote(a, view, kind, member);
    if (vote_verify(&vote, &a->config.chain, &a->config.keyring) == STATUS_OK) member_set_add(&votes->from, member);
}

/* Reports the first kept vote of the same member and view that conflicts with this (verified) one. */
static void report_conflict(struct agreement *a, const struct view *view, const struct vote *vote) {
    for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++) {
        if (!member_set_has(&view->votes[kind].from, vote->member)) continue;
        struct vote kept = kept_vote(a, view, (enum vote_kind)kind, vote->member);
        if (!vote_conflicts(&kept, vote)) continue;
        a->host.misbehaved(a->host.context, &kept, vote);
        return;
    }
}

/* Stores a verified vote of this epoch without acting on it. Ours counts as cast, wherever it came from. */
enum status agreement_keep_vote(struct agreement *a, const struct vote *vote) {
    if (vote->view <= a->final_view) return STATUS_STALE;
    struct view *view = agreement_view_open(a, vote->view);
    if (view == NULL) return STATUS_TOO_MANY;
    struct view_votes *votes = agreement_votes_open(a, view, vote->kind);
    votes_read_shelved(a, view, vote->kind, vote->member);
    struct block_vote *kept = &votes->votes[vote->member];
    bool known = member_set_has(&votes->from, vote->member);
    if (known && hash_equal(&kept->block, &vote->block)) return STATUS_DUPLICATE;
    report_conflict(a, view, vote);
    if (known) return STATUS_CONFLICT;
    member_set_add(&votes->from, vote->member);
    kept->block = vote->block;
    memcpy(kept->signature, vote->signature, SIGNATURE_BYTES);
    if (vote->member == a->config.self) view->voted[vote->kind] = true;
    return STATUS_OK;
}

static uint32_t votes_for(const struct view_votes *votes, const struct hash *block) {
    uint32_t count = 0;
    for (uint32_t m = member_set_next(&votes->from, 0); m < MEMBERS_MAX; m = member_set_next(&votes->from, m + 1))
        count += hash_equal(&votes->votes[m].block, block);
    return count;
}

/* Combines one block's votes of one kind into a certificate. */
static void votes_make_certificate(struct agreement *a, const struct view *view, enum vote_kind kind,
                                   const struct hash *block) {
    struct vote_certificate *c = a->scratch;
    c->epoch = a->config.epoch;
    c->view = view->number;
    c->kind = kind;
    c->block = *block;
    c->count = 0;
    const struct view_votes *votes = &view->votes[kind];
    for (uint32_t m = member_set_next(&votes->from, 0); m < MEMBERS_MAX; m = member_set_next(&votes->from, m + 1)) {
        if (!hash_equal(&votes->votes[m].block, block)) continue;
        c->votes[c->count].member = m;
        memcpy(c->votes[c->count].signature, votes->votes[m].signature, SIGNATURE_BYTES);
        c->count++;
    }
}

/* Rules 5 and 6. A notarization triggers a finalize vote, which may complete a finalization; recursion ends there. */
void agreement_act_on_votes(struct agreement *a, uint64_t now_us, const struct view *view, enum vote_kind kind,
                            const struct hash *block) {
    if (agreement_certificate_of(view, kind) != NULL || votes_for(&view->votes[kind], block) < a->quorum) return;
    votes_make_certificate(a, view, kind, block);
    enum status taken = agreement_take_certificate(a, now_us, a->scratch);
    CHECK(taken == STATUS_OK);
}

static void votes_remind_of(struct agreement *a, const struct vote *own) {
    bool is_expected = own->view < num_max_u64(a->unmuted_view, a->forgot_below) ||
                       (own->kind == VOTE_NOTARIZE && own->view <= a->abstains_to);
    if (!is_expected && a->host.reminded != NULL) a->host.reminded(a->host.context);
}

/* As agreement_keep_vote. A forgotten vote of ours is also persisted, so that we never contradict it. */
enum status agreement_keep_received(struct agreement *a, const struct vote *vote) {
    TRY(agreement_keep_vote(a, vote));
    if (vote->member != a->config.self) return STATUS_OK;
    a->host.persist_vote(a->host.context, vote);
    votes_remind_of(a, vote);
    return STATUS_OK;
}

enum status agreement_count_vote(struct agreement *a, uint64_t now_us, const struct vote *vote) {
    enum status kept = agreement_keep_received(a, vote);
    /* In a small group its sender may have lost its ledger, and is not to blame. */
    if (kept == STATUS_CONFLICT && agreement_is_small(a)) return STATUS_STALE;
    TRY(kept);
    agreement_act_on_votes(a, now_us, agreement_view_at(a, vote->view), vote->kind, &vote->block);
    return STATUS_OK;
}

uint32_t agreement_nullifiers(const struct agreement *a) {
    const struct view *view = agreement_view_at(a, a->view);
    return view != NULL ? member_set_count(&view->votes[VOTE_NULLIFY].from) : 0;
}

static void send_vote_of(struct agreement *a, uint32_t member, uint32_t to, const struct view *view,
                         enum vote_kind kind) {
    if (!member_set_has(&view->votes[kind].from, member)) return;
    if (member == a->config.self && a->muted && a->withholds) return;
    struct frame frame; /* large, so set only the fields used */
    frame.type = FRAME_VOTE;
    frame.vote = kept_vote(a, view, kind, member);
    uint8_t bytes[VOTE_BYTES_MAX + 16];
    struct writer writer = writer_of(bytes, sizeof bytes);
    frame_put(&writer, &frame);
    CHECK(writer_status(&writer) == STATUS_OK);
    agreement_send(a, to, writer_slice(&writer));
}

void agreement_send_own_vote(struct agreement *a, uint32_t to, const struct view *view, enum vote_kind kind) {
    send_vote_of(a, a->config.self, to, view, kind);
}

void agreement_remind(struct agreement *a, uint32_t member) {
    if (a->final_finalization.bytes > 0) agreement_send_certificate(a, member, a->final_finalization);
    for (uint64_t number = a->final_view + 1; number <= agreement_horizon(a); number++) {
        struct view *view = agreement_view_at(a, number);
        if (view == NULL) continue;
        votes_read_shelved(a, view, VOTE_NOTARIZE, member);
        for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++)
            send_vote_of(a, member, member, view, (enum vote_kind)kind);
    }
}

/* Every resend by a stuck member would trigger help, so limit it to once per delta. */
static bool may_help(struct agreement *a, uint64_t now_us, uint32_t member) {
    if (member >= a->config.members || member == a->config.self) return false;
    if (a->helped_us[member] != 0 && now_us < a->helped_us[member] + a->config.delta_us) return false;
    a->helped_us[member] = now_us;
    return true;
}

/* A repeated vote means that its sender is stuck in that view. Send the certificates, or else our votes. */
static void help_stuck(struct agreement *a, uint64_t now_us, uint32_t from, const struct view *view) {
    if (!may_help(a, now_us, from)) return;
    agreement_send_certificates(a, from, view);
    for (int kind = VOTE_NOTARIZE; kind < KINDS; kind++) {
        if (view->certificates[kind].bytes.bytes == 0) agreement_send_own_vote(a, from, view, (enum vote_kind)kind);
    }
}

/* A vote in a final view is either late or from a member that missed the finalization. Merely late ones arrive within
 * about one more message delay. */
static void help_behind(struct agreement *a, uint64_t now_us, uint32_t from) {
    if (a->final_finalization.bytes == 0 || now_us < a->final_us + 2 * a->config.delta_us) return;
    if (may_help(a, now_us, from)) agreement_send_certificate(a, from, a->final_finalization);
}

/* Exposes a leader that showed us and the voter different blocks, by answering each such vote with the leader's
 * signature on ours. Whichever of us votes later has that signature when the other's vote arrives. */
static void show_other_block(struct agreement *a, uint32_t from, const struct vote *vote) {
    const struct view *view = agreement_view_at(a, vote->view);
    uint32_t leader = agreement_leader(a, vote->view);
    if (vote->kind != VOTE_NOTARIZE || from != vote->member || from == leader || view == NULL) return;
    const struct view_votes *votes = &view->votes[VOTE_NOTARIZE];
    if (!member_set_has(&votes->from, leader) || hash_equal(&votes->votes[leader].block, &vote->block)) return;
    send_vote_of(a, leader, from, view, VOTE_NOTARIZE);
}

enum status agreement_on_vote(struct agreement *a, uint64_t now_us, uint32_t from, const struct vote *vote) {
    if (vote->epoch < a->config.epoch) return STATUS_STALE;
    if (vote->epoch > a->config.epoch) return STATUS_WRONG_EPOCH;
    if (vote->member >= a->config.members) return STATUS_UNKNOWN_MEMBER;
    if (vote->view <= a->final_view) {
        if (from == vote->member) help_behind(a, now_us, from);
        return STATUS_STALE;
    }
    if (!agreement_in_window(a, vote->view)) return STATUS_TOO_MANY;
    struct view *view = agreement_view_at(a, vote->view);
    if (view != NULL) votes_read_shelved(a, view, vote->kind, vote->member);
    if (view != NULL && votes_hold(&view->votes[vote->kind], vote->member, &vote->block)) {
        if (from == vote->member) help_stuck(a, now_us, from, view);
        return STATUS_DUPLICATE;
    }
    TRY(vote_verify(vote, &a->config.chain, &a->config.keyring));
    show_other_block(a, from, vote);
    enum status counted = agreement_count_vote(a, now_us, vote);
    agreement_advance(a, now_us);
    /* Forwarding another member's conflicting vote is not a fault. */
    return counted == STATUS_CONFLICT && from != vote->member ? STATUS_OK : counted;
}
