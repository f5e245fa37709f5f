#include "verifier/table.h"

#include "wire/line.h"

static void verify_count_case(struct verified_table *table, const struct docket_row *row) {
    table->decided += row->is_decided;
    if (row->one_in < table->one_in) table->one_in = row->one_in;
    if (row->heads < table->heads) table->heads = row->heads;
    if (row->time_s < table->first_time_s) table->first_time_s = row->time_s;
}

/* Both hashes end at the last verdict, so roll calls pair with rows from the end. Only a hash of zeros shows that there are no earlier ones. */
static enum status verify_calls(const struct certificate *certificate, const struct record_belief *last,
                                const struct docket_entry *entry, uint64_t *uncalled) {
    static const struct hash start;
    struct hash running = certificate->ballots_hash, jurors = start;
    struct roll_seal seal;
    TRY(roll_seal_of(last, &seal));
    for (struct roll_cursor cursor = {.rest = certificate->calls}; cursor.rest.bytes > 0; --*uncalled) {
        const bool has_jurors = line_next_is(cursor.rest, "jurors");
        struct roll_call call;
        if (*uncalled == 0) return STATUS_BAD_PROOF;
        TRY(roll_next(&cursor, &call));
        for (uint32_t i = 0; i < call.count; i++)
            if (call.jurors[i].ballot.vote >= (int32_t)last->hypotheses_count) return STATUS_BAD_VALUE;
        if (has_jurors) sha256_of(cursor.jurors, &jurors);
        roll_advance(&running, &jurors, cursor.ballots);
    }
    const struct hash end = roll_hash_after(&seal, entry);
    const bool is_whole = *uncalled == 0 || hash_equal(&certificate->ballots_hash, &start);
    return is_whole && hash_equal(&running, &end) ? STATUS_OK : STATUS_BAD_PROOF;
}

/* Each hash has one preimage that anybody knows, so the last one vouches for the rows, their number and the first hash. */
enum status verify_table(const struct certificate *certificate, const struct record_belief *last,
                         struct verified_table *ret_table) {
    struct docket_entry entry;
    TRY(docket_entry_of(last, &entry));
    struct docket_position reached = certificate->after;
    struct verified_table table = {.after = reached,
                                   .until = docket_position_after(&entry, last),
                                   .one_in = last->terms.one_in,
                                   .heads = last->heads,
                                   .first_time_s = last->verdict_time_us / 1000000,
                                   .rows = certificate->entries};
    for (struct slice rest = table.rows, text; rest.bytes > 0;) {
        struct docket_row row;
        TRY(certificate_next_case(&rest, &text, &row));
        if (row.outcome >= last->hypotheses_count || reached.number >= table.until.number) return STATUS_BAD_PROOF;
        if (row.is_tracked != record_belief_is_tracked(last)) return STATUS_BAD_TYPE;
        docket_advance(&reached, text);
        verify_count_case(&table, &row);
    }
    if (reached.number != table.until.number || !hash_equal(&reached.hash, &table.until.hash))
        return STATUS_BAD_PROOF;
    table.has_ballots = certificate->has_ballots;
    table.calls =
        (struct roll_cursor){.uncalled = table.until.number - table.after.number, .rest = certificate->calls};
    if (table.has_ballots) TRY(verify_calls(certificate, last, &entry, &table.calls.uncalled));
    *ret_table = table;
    return STATUS_OK;
}

/* A later jury of the same name began to count after this one's last verdict. */
void verify_table_caseload(const struct caseload *load, const struct record_belief *last,
                           struct verified_table *table) {
    if (load->since_height == 0 || load->since_height > last->verdict_height || load->sealed < table->until.number)
        return;
    table->is_counted = true;
    table->pending = load->pending;
    table->lapsed = load->lapsed;
    table->sealed_later = load->sealed - table->until.number;
}

static struct verified_jury verify_jury_of(const struct record_topic *topic) {
    return (struct verified_jury){topic->caseload, topic->terms.jury.is_early, topic_has_checkers(&topic->terms),
                                  topic->checks, topic->terms.marking};
}

void verify_table_topic(const struct record_topic *topic, const struct record_belief *last,
                        struct verified_table *table) {
    verify_table_caseload(&topic->caseload, last, table);
    if (table->is_counted) table->jury = verify_jury_of(topic);
}

enum status verify_jury(const struct certificate *certificate, struct slice name, const struct hash *topics,
                        struct verified_jury *ret_jury) {
    uint8_t record[RECORD_TOPIC_BYTES_MAX];
    struct writer scratch = writer_of(record, sizeof record);
    struct slice lines = certificate_later(certificate, "topic");
    struct claim_tries tries;
    struct record_topic topic;
    if (lines.bytes == 0) return STATUS_NOT_FOUND;
    TRY(certificate_take_topic(&lines, &scratch, &tries));
    TRY(record_topic_read(tries.topic, &topic));
    if (lines.bytes > 0 || !slice_equal(topic.name, name)) return STATUS_CONFLICT;
    const struct hash key = topic_key_of_text(topic.name);
    TRY(trie_check_presence(topics, &key, tries.topic, &tries.topic_path));
    *ret_jury = verify_jury_of(&topic);
    return STATUS_OK;
}

enum status verify_table_count(const struct certificate *certificate, const struct record_belief *last,
                               const struct hash *topics, struct verified_table *table) {
    struct verified_jury jury;
    if (certificate_later(certificate, "topic").bytes == 0) return STATUS_OK;
    TRY(verify_jury(certificate, last->topic, topics, &jury));
    verify_table_caseload(&jury.caseload, last, table);
    if (table->is_counted) table->jury = jury;
    return STATUS_OK;
}

enum status verify_jurors(const struct certificate *certificate, const struct record_belief *verdict,
                          struct slice *ret_jurors) {
    struct slice lines = certificate_later(certificate, "jurors"), jurors = lines;
    struct roll_seal seal;
    struct roll_call call;
    struct hash hash;
    if (lines.bytes > 0) {
        TRY(line_take_value(&lines, "jurors", &jurors));
        TRY(roll_read(jurors, slice_of(NULL, 0), &call));
        TRY(roll_seal_of(verdict, &seal));
        sha256_of(jurors, &hash);
        if (lines.bytes > 0 || !hash_equal(&hash, &seal.jurors)) return STATUS_BAD_PROOF;
    }
    *ret_jurors = jurors;
    return STATUS_OK;
}
