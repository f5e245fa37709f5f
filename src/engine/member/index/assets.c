#include "index/assets.h"

#include "base/num.h"
#include "index/docket_search.h"
#include "index/jury_search.h"
#include "machine/questions/track_reads.h"
#include "wire/line.h"

/* Cases in one portion, a few milliseconds. A record of answers has some fifty rows. */
enum { ASSETS_PORTION_CASES = 512, ASSETS_PORTION_RECORDS = 8 };

/* A topic's rows go by its first height, which a later topic of that name does not have. */
struct assets_position {
    int64_t topic;
    uint64_t record; /* the first height of the record that the counts are of */
    uint64_t cases, answer_records;
    uint64_t count;
    bool has_gaps;
};

/* A key is the topic, and the name after a slash, so that it is never empty. */
struct assets_key {
    size_t bytes;
    uint8_t data[TOPIC_NAME_BYTES_MAX + 1 + PERIOD_ASSET_BYTES_MAX];
};

static struct assets_key assets_key_of(struct slice topic, struct slice name) {
    struct assets_key key;
    struct writer writer = writer_of(key.data, sizeof key.data);
    writer_put(&writer, topic.data, topic.bytes);
    writer_put_u8(&writer, '/');
    if (name.bytes > 0) writer_put(&writer, name.data, num_min_size(name.bytes, PERIOD_ASSET_BYTES_MAX));
    key.bytes = writer.bytes;
    return key;
}

static bool assets_is_far_over(const struct record_topic *topic, const struct asset *asset) {
    for (uint32_t h = 0; h < topic->terms.hypotheses_count; h++)
        if (asset_is_far_over(&asset->of[h], topic->terms.terms.one_in)) return true;
    return false;
}

/* Rows. */

/* The statement gives the name, the start, the outcome and the counts. Those are in this machine's byte order, since the file can be rebuilt. */
static bool assets_take_row(struct index_store *store, sqlite3_stmt *row, const struct record_topic *topic,
                            struct asset *ret_asset) {
    if (!store_step(store, row)) return false;
    const struct slice key = store_column_bytes(row, 0), counts = store_column_bytes(row, 3);
    const size_t prefix = topic->name.bytes + 1;
    const bool is_ours = key.bytes >= prefix && key.bytes - prefix <= PERIOD_ASSET_BYTES_MAX &&
                         memcmp(key.data, assets_key_of(topic->name, slice_of(NULL, 0)).data, prefix) == 0;
    if (is_ours) {
        *ret_asset =
            (struct asset){.name_bytes = key.bytes - prefix,
                           .start_us = (uint64_t)sqlite3_column_int64(row, 1),
                           .outcome = (uint32_t)num_min_u64((uint64_t)sqlite3_column_int64(row, 2), TRACK_NONE)};
        memcpy(ret_asset->name, key.data + prefix, ret_asset->name_bytes);
        if (counts.bytes > 0) memcpy(ret_asset->of, counts.data, num_min_size(counts.bytes, sizeof ret_asset->of));
    }
    (void)sqlite3_reset(row);
    return is_ours;
}

static bool assets_find(struct index *index, enum store_statement statement, const struct record_topic *topic,
                        struct slice key, struct asset *ret_asset) {
    sqlite3_stmt *row = STORE_BIND(&index->store, statement, (int64_t)topic->caseload.since_height);
    store_bind_bytes(row, 2, key);
    return assets_take_row(&index->store, row, topic, ret_asset);
}

bool assets_get(struct index *index, const struct record_topic *topic, struct slice name, struct asset *ret_asset) {
    const struct assets_key key = assets_key_of(topic->name, name);
    return assets_find(index, STORE_ASSET_GET, topic, slice_of(key.data, key.bytes), ret_asset);
}

bool assets_next(struct index *index, const struct record_topic *topic, struct slice after, bool only_far_over,
                 struct asset *ret_asset) {
    const struct assets_key key = assets_key_of(topic->name, after);
    if (after.data == NULL && assets_get(index, topic, after, ret_asset)) {
        if (!only_far_over || assets_is_far_over(topic, ret_asset)) return true;
    }
    return assets_find(index, only_far_over ? STORE_ASSET_NEXT_OVER : STORE_ASSET_NEXT, topic,
                       slice_of(key.data, key.bytes), ret_asset);
}

static void assets_put(struct index *index, const struct record_topic *topic, const struct asset *asset) {
    const struct assets_key key = assets_key_of(topic->name, asset_name(asset));
    sqlite3_stmt *put = STORE_BIND(&index->store, STORE_ASSET_PUT, (int64_t)topic->caseload.since_height,
                                   (int64_t)asset->start_us, asset->outcome, assets_is_far_over(topic, asset));
    store_bind_bytes(put, 5, slice_of(key.data, key.bytes));
    store_bind_bytes(put, 6, slice_of(asset->of, topic->terms.hypotheses_count * sizeof *asset->of));
    (void)store_step(&index->store, put);
}

/* Its row, or a new one. False if the subject names no period. */
static bool assets_open(struct index *index, const struct record_topic *topic, struct slice subject,
                        struct assets_position *position, struct asset *ret_asset, uint64_t *ret_start_us) {
    struct slice name;
    if (period_subject_split(subject, &name, ret_start_us) != STATUS_OK) return false;
    if (assets_get(index, topic, name, ret_asset)) return true;
    *ret_asset = (struct asset){.name_bytes = name.bytes, .outcome = TRACK_NONE};
    if (name.bytes > 0) memcpy(ret_asset->name, name.data, name.bytes);
    position->count++;
    return true;
}

/* Positions. */

static struct assets_position assets_position_of(struct index *index, const struct record_topic *topic) {
    struct assets_position position = {.topic = (int64_t)topic->caseload.since_height};
    sqlite3_stmt *row = STORE_BIND(&index->store, STORE_ASSETS_READ_GET, position.topic);
    store_bind_bytes(row, 2, topic->name);
    if (!store_step(&index->store, row)) return position;
    uint64_t *const numbers[] = {&position.record, &position.cases, &position.answer_records, &position.count};
    for (int i = 0; i < 4; i++) *numbers[i] = (uint64_t)sqlite3_column_int64(row, i);
    position.has_gaps = sqlite3_column_int(row, 4) != 0;
    (void)sqlite3_reset(row);
    return position;
}

static void assets_keep_position(struct index *index, const struct record_topic *topic,
                                 const struct assets_position *position) {
    sqlite3_stmt *put = STORE_BIND(&index->store, STORE_ASSETS_READ_PUT, position->topic, (int64_t)position->record,
                                   (int64_t)position->cases, (int64_t)position->answer_records,
                                   (int64_t)position->count, position->has_gaps);
    store_bind_bytes(put, 7, topic->name);
    (void)store_step(&index->store, put);
}

static bool assets_are_current(const struct machine *machine, const struct record_topic *topic,
                               const struct assets_position *position) {
    return position->record == machine_track(machine, topic->name)->record.since_height &&
           position->cases >= machine_docket(machine, topic->name)->sealed.number &&
           position->answer_records >= machine_answers(machine, topic->name)->records.count;
}

struct assets_summary assets_summarise(struct index *index, const struct record_topic *topic) {
    const struct assets_position position = assets_position_of(index, topic);
    return (struct assets_summary){position.count, assets_are_current(index_machine(index), topic, &position),
                                   !position.has_gaps};
}

/* Reading the log. */

static void assets_count_case(struct index *index, const struct record_topic *topic,
                              const struct record_belief *verdict, struct assets_position *position) {
    const uint32_t outcome = verdict->status == QUESTION_DECIDED ? verdict->top : TRACK_NONE;
    struct asset asset;
    uint64_t start_us;
    if (!assets_open(index, topic, verdict->about.subject, position, &asset, &start_us)) return;
    const bool is_of_record = verdict->verdict_height >= position->record;
    if (start_us >= asset.start_us) {
        asset.start_us = start_us;
        asset.outcome = is_of_record ? outcome : TRACK_NONE;
    }
    if (is_of_record && outcome < TRACK_HYPOTHESES_MAX) asset.of[outcome].said++;
    assets_put(index, topic, &asset);
}

/* Entries link backwards. A portion that can't be read to its end has a gap, rather than be counted twice. False: try again later. */
static bool assets_read_cases(struct index *index, const struct record_topic *topic,
                              struct assets_position *position) {
    const struct docket *docket = machine_docket(index_machine(index), topic->name);
    struct docket_case one;
    uint64_t lacked;
    if (position->cases >= docket->sealed.number) return true;
    if (docket_count_before(&index->source, docket, 0, 0, &lacked) != STATUS_OK) return false;
    position->has_gaps |= lacked > position->cases;
    position->cases = num_max_u64(position->cases, lacked);
    const uint64_t last = num_min_u64(docket->sealed.number, position->cases + ASSETS_PORTION_CASES);
    if (last == position->cases) return true;
    enum status status = docket_find(&index->source, docket, last, &one);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return false;
    for (uint64_t number = last; status == STATUS_OK;
         status = docket_read(&index->source, one.entry.previous_leaf, &one)) {
        assets_count_case(index, topic, &one.verdict, position);
        if (--number == position->cases) break;
    }
    position->has_gaps |= status != STATUS_OK;
    position->cases = last;
    return true;
}

static void assets_count_answer(struct index *index, const struct record_topic *topic, const struct answer_row *row,
                                struct assets_position *position) {
    struct index_question question;
    struct asset asset;
    uint64_t start_us;
    const bool is_known = index_look(index, &row->question, &question);
    position->has_gaps |= !is_known;
    if (!is_known || question.belief.verdict_height < position->record ||
        !assets_open(index, topic, question.belief.about.subject, position, &asset, &start_us))
        return;
    asset_counts_answer(asset.of, row->verdict, row->earlier, false);
    asset_counts_answer(asset.of, row->verdict, row->answer, true);
    assets_put(index, topic, &asset);
}

static bool assets_read_answers(struct index *index, const struct record_topic *topic,
                                struct assets_position *position) {
    const struct jury_chain *records = &machine_answers(index_machine(index), topic->name)->records;
    for (uint32_t i = 0; i < ASSETS_PORTION_RECORDS && position->answer_records < records->count; i++) {
        uint8_t rows[ANSWER_RECORD_BYTES_MAX]; /* looking a question up reads another leaf */
        struct answer_record record = {0};
        struct answer_row row;
        const enum status status = jury_find_answers(&index->source, records, position->answer_records + 1, &record);
        if (status != STATUS_OK && status != STATUS_NOT_FOUND) return false;
        const size_t bytes = status == STATUS_OK ? num_min_size(record.rows.bytes, sizeof rows) : 0;
        if (bytes > 0) memcpy(rows, record.rows.data, bytes);
        for (struct slice rest = slice_of(rows, bytes), line; line_take(&rest, &line) == STATUS_OK;)
            if (answer_row_read(line, topic->terms.hypotheses_count, &row) == STATUS_OK)
                assets_count_answer(index, topic, &row, position);
        position->has_gaps |= status != STATUS_OK;
        position->answer_records++;
    }
    return true;
}

/* Steps. */

static void assets_run(struct index *index, enum store_statement statement, int64_t since_height,
                       struct slice topic) {
    sqlite3_stmt *change = STORE_BIND(&index->store, statement, since_height);
    store_bind_bytes(change, 2, topic);
    (void)store_step(&index->store, change);
}

/* Drops the rows of one topic that has ended. */
static void assets_sweep(struct index *index) {
    sqlite3_stmt *row = index->store.file.statements[STORE_ASSETS_READ_ALL];
    uint8_t name[TOPIC_NAME_BYTES_MAX];
    struct machine_topic topic;
    while (store_step(&index->store, row)) {
        const int64_t since_height = sqlite3_column_int64(row, 0);
        const struct slice found = store_column_bytes(row, 1),
                           copy = slice_of(name, num_min_size(found.bytes, sizeof name));
        if (copy.bytes > 0) memcpy(name, found.data, copy.bytes);
        if (machine_find_topic(index_machine(index), copy, &topic) == STATUS_OK &&
            (int64_t)topic.record.caseload.since_height == since_height)
            continue;
        (void)sqlite3_reset(row);
        assets_run(index, STORE_ASSETS_DROP, since_height, copy);
        assets_run(index, STORE_ASSETS_READ_DROP, since_height, copy);
        return;
    }
}

/* Answers follow the cases, so that no asset has more of them than verdicts. */
static bool assets_step_topic(struct index *index, const struct record_topic *topic) {
    const struct machine *machine = index_machine(index);
    const uint64_t record = machine_track(machine, topic->name)->record.since_height;
    struct assets_position position = assets_position_of(index, topic);
    if (assets_are_current(machine, topic, &position)) return false;
    if (position.record != record) {
        assets_run(index, STORE_ASSETS_CLEAR, position.topic, topic->name);
        position.record = record;
        position.has_gaps = false;
    }
    const bool has_read = assets_read_cases(index, topic, &position) &&
                          (position.cases < machine_docket(machine, topic->name)->sealed.number ||
                           assets_read_answers(index, topic, &position));
    assets_keep_position(index, topic, &position);
    return has_read && !assets_are_current(machine, topic, &position);
}

bool assets_step(struct index *index) {
    bool is_more = false;
    if (!follow_is_whole(index) || !index_has_room(index)) return false;
    assets_sweep(index);
    for (struct machine_topic topic = {0}; machine_topic_next(index_machine(index), topic.record.name, &topic);)
        is_more |= assets_are_in(&topic.record.terms) && assets_step_topic(index, &topic.record);
    return is_more && store_failure(&index->store) == NULL;
}
