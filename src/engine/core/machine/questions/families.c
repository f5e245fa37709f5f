#include "machine/questions/families.h"

#include "base/check.h"
#include "crypto/short_hash.h"
#include "machine/questions/opinions.h"
#include "retired/calibration/calibration.h"

_Static_assert(sizeof(struct families_family) <= FAMILY_CHARGE, "the charge covers the table");

/* Memory. */

static uint32_t answers_max(uint32_t members, uint32_t questions_capacity) {
    return (uint32_t)num_min_u64(FAMILY_ANSWERS_MAX, (uint64_t)members * questions_capacity);
}

/* The largest calibration that any family can need, even one from when the group had fewer places. */
static size_t run_bytes(uint32_t members, uint32_t answers) {
    struct calibration_input input = {
        .members = members,
        .labels = HYPOTHESES_MAX,
        .questions = (uint32_t)num_min_u64(answers / PLACES_MIN, CALIBRATION_QUESTIONS_MAX),
        .entry_count = answers,
    };
    return calibration_bytes(&input);
}

static size_t labels_bytes(uint32_t answers) { return arena_rounded(answers * sizeof(struct calibration_label)); }

static size_t canaries_bytes(uint32_t answers) {
    return arena_rounded(answers / PLACES_MIN * sizeof(struct calibration_canary));
}

static size_t scratch_bytes(uint32_t members, uint32_t answers) {
    return labels_bytes(answers) + canaries_bytes(answers) + arena_rounded(run_bytes(members, answers));
}

size_t families_bytes(uint32_t members, uint32_t questions_capacity) {
    return arena_rounded(FAMILIES_MAX * sizeof(struct families_family)) +
           scratch_bytes(members, answers_max(members, questions_capacity));
}

void families_init(struct families *families, struct arena *arena, uint32_t members, uint32_t questions_capacity) {
    *families = (struct families){.families = arena_need(arena, FAMILIES_MAX * sizeof(struct families_family))};
    families_widen(families, arena, members, questions_capacity);
}

void families_widen(struct families *families, struct arena *arena, uint32_t members, uint32_t questions_capacity) {
    families->members = members;
    families->answers_max = answers_max(members, questions_capacity);
    families->scratch_bytes = scratch_bytes(members, families->answers_max);
    families->scratch = arena_need(arena, families->scratch_bytes);
}

/* How many places a calibration of so many questions can cover: all, unless the family is older than some of them. */
static uint32_t families_places_for(const struct families *families, uint64_t questions, uint32_t hypotheses) {
    uint64_t answers = num_min_u64(families->answers_max, FAMILY_CELLS_MAX / hypotheses);
    return (uint32_t)num_min_u64(families->members, answers / questions);
}

/* Asking. */

static struct slice families_name_of(const struct families_family *family) {
    return slice_of(family->name, family->name_bytes);
}

/* The family's slot, or the empty one where it would go. */
static uint32_t families_slot_of(const struct families *families, struct slice name) {
    uint32_t at = (uint32_t)short_hash(&families->key, name) % (2 * FAMILIES_MAX);
    while (families->slots[at] != 0 &&
           !slice_equal(families_name_of(&families->families[families->slots[at] - 1]), name))
        at = (at + 1) % (2 * FAMILIES_MAX);
    return at;
}

uint32_t families_find(const struct families *families, struct slice name) {
    uint32_t found = families->slots[families_slot_of(families, name)];
    return found > 0 ? found - 1 : FAMILIES_NONE;
}

enum status families_check_share(const struct families *families, uint32_t member, struct slice name) {
    bool has_room =
        families->count < FAMILIES_MAX / 2 || families->owned[member] < FAMILIES_MAX / 2 / families->members;
    return has_room || families_find(families, name) != FAMILIES_NONE ? STATUS_OK : STATUS_STATE_FULL;
}

static size_t result_bytes(uint32_t hypotheses) { return 2 + 2 * (size_t)hypotheses; }

/* A family's results are one allocation, which the pool may round up by half. */
static uint64_t families_question_charge(uint32_t hypotheses, bool is_first) {
    uint64_t each = result_bytes(hypotheses), record = 2 * (uint64_t)RECORD_CALIBRATION_BYTES_MAX;
    return each + each / 2 + 1 + (is_first ? FAMILY_CHARGE + record : 0);
}

uint64_t families_charge(const struct families *families, const struct item_ask *ask) {
    if (ask->family.bytes == 0) return 0;
    return families_question_charge(ask->hypotheses_count, families_find(families, ask->family) == FAMILIES_NONE);
}

uint64_t families_charge_of(const struct families *families, const struct question_entry *entry) {
    if (entry->family == ENTRY_NO_FAMILY) return 0;
    return families_question_charge(families->families[entry->family].hypotheses, entry->place_in_family == 0);
}

static enum status families_check_ask_for(const struct families *families, uint32_t member,
                                          const struct item_ask *ask, uint32_t places) {
    if (ask->mode != MODE_PANEL) return STATUS_WRONG_FAMILY;
    uint32_t number = families_find(families, ask->family);
    if (number == FAMILIES_NONE) return families->count < FAMILIES_MAX ? STATUS_OK : STATUS_STATE_FULL;
    const struct families_family *family = &families->families[number];
    if (family->owner != member) return STATUS_NOT_ALLOWED;
    if (family->is_closing || family->is_closed) return STATUS_FAMILY_CLOSED;
    if (family->hypotheses != ask->hypotheses_count) return STATUS_WRONG_FAMILY;
    return families_places_for(families, family->questions + 1, family->hypotheses) >= places ? STATUS_OK
                                                                                              : STATUS_TOO_MANY;
}

enum status families_check_ask(const struct families *families, uint32_t member, const struct item_ask *ask) {
    return families_check_ask_for(families, member, ask, families->members);
}

static uint32_t families_create(struct families *families, uint32_t member, const struct item_ask *ask) {
    CHECK(families->count < FAMILIES_MAX && ask->family.bytes <= FAMILY_BYTES_MAX);
    struct families_family *family = &families->families[families->count];
    *family = (struct families_family){
        .name_bytes = (uint32_t)ask->family.bytes,
        .owner = member,
        .hypotheses = ask->hypotheses_count,
        .first = FAMILIES_NONE,
        .last = FAMILIES_NONE,
    };
    memcpy(family->name, ask->family.data, ask->family.bytes);
    families->slots[families_slot_of(families, ask->family)] = (uint16_t)(families->count + 1);
    families->owned[member]++;
    return families->count++;
}

static void families_link(struct families *families, struct registry *registry, uint32_t index, uint32_t number) {
    struct families_family *family = &families->families[number];
    registry->entries[index].family = number;
    registry->entries[index].next_of_family = FAMILIES_NONE;
    registry->entries[index].previous_of_family = family->last;
    registry->entries[index].place_in_family = family->questions;
    if (family->last == FAMILIES_NONE) {
        family->first = index;
    } else {
        registry->entries[family->last].next_of_family = index;
    }
    family->last = index;
    family->questions++;
}

uint32_t families_add(struct families *families, struct registry *registry, uint32_t index, uint32_t member,
                      const struct item_ask *ask) {
    uint32_t number = families_find(families, ask->family);
    if (number == FAMILIES_NONE) number = families_create(families, member, ask);
    families_link(families, registry, index, number);
    return number;
}

void families_relink(struct families *families, struct registry *registry) {
    for (uint32_t number = 0; number < families->count; number++) {
        families->families[number].last = FAMILIES_NONE;
        families->families[number].questions = 0;
    }
    for (uint32_t i = 0; i < registry->count; i++)
        if (registry->entries[i].family != ENTRY_NO_FAMILY)
            families_link(families, registry, i, registry->entries[i].family);
}

/* Forgetting. */

void families_follow(struct families *families, struct registry *registry, uint32_t index) {
    const struct question_entry *entry = &registry->entries[index];
    if (entry->family == ENTRY_NO_FAMILY) return;
    struct families_family *family = &families->families[entry->family];
    uint32_t previous = entry->previous_of_family, next = entry->next_of_family;
    *(previous == FAMILIES_NONE ? &family->first : &registry->entries[previous].next_of_family) = index;
    *(next == FAMILIES_NONE ? &family->last : &registry->entries[next].previous_of_family) = index;
}

bool families_crowd_out(const struct families *families, uint32_t member) {
    return families->count > FAMILIES_MAX / 4 && families->closed[member] > FAMILIES_MAX / 4 / families->members;
}

/* Those behind it may have been pushed past its slot, so they are entered again. */
static void families_unlist(struct families *families, const struct families_family *family) {
    uint32_t at = families_slot_of(families, families_name_of(family));
    families->slots[at] = 0;
    for (uint16_t slot; (slot = families->slots[at = (at + 1) % (2 * FAMILIES_MAX)]) != 0;) {
        families->slots[at] = 0;
        families->slots[families_slot_of(families, families_name_of(&families->families[slot - 1]))] = slot;
    }
}

uint32_t families_remove(struct families *families, struct registry *registry, struct setting *setting,
                         uint32_t number) {
    struct families_family *family = &families->families[number], *last = &families->families[--families->count];
    uint32_t first = family->first;
    for (uint32_t q = first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family) {
        setting->charged -= families_charge_of(families, &registry->entries[q]);
        registry->entries[q].family = ENTRY_NO_FAMILY;
    }
    pool_give(setting->pool, family->results, result_bytes(family->hypotheses) * family->questions);
    pool_give(setting->pool, family->record, family->record_bytes);
    families->owned[family->owner]--;
    if (family->is_closed) families->closed[family->owner]--;
    families_unlist(families, family);
    if (family == last) return first;
    families->slots[families_slot_of(families, families_name_of(last))] = (uint16_t)(number + 1);
    *family = *last;
    for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family)
        registry->entries[q].family = number;
    return first;
}

/* Closing. */

enum status families_check_close(const struct families *families, uint32_t member, struct slice name) {
    uint32_t number = families_find(families, name);
    if (number == FAMILIES_NONE) return STATUS_UNKNOWN_FAMILY;
    const struct families_family *family = &families->families[number];
    if (family->owner != member) return STATUS_NOT_ALLOWED;
    return family->is_closing || family->is_closed ? STATUS_FAMILY_CLOSED : STATUS_OK;
}

/* Even a single question takes a confusion matrix for each member. */
static uint32_t families_cells(const struct families *families, const struct families_family *family) {
    enum { MATRIX_PASSES = 3, LEAST_CELLS = 1024 };
    return LEAST_CELLS +
           families->members * family->hypotheses * (family->questions + MATRIX_PASSES * family->hypotheses);
}

enum status families_check_work(const struct families *families, uint32_t member) {
    return families->closing_cells[member] < FAMILY_CELLS_MAX / 4 ? STATUS_OK : STATUS_BUSY;
}

enum status families_close(struct families *families, struct registry *registry, uint32_t member, struct slice name) {
    TRY(families_check_close(families, member, name));
    struct families_family *family = &families->families[families_find(families, name)];
    for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family) {
        registry->entries[q].is_closing = true;
        bitset_set(&registry->touched, q);
    }
    family->is_closing = true;
    families->closing_cells[member] += families_cells(families, family);
    families->any_closing = true;
    return STATUS_OK;
}

/* Calibration. */

static void add_labels(const struct question_entry *entry, uint32_t members, uint32_t place,
                       struct calibration_label *labels, uint32_t *count) {
    if (entry->opinions == NULL) return;
    for (uint32_t m = 0; m < members; m++) {
        uint8_t label = opinions_label(entry->opinions, m);
        if (label == OPINIONS_SILENT) continue;
        labels[(*count)++] = (struct calibration_label){.question = place, .member = (uint16_t)m, .label = label};
    }
}

/* Collects the family's labels and revealed canaries in the scratch. */
static struct calibration_input families_gather_labels(struct families *families,
                                                       const struct families_family *family,
                                                       const struct registry *registry, uint32_t rules) {
    uint8_t *scratch = families->scratch;
    struct calibration_label *labels = (struct calibration_label *)(void *)scratch;
    struct calibration_canary *canaries =
        (struct calibration_canary *)(void *)(scratch + labels_bytes(families->answers_max));
    struct calibration_input input = {
        .members = families_places_for(families, family->questions, family->hypotheses),
        .labels = family->hypotheses,
        .questions = family->questions,
        .entries = labels,
        .canaries = canaries,
        .version = rules >= 2 ? 2 : 1,
    };
    uint32_t place = 0;
    for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family) {
        const struct question_entry *entry = &registry->entries[q];
        add_labels(entry, input.members, place, labels, &input.entry_count);
        if (entry->opening < family->hypotheses)
            canaries[input.canary_count++] =
                (struct calibration_canary){.question = place, .label = (uint8_t)entry->opening};
        place++;
    }
    return input;
}

static void families_run_calibration(struct families *families, const struct calibration_input *input,
                                     struct calibration_result *ret) {
    size_t before = labels_bytes(families->answers_max) + canaries_bytes(families->answers_max);
    uint8_t *memory = (uint8_t *)families->scratch + before;
    MUST(calibration_run(memory, families->scratch_bytes - before, input, ret));
}

static void keep_results(struct families_family *family, const struct calibration_result *result, struct pool *pool) {
    size_t each = result_bytes(family->hypotheses);
    family->results = pool_take(pool, each * family->questions);
    CHECK(family->results != NULL);
    for (uint32_t q = 0; q < family->questions; q++) {
        uint8_t *row = family->results + q * each;
        row[0] = result->label[q];
        row[1] = result->decided[q];
        memcpy(row + 2, result->posterior + (size_t)q * family->hypotheses, 2 * (size_t)family->hypotheses);
    }
}

void families_result(const struct families_family *family, const struct registry *registry, uint32_t place,
                     uint32_t question, struct record_calibrated *ret_result) {
    CHECK(family->is_closed && place < family->questions);
    const uint8_t *row = family->results + place * result_bytes(family->hypotheses);
    *ret_result = (struct record_calibrated){
        .question = registry->entries[question].id,
        .labels = family->hypotheses,
        .label = row[0],
        .decided = row[1] == 1,
    };
    for (uint32_t j = 0; j < family->hypotheses; j++) {
        uint16_t posterior;
        memcpy(&posterior, row + 2 + 2 * (size_t)j, sizeof posterior);
        ret_result->posterior[j] = posterior;
    }
}

static void results_root(const struct families_family *family, const struct registry *registry,
                         struct hash *ret_root) {
    struct merkle_frontier frontier;
    uint32_t place = 0;
    merkle_frontier_init(&frontier);
    for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family) {
        uint8_t bytes[RECORD_CALIBRATED_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct record_calibrated result;
        struct hash leaf;
        families_result(family, registry, place++, q, &result);
        record_calibrated_put(&writer, &result);
        CHECK(writer_status(&writer) == STATUS_OK);
        merkle_leaf(writer_slice(&writer), &leaf);
        merkle_append(&frontier, &leaf);
    }
    merkle_frontier_root(&frontier, ret_root);
}

static void fill_record(const struct families_family *family, const struct calibration_input *input,
                        const struct calibration_result *result, const struct setting *setting,
                        struct record_calibration *ret_record) {
    *ret_record = (struct record_calibration){
        .family = families_name_of(family),
        .labels = family->hypotheses,
        .questions = family->questions,
        .answers = input->entry_count,
        .decided = result->decided_count,
        .canaries = input->canary_count,
        .leak = result->leak,
        .alarm = result->alarm,
        .rivalled = result->margin != INT64_MAX,
        .margin = result->margin != INT64_MAX ? result->margin : 0,
        .members = result->members,
        .height = setting->height,
        .version = input->version,
    };
    for (uint32_t m = 0; m < result->members; m++) {
        const struct calibration_member *member = &result->member[m];
        bool has_told = member->reports > 0;
        ret_record->skills[m] =
            (struct record_skill){member->reports, has_told ? member->skill : 0, member->group, member->discounted};
    }
}

bool families_calibrate(struct families *families, uint32_t number, struct registry *registry,
                        struct setting *setting, struct record_calibration *ret_record) {
    struct families_family *family = &families->families[number];
    struct calibration_result result;
    if (!family->is_closing) return false;
    struct calibration_input input = families_gather_labels(families, family, registry, setting->rules);
    families_run_calibration(families, &input, &result);
    keep_results(family, &result, setting->pool);
    family->is_closing = false;
    families->closing_cells[family->owner] = 0;
    families->closed[family->owner]++;
    family->is_closed = true;
    family->version = input.version;
    fill_record(family, &input, &result, setting, ret_record);
    results_root(family, registry, &ret_record->results);
    for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family) {
        entry_leave_family(&registry->entries[q], setting);
        registry_update(registry, q);
    }
    return true;
}

void families_keep_record(struct families_family *family, struct pool *pool, struct slice record) {
    family->record = pool_take(pool, record.bytes);
    CHECK(family->record != NULL);
    memcpy(family->record, record.data, record.bytes);
    family->record_bytes = (uint32_t)record.bytes;
}

/* Snapshots. */

OUTLET_COVERS(struct families_family, 128);
OUTLET_COVERS(struct families, 72 + 4 * FAMILIES_MAX + 8 * MEMBERS_MAX);

static void save_closed(const struct families_family *family, struct outlet *outlet) {
    outlet_put_u64(outlet, family->leaf);
    outlet_put_u32(outlet, family->record_bytes);
    outlet_put(outlet, family->record, family->record_bytes);
    for (uint32_t q = 0; q < family->questions; q++) {
        const uint8_t *row = family->results + q * result_bytes(family->hypotheses);
        outlet_put(outlet, row, 2);
        for (uint32_t j = 0; j < family->hypotheses; j++) {
            uint16_t posterior;
            memcpy(&posterior, row + 2 + 2 * (size_t)j, sizeof posterior);
            outlet_put_u16(outlet, posterior);
        }
    }
}

static void families_save_questions(const struct families *families, const struct registry *registry,
                                    struct outlet *outlet) {
    outlet_put_u32(outlet, families->count);
    for (const struct families_family *family = families->families; family < families->families + families->count;
         family++) {
        outlet_put_u32(outlet, family->questions);
        for (uint32_t q = family->first; q != FAMILIES_NONE; q = registry->entries[q].next_of_family)
            outlet_put_u32(outlet, q);
    }
}

void families_save(const struct families *families, const struct registry *registry, uint32_t rules,
                   struct outlet *outlet) {
    CHECK(!families->any_closing);
    if (rules >= RULES_FORGETTING) families_save_questions(families, registry, outlet);
    for (uint32_t i = 0; i < families->count; i++) {
        const struct families_family *family = &families->families[i];
        outlet_put_flag(outlet, family->is_closed);
        if (family->is_closed) save_closed(family, outlet);
    }
}

static enum status families_load_record(struct families_family *family, uint32_t members, struct pool *pool,
                                        struct reader *reader, struct record_calibration *ret_record) {
    struct slice bytes;
    uint32_t count;
    TRY(reader_u32_to(reader, RECORD_CALIBRATION_BYTES_MAX, &count));
    TRY(reader_take(reader, count, &bytes));
    TRY(record_calibration_read(bytes, ret_record));
    bool is_its = slice_equal(ret_record->family, families_name_of(family)) &&
                  ret_record->labels == family->hypotheses && ret_record->questions == family->questions &&
                  ret_record->members <= members;
    if (!is_its) return STATUS_CONFLICT;
    family->record = pool_take(pool, count);
    if (family->record == NULL) return STATUS_STATE_FULL;
    memcpy(family->record, bytes.data, count);
    family->record_bytes = count;
    family->version = ret_record->version;
    return STATUS_OK;
}

/* In memory, posteriors are in host byte order, as calibration returns them. */
static enum status load_row(const struct families_family *family, struct reader *reader, uint8_t *row) {
    enum { POSTERIOR_MAX = 4096 };
    TRY(reader_u8(reader, &row[0]));
    TRY(reader_u8(reader, &row[1]));
    if (row[0] >= family->hypotheses || row[1] > 1) return STATUS_BAD_VALUE;
    for (uint32_t j = 0; j < family->hypotheses; j++) {
        uint16_t posterior;
        TRY(reader_u16(reader, &posterior));
        if (posterior > POSTERIOR_MAX) return STATUS_BAD_VALUE;
        memcpy(row + 2 + 2 * (size_t)j, &posterior, sizeof posterior);
    }
    return STATUS_OK;
}

static enum status load_closed(struct families_family *family, const struct registry *registry, uint32_t members,
                               struct pool *pool, uint64_t leaves, struct reader *reader) {
    struct record_calibration record;
    struct hash root;
    size_t each = result_bytes(family->hypotheses);
    TRY(reader_u64_to(reader, leaves - 1, &family->leaf));
    TRY(families_load_record(family, members, pool, reader, &record));
    family->results = pool_take(pool, each * family->questions);
    if (family->results == NULL) return STATUS_STATE_FULL;
    for (uint32_t q = 0; q < family->questions; q++) TRY(load_row(family, reader, family->results + q * each));
    family->is_closed = true;
    results_root(family, registry, &root);
    return hash_equal(&root, &record.results) ? STATUS_OK : STATUS_BAD_HASH;
}

static enum status families_load_question(struct families *families, struct registry *registry,
                                          struct setting *setting, uint32_t number, struct reader *reader) {
    struct record_belief belief;
    uint32_t index;
    TRY(reader_u32(reader, &index));
    if (index >= registry->count || registry->entries[index].family != ENTRY_NO_FAMILY) return STATUS_BAD_VALUE;
    uint32_t asker = registry->entries[index].asker;
    entry_belief(&registry->entries[index], &belief);
    const struct item_ask ask = {
        .hypotheses_count = belief.hypotheses_count, .mode = belief.mode, .family = belief.family};
    if (ask.family.bytes == 0) return STATUS_CONFLICT;
    TRY(families_check_ask_for(families, asker, &ask, PLACES_MIN));
    setting->charged += families_charge(families, &ask);
    return families_add(families, registry, index, asker, &ask) == number ? STATUS_OK : STATUS_CONFLICT;
}

static enum status families_load_questions(struct families *families, struct registry *registry,
                                           struct setting *setting, struct reader *reader) {
    uint32_t count, questions;
    TRY(reader_u32_to(reader, FAMILIES_MAX, &count));
    for (uint32_t number = 0; number < count; number++) {
        TRY(reader_u32_to(reader, registry->count, &questions));
        if (questions == 0) return STATUS_BAD_VALUE;
        for (uint32_t q = 0; q < questions; q++)
            TRY(families_load_question(families, registry, setting, number, reader));
    }
    return STATUS_OK;
}

enum status families_load(struct families *families, struct registry *registry, struct setting *setting,
                          uint64_t leaves, struct reader *reader) {
    if (setting->rules >= RULES_FORGETTING) TRY(families_load_questions(families, registry, setting, reader));
    for (struct families_family *family = families->families; family < families->families + families->count;
         family++) {
        bool is_closed;
        TRY(reader_flag(reader, &is_closed));
        if (!is_closed) continue;
        TRY(load_closed(family, registry, families->members, setting->pool, leaves, reader));
        families->closed[family->owner]++;
    }
    return STATUS_OK;
}
