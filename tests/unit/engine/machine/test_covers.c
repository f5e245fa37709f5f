/* Lists under rules 6: witnesses, covers against a plain model, objections, ends, and covers too large for one block. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "list_stage.h"

/* Witnesses. */

static void covers_test_takes(struct stage *stage, uint32_t witnesses, const char *subject, int64_t ratio) {
    assert_int_equal(covers_test_topic(stage).record.witnesses, witnesses);
    covers_test_say(stage, 0, witnesses - 1, subject, ratio);
    assert_int_equal(covers_test_place(stage, subject), LIST_ABSENT);
    covers_test_say(stage, witnesses - 1, witnesses, subject, ratio);
    assert_int_equal(covers_test_place(stage, subject), LIST_LISTED);
    assert_int_equal(covers_test_find(stage, subject).entry.witnesses, witnesses);
}

static void an_entry_takes_more_than_a_third(void **state) {
    (void)state;
    static const uint32_t sizes[][2] = {{4, 3}, {9, 3}, {10, 4}, {12, 4}, {16, 6}, {25, 9}};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        struct stage stage = stage_new(sizes[i][0]);
        covers_test_takes(&stage, sizes[i][1], "plain.example", PLAIN);
        covers_test_takes(&stage, sizes[i][1], "strong.example", STRONG);
        covers_test_say(&stage, 0, sizes[i][1], "weak.example", PLAIN / 2);
        assert_int_equal(covers_test_place(&stage, "weak.example"), LIST_ABSENT);
        stage_check_snapshot(&stage, 0);
        stage_end(&stage);
    }
}

static void a_quorum_chooses_any_number_of_witnesses(void **state) {
    (void)state;
    struct stage stage = stage_new(7);
    for (uint32_t witnesses = 1; witnesses <= 7; witnesses++) {
        covers_test_adopt(&stage, (struct list_terms){.witnesses = witnesses});
        covers_test_takes(&stage, witnesses, covers_test_address(2 * witnesses), PLAIN);
        covers_test_takes(&stage, witnesses, covers_test_address(2 * witnesses + 1), STRONG);
        assert_int_equal(covers_test_topic(&stage).listed, 2);
        stage_check_snapshot(&stage, 0);
    }
    stage_end(&stage);
}

/* The model: a few subjects that nest, and what each member's two sources say of them. */

enum {
    MODEL_NETWORKS = 15,
    MODEL_NAMES = 14,
    MODEL_URLS = 8,
    MODEL_MEMBERS = 7,
    MODEL_SOURCES = 2,
    MODEL_BUDGET = 3
};
enum {
    MODEL_FIRST_URL = MODEL_NETWORKS + MODEL_NAMES,
    MODEL_SUBJECTS = MODEL_FIRST_URL + MODEL_URLS,
    MODEL_NONE = 99
};

struct model_said {
    uint64_t until_us; /* 0: nothing is said */
    int64_t ratio;
    enum reach_of_name reach;
};

struct cover_model {
    char texts[MODEL_SUBJECTS][48];
    uint32_t parents[MODEL_SUBJECTS];
    struct model_said said[MODEL_MEMBERS][MODEL_SOURCES][MODEL_SUBJECTS];
    uint64_t now_us;
};

static void cover_model_init(struct cover_model *model) {
    *model = (struct cover_model){.now_us = 0};
    for (uint32_t i = 0; i < MODEL_NETWORKS; i++) {
        uint32_t depth = 31 - (uint32_t)__builtin_clz(i + 1);
        (void)snprintf(model->texts[i], 48, "198.51.100.%u/%u", (i + 1 - (1u << depth)) << (3 - depth), 29 + depth);
        if (depth == 3) *strchr(model->texts[i], '/') = '\0';
        model->parents[i] = i > 0 ? (i - 1) / 2 : MODEL_NONE;
    }
    for (uint32_t i = 0; i < MODEL_NAMES; i++) {
        char above[32] = "example";
        uint32_t parent = model->parents[MODEL_NETWORKS + i] = i < 2 ? MODEL_NONE : MODEL_NETWORKS + i / 2 - 1;
        if (parent != MODEL_NONE) memcpy(above, model->texts[parent], sizeof above - 1);
        (void)snprintf(model->texts[MODEL_NETWORKS + i], 48, "%s.%s", i % 2 == 0 ? "a" : "ba", above);
    }
    for (uint32_t i = 0; i < MODEL_URLS; i++) {
        char host[32] = "";
        uint32_t parent = model->parents[MODEL_FIRST_URL + i] = MODEL_NETWORKS + i / 2 * 3;
        memcpy(host, model->texts[parent], sizeof host - 1);
        (void)snprintf(model->texts[MODEL_FIRST_URL + i], 48, "http%s://%s/x", i % 2 == 0 ? "" : "s", host);
    }
}

static uint32_t cover_model_twin(uint32_t url) { return MODEL_FIRST_URL + ((url - MODEL_FIRST_URL) ^ 1); }

/* What one source says of the subject or, with `is_below`, of a name below it that nobody has reported. */
static int64_t cover_model_ratio(const struct cover_model *model, const struct model_said *said, uint32_t subject,
                                 bool is_below) {
    bool is_url = subject >= MODEL_FIRST_URL;
    if (is_url && said[subject].until_us <= model->now_us && said[cover_model_twin(subject)].until_us > model->now_us)
        return said[cover_model_twin(subject)].ratio;
    for (uint32_t at = subject; at != MODEL_NONE; at = model->parents[at]) {
        bool counts =
            at < MODEL_NETWORKS || said[at].reach != (at == subject && !is_below ? REACH_ONLY_BELOW : REACH_ITSELF);
        if (is_url && at == model->parents[subject])
            counts = said[at].reach == REACH_AND_BELOW || (said[at].reach == REACH_ITSELF && said[at].ratio <= 0);
        if (counts && said[at].until_us > model->now_us) return said[at].ratio;
    }
    return 0;
}

static uint32_t cover_model_witnesses(const struct cover_model *model, uint32_t members, uint32_t subject,
                                      bool is_below) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < members; m++)
        count += cover_model_ratio(model, model->said[m][0], subject, is_below) > 0 ||
                 cover_model_ratio(model, model->said[m][1], subject, is_below) > 0;
    return count;
}

static void cover_model_act(struct cover_model *model, struct stage *stage, struct prng *prng, uint32_t member,
                            bool lies) {
    uint32_t subject = (uint32_t)prng_below(prng, MODEL_SUBJECTS), source = (uint32_t)prng_below(prng, MODEL_SOURCES);
    struct model_said *said = &model->said[member][source][subject];
    const char *tag = source == 0 ? "@one" : "@two";
    struct report_marks marks = {.until_us = prng_below(prng, 3) == 0 ? stage->now_us + 1 + prng_below(prng, 40) : 0,
                                 .is_by_hand = lies && prng_below(prng, 2) == 0};
    if (subject >= MODEL_NETWORKS && subject < MODEL_FIRST_URL)
        marks.reach = (enum reach_of_name)prng_below(prng, REACHES);
    int64_t ratio = lies ? ((int64_t)prng_below(prng, 3) - 1) * STRONG : prng_below(prng, 3) > 0 ? PLAIN : 0;
    bool tells = prng_below(prng, 5) == 0;
    if (!tells && said->until_us <= stage->now_us) return;
    struct item item = tells ? covers_test_tell(stage, model->texts[subject], tag, ratio, marks)
                             : covers_test_retract(stage, model->texts[subject], tag);
    *said = (struct model_said){!tells ? 0 : marks.until_us > 0 ? marks.until_us : UINT64_MAX, ratio, marks.reach};
    book_item(stage->book, &item);
}

static enum list_place cover_model_place(const struct cover_model *model, const struct stage *stage, uint32_t subject,
                                         bool is_below) {
    char text[64];
    (void)snprintf(text, sizeof text, "%s%s", is_below ? "new." : "", model->texts[subject]);
    return covers_test_place(stage, text);
}

/* A URL is blocked with its host's whole domain, and has an entry only if somebody reports it. */
static void cover_model_check_url(const struct cover_model *model, const struct stage *stage, uint32_t url) {
    uint32_t host = model->parents[url], twin = cover_model_twin(url), all = MODEL_MEMBERS;
    bool is_covered =
        cover_model_witnesses(model, all, host, false) >= 3 && cover_model_witnesses(model, all, host, true) >= 3;
    bool is_listed = cover_model_place(model, stage, url, false) == LIST_LISTED, is_reported = false;
    for (uint32_t m = 0; m < all; m++) {
        for (uint32_t s = 0; s < MODEL_SOURCES; s++) {
            const struct model_said *said = &model->said[m][s][url];
            is_reported |= said->until_us > model->now_us && said->ratio > 0;
        }
    }
    if (is_covered || (is_reported && cover_model_witnesses(model, all, url, false) >= 3)) assert_true(is_listed);
    if (!is_covered && cover_model_witnesses(model, all, url, false) < 3 &&
        cover_model_witnesses(model, all, twin, false) < 3)
        assert_false(is_listed);
}

/* Entries that only repeat the dispute about their domain, and so hold nothing further back: those of URLs, and of names whose entry is
 * there for what lies below them. */
static uint32_t cover_model_repeated(const struct cover_model *model, const struct stage *stage) {
    uint32_t count = 0;
    for (uint32_t subject = MODEL_NETWORKS; subject < MODEL_SUBJECTS; subject++) {
        const struct machine_finding found = covers_test_find(stage, model->texts[subject]);
        const uint32_t parent = model->parents[subject];
        if (found.place != LIST_DISPUTED || !slice_equal(found.entry.subject, slice_of_text(model->texts[subject])))
            continue;
        if (parent == MODEL_NONE || machine_subject_holder(machine_of(stage), found.subjects[0]) != MEMBERS_MAX)
            continue;
        const bool is_inherited = cover_model_place(model, stage, parent, true) == LIST_DISPUTED;
        if (subject >= MODEL_FIRST_URL)
            count += is_inherited || cover_model_place(model, stage, parent, false) == LIST_DISPUTED;
        else
            count += is_inherited && found.entry.below.is_said;
    }
    return count;
}

static void cover_model_check(const struct cover_model *model, const struct stage *stage, uint32_t honest) {
    uint32_t held = 0;
    for (uint32_t i = 0; i < 2 * MODEL_FIRST_URL; i++) {
        uint32_t subject = i / 2, witnesses = cover_model_witnesses(model, honest, subject, i % 2 == 1);
        if (i % 2 == 1 && subject < MODEL_NETWORKS) continue;
        enum list_place place = cover_model_place(model, stage, subject, i % 2 == 1);
        if (witnesses >= 3) assert_int_not_equal(place, LIST_ABSENT);
        if (witnesses + MODEL_MEMBERS - honest < 3) assert_int_equal(place, LIST_ABSENT);
    }
    for (uint32_t url = MODEL_FIRST_URL; url < MODEL_SUBJECTS && honest == MODEL_MEMBERS; url++)
        cover_model_check_url(model, stage, url);
    for (uint32_t m = 0; m < MODEL_MEMBERS; m++) {
        assert_in_range(covers_test_held(stage, m), 0, m < honest ? 0 : MODEL_BUDGET);
        held += covers_test_held(stage, m);
    }
    assert_in_range(covers_test_topic(stage).disputed - cover_model_repeated(model, stage), 0, held);
}

static void cover_model_run(uint32_t honest) {
    static struct cover_model model;
    struct prng prng = seeded_prng();
    struct stage stage = stage_new(MODEL_MEMBERS);
    cover_model_init(&model);
    covers_test_adopt(&stage, (struct list_terms){WITNESSES_AUTO, false, MODEL_BUDGET - OBJECTIONS_DEFAULT});
    for (uint32_t block = 1; block <= 1500; block++) {
        uint32_t member = (uint32_t)prng_below(&prng, MODEL_MEMBERS);
        for (uint64_t i = prng_below(&prng, 12); i > 0; i--)
            cover_model_act(&model, &stage, &prng, member, member >= honest);
        model.now_us = stage.now_us;
        covers_test_block(&stage, member);
        assert_int_equal(world_last_refusal(stage.world), STATUS_OK);
        cover_model_check(&model, &stage, honest);
        if (block % 20 == 0) stage_check_snapshot(&stage, 0);
    }
    stage_wait(&stage, UINT64_C(181) * 86400 * 1000000);
    assert_int_equal(machine_of(&stage)->pool.live, 0);
    stage_end(&stage);
}

static void the_nearest_entry_says_what_the_sources_say(void **state) {
    (void)state;
    cover_model_run(MODEL_MEMBERS);
}

static void two_liars_of_seven_add_nothing_and_erase_nothing(void **state) {
    (void)state;
    cover_model_run(MODEL_MEMBERS - 2);
}

/* Covers. */

static void a_listed_cover_leaves_no_room_for_padding(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    covers_test_say(&stage, 0, 3, "198.64.0.0/16", PLAIN);
    covers_test_many(&stage, 3, 0, 100, PLAIN);
    assert_int_equal(covers_test_topic(&stage).record.entries, 1);
    covers_test_say(&stage, 0, 2, "198.64.0.1", PLAIN);
    assert_int_equal(covers_test_topic(&stage).record.entries, 2);
    covers_test_adopt(&stage, (struct list_terms){.witnesses = WITNESSES_AUTO, .is_exact = true});
    assert_int_equal(covers_test_place(&stage, "198.64.0.2"), LIST_ABSENT);
    assert_int_equal(covers_test_topic(&stage).record.entries, 2);
    stage_end(&stage);
}

static void what_is_too_wide_or_misspelt_covers_nothing(void **state) {
    (void)state;
    static const char *const subjects[] = {"0.0.0.0/0", "198.0.0.0/9", "198.64.0.1/16", "198.064.0.0/16"};
    struct stage stage = stage_new(4);
    for (size_t i = 0; i < sizeof subjects / sizeof *subjects; i++)
        covers_test_say(&stage, 0, 2, subjects[i], STRONG);
    covers_test_say(&stage, 2, 3, "198.64.0.1", PLAIN);
    assert_int_equal(covers_test_topic(&stage).record.entries, 0);
    struct item item =
        covers_test_tell(&stage, "com", "list", PLAIN, (struct report_marks){.reach = REACH_AND_BELOW});
    assert_int_equal(item_valid(&item), STATUS_BAD_VALUE);
    stage_end(&stage);
}

static uint64_t covers_test_settled_us(const struct stage *stage) {
    struct record_state record;
    world_state(stage->world, &record);
    return record.settled_us;
}

/* Two honest members and a liar list a network. Each address that a third one reports in it has three honest witnesses. */
static void a_liar_who_flips_a_large_cover_erases_nothing(void **state) {
    (void)state;
    enum { PADDING = 2 * COVERS_STEP, WATCHED = 16, BLOCKS = 40 };
    struct stage stage = covers_test_roomy(RULES_NEWEST, 4);
    struct prng prng = seeded_prng();
    covers_test_many(&stage, 3, WATCHED, PADDING / 2, PLAIN / 8);
    covers_test_many(&stage, 3, PADDING / 2, PADDING, 0);
    covers_test_many(&stage, 2, 0, WATCHED, PLAIN);
    covers_test_say(&stage, 0, 2, "198.64.0.0/10", PLAIN);
    while (machine_of(&stage)->sweep.passes > 0) empty_block(&stage, 0);
    for (uint32_t block = 0, has_left = 0; block < BLOCKS; block++) {
        covers_test_say(&stage, 3, 4, "198.64.0.0/10",
                        block % 16 < 6 || (block > 32 && prng_below(&prng, 2) == 0) ? PLAIN : 0);
        for (uint32_t i = 0; i < WATCHED; i++)
            assert_int_equal(covers_test_place(&stage, covers_test_address(i)), LIST_LISTED);
        assert_in_range(stage.now_us - covers_test_settled_us(&stage), 0, 2 * PADDING / SETTLE_STEP + 4);
        has_left += covers_test_place(&stage, "198.64.0.0/10") == LIST_ABSENT;
        if (block == 8) stage_check_snapshot(&stage, 0);
        if (block == 32) assert_true(has_left > 0);
    }
    covers_test_all(&stage, 0, 2, covers_test_retract(&stage, "198.64.0.0/10", "list"));
    covers_test_all(&stage, 3, 4, covers_test_retract(&stage, "198.64.0.0/10", "list"));
    while (machine_of(&stage)->sweep.passes > 0) empty_block(&stage, 0);
    assert_int_equal(covers_test_topic(&stage).record.entries, 0);
    assert_int_equal(covers_test_topic(&stage).subjects, PADDING);
    stage_end(&stage);
}

/* The network has one honest witness, who makes some exceptions. */
static void a_large_cover_that_begins_blocks_none_of_its_exceptions(void **state) {
    (void)state;
    enum { PADDING = 2 * COVERS_STEP, WATCHED = 16 };
    struct stage stage = covers_test_roomy(RULES_NEWEST, 7);
    covers_test_many(&stage, 6, WATCHED, PADDING, PLAIN);
    covers_test_many(&stage, 0, 0, WATCHED, 0);
    covers_test_say(&stage, 0, 1, "198.64.0.0/10", PLAIN);
    covers_test_say(&stage, 1, 3, "198.127.0.1", PLAIN);
    covers_test_say(&stage, 5, 6, "198.64.0.0/10", PLAIN);
    while (machine_of(&stage)->sweep.passes > 0) empty_block(&stage, 0);
    covers_test_say(&stage, 6, 7, "198.64.0.0/10", PLAIN);
    uint64_t begun_us = machine_time_us(machine_of(&stage));
    stage_check_snapshot(&stage, 0);
    do {
        for (uint32_t i = 0; i < WATCHED; i++)
            assert_int_equal(covers_test_place(&stage, covers_test_address(i)), LIST_ABSENT);
        assert_int_equal(covers_test_place(&stage, "198.127.0.1"), LIST_LISTED);
        if (covers_test_settled_us(&stage) >= begun_us)
            assert_int_equal(covers_test_place(&stage, "198.127.0.2"), LIST_LISTED);
        empty_block(&stage, 0);
    } while (covers_test_settled_us(&stage) < machine_time_us(machine_of(&stage)));
    assert_int_equal(covers_test_place(&stage, "198.127.0.2"), LIST_LISTED);
    assert_int_equal(covers_test_topic(&stage).record.entries, 1 + WATCHED);
    stage_end(&stage);
}

static void a_large_cover_that_ends_takes_those_along_that_inherited_its_place(void **state) {
    (void)state;
    struct stage stage = covers_test_roomy(RULES_NEWEST, 4);
    covers_test_say(&stage, 0, 3, "198.64.0.0/10", PLAIN);
    covers_test_say(&stage, 0, 1, "198.64.0.0/16", PLAIN);
    covers_test_many(&stage, 0, 0, 2 * COVERS_STEP, PLAIN);
    covers_test_all(&stage, 2, 3, covers_test_retract(&stage, "198.64.0.0/10", "list"));
    uint64_t ended_us = machine_time_us(machine_of(&stage));
    while (covers_test_settled_us(&stage) < ended_us) empty_block(&stage, 0);
    assert_int_equal(covers_test_place(&stage, "198.64.255.1"), LIST_ABSENT);
    stage_end(&stage);
}

/* Puts a step of new rows just ahead of the sweep in each block, and gives the blocks that the sweep then takes, up to `most`. */
static uint32_t covers_test_outrun(uint32_t rules, uint32_t most) {
    struct stage stage = covers_test_roomy(rules, 4);
    const struct state_sweep *sweep = &machine_of(&stage)->sweep;
    uint32_t blocks = 0, next = 2 * SETTLE_STEP - 100;
    covers_test_many(&stage, 0, 0, next, PLAIN);
    sweep_start(machine_of(&stage));
    for (; sweep->passes > 0 && blocks < most; blocks++) {
        for (uint32_t added = 0; added < SETTLE_STEP;) {
            struct item item = covers_test_tell(&stage, covers_test_address(next++), "list", PLAIN, no_marks);
            struct hash key = topic_key_of_question(&item.tell.question);
            if (sweep->has_row && hash_compare(&key, &sweep->after) < 0) continue;
            book_item(stage.book, &item);
            added++;
        }
        covers_test_block(&stage, 3);
    }
    stage_end(&stage);
    return blocks;
}

static void new_rows_do_not_outrun_a_sweep(void **state) {
    (void)state;
    assert_int_equal(covers_test_outrun(RULES_STEPS, 4), 4);
    assert_int_equal(covers_test_outrun(RULES_FRESH, 4), 2);
}

/* Objections. */

static void a_minority_weighs_as_one_and_a_third_in_full(void **state) {
    (void)state;
    struct stage stage = stage_new(12);
    covers_test_say(&stage, 0, 6, "a.example", PLAIN);
    covers_test_say(&stage, 9, 12, "a.example", -STRONG);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_DISPUTED);
    assert_int_equal(covers_test_held(&stage, 9), 1);
    assert_int_equal(covers_test_held(&stage, 10) + covers_test_held(&stage, 11), 0);
    covers_test_say(&stage, 6, 7, "a.example", PLAIN);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_LISTED);
    assert_int_equal(covers_test_find(&stage, "a.example").entry.support, 6);
    assert_int_equal(covers_test_held(&stage, 9), 0);
    covers_test_say(&stage, 8, 9, "a.example", -STRONG);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_DISPUTED);
    assert_int_equal(covers_test_held(&stage, 9), 0);
    stage_end(&stage);
}

static void an_objection_covers_only_with_more_than_a_third(void **state) {
    (void)state;
    struct stage stage = stage_new(7);
    covers_test_say(&stage, 0, 3, "198.64.0.0/24", PLAIN);
    covers_test_say(&stage, 0, 1, "198.64.0.7", PLAIN);
    covers_test_say(&stage, 6, 7, "198.64.0.9", -STRONG);
    assert_int_equal(covers_test_place(&stage, "198.64.0.9"), LIST_DISPUTED);
    assert_int_equal(covers_test_place(&stage, "198.64.0.8"), LIST_LISTED);
    covers_test_say(&stage, 5, 7, "198.64.0.0/24", -STRONG);
    assert_int_equal(covers_test_place(&stage, "198.64.0.8"), LIST_DISPUTED);
    assert_int_equal(covers_test_place(&stage, "198.64.0.7"), LIST_LISTED);
    covers_test_say(&stage, 4, 5, "198.64.0.0/16", -STRONG);
    assert_int_not_equal(covers_test_place(&stage, "198.64.0.7"), LIST_LISTED);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

static void a_disputed_host_disputes_only_urls_that_were_blocked(void **state) {
    (void)state;
    const struct report_marks below = {.reach = REACH_AND_BELOW};
    struct stage stage = stage_new(4);
    covers_test_say(&stage, 0, 3, "www.a.example", PLAIN);
    covers_test_say(&stage, 3, 4, "www.a.example", -STRONG);
    assert_int_equal(covers_test_place(&stage, "www.a.example"), LIST_DISPUTED);
    assert_int_equal(covers_test_place(&stage, "http://www.a.example/x"), LIST_ABSENT);
    covers_test_all(&stage, 0, 3, covers_test_tell(&stage, "a.example", "list", PLAIN, below));
    assert_int_equal(covers_test_place(&stage, "http://www.a.example/x"), LIST_DISPUTED);
    stage_end(&stage);
}

static void a_bulk_of_objections_leaves_room_for_those_by_hand(void **state) {
    (void)state;
    enum { ENTRIES = 400, IN_BULK = OBJECTIONS_DEFAULT / 8 * 7 };
    struct stage stage = stage_new(4);
    covers_test_many(&stage, 3, ENTRIES, 2 * ENTRIES, -STRONG);
    for (uint32_t m = 0; m < 3; m++) covers_test_many(&stage, m, 0, ENTRIES, PLAIN);
    assert_int_equal(covers_test_held(&stage, 3), 0);
    covers_test_many(&stage, 3, 0, ENTRIES, -STRONG);
    assert_int_equal(covers_test_topic(&stage).disputed, IN_BULK);
    assert_int_equal(covers_test_topic(&stage).listed, ENTRIES - IN_BULK);
    for (uint32_t i = ENTRIES; i > ENTRIES - 40; i--) {
        const struct report_marks by_hand = {.is_by_hand = true};
        covers_test_all(&stage, 3, 4,
                        covers_test_tell(&stage, covers_test_address(i - 1), "unblock", -STRONG, by_hand));
    }
    assert_int_equal(covers_test_place(&stage, covers_test_address(ENTRIES - 1)), LIST_DISPUTED);
    assert_int_equal(covers_test_topic(&stage).disputed, OBJECTIONS_DEFAULT);
    stage_check_snapshot(&stage, 0);
    covers_test_adopt(&stage, (struct list_terms){WITNESSES_AUTO, false, 10 - OBJECTIONS_DEFAULT});
    assert_int_equal(covers_test_topic(&stage).disputed, 10);
    covers_test_adopt(&stage, (struct list_terms){WITNESSES_AUTO, false, -OBJECTIONS_DEFAULT});
    assert_int_equal(covers_test_topic(&stage).listed, ENTRIES);
    stage_end(&stage);
}

/* Ends. */

static void a_report_runs_out_at_its_end(void **state) {
    (void)state;
    const uint64_t lifetime_us = UINT64_C(180) * 86400 * 1000000;
    struct stage stage = stage_new(4);
    stage_wait(&stage, 2 * lifetime_us);
    uint64_t end_us = stage.now_us + 100;
    struct item item =
        covers_test_tell(&stage, "a.example", "list", PLAIN, (struct report_marks){.until_us = end_us});
    covers_test_say(&stage, 0, 2, "a.example", PLAIN);
    uint64_t held = machine_of(&stage)->accounts.of[0].held;
    covers_test_all(&stage, 2, 3, item);
    assert_int_equal(machine_of(&stage)->accounts.of[0].held, held);
    assert_int_equal(machine_next_due_us(machine_of(&stage)), end_us);
    stage_check_snapshot(&stage, end_us - 1 - stage.now_us);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_LISTED);
    assert_int_equal(stage_say(&stage, 3, item, NULL), STATUS_EXPIRED);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_ABSENT);
    item.tell.marks.until_us = REPORT_UNTIL_MAX_US;
    item.tell.observed_us = stage.now_us - lifetime_us;
    assert_int_equal(stage_say(&stage, 3, item, NULL), STATUS_EXPIRED);
    item.tell.observed_us = 0;
    covers_test_all(&stage, 0, 4, item);
    stage_wait(&stage, lifetime_us);
    assert_int_equal(covers_test_topic(&stage).subjects, 0);
    assert_int_equal(machine_next_due_us(machine_of(&stage)), stage.now_us - 1 + SUBJECTS_PULSE_US);
    stage_end(&stage);
}

static void only_the_end_of_a_long_report_waits_for_another_block(void **state) {
    (void)state;
    static const uint64_t lengths_and_graces_s[][2] = {{600, 0}, {3840, 60}, {1209600, 299}};
    for (size_t i = 0; i < 3; i++) {
        struct stage stage = stage_new(4);
        const struct report_marks marks = {.until_us = stage.now_us + lengths_and_graces_s[i][0] * 1000000};
        uint64_t needed_us = marks.until_us + lengths_and_graces_s[i][1] * 1000000;
        covers_test_all(&stage, 0, 1, covers_test_tell(&stage, "a.example", "list", PLAIN, marks));
        stage_wait(&stage, marks.until_us - 1000000 - stage.now_us);
        assert_false(machine_needs_block(machine_of(&stage), needed_us - 10));
        assert_true(machine_needs_block(machine_of(&stage), needed_us + 10));
        stage_end(&stage);
    }
}

/* The move. */

static void a_group_that_moves_keeps_its_number_and_gets_covers(void **state) {
    (void)state;
    struct stage stage = stage_under(RULES_TOPICS, 10);
    const struct item move = {.kind = ITEM_RECONFIGURE,
                              .reconfigure = {.change = CHANGE_RULES, .rules = RULES_WITNESSES}};
    covers_test_say(&stage, 0, 3, "a.example", PLAIN);
    covers_test_say(&stage, 0, 2, "198.64.0.0/24", PLAIN);
    covers_test_say(&stage, 2, 3, "198.64.0.7", PLAIN);
    struct item marked =
        covers_test_tell(&stage, "b.example", "list", PLAIN, (struct report_marks){.reach = REACH_AND_BELOW});
    assert_int_equal(stage_say(&stage, 0, marked, NULL), STATUS_OLDER_RULES);
    assert_int_equal(covers_test_topic(&stage).record.entries, 1);
    assert_false(covers_test_find(&stage, "a.example").entry.has_witnesses);
    covers_test_all(&stage, 0, 8, move);
    empty_block(&stage, 0);
    stage_check_snapshot(&stage, 0);
    assert_int_equal(covers_test_topic(&stage).record.witnesses, 3);
    assert_int_equal(covers_test_find(&stage, "a.example").entry.witnesses, 3);
    assert_int_equal(covers_test_place(&stage, "198.64.0.7"), LIST_LISTED);
    covers_test_all(&stage, 0, 3, marked);
    assert_int_equal(covers_test_place(&stage, "www.b.example"), LIST_LISTED);
    stage_check_snapshot(&stage, 0);
    struct prng prng = seeded_prng();
    assert_true(stage_damage_snapshot(&stage, &prng, 400) > 0);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_entry_takes_more_than_a_third),
        cmocka_unit_test(a_quorum_chooses_any_number_of_witnesses),
        cmocka_unit_test(the_nearest_entry_says_what_the_sources_say),
        cmocka_unit_test(two_liars_of_seven_add_nothing_and_erase_nothing),
        cmocka_unit_test(a_listed_cover_leaves_no_room_for_padding),
        cmocka_unit_test(what_is_too_wide_or_misspelt_covers_nothing),
        cmocka_unit_test(a_liar_who_flips_a_large_cover_erases_nothing),
        cmocka_unit_test(a_large_cover_that_begins_blocks_none_of_its_exceptions),
        cmocka_unit_test(a_large_cover_that_ends_takes_those_along_that_inherited_its_place),
        cmocka_unit_test(new_rows_do_not_outrun_a_sweep),
        cmocka_unit_test(a_minority_weighs_as_one_and_a_third_in_full),
        cmocka_unit_test(an_objection_covers_only_with_more_than_a_third),
        cmocka_unit_test(a_disputed_host_disputes_only_urls_that_were_blocked),
        cmocka_unit_test(a_bulk_of_objections_leaves_room_for_those_by_hand),
        cmocka_unit_test(a_report_runs_out_at_its_end),
        cmocka_unit_test(only_the_end_of_a_long_report_waits_for_another_block),
        cmocka_unit_test(a_group_that_moves_keeps_its_number_and_gets_covers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
