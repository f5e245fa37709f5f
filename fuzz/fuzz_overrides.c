/* Fuzz target: the overrides that a member sends, and the small files in which a member and a follower keep the owner's word. What is
 * accepted is written again so that it reads back the same, and can be made an allow list. */
#include "follow/lifted.h"
#include "follow/source.h"
#include "follow/stored.h"
#include "fuzz_wire.h"
#include "sightings/own_objections.h"

static struct slice fuzz_overrides_slice(const struct text *text) { return slice_of(text->data, text->bytes); }

static void fuzz_overrides_updates(struct slice input) {
    static const struct subject probe = {SUBJECT_ADDRESS, sizeof "192.0.2.7" - 1, "192.0.2.7"};
    const struct overrides_update whole = {.topic = slice_of_text("threats"), .position = 1};
    struct override_copy copy = {0}, again = {0};
    struct text text = {0};
    (void)override_copy_replay(&copy, whole.topic, input);
    overrides_update_put_head(&text, &whole);
    override_sets_put(&text, copy.sets);
    overrides_update_put_end(&text, &whole);
    require(override_copy_replay(&again, whole.topic, fuzz_overrides_slice(&text)));
    for (size_t origin = 0; origin < OVERRIDE_ORIGINS; origin++) {
        (void)override_set_find(&copy.sets[origin], &probe);
        require(!override_set_replace(&copy.sets[origin], again.sets[origin], NULL, NULL));
    }
    kept_free(&again.kept);
    override_copy_free(&copy);
    text_free(&text);
}

static void fuzz_overrides_held(struct slice input) {
    struct overrides_held held, again;
    char line[SOURCE_REMARK_BYTES];
    if (overrides_held_read(input, &held) != STATUS_OK) return;
    overrides_held_put(&held, line, sizeof line);
    require(overrides_held_read(slice_of_text(line + strlen(OVERRIDES_HELD_HEADER ": ")), &again) == STATUS_OK);
    require(again.date_s == held.date_s && again.kept == held.kept && strcmp(again.names, held.names) == 0);
}

static void fuzz_overrides_host(struct slice input) {
    struct host_allowed allowed[2] = {{0}};
    struct text texts[2] = {{0}};
    if (host_allowed_read(&allowed[0], input) != STATUS_OK) return;
    host_allowed_put(&allowed[0], &texts[0]);
    require(host_allowed_read(&allowed[1], fuzz_overrides_slice(&texts[0])) == STATUS_OK);
    host_allowed_put(&allowed[1], &texts[1]);
    require(slice_equal(fuzz_overrides_slice(&texts[0]), fuzz_overrides_slice(&texts[1])));
    for (size_t i = 0; i < 2; i++) {
        host_allowed_free(&allowed[i]);
        text_free(&texts[i]);
    }
}

static void fuzz_overrides_settings(struct slice input) {
    struct stored_settings settings;
    struct text text = {0};
    if (stored_settings_read(input, &settings) != STATUS_OK) return;
    stored_settings_put(&settings, &text);
    require(slice_equal(fuzz_overrides_slice(&text), input));
    text_free(&text);
}

static void fuzz_overrides_lifted(struct slice input) {
    struct lifted *lifted = calloc(2, sizeof *lifted);
    struct text text = {0};
    require(lifted != NULL);
    lifted_read(&lifted[0], input);
    lifted_put(&lifted[0], 0, &text);
    lifted_read(&lifted[1], fuzz_overrides_slice(&text));
    require(lifted[1].count == (lifted[0].count < LIFTED_MAX ? lifted[0].count : LIFTED_MAX));
    text_free(&text);
    free(lifted);
}

static void fuzz_overrides_objection(struct slice input) {
    struct own_objection *objection = own_objection_read(input);
    struct override_set set = {0};
    struct text text = {0};
    if (objection == NULL) return;
    own_objection_put(objection, &text);
    require(slice_equal(slice_of(text.data, text.bytes - 1), input));
    own_objection_spell(objection, &set);
    override_set_free(&set);
    text_free(&text);
    free(objection);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    const struct slice input = slice_of(data, bytes);
    fuzz_overrides_updates(input);
    fuzz_overrides_held(input);
    fuzz_overrides_host(input);
    fuzz_overrides_settings(input);
    fuzz_overrides_lifted(input);
    fuzz_overrides_objection(input);
    return 0;
}
