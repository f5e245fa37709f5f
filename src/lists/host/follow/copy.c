/* The copy (follow/copy.h). Signatures are checked first. Then the changes are made in the trie, and taken back unless its
 * root is the signed one. A whole certificate takes the same way, as its differences from the list. */
#include "follow/copy.h"

#include <stdio.h>

#include "base/planted_bug.h"
#include "text/array.h"
#include "wire/lists/delta.h"

enum { COPY_SLAB_BYTES = 1 << 20 };

struct copy_entry {
    struct trie_leaf leaf;
    uint16_t bytes;
    uint8_t text[];
};

/* Of one subject. NULL stands for no entry. */
struct copy_swap {
    struct copy_entry *before, *after;
};

struct verified_copy {
    struct copy_trust trust;
    struct copy_facts facts;
    struct trust known;
    char *fork;                 /* a proof, or NULL */
    struct genesis *successor;  /* what `trust` borrows once the group has moved, or NULL */
    struct verified_copy *heir; /* that is awaited, or NULL */

    struct trie trie;
    struct pool nodes;
    void **slabs;
    size_t slabs_count;

    /* The certificate without entries and handovers. */
    uint8_t *bare;
    size_t bare_bytes;

    /* Of the last call of copy_take. */
    struct copy_swap *swaps;
    size_t swaps_count;
    struct slice *subjects;
    struct verify_result result;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

/* Entries. */

static struct slice copy_text(const struct copy_entry *entry) { return slice_of(entry->text, entry->bytes); }

static struct slice copy_subject(const struct copy_entry *entry) {
    const uint8_t *tab = memchr(entry->text, '\t', entry->bytes);
    CHECK(tab != NULL);
    return slice_of(entry->text, (size_t)(tab - entry->text));
}

static struct copy_entry *copy_at(const struct verified_copy *copy, const struct hash *key) {
    return (struct copy_entry *)trie_find(&copy->trie, key);
}

static struct copy_entry *copy_entry_new(const struct hash *key, struct slice text) {
    struct copy_entry *entry = malloc(sizeof *entry + text.bytes);
    CHECK(entry != NULL && text.bytes <= UINT16_MAX);
    entry->leaf = trie_leaf_new(key);
    entry->bytes = (uint16_t)text.bytes;
    memcpy(entry->text, text.data, text.bytes);
    trie_leaf_set(&entry->leaf, text, TRIE_NEVER);
    return entry;
}

static void copy_add_slab(struct verified_copy *copy) {
    void *slab = aligned_alloc(TRIE_NODE_BYTES, COPY_SLAB_BYTES);
    CHECK(slab != NULL);
    copy->slabs = array_extended(copy->slabs, copy->slabs_count, sizeof *copy->slabs);
    copy->slabs[copy->slabs_count++] = slab;
    (copy->slabs_count == 1 ? pool_init : pool_continue)(&copy->nodes, slab, COPY_SLAB_BYTES);
}

static void copy_replace(struct verified_copy *copy, const struct copy_entry *old, struct copy_entry *new) {
    if (copy->nodes.capacity - copy->nodes.used < TRIE_NODE_BYTES) copy_add_slab(copy);
    if (new != NULL)
        trie_put(&copy->trie, &copy->nodes, &new->leaf);
    else
        trie_remove(&copy->trie, &copy->nodes, &old->leaf.key);
}

/* Changes. */

/* An empty text removes the entry. */
static void copy_change(struct verified_copy *copy, const struct hash *key, struct slice text) {
    struct copy_swap swap = {.before = copy_at(copy, key)};
    if (swap.before != NULL ? slice_equal(copy_text(swap.before), text) : text.bytes == 0) return;
    if (text.bytes > 0) swap.after = copy_entry_new(key, text);
    copy_replace(copy, swap.before, swap.after);
    copy->swaps = array_extended(copy->swaps, copy->swaps_count, sizeof *copy->swaps);
    copy->swaps[copy->swaps_count++] = swap;
}

static void copy_forget_swaps(struct verified_copy *copy) {
    for (size_t i = 0; i < copy->swaps_count; i++) free(copy->swaps[i].before);
    free(copy->swaps);
    free(copy->subjects);
    copy->swaps = NULL;
    copy->subjects = NULL;
    copy->swaps_count = 0;
}

/* No subject changes twice, so the order does not matter. */
static void copy_take_back(struct verified_copy *copy) {
    for (size_t i = 0; i < copy->swaps_count; i++) {
        struct copy_swap *swap = &copy->swaps[i];
        copy_replace(copy, swap->after, swap->before);
        *swap = (struct copy_swap){swap->after, swap->before};
    }
    trie_seal(&copy->trie);
    copy_forget_swaps(copy);
}

/* Removes the entries after `last` (NULL: from the first) that come before `key` (NULL: all). */
static void copy_remove_between(struct verified_copy *copy, const struct hash *last, const struct hash *key) {
    for (const struct trie_leaf *leaf; (leaf = trie_next(&copy->trie, last)) != NULL;) {
        if (key != NULL && memcmp(leaf->key.bytes, key->bytes, HASH_BYTES) >= 0) return;
        copy_change(copy, &leaf->key, slice_of(NULL, 0));
    }
}

/* The lines have been read before, and their keys ascend. Of a whole list, they are all that stays. */
static void copy_apply(struct verified_copy *copy, struct slice lines, bool is_whole) {
    struct delta_change change;
    struct hash last;
    bool has_last = false, removes = is_whole && copy->trie.count > 0;
    while (lines.bytes > 0) {
        MUST(delta_next_change(&lines, &change));
        if (removes) copy_remove_between(copy, has_last ? &last : NULL, &change.key);
        copy_change(copy, &change.key, change.text);
        last = change.key;
        has_last = true;
    }
    if (removes) copy_remove_between(copy, has_last ? &last : NULL, NULL);
    trie_seal(&copy->trie);
}

static bool copy_is(const struct verified_copy *copy, const struct record_topic *topic) {
    const struct hash root = trie_root(&copy->trie);
    return hash_equal(&root, &topic->list) && copy->trie.count == topic->entries;
}

/* What `verify` would refuse in the whole list. */
static bool copy_swaps_suit(const struct verified_copy *copy, const struct record_topic *topic) {
    struct list_entry entry;
    for (size_t i = 0; i < copy->swaps_count; i++) {
        if (copy->swaps[i].after == NULL) continue;
        MUST(list_entry_read(copy_text(copy->swaps[i].after), &entry));
        if (verify_check_entry(topic, &entry) != STATUS_OK) return false;
    }
    return true;
}

/* Certificates. */

static uint8_t *copy_spell(const struct certificate *certificate, size_t bytes_max, size_t *ret_bytes) {
    struct writer writer = writer_of(malloc(bytes_max), bytes_max);
    CHECK(writer.data != NULL);
    certificate_put(&writer, certificate);
    MUST(writer_status(&writer));
    *ret_bytes = writer.bytes;
    return writer.data;
}

/* A verifier skips the `later` lines and the handovers that it has seen, so anybody may have written those. */
static void copy_keep_certificate(struct verified_copy *copy, struct slice file) {
    struct certificate certificate;
    MUST(certificate_read(file, copy->scratch, sizeof copy->scratch, &certificate));
    const struct history history = {certificate.first_epoch, certificate.handovers, certificate.note};
    trust_advance(&copy->known, &history, &copy->result.roster, copy->facts.height);
    size_t bytes = file.bytes - certificate.handovers.bytes - certificate.later.bytes - certificate.entries.bytes;
    certificate.handovers = certificate.later = certificate.entries = slice_of(NULL, 0);
    certificate.first_epoch = 0;
    certificate.has_covers = copy->facts.has_covers;
    free(copy->bare);
    copy->bare = copy_spell(&certificate, bytes, &copy->bare_bytes);
}

static void copy_name_changes(struct verified_copy *copy, struct copy_outcome *outcome) {
    outcome->is_anew = copy->facts.height == 0 || copy->swaps_count > DELTA_CHANGES_MAX;
    if (outcome->is_anew) copy_forget_swaps(copy);
    if (copy->swaps_count == 0) return;
    copy->subjects = calloc(copy->swaps_count, sizeof *copy->subjects);
    CHECK(copy->subjects != NULL);
    for (size_t i = 0; i < copy->swaps_count; i++)
        copy->subjects[i] = copy_subject(copy->swaps[i].after != NULL ? copy->swaps[i].after : copy->swaps[i].before);
    outcome->subjects = copy->subjects;
    outcome->subjects_count = copy->swaps_count;
}

static struct copy_outcome copy_adopt(struct verified_copy *copy, struct slice certificate) {
    const struct verify_result *result = &copy->result;
    struct copy_outcome outcome = {COPY_NEWER, result->checkpoint.height, .before = copy->facts};
    copy_name_changes(copy, &outcome);
    copy->facts = (struct copy_facts){.height = result->checkpoint.height,
                                      .epoch = result->roster.epoch,
                                      .as_of_us = result->as_of_us,
                                      .entries = result->topic.entries,
                                      .marking = result->topic.terms.marking,
                                      .witnesses = result->topic.witnesses,
                                      .has_covers = record_topic_has_covers(&result->topic)};
    genesis_chain(copy->trust.genesis, &copy->facts.chain);
    copy_keep_certificate(copy, certificate);
    return outcome;
}

static struct copy_outcome copy_refusal(const char *why) { return (struct copy_outcome){COPY_REFUSED, .why = why}; }

/* COPY_NEWER if it is worth going on. */
static struct copy_outcome copy_verify(struct verified_copy *copy, struct slice certificate, bool is_bare,
                                       uint64_t not_before_us) {
    const struct verify_policy policy = {
        .pinned = copy_roster(copy), .wanted = WANTED_LIST, .topic = copy->trust.topic, .is_bare = is_bare};
    enum verify_step step;
    const char *fork = PLANTED_BUG(FOLLOWER_KEEPS_FIRST_ROSTER) ? NULL : copy_compare(copy, certificate);
    if (fork != NULL) return copy_refusal(fork);
    if (verify_certificate(certificate, copy->trust.genesis, &policy, copy->scratch, sizeof copy->scratch,
                           &copy->result, &step) != STATUS_OK) {
        if (verify_is_foreign(certificate, copy->trust.genesis, copy->scratch, sizeof copy->scratch))
            return copy_refusal(
                "it belongs to another group. If yours has gone on as a successor, get its new genesis.json from someone you trust");
        if (step == VERIFY_PINNED && copy->facts.height > 0)
            return (struct copy_outcome){COPY_NO_NEWER, .why = verify_step_fault(step)};
        return copy_refusal(verify_step_fault(step));
    }
    if (copy->facts.height == 0 && copy->result.as_of_us < not_before_us)
        return (struct copy_outcome){COPY_REFUSED, .why = verify_step_fault(VERIFY_AGE),
                                     .too_old_us = copy->result.as_of_us};
    uint64_t height = copy->result.checkpoint.height;
    if (height == copy->facts.height && !copy_is(copy, &copy->result.topic))
        return copy_refusal("a quorum has signed two different lists for one height");
    bool is_newer = height > copy->facts.height || PLANTED_BUG(OLDER_LIST_TAKEN);
    return (struct copy_outcome){is_newer ? COPY_NEWER : COPY_NO_NEWER, .height = height};
}

static struct copy_outcome copy_take_in_chain(struct verified_copy *copy, struct slice file, uint64_t not_before_us) {
    struct delta delta = {.certificate = file};
    bool is_delta = delta_is_named(file);
    copy_forget_swaps(copy);
    enum status status = is_delta ? delta_read(file, copy->scratch, sizeof copy->scratch, &delta) : STATUS_OK;
    if (status != STATUS_OK)
        return copy_refusal(status == STATUS_VERSION ? verify_step_fault(VERIFY_VERSION) : "the delta is damaged");
    if (delta.since > copy->facts.height) return copy_refusal("its changes begin after the list that is held");
    struct copy_outcome outcome = copy_verify(copy, delta.certificate, is_delta, not_before_us);
    if (outcome.verdict != COPY_NEWER) return outcome;
    copy_apply(copy, is_delta ? delta.changes : copy->result.entries, !is_delta);
    if (PLANTED_BUG(DELTA_NOT_CHECKED)) return copy_adopt(copy, delta.certificate);
    if (copy_is(copy, &copy->result.topic) && (!is_delta || copy_swaps_suit(copy, &copy->result.topic)))
        return copy_adopt(copy, delta.certificate);
    copy_take_back(copy);
    return (struct copy_outcome){COPY_MISFIT, outcome.height,
                                 .why = "its changes don't lead to the list the members signed"};
}

struct copy_outcome copy_take(struct verified_copy *copy, struct slice file, uint64_t not_before_us) {
    if (copy->heir == NULL || !verify_is_foreign(file, copy->trust.genesis, copy->scratch, sizeof copy->scratch))
        return copy_take_in_chain(copy, file, not_before_us);
    struct copy_outcome outcome = copy_take_in_chain(copy->heir, file, copy->facts.height > 0 ? 0 : not_before_us);
    if (outcome.verdict != COPY_NEWER) return outcome;
    outcome.before = copy->facts;
    copy_move(copy);
    return outcome;
}

/* Its life. */

static void copy_begin(struct verified_copy *copy) {
    struct roster founders;
    struct hash chain;
    roster_of(copy->trust.genesis, &founders);
    genesis_chain(copy->trust.genesis, &chain);
    trust_init(&copy->known, &chain, copy->trust.pinned != NULL ? copy->trust.pinned : &founders);
}

struct verified_copy *copy_new(const struct copy_trust *trust) {
    struct verified_copy *copy = calloc(1, sizeof *copy);
    CHECK(copy != NULL);
    copy->trust = *trust;
    copy_begin(copy);
    return copy;
}

static void copy_empty(struct verified_copy *copy) {
    copy_forget_swaps(copy);
    for (struct trie_leaf *leaf; (leaf = trie_next(&copy->trie, NULL)) != NULL; free(leaf))
        trie_remove(&copy->trie, &copy->nodes, &leaf->key);
    copy->facts = (struct copy_facts){0};
    trust_free(&copy->known);
}

static void copy_release(struct verified_copy *copy) {
    copy_empty(copy);
    for (size_t i = 0; i < copy->slabs_count; i++) free(copy->slabs[i]);
    free(copy->slabs);
    free(copy->bare);
    free(copy->fork);
    free(copy->successor);
}

static void copy_drop_heir(struct verified_copy *copy) {
    if (copy->heir != NULL) copy_release(copy->heir);
    free(copy->heir);
}

void copy_free(struct verified_copy *copy) {
    copy_drop_heir(copy);
    copy_release(copy);
    free(copy);
}

void copy_await(struct verified_copy *copy, const struct genesis *genesis) {
    struct genesis *successor = malloc(sizeof *successor);
    CHECK(successor != NULL);
    *successor = *genesis;
    copy_drop_heir(copy);
    copy->heir = copy_new(&(struct copy_trust){.genesis = successor, .topic = copy->trust.topic});
    copy->heir->successor = successor;
    if (PLANTED_BUG(LIST_DROPPED_FOR_SUCCESSOR)) copy_move(copy);
}

/* Nothing before `result` points into the struct itself. */
void copy_move(struct verified_copy *copy) {
    struct verified_copy *heir = copy->heir;
    if (heir == NULL) return;
    copy_release(copy);
    memcpy(copy, heir, offsetof(struct verified_copy, result));
    free(heir);
}

/* Histories. */

const char *copy_fork(const struct verified_copy *copy) { return copy->fork; }

void copy_set_fork(struct verified_copy *copy, const char *proof) {
    free(copy->fork);
    copy->fork = proof != NULL ? strdup(proof) : NULL;
}

static bool copy_forks(struct verified_copy *copy, const struct history *history) {
    char *proof = trust_fork(&copy->known, history);
    if (proof == NULL) return false;
    bool is_older =
        copy->fork != NULL && trust_fork_epoch(slice_of_text(proof)) < trust_fork_epoch(slice_of_text(copy->fork));
    free(is_older ? proof : copy->fork);
    if (!is_older) copy->fork = proof;
    return true;
}

const char *copy_compare(struct verified_copy *copy, struct slice file) {
    const struct history history = history_of(file);
    return copy_forks(copy, &history) ? "it is of another history than the one that is trusted" : NULL;
}

enum status copy_learn(struct verified_copy *copy, const struct hash *chain, const struct history *history) {
    if (copy->heir != NULL && hash_equal(chain, &copy->heir->known.chain)) copy = copy->heir;
    if (!hash_equal(chain, &copy->known.chain)) return STATUS_WRONG_CHAIN;
    if (!copy_forks(copy, history)) return trust_learn(&copy->known, history);
    copy_empty(copy);
    copy_begin(copy);
    TRY(trust_learn(&copy->known, history));
    return STATUS_FORKED;
}

/* Reading. */

const struct trust *copy_known(const struct verified_copy *copy) { return &copy->known; }

const struct verified_copy *copy_heir(const struct verified_copy *copy) { return copy->heir; }

const struct genesis *copy_genesis(const struct verified_copy *copy) { return copy->trust.genesis; }

const struct roster *copy_roster(const struct verified_copy *copy) {
    return PLANTED_BUG(FOLLOWER_KEEPS_FIRST_ROSTER) ? &copy->known.first : &copy->known.newest;
}

const struct copy_facts *copy_facts(const struct verified_copy *copy) { return &copy->facts; }

bool copy_find(const struct verified_copy *copy, struct slice subject, struct list_entry *ret_entry) {
    const struct hash key = topic_key_of_text(subject);
    const struct copy_entry *entry = copy_at(copy, &key);
    if (entry != NULL) MUST(list_entry_read(copy_text(entry), ret_entry));
    return entry != NULL;
}

struct copy_visitor {
    copy_visit *visit;
    void *context;
};

static bool copy_visit_leaf(void *context, struct trie_leaf *leaf) {
    const struct copy_visitor *visitor = context;
    struct list_entry entry;
    MUST(list_entry_read(copy_text((struct copy_entry *)leaf), &entry));
    visitor->visit(visitor->context, &entry);
    return true;
}

void copy_each(const struct verified_copy *copy, copy_visit *visit, void *context) {
    trie_each_after(&copy->trie, NULL, copy_visit_leaf, &(struct copy_visitor){visit, context});
}

/* Writing. */

/* With the handovers that end `epoch` and those after it. */
static uint8_t *copy_bare_from(struct verified_copy *copy, uint64_t epoch, size_t *ret_bytes) {
    struct certificate certificate;
    MUST(certificate_read(slice_of(copy->bare, copy->bare_bytes), copy->scratch, sizeof copy->scratch, &certificate));
    certificate.first_epoch = epoch;
    certificate.handovers = history_lines(&copy->known.history, epoch, copy->facts.epoch);
    return copy_spell(&certificate,
                      copy->bare_bytes + certificate.handovers.bytes + sizeof "first-epoch 18446744073709551615",
                      ret_bytes);
}

static bool copy_count_leaf(void *context, struct trie_leaf *leaf) {
    *(size_t *)context += sizeof "entry " + ((struct copy_entry *)leaf)->bytes;
    return true;
}

static bool copy_put_leaf(void *context, struct trie_leaf *leaf) {
    const struct copy_entry *entry = (struct copy_entry *)leaf;
    writer_put_text(context, "entry ");
    writer_put(context, entry->text, entry->bytes);
    writer_put_u8(context, '\n');
    return true;
}

static void copy_note_free(void *context, const struct list_entry *entry) { *(bool *)context |= entry->is_free; }

/* A list whose covers were just switched off can still have free entries, which a reader of version 2 would misread. */
static bool copy_has_leftovers(const struct verified_copy *copy) {
    bool has_free = false;
    if (!copy->facts.has_covers && copy->facts.witnesses > 0) copy_each(copy, copy_note_free, &has_free);
    return has_free;
}

char *copy_certificate(struct verified_copy *copy, size_t *ret_bytes) {
    size_t bare_bytes;
    uint8_t *bare = copy_bare_from(copy, copy->known.first.epoch, &bare_bytes);
    size_t bytes = bare_bytes, at = certificate_entries_offset(slice_of(bare, bare_bytes));
    trie_each_after(&copy->trie, NULL, copy_count_leaf, &bytes);
    struct writer writer = writer_of(malloc(bytes), bytes);
    CHECK(writer.data != NULL);
    writer_put(&writer, bare, at);
    trie_each_after(&copy->trie, NULL, copy_put_leaf, &writer);
    writer_put(&writer, bare + at, bare_bytes - at);
    MUST(writer_status(&writer));
    if (copy_has_leftovers(copy)) certificate_mark_covers(writer.data);
    free(bare);
    *ret_bytes = writer.bytes;
    return (char *)writer.data;
}

struct copy_named {
    struct hash key;
    struct slice subject;
    struct copy_entry *entry;
};

static int copy_by_key(const void *a, const void *b) {
    return memcmp(((const struct copy_named *)a)->key.bytes, ((const struct copy_named *)b)->key.bytes, HASH_BYTES);
}

char *copy_delta(struct verified_copy *copy, const struct copy_facts *since, const struct slice *subjects,
                 size_t count, size_t *ret_bytes) {
    size_t bare_bytes;
    uint8_t *bare = copy_bare_from(copy, since->epoch, &bare_bytes);
    size_t bytes = DELTA_HEAD_BYTES_MAX + bare_bytes;
    struct copy_named *named = calloc(count + 1, sizeof *named);
    CHECK(named != NULL && count <= DELTA_CHANGES_MAX);
    for (size_t i = 0; i < count; i++) {
        named[i] = (struct copy_named){.key = topic_key_of_text(subjects[i]), .subject = subjects[i]};
        named[i].entry = copy_at(copy, &named[i].key);
        bytes += sizeof "entry " + (named[i].entry != NULL ? named[i].entry->bytes : subjects[i].bytes);
    }
    array_sort(named, count, sizeof *named, copy_by_key);
    struct writer writer = writer_of(malloc(bytes), bytes);
    CHECK(writer.data != NULL);
    delta_put_head(&writer, since->height);
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && copy_by_key(&named[i - 1], &named[i]) == 0) continue;
        if (named[i].entry != NULL)
            (void)copy_put_leaf(&writer, &named[i].entry->leaf);
        else
            delta_put_gone(&writer, named[i].subject);
    }
    writer_put(&writer, bare, bare_bytes);
    MUST(writer_status(&writer));
    free(named);
    free(bare);
    *ret_bytes = writer.bytes;
    return (char *)writer.data;
}
