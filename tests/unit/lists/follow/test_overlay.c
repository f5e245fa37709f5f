/* The overlay, change by change, beside the two files that publish/blocklist.c writes from each list alone. */
#include "../../engine/crypto/seeded.h"
#include <stdlib.h>

#include "client/cleartext.h"
#include "follow/own_feed.h"

/* Some are left out by the filter: a public suffix inside a name, a private address, a huge network, another spelling. */
static const char *const overlay_test_subjects[] = {"example.com",
                                                    "a.example.com",
                                                    "b.example.com",
                                                    "x.a.example.com",
                                                    "y.a.example.com",
                                                    "z.x.a.example.com",
                                                    "amazonaws.com",
                                                    "s3.amazonaws.com",
                                                    "b.s3.amazonaws.com",
                                                    "Example.com",
                                                    "https://a.example.com/p",
                                                    "http://a.example.com/p",
                                                    "8.0.0.0/7",
                                                    "9.192.0.0/10",
                                                    "9.255.255.0/29",
                                                    "9.255.255.0/30",
                                                    "9.255.255.4/30",
                                                    "9.255.255.0/31",
                                                    "9.255.255.0",
                                                    "9.255.255.1",
                                                    "9.255.255.2",
                                                    "9.255.255.5",
                                                    "192.128.0.0/10",
                                                    "192.168.0.1",
                                                    "2001:db8::/32",
                                                    "2001:db8::/64",
                                                    "2001:db8::1"};
static const char *const overlay_test_strangers[] = {
    "q.example.com",        "q.a.example.com", "q.x.a.example.com", "q.s3.amazonaws.com", "q.amazonaws.com",
    "q.b.s3.amazonaws.com", "9.255.255.3",     "9.255.255.7",       "9.200.0.1",          "8.1.1.1",
    "192.130.0.1",          "2001:db8::2",     "2001:db8:1::1"};
enum { OVERLAY_TEST_SUBJECTS = sizeof overlay_test_subjects / sizeof *overlay_test_subjects };
enum { OVERLAY_TEST_STRANGERS = sizeof overlay_test_strangers / sizeof *overlay_test_strangers };

/* An entry without a subject is none. */
struct overlay_test_list {
    struct blocklist_choice choice;
    struct list_entry entries[OVERLAY_TEST_SUBJECTS];
};

static void overlay_test_hear(void *context, struct slice subject, const struct list_entry *entry) {
    struct overlay_test_list *list = context;
    size_t i = 0;
    while (!slice_equal(slice_of_text(overlay_test_subjects[i]), subject)) i++;
    assert_false(list_entries_equal(entry, list->entries[i].subject.bytes > 0 ? &list->entries[i] : NULL));
    list->entries[i] = entry != NULL ? *entry : (struct list_entry){0};
    if (entry != NULL) list->entries[i].subject = slice_of_text(overlay_test_subjects[i]);
}

static bool overlay_test_blocks(const struct blocklist *file, const char *probe) {
    struct subject subject;
    size_t bytes = strlen(probe), nearest = 0;
    bool blocks = false;
    subject_of(slice_of_text(probe), &subject);
    for (const struct blocklist_row *row = file->rows; row < file->rows + file->rows_count; row++) {
        size_t tail = strlen(row->text);
        if (strcmp(row->text, probe) == 0 && subject.kind != SUBJECT_NETWORK) return row->itself == BLOCKLIST_BLOCKS;
        if (subject.kind == SUBJECT_ADDRESS && (row->type & BLOCKLIST_IP) != 0) {
            const struct prefix network = prefix_of(row->text), address = prefix_of(probe);
            blocks |= prefix_contains(&network, &address);
        }
        if (subject.kind != SUBJECT_DOMAIN || tail >= bytes || tail < nearest) continue;
        if (probe[bytes - tail - 1] != '.' || strcmp(probe + bytes - tail, row->text) != 0) continue;
        nearest = tail;
        blocks = row->below == BLOCKLIST_BLOCKS;
    }
    return blocks;
}

/* A bit for each subject and stranger. */
static uint64_t overlay_test_blocked(const struct overlay_test_list *list, enum blocklist_format format,
                                     const struct allowlist *allowed) {
    struct blocklist_choice choice = list->choice;
    struct blocklist file;
    uint64_t blocked = 0;
    choice.format = format;
    choice.types = format == BLOCKLIST_LIST ? BLOCKLIST_IP | BLOCKLIST_URL : BLOCKLIST_DOMAIN;
    blocklist_begin(&file, &choice, allowed);
    for (size_t i = 0; i < OVERLAY_TEST_SUBJECTS; i++)
        if (list->entries[i].subject.bytes > 0) blocklist_add(&file, &list->entries[i]);
    blocklist_settle(&file);
    for (size_t i = 0; i < OVERLAY_TEST_SUBJECTS + OVERLAY_TEST_STRANGERS; i++)
        blocked |= (uint64_t)overlay_test_blocks(&file, i < OVERLAY_TEST_SUBJECTS
                                                            ? overlay_test_subjects[i]
                                                            : overlay_test_strangers[i - OVERLAY_TEST_SUBJECTS])
                   << i;
    blocklist_free(&file);
    return blocked;
}

static void overlay_test_change(struct prng *prng, struct overlay *overlay, enum overlay_side side,
                                struct overlay_test_list *list) {
    if (prng_chance(prng, 1, 80)) {
        *list = (struct overlay_test_list){.choice = {.has_covers = prng_chance(prng, 4, 5),
                                                      .takes_disputed = prng_chance(prng, 1, 2),
                                                      .min_support = (uint32_t)prng_below(prng, 3)}};
        overlay_begin(overlay, side, &list->choice);
    }
    size_t i = (size_t)prng_below(prng, OVERLAY_TEST_SUBJECTS);
    const struct slice subject = slice_of_text(overlay_test_subjects[i]);
    uint64_t kind = prng_below(prng, 8);
    struct list_entry *entry = &list->entries[i];
    *entry = (struct list_entry){.subject = subject,
                                 .support = 1 + (uint32_t)prng_below(prng, 3),
                                 .is_free = kind == 0,
                                 .is_disputed = kind == 1,
                                 .outcome = kind == 2};
    if (prng_chance(prng, 2, 3))
        entry->below =
            (struct list_below){true, (enum list_place)prng_below(prng, 3), 1 + (uint32_t)prng_below(prng, 3), 1};
    if (prng_chance(prng, 2, 5)) *entry = (struct list_entry){0};
    overlay_set(overlay, side, subject, entry->subject.bytes > 0 ? entry : NULL);
}

static void overlay_test_copy(void *context, const struct list_entry *entry) {
    overlay_test_hear(context, entry->subject, entry);
}

static void it_blocks_what_either_list_alone_would(void **state) {
    static const enum blocklist_format formats[] = {BLOCKLIST_LIST, BLOCKLIST_RPZ, BLOCKLIST_HOSTS};
    struct overlay_test_list sides[OVERLAY_SIDES] = {0}, told = {0};
    struct prng prng = seeded_prng();
    struct allowlist allowed = {0};
    struct overlay overlay;
    (void)state;
    allowlist_keep(&allowed, ALLOW_EXACT, "a.example.com", ALLOW_ANY_KIND);
    allowlist_keep(&allowed, ALLOW_BELOW, "x.a.example.com", ALLOW_ANY_KIND);
    allowlist_keep_network(&allowed, prefix_of("9.255.255.4/31"), ALLOW_ANY_KIND);
    allowlist_settle(&allowed);
    overlay_init(&overlay);
    for (size_t round = 0; round < 1500; round++) {
        for (uint64_t count = 1 + prng_below(&prng, 8); count > 0; count--) {
            enum overlay_side side = (enum overlay_side)prng_below(&prng, OVERLAY_SIDES);
            overlay_test_change(&prng, &overlay, side, &sides[side]);
        }
        (void)overlay_settle(&overlay, overlay_test_hear, &told);
        told.choice = sides[OVERLAY_GROUP].choice;
        told.choice.has_covers |= sides[OVERLAY_OWN].choice.has_covers;
        const struct allowlist *with = prng_chance(&prng, 1, 3) ? &allowed : NULL;
        enum blocklist_format format = formats[round % 3];
        assert_int_equal(overlay_test_blocked(&told, format, with),
                         overlay_test_blocked(&sides[OVERLAY_GROUP], format, with) |
                             overlay_test_blocked(&sides[OVERLAY_OWN], format, with));
        struct overlay_test_list whole = {0};
        overlay_each(&overlay, overlay_test_copy, &whole);
        for (size_t i = 0; i < OVERLAY_TEST_SUBJECTS; i++) {
            assert_int_equal(whole.entries[i].subject.bytes, told.entries[i].subject.bytes);
            assert_true(list_entries_equal(&whole.entries[i], &told.entries[i]));
        }
    }
    for (enum overlay_side side = 0; side < OVERLAY_SIDES; side++) overlay_begin(&overlay, side, &told.choice);
    (void)overlay_settle(&overlay, NULL, NULL);
    assert_true(subject_tree_is_empty(&overlay.tree));
    overlay_free(&overlay);
    allowlist_free(&allowed);
}

static void a_members_word_is_taken_only_over_tls_or_loopback(void **state) {
    static const char *const safe[] = {"https://one.example", "http://127.0.0.1:8100", "http://127.9.9.9:1/path",
                                       "http://[::1]:8100",   "http://localhost:8100", "http://127.0.0.1/list",
                                       "http://[::1]/"};
    static const char *const unsafe[] = {"http://192.0.2.1:8100",
                                         "http://127.0.0.1.example:8100",
                                         "http://localhost.example:80",
                                         "http://one.example/127.0.0.1:80",
                                         "http://[::2]:8100",
                                         "ftp://127.0.0.1:21",
                                         "http://127.0.0.1:80@one.example/",
                                         "http://one.example/"};
    (void)state;
    assert_int_equal(unsetenv(CLIENT_PROXY_VARIABLE), 0);
    for (size_t i = 0; i < sizeof safe / sizeof *safe; i++) assert_true(cleartext_is_safe(safe[i]));
    for (size_t i = 0; i < sizeof unsafe / sizeof *unsafe; i++) assert_false(cleartext_is_safe(unsafe[i]));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_blocks_what_either_list_alone_would),
        cmocka_unit_test(a_members_word_is_taken_only_over_tls_or_loopback),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
