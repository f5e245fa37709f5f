#include "standing/standing.h"

#include "base/arena.h"
#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "quorum/quorum.h"
#include "retired/detectors/collusion.h"
#include "retired/detectors/copying.h"
#include "retired/detectors/drift.h"
#include "retired/detectors/omission.h"
#include "retired/detectors/sign.h"
#include "retired/detectors/timing.h"
#include "standing/penalties.h"
#include "standing/straying.h"

/* A fifth of the threshold is noise. Rounded up, so that suspicion is never above four fifths. */
#define SUSPICION_FROM 13108
#define SUSPICION_MAX  52428

_Static_assert(STANDING_FAMILIES_MAX <= 16, "a set of families is saved in 16 bits");
_Static_assert(STANDING_ONE - SUSPICION_MAX >= STANDING_ONE / 5, "a fifth of the weight stays");

/* The detectors of one family of questions. */
struct family_detectors {
    bool open;           /* has had a panel */
    bool dirty;          /* has had one in this block */
    uint64_t counted_us; /* latest_us of the last panel that the detectors of uploads took; 0 under older rules */
    struct drift drift;
    struct sign sign;
    struct collusion collusion;
    struct timing timing;
    struct copying_detector copying;
    struct omission omission;
    uint32_t ratios[DETECTORS][MEMBERS_MAX];
};

struct member {
    struct reputation reputation;
    struct reputation challenged; /* by challenges alone, from RULES_DISSENT on */
    struct standing_answers answers;
    bool is_absent;         /* nobody is at this place */
    uint64_t probation_end; /* height of the first block of full weight */
    uint32_t probation_left;
    uint32_t ratio;
    uint32_t suspicion;
    enum standing_proof proof;
    uint32_t straying_ratio;
    uint32_t raised[DETECTORS]; /* bitmap of families with an active alarm, and of STRAYING_FAMILY */
    uint32_t fresh[DETECTORS];  /* raised in this block and not taken yet */
};

struct standing {
    uint32_t members; /* places */
    uint32_t heads;   /* occupied places */
    bool resized;     /* since the last block */
    bool enhanced;
    bool has_few_penalties; /* RULES_FEW_PENALTIES */
    bool has_straying;      /* RULES_STRAYING */
    bool has_uploads;       /* RULES_BATCH_TIMING */
    bool has_answers;       /* RULES_MEMBER_ANSWERS */
    bool has_base_weights;  /* RULES_DISSENT */
    bool ignores_panels;    /* RULES_NO_PANELS */
    uint32_t alarms;        /* fresh bits */
    uint32_t weights[MEMBERS_MAX];
    uint32_t base_weights[MEMBERS_MAX];
    struct member member[MEMBERS_MAX];
    uint8_t *memory[STANDING_FAMILIES_MAX];
    struct family_detectors family[STANDING_FAMILIES_MAX];
    struct straying straying[MEMBERS_MAX];
};

/* The common interface of the detectors. */
struct detector_row {
    const char *name;
    size_t (*bytes)(uint32_t members);
    void (*init)(struct family_detectors *family, void *memory, uint32_t members);
    void (*on_panel)(struct family_detectors *family, const struct sealed_panel *sealed);
    uint32_t (*ratio)(const struct family_detectors *family, uint32_t member, bool enhanced);
    void (*forget)(struct family_detectors *family, uint32_t member);
    void (*resize)(struct family_detectors *family, uint32_t heads);
    void (*widen)(struct family_detectors *family, void *memory, uint32_t members);
    void (*save)(const struct family_detectors *family, struct outlet *outlet);
    enum status (*load)(struct family_detectors *family, struct reader *reader);
};

#define DETECTOR(x)                                                                                                  \
    static void init_##x(struct family_detectors *family, void *memory, uint32_t members) {                          \
        x##_init(&family->x, memory, members);                                                                       \
    }                                                                                                                \
    static void on_panel_##x(struct family_detectors *family, const struct sealed_panel *sealed) {                   \
        x##_on_panel(&family->x, sealed);                                                                            \
    }                                                                                                                \
    static uint32_t ratio_##x(const struct family_detectors *family, uint32_t member, bool enhanced) {               \
        return x##_ratio(&family->x, member, enhanced);                                                              \
    }                                                                                                                \
    static void forget_##x(struct family_detectors *family, uint32_t member) { x##_forget(&family->x, member); }     \
    static void resize_##x(struct family_detectors *family, uint32_t heads) { x##_resize(&family->x, heads); }       \
    static void widen_##x(struct family_detectors *family, void *memory, uint32_t members) {                         \
        x##_widen(&family->x, memory, members);                                                                      \
    }                                                                                                                \
    static void save_##x(const struct family_detectors *family, struct outlet *outlet) {                             \
        x##_save(&family->x, outlet);                                                                                \
    }                                                                                                                \
    static enum status load_##x(struct family_detectors *family, struct reader *reader) {                            \
        return x##_load(&family->x, reader);                                                                         \
    }
DETECTOR(drift)
DETECTOR(sign)
DETECTOR(collusion)
DETECTOR(timing)
DETECTOR(copying)
DETECTOR(omission)
#undef DETECTOR

#define ROW(x)                                                                                                       \
    { #x, x##_bytes, init_##x, on_panel_##x, ratio_##x, forget_##x, resize_##x, widen_##x, save_##x, load_##x }
static const struct detector_row detectors[DETECTORS] = {
    [DETECTOR_DRIFT] = ROW(drift),   [DETECTOR_SIGN] = ROW(sign),       [DETECTOR_COLLUSION] = ROW(collusion),
    [DETECTOR_TIMING] = ROW(timing), [DETECTOR_COPYING] = ROW(copying), [DETECTOR_OMISSION] = ROW(omission),
};
#undef ROW

static const char *const proof_names[STANDING_PROOFS] = {
    [STANDING_PROOF_NONE] = "none",     [STANDING_PROOF_FORK] = "fork",     [STANDING_PROOF_VOTE] = "vote",
    [STANDING_PROOF_ANSWER] = "answer", [STANDING_PROOF_REVEAL] = "reveal",
};

const char *detector_name(enum detector detector) {
    CHECK((unsigned)detector <= DETECTORS);
    return detector == DETECTORS ? "none" : detectors[detector].name;
}

const char *standing_proof_name(enum standing_proof proof) {
    CHECK((unsigned)proof < STANDING_PROOFS);
    return proof_names[proof];
}

static size_t family_bytes(uint32_t members) {
    size_t bytes = 0;
    for (uint32_t d = 0; d < DETECTORS; d++) bytes += arena_rounded(detectors[d].bytes(members));
    return bytes;
}

size_t standing_bytes(uint32_t members) {
    return arena_rounded(sizeof(struct standing)) + STANDING_FAMILIES_MAX * family_bytes(members);
}

struct standing *standing_init(void *zeroed_memory, size_t bytes, uint32_t members) {
    CHECK(members >= 1 && members <= MEMBERS_MAX && bytes >= standing_bytes(members));
    struct arena arena;
    arena_init(&arena, zeroed_memory, bytes);
    struct standing *standing = arena_take(&arena, sizeof *standing);
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++)
        standing->memory[f] = arena_take(&arena, family_bytes(members));
    standing->members = members;
    standing->heads = members;
    for (uint32_t i = 0; i < members; i++) standing->weights[i] = (uint32_t)STANDING_ONE;
    return standing;
}

size_t standing_places_bytes(uint32_t members) { return STANDING_FAMILIES_MAX * family_bytes(members); }

void standing_widen(struct standing *standing, void *zeroed_memory, uint32_t members) {
    CHECK(members > standing->members && members <= MEMBERS_MAX);
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        uint8_t *memory = standing->memory[f] = (uint8_t *)zeroed_memory + f * family_bytes(members);
        for (uint32_t d = 0; d < DETECTORS && standing->family[f].open; d++) {
            detectors[d].widen(&standing->family[f], memory, members);
            memory += arena_rounded(detectors[d].bytes(members));
        }
    }
    while (standing->members < members) standing->member[standing->members++].is_absent = true;
}

uint32_t standing_members(const struct standing *standing) { return standing->members; }

/* Initialises a family's memory on first use. */
static struct family_detectors *family_open(struct standing *standing, uint32_t number) {
    struct family_detectors *family = &standing->family[number];
    if (family->open) return family;
    family->open = true;
    uint8_t *memory = standing->memory[number];
    for (uint32_t d = 0; d < DETECTORS; d++) {
        detectors[d].init(family, memory, standing->members);
        detectors[d].resize(family, standing->heads);
        memory += arena_rounded(detectors[d].bytes(standing->members));
    }
    return family;
}

static void standing_check_panel(const struct standing *standing, const struct sealed_panel *sealed) {
    CHECK(sealed->family < STANDING_FAMILIES_MAX);
    CHECK(sealed->hypotheses >= HYPOTHESES_MIN && sealed->hypotheses <= HYPOTHESES_MAX && sealed->cap > 0);
    CHECK(sealed->reports >= 1 && sealed->reports <= standing->members);
    for (uint32_t r = 0; r < sealed->reports; r++) {
        CHECK(sealed->report[r].member < standing->members);
        CHECK(r == 0 || sealed->report[r].member > sealed->report[r - 1].member);
    }
}

/* When a report comes, and whether in time, is a fact about its upload. An upload with 200 reports is one coincidence or one
 * miss, so these detectors take only panels that share no batch: each opens after all batches of the one before. */
static bool standing_watches_uploads(uint32_t detector) {
    return detector == DETECTOR_TIMING || detector == DETECTOR_OMISSION;
}

void standing_on_panel(struct standing *standing, const struct sealed_panel *sealed) {
    standing_check_panel(standing, sealed);
    if (standing->ignores_panels) return;
    struct family_detectors *family = family_open(standing, sealed->family);
    family->dirty = true;
    bool overlaps = standing->has_uploads && sealed->opened_us <= family->counted_us;
    if (standing->has_uploads && !overlaps) family->counted_us = sealed->latest_us;
    for (uint32_t d = 0; d < DETECTORS; d++)
        if (!overlaps || !standing_watches_uploads(d)) detectors[d].on_panel(family, sealed);
}

static struct member *member_at(struct standing *standing, uint32_t member) {
    CHECK(member < standing->members);
    return &standing->member[member];
}

void standing_on_reading(struct standing *standing, uint32_t member, const struct judged_reading *reading) {
    CHECK(standing->has_straying && member < standing->members && !standing->member[member].is_absent);
    straying_add(&standing->straying[member], reading);
}

void standing_expire_strays(struct standing *standing, uint64_t now_us) {
    for (uint32_t i = 0; i < standing->members; i++)
        if (standing->member[i].straying_ratio > 0) straying_expire(&standing->straying[i], now_us);
}

const struct straying *standing_straying(const struct standing *standing, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return &standing->straying[member];
}

void standing_on_challenge(struct standing *standing, uint32_t member, enum challenge_outcome outcome) {
    static const struct {
        uint32_t good;
        uint32_t bad;
    } counts[] = {[CHALLENGE_RIGHT] = {1, 0}, [CHALLENGE_WRONG] = {0, 8}, [CHALLENGE_MISSING] = {0, 1}};
    CHECK((unsigned)outcome < sizeof counts / sizeof counts[0]);
    struct member *its = member_at(standing, member);
    const uint64_t good = (uint64_t)counts[outcome].good << 16, bad = (uint64_t)counts[outcome].bad << 16;
    reputation_add(&its->reputation, good, bad);
    if (standing->has_base_weights) reputation_add(&its->challenged, good, bad);
    if (standing->has_answers) its->answers.challenges[outcome]++;
    if (outcome == CHALLENGE_WRONG) standing_on_proof(standing, member, STANDING_PROOF_ANSWER);
}

void standing_on_late_answer(struct standing *standing, uint32_t member) {
    reputation_forgive(&member_at(standing, member)->challenged);
}

void standing_on_canary(struct standing *standing, uint32_t member, int32_t gain) {
    struct member *its = member_at(standing, member);
    reputation_add_canary(&its->reputation, gain);
    if (!standing->has_answers) return;
    its->answers.canaries++;
    its->answers.canary_loss += (uint64_t)(STANDING_ONE - gain);
}

void standing_on_proof(struct standing *standing, uint32_t member, enum standing_proof proof) {
    CHECK(proof > STANDING_PROOF_NONE && proof < STANDING_PROOFS);
    struct member *its = member_at(standing, member);
    if (its->proof == STANDING_PROOF_NONE) its->proof = proof;
}

void standing_admit(struct standing *standing, uint32_t member, uint64_t height) {
    CHECK(height <= UINT64_MAX - STANDING_PROBATION_BLOCKS);
    member_at(standing, member)->probation_end = height + STANDING_PROBATION_BLOCKS;
}

/* Half of `weight` in the first block of the probation. */
static uint32_t standing_earned(const struct member *its, uint64_t weight) {
    uint64_t earned = 2 * STANDING_PROBATION_BLOCKS - its->probation_left;
    return (uint32_t)(weight * earned / (2 * STANDING_PROBATION_BLOCKS));
}

static uint32_t standing_weight_of(const struct member *its) {
    if (its->is_absent || its->proof != STANDING_PROOF_NONE) return 0;
    uint64_t weight = (uint64_t)reputation_value(&its->reputation) * ((uint32_t)STANDING_ONE - its->suspicion) >> 16;
    return standing_earned(its, weight);
}

static void standing_resize_detectors(struct standing *standing, uint32_t heads) {
    standing->heads = heads;
    standing->resized = true;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++)
        for (uint32_t d = 0; d < DETECTORS && standing->family[f].open; d++)
            detectors[d].resize(&standing->family[f], heads);
}

static void standing_clear_detector(struct standing *standing, uint32_t d, uint32_t member) {
    struct member *its = &standing->member[member];
    standing->alarms -= (uint32_t)__builtin_popcount(its->fresh[d]);
    its->raised[d] = its->fresh[d] = 0;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        if (!standing->family[f].open) continue;
        detectors[d].forget(&standing->family[f], member);
        standing->family[f].ratios[d][member] = 0;
    }
}

static void forget_detections(struct standing *standing, uint32_t member) {
    struct member *its = &standing->member[member];
    for (uint32_t d = 0; d < DETECTORS; d++) standing_clear_detector(standing, d, member);
    its->ratio = its->suspicion = its->straying_ratio = 0;
    straying_expire(&standing->straying[member], UINT64_MAX);
}

void standing_vacate(struct standing *standing, uint32_t member) {
    struct member *its = member_at(standing, member);
    CHECK(!its->is_absent && standing->heads > 1);
    forget_detections(standing, member);
    its->is_absent = true;
    its->probation_end = its->probation_left = 0;
    standing->weights[member] = 0;
    standing_resize_detectors(standing, standing->heads - 1);
}

void standing_fill(struct standing *standing, uint32_t member, uint64_t height) {
    struct member *its = member_at(standing, member);
    CHECK(its->is_absent);
    *its = (struct member){.probation_left = STANDING_PROBATION_BLOCKS};
    standing_admit(standing, member, height);
    standing->weights[member] = standing_weight_of(its);
    standing_resize_detectors(standing, standing->heads + 1);
}

/* Raises the alarm at the threshold and clears it below half. */
static void alarm_update(struct standing *standing, struct member *its, uint32_t d, uint32_t family, uint32_t ratio) {
    uint32_t bit = 1u << family;
    bool raised = (its->raised[d] & bit) != 0;
    if (!raised && ratio >= (uint32_t)STANDING_ONE) {
        its->raised[d] |= bit;
        its->fresh[d] |= bit;
        standing->alarms++;
    } else if (raised && ratio < (uint32_t)STANDING_ONE / 2) {
        its->raised[d] &= ~bit;
    }
}

static void family_refresh(struct standing *standing, uint32_t number) {
    struct family_detectors *family = &standing->family[number];
    for (uint32_t d = 0; d < DETECTORS; d++) {
        for (uint32_t i = 0; i < standing->members; i++) {
            uint32_t ratio = detectors[d].ratio(family, i, standing->enhanced);
            CHECK(ratio <= (uint32_t)STANDING_RATIO_MAX);
            family->ratios[d][i] = ratio;
            alarm_update(standing, &standing->member[i], d, number, ratio);
        }
    }
    family->dirty = false;
}

/* The ratios of all detectors, each the largest over families; ret_family[d] is the first that has it. */
static void ratios_of(const struct standing *standing, uint32_t member, uint32_t *ret_ratios, uint32_t *ret_family) {
    for (uint32_t d = 0; d < DETECTORS; d++) ret_ratios[d] = ret_family[d] = 0;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        if (!standing->family[f].open) continue;
        for (uint32_t d = 0; d < DETECTORS; d++) {
            uint32_t ratio = standing->family[f].ratios[d][member];
            if (ratio <= ret_ratios[d]) continue;
            ret_ratios[d] = ratio;
            ret_family[d] = f;
        }
    }
    if (standing->member[member].straying_ratio <= ret_ratios[DETECTOR_DRIFT]) return;
    ret_ratios[DETECTOR_DRIFT] = standing->member[member].straying_ratio;
    ret_family[DETECTOR_DRIFT] = STRAYING_FAMILY;
}

/* The detector with the largest ratio, DETECTORS when all are 0. */
static enum detector reason_of(const uint32_t *ratios) {
    enum detector reason = DETECTORS;
    for (uint32_t d = 0; d < DETECTORS; d++) {
        if (ratios[d] > (reason == DETECTORS ? 0 : ratios[reason])) reason = (enum detector)d;
    }
    return reason;
}

/* The suspicion s defined in standing.h. The factors of 4/5 cancel, leaving a clamped S/h - 1/5. */
static uint32_t standing_suspicion_of(uint32_t ratio) {
    if (ratio <= SUSPICION_FROM) return 0;
    return ratio - SUSPICION_FROM < SUSPICION_MAX ? ratio - SUSPICION_FROM : SUSPICION_MAX;
}

/* A member with a proof has no weight to lose, so it does not count among the F. */
static bool is_suspect(const struct member *its) {
    return its->proof == STANDING_PROOF_NONE && standing_suspicion_of(its->ratio) > 0;
}

/* The F largest ratios, the lower number first among equals: everybody with fewer than F before it. */
static void standing_update_suspicion(struct standing *standing) {
    uint16_t suspects[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < standing->members; i++) {
        standing->member[i].suspicion = 0;
        if (is_suspect(&standing->member[i])) suspects[count++] = (uint16_t)i;
    }
    uint32_t most = (standing->heads - 1) / 3;
    for (uint32_t s = 0; s < count; s++) {
        struct member *its = &standing->member[suspects[s]];
        uint32_t before = 0;
        for (uint32_t o = 0; o < count && before < most; o++) {
            uint32_t other = standing->member[suspects[o]].ratio;
            if (other > its->ratio || (other == its->ratio && o < s)) before++;
        }
        if (before < most) its->suspicion = standing_suspicion_of(its->ratio);
    }
}

/* Up to rules 4, a low reputation can cost any number of members nearly all their weight. */
static void standing_weigh_4(struct standing *standing) {
    standing_update_suspicion(standing);
    for (uint32_t i = 0; i < standing->members; i++) standing->weights[i] = standing_weight_of(&standing->member[i]);
}

static void standing_weigh(struct standing *standing) {
    struct penalty_case cases[MEMBERS_MAX];
    uint32_t count = 0;
    if (!standing->has_few_penalties) {
        standing_weigh_4(standing);
        return;
    }
    for (uint32_t i = 0; i < standing->members; i++) {
        struct member *its = &standing->member[i];
        standing->weights[i] = standing->base_weights[i] = its->suspicion = 0;
        if (its->is_absent || its->proof != STANDING_PROOF_NONE) continue;
        standing->base_weights[i] = standing_earned(its, reputation_value(&its->challenged));
        cases[count++] =
            (struct penalty_case){i, standing_earned(its, STANDING_ONE), reputation_value(&its->reputation),
                                  standing_suspicion_of(its->ratio), its->ratio};
    }
    penalties_apply(cases, count, standing->heads);
    for (uint32_t c = 0; c < count; c++) {
        standing->weights[cases[c].member] = cases[c].weight;
        standing->member[cases[c].member].suspicion = cases[c].suspicion;
    }
}

static void renew_ratio(struct standing *standing, uint32_t member) {
    uint32_t ratios[DETECTORS];
    uint32_t families[DETECTORS];
    ratios_of(standing, member, ratios, families);
    enum detector reason = reason_of(ratios);
    standing->member[member].ratio = reason == DETECTORS ? 0 : ratios[reason];
}

/* What older rules made of uploads would now take hundreds of further ones to fade. */
static void standing_forget_uploads(struct standing *standing) {
    for (uint32_t i = 0; i < standing->members; i++) {
        for (uint32_t d = 0; d < DETECTORS; d++)
            if (standing_watches_uploads(d)) standing_clear_detector(standing, d, i);
        renew_ratio(standing, i);
    }
}

/* A detector's sums fall only with further panels, so without those an alarm would cost its member weight for ever. */
static void standing_forget_panels(struct standing *standing) {
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) standing->family[f].open = false;
    for (uint32_t i = 0; i < standing->members; i++) {
        for (uint32_t d = 0; d < DETECTORS; d++) standing->member[i].raised[d] &= 1u << STRAYING_FAMILY;
        renew_ratio(standing, i);
    }
}

void standing_begin_epoch(struct standing *standing, uint32_t rules) {
    standing->ignores_panels = rules >= RULES_NO_PANELS;
    if (standing->ignores_panels) standing_forget_panels(standing);
    if (!standing->has_uploads && rules >= RULES_BATCH_TIMING) standing_forget_uploads(standing);
    standing->has_uploads = rules >= RULES_BATCH_TIMING;
    standing->has_answers = rules >= RULES_MEMBER_ANSWERS;
    standing->has_base_weights = rules >= RULES_DISSENT;
    standing->has_few_penalties = rules >= RULES_FEW_PENALTIES;
    standing->has_straying = rules >= RULES_STRAYING;
    /* A small group chose its newcomers unanimously, and its lists need their whole weight. */
    for (uint32_t i = 0; i < standing->members && rules >= RULES_SMALL_GROUPS && quorum_is_small(standing->heads);
         i++)
        standing->member[i].probation_end = standing->member[i].probation_left = 0;
    if (standing->has_few_penalties) standing_weigh(standing);
}

static void forget_alarms(struct standing *standing) {
    if (standing->alarms == 0) return;
    for (uint32_t i = 0; i < standing->members; i++) {
        for (uint32_t d = 0; d < DETECTORS; d++) standing->member[i].fresh[d] = 0;
    }
    standing->alarms = 0;
}

static uint32_t probation_left(const struct member *its, uint64_t height) {
    uint64_t left = its->probation_end > height ? its->probation_end - height : 0;
    return (uint32_t)num_min_u64(left, STANDING_PROBATION_BLOCKS);
}

/* Whether its ratio has changed. */
static bool standing_refresh_straying(struct standing *standing, uint32_t member) {
    struct member *its = &standing->member[member];
    uint32_t before = its->straying_ratio;
    its->straying_ratio = straying_ratio(&standing->straying[member]);
    alarm_update(standing, its, DETECTOR_DRIFT, STRAYING_FAMILY, its->straying_ratio);
    return its->straying_ratio != before;
}

void standing_end_block(struct standing *standing, uint64_t height, bool enhanced) {
    forget_alarms(standing);
    bool changed = enhanced != standing->enhanced || standing->resized;
    standing->enhanced = enhanced;
    standing->resized = false;
    bool renewed = false;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        if (!standing->family[f].open || !(standing->family[f].dirty || changed)) continue;
        family_refresh(standing, f);
        renewed = true;
    }
    for (uint32_t i = 0; i < standing->members; i++) {
        struct member *its = &standing->member[i];
        if (its->is_absent) continue;
        if (height % STANDING_REPUTATION_INTERVAL == 0) {
            reputation_epoch(&its->reputation);
            reputation_epoch(&its->challenged);
        }
        its->probation_left = probation_left(its, height);
        if (standing_refresh_straying(standing, i) || renewed) renew_ratio(standing, i);
    }
    standing_weigh(standing);
}

uint32_t standing_weight(const struct standing *standing, uint32_t member) {
    CHECK(member < standing->members);
    return standing->weights[member];
}

const uint32_t *standing_weights(const struct standing *standing) { return standing->weights; }

const uint32_t *standing_base_weights(const struct standing *standing) { return standing->base_weights; }

void standing_member(const struct standing *standing, uint32_t member, struct standing_member *ret_member) {
    CHECK(member < standing->members);
    const struct member *its = &standing->member[member];
    struct standing_member found = {
        .weight = standing->weights[member],
        .reputation = reputation_value(&its->reputation),
        .suspicion = its->suspicion,
        .proven = its->proof != STANDING_PROOF_NONE,
        .proof = its->proof,
        .probation_left = its->probation_left,
        .has_answers = standing->has_answers,
        .answers = its->answers,
    };
    uint32_t families[DETECTORS];
    ratios_of(standing, member, found.ratios, families);
    found.reason = reason_of(found.ratios);
    if (found.reason != DETECTORS) {
        found.ratio = found.ratios[found.reason];
        found.family = families[found.reason];
    }
    for (uint32_t d = 0; d < DETECTORS; d++) found.alarmed |= its->raised[d] != 0;
    *ret_member = found;
}

uint32_t standing_cluster(const struct standing *standing, uint32_t member, uint32_t family) {
    CHECK(member < standing->members && family < STANDING_FAMILIES_MAX);
    if (!standing->family[family].open) return member;
    return collusion_cluster(&standing->family[family].collusion, member);
}

static bool member_take_alarm(struct member *its, enum detector *ret_detector, uint32_t *ret_family) {
    for (uint32_t d = 0; d < DETECTORS; d++) {
        for (uint32_t f = 0; f <= STRAYING_FAMILY; f++) {
            if ((its->fresh[d] >> f & 1) == 0) continue;
            its->fresh[d] &= ~(1u << f);
            *ret_detector = (enum detector)d;
            *ret_family = f;
            return true;
        }
    }
    return false;
}

bool standing_take_alarm(struct standing *standing, struct standing_alarm *ret_alarm) {
    if (standing->alarms == 0) return false;
    for (uint32_t i = 0; i < standing->members; i++) {
        struct standing_alarm alarm = {.member = i};
        if (!member_take_alarm(&standing->member[i], &alarm.detector, &alarm.family)) continue;
        alarm.ratio = alarm.family == STRAYING_FAMILY ? standing->member[i].straying_ratio
                                                      : standing->family[alarm.family].ratios[alarm.detector][i];
        standing->alarms--;
        *ret_alarm = alarm;
        return true;
    }
    CHECK(false);
}

/* Snapshots. */

OUTLET_COVERS(struct family_detectors, 16 + sizeof(struct drift) + sizeof(struct sign) + sizeof(struct collusion) +
                                           sizeof(struct timing) + sizeof(struct copying_detector) +
                                           sizeof(struct omission) + DETECTORS * MEMBERS_MAX * sizeof(uint32_t));
OUTLET_COVERS(struct member, 2 * sizeof(struct reputation) + sizeof(struct standing_answers) + 40 +
                                 2 * DETECTORS * sizeof(uint32_t));
OUTLET_COVERS(struct standing,
              24 + MEMBERS_MAX * (2 * sizeof(uint32_t) + sizeof(struct member) + sizeof(struct straying)) +
                  STANDING_FAMILIES_MAX * (sizeof(uint8_t *) + sizeof(struct family_detectors)));

static uint16_t open_families(const struct standing *standing) {
    uint32_t open = 0;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) open |= (uint32_t)standing->family[f].open << f;
    return (uint16_t)open;
}

static void save_member(const struct member *its, struct outlet *outlet) {
    reputation_save(&its->reputation, outlet);
    outlet_put_u64(outlet, its->probation_end);
    outlet_put_u8(outlet, (uint8_t)its->proof);
    for (uint32_t d = 0; d < DETECTORS; d++) outlet_put_u16(outlet, (uint16_t)its->raised[d]);
}

void standing_save(const struct standing *standing, struct outlet *outlet) {
    CHECK(standing->alarms == 0);
    for (uint32_t i = 0; i < standing->members; i++) save_member(&standing->member[i], outlet);
    outlet_put_u16(outlet, open_families(standing));
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        if (!standing->family[f].open) continue;
        CHECK(!standing->family[f].dirty);
        for (uint32_t d = 0; d < DETECTORS; d++) detectors[d].save(&standing->family[f], outlet);
        if (standing->has_uploads) outlet_put_u64(outlet, standing->family[f].counted_us);
    }
    for (uint32_t i = 0; i < standing->members && standing->has_straying; i++) {
        straying_save(&standing->straying[i], outlet);
        outlet_put_flag(outlet, standing->member[i].raised[DETECTOR_DRIFT] >> STRAYING_FAMILY != 0);
    }
    for (uint32_t i = 0; i < standing->members && standing->has_answers; i++) {
        const struct standing_answers *answers = &standing->member[i].answers;
        outlet_put_u64s(outlet, answers->challenges, CHALLENGE_MISSING + 1);
        outlet_put_u64(outlet, answers->canaries);
        outlet_put_u64(outlet, answers->canary_loss);
    }
    for (uint32_t i = 0; i < standing->members && standing->has_base_weights; i++)
        reputation_save(&standing->member[i].challenged, outlet);
}

static enum status standing_load_answers(struct standing_answers *answers, struct reader *reader) {
    const uint64_t most = UINT64_C(1) << 46; /* beyond any group's life, and the loss still fits */
    TRY(reader_u64s(reader, most, answers->challenges, CHALLENGE_MISSING + 1));
    TRY(reader_u64_to(reader, most, &answers->canaries));
    return reader_u64_to(reader, answers->canaries * 2 * STANDING_ONE, &answers->canary_loss);
}

static enum status load_member(struct member *its, struct reader *reader) {
    uint8_t proof;
    TRY(reputation_load(&its->reputation, reader));
    TRY(reader_u64(reader, &its->probation_end));
    TRY(reader_u8(reader, &proof));
    if (proof >= STANDING_PROOFS) return STATUS_BAD_VALUE;
    its->proof = (enum standing_proof)proof;
    for (uint32_t d = 0; d < DETECTORS; d++) {
        uint16_t raised;
        TRY(reader_u16(reader, &raised));
        its->raised[d] = raised;
    }
    return its->is_absent && its->probation_end != 0 ? STATUS_BAD_VALUE : STATUS_OK;
}

/* An alarm must be set at the threshold or above, and clear below half. */
static enum status alarm_check(bool is_raised, uint32_t ratio) {
    return (is_raised ? ratio >= (uint32_t)STANDING_ONE / 2 : ratio < (uint32_t)STANDING_ONE) ? STATUS_OK
                                                                                              : STATUS_CONFLICT;
}

static enum status standing_load_straying(struct standing *standing, uint32_t member, struct reader *reader) {
    struct member *its = &standing->member[member];
    bool is_raised;
    TRY(straying_load(&standing->straying[member], reader));
    TRY(reader_flag(reader, &is_raised));
    its->straying_ratio = straying_ratio(&standing->straying[member]);
    its->raised[DETECTOR_DRIFT] |= (uint32_t)is_raised << STRAYING_FAMILY;
    return alarm_check(is_raised, its->straying_ratio);
}

static enum status restore_ratios(struct standing *standing, uint32_t number) {
    struct family_detectors *family = &standing->family[number];
    for (uint32_t d = 0; d < DETECTORS; d++) {
        for (uint32_t i = 0; i < standing->members; i++) {
            uint32_t ratio = family->open ? detectors[d].ratio(family, i, standing->enhanced) : 0;
            TRY(alarm_check((standing->member[i].raised[d] >> number & 1) != 0, ratio));
            family->ratios[d][i] = ratio;
        }
    }
    return STATUS_OK;
}

static enum status load_families(struct standing *standing, struct reader *reader) {
    uint16_t open;
    TRY(reader_u16(reader, &open));
    if (standing->ignores_panels && open != 0) return STATUS_BAD_VALUE;
    for (uint32_t f = 0; f < STANDING_FAMILIES_MAX; f++) {
        if ((open >> f & 1) != 0) {
            struct family_detectors *family = family_open(standing, f);
            for (uint32_t d = 0; d < DETECTORS; d++) TRY(detectors[d].load(family, reader));
            if (standing->has_uploads) TRY(reader_u64(reader, &family->counted_us));
        }
        TRY(restore_ratios(standing, f));
    }
    return STATUS_OK;
}

static void take_places(struct standing *standing, const struct member_set *absent) {
    standing->heads = standing->members - member_set_count(absent);
    standing->resized = false;
    for (uint32_t i = 0; i < standing->members; i++) standing->member[i].is_absent = member_set_has(absent, i);
}

enum status standing_load(struct standing *standing, struct reader *reader, uint64_t height, bool enhanced,
                          const struct member_set *absent) {
    standing->enhanced = enhanced;
    take_places(standing, absent);
    for (uint32_t i = 0; i < standing->members; i++) TRY(load_member(&standing->member[i], reader));
    TRY(load_families(standing, reader));
    for (uint32_t i = 0; i < standing->members; i++) {
        struct member *its = &standing->member[i];
        if (standing->has_straying) TRY(standing_load_straying(standing, i, reader));
        its->probation_left = probation_left(its, height);
        renew_ratio(standing, i);
        if (its->is_absent && its->ratio > 0) return STATUS_BAD_VALUE; /* vacant places have no state */
    }
    for (uint32_t i = 0; i < standing->members && standing->has_answers; i++)
        TRY(standing_load_answers(&standing->member[i].answers, reader));
    for (uint32_t i = 0; i < standing->members && standing->has_base_weights; i++)
        TRY(reputation_load(&standing->member[i].challenged, reader));
    standing_weigh(standing);
    return STATUS_OK;
}
