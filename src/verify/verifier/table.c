#include "verifier/table.h"

static void verify_count_case(struct verified_table *table, const struct docket_row *row) {
    table->decided += row->is_decided;
    if (row->one_in < table->one_in) table->one_in = row->one_in;
    if (row->heads < table->heads) table->heads = row->heads;
    if (row->time_s < table->first_time_s) table->first_time_s = row->time_s;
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
        docket_advance(&reached, text);
        verify_count_case(&table, &row);
    }
    if (reached.number != table.until.number || !hash_equal(&reached.hash, &table.until.hash))
        return STATUS_BAD_PROOF;
    *ret_table = table;
    return STATUS_OK;
}
