#include "index/answer_search.h"

#include <string.h>

#include "machine/topic_reads.h"

/* Some milliseconds. */
enum { ANSWER_SEARCHED_MAX = 4096 };

enum status answer_read(const struct index_source *log, uint64_t leaf, struct answer_record *ret_record) {
    struct slice bytes;
    TRY(log->leaf(log->context, leaf, &bytes));
    return answer_record_read(bytes, ret_record);
}

/* The first record that the log has and that reaches any of these bounds, or else the one that would come next. */
struct answer_bounds {
    uint64_t leaf, rows_before, number;
};

/* It tries each skip, and takes the single step if that went too far. The rows of `ret_later` are invalid. */
static enum status answer_find_first(const struct index_source *log, const struct answer_list *list,
                                     struct answer_bounds bounds, struct answer_record *ret_later) {
    const struct jury_chain *chain = &list->records;
    *ret_later = (struct answer_record){{.number = chain->count + 1,
                                         .previous_leaf = jury_chain_leaf(chain, chain->count),
                                         .skip_leaf = jury_chain_leaf(chain, docket_skip(chain->count + 1))},
                                        .before = list->end};
    for (uint64_t early = 0; early + 1 < ret_later->link.number;) {
        const struct jury_link later = ret_later->link;
        const bool may_skip = docket_skip(later.number) > early;
        const uint64_t leaf = may_skip ? later.skip_leaf : later.previous_leaf;
        struct answer_record tried;
        const enum status status = answer_read(log, leaf, &tried);
        if (status != STATUS_NOT_FOUND) TRY(status);
        if (status == STATUS_OK &&
            (leaf >= bounds.leaf || tried.before.number >= bounds.rows_before || tried.link.number >= bounds.number))
            *ret_later = tried;
        else
            early = may_skip ? docket_skip(later.number) : later.number - 1;
    }
    return STATUS_OK;
}

enum status answer_find_cut(const struct index_source *log, const struct answer_list *list, uint64_t end,
                            uint64_t number, struct answer_cut *ret_cut) {
    struct answer_record later, before;
    TRY(answer_find_first(log, list, (struct answer_bounds){end, number, UINT64_MAX}, &later));
    const enum status status =
        later.link.previous_leaf > 0 ? answer_read(log, later.link.previous_leaf, &before) : STATUS_NOT_FOUND;
    if (status != STATUS_NOT_FOUND) TRY(status);
    *ret_cut = (struct answer_cut){later.before, status == STATUS_OK ? later.link.previous_leaf : 0};
    return STATUS_OK;
}

/* Goes back from the record `last` to `first`. A row begins with its question's id and number. */
static enum status answer_search_back(const struct index_source *log, const struct answer_list *list, uint64_t first,
                                      uint64_t last, struct slice start, uint64_t *ret_leaf) {
    struct answer_record record;
    TRY(answer_find_first(log, list, (struct answer_bounds){UINT64_MAX, UINT64_MAX, last + 1}, &record));
    while (record.link.number > first && record.link.previous_leaf > 0) {
        const uint64_t leaf = record.link.previous_leaf;
        const enum status status = answer_read(log, leaf, &record);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        const uint8_t *found = memmem(record.rows.data, record.rows.bytes, start.data, start.bytes);
        if (found == NULL || (found > record.rows.data && found[-1] != '\n')) continue;
        *ret_leaf = leaf;
        break;
    }
    return STATUS_OK;
}

enum status answer_find_newest(const struct index_source *log, const struct machine *machine,
                               const struct record_belief *verdict, uint64_t *ret_leaf) {
    char start[2 * QUESTION_ID_BYTES + 24];
    struct writer writer = {(uint8_t *)start, sizeof start, 2 * (size_t)QUESTION_ID_BYTES, false};
    struct machine_topic topic;
    struct waiting_question one;
    struct docket_entry entry;
    struct track_terms terms;
    struct track_record sealed;
    struct answer_record first;
    *ret_leaf = 0;
    if (machine_find_topic(machine, verdict->topic, &topic) != STATUS_OK || !topic_is_tracked(&topic.record.terms) ||
        topic.record.caseload.since_height > verdict->verdict_height || verdict->reason == REASON_NO_QUORUM)
        return STATUS_OK;
    TRY(docket_entry_of(verdict, &entry));
    TRY(record_track_of(verdict, &terms, &sealed));
    bytes_to_hex(verdict->question.bytes, QUESTION_ID_BYTES, start);
    writer_put_u8(&writer, '\t');
    writer_put_decimal(&writer, entry.before.number + 1);
    writer_put_u8(&writer, '\t');
    const struct answer_list *list = machine_answers(machine, topic.record.name);
    if (machine_find_waiting(machine, &verdict->question, &one)) {
        const uint64_t number = waiting_number(list->records.count, one.listed_in);
        return one.listed_in > 0 ? answer_search_back(log, list, number, number, writer_slice(&writer), ret_leaf)
                                 : STATUS_OK;
    }
    TRY(answer_find_first(log, list, (struct answer_bounds){UINT64_MAX, sealed.listed, UINT64_MAX}, &first));
    return answer_search_back(log, list, first.link.number, first.link.number + ANSWER_SEARCHED_MAX,
                              writer_slice(&writer), ret_leaf);
}
