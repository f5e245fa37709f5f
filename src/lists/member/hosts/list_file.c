/* GET /v1/topics/{topic}/list. A file is kept until its list's root changes, so polling costs a look-up. The ETag is
 * the hash of the file, and so the same on every member, unless it has ranks. */
#include <stdlib.h>

#include "base/check.h"
#include "crypto/sha256.h"
#include "hosts/best.h"
#include "hosts/hosts.h"
#include "http/server/resource.h"
#include "wire/line.h"

/* A few milliseconds. */
enum { ENTRIES_PER_PORTION = 2048 };

/* A file in the making. The entries are copied at once, so it shows one height however long it takes. */
struct list_draft {
    struct list_file file;
    enum marking marking;
    struct text entries;
    struct slice rest; /* of them */
    struct blocklist list;
    struct stances_kinds kinds; /* for ranks by overlap */
    struct best_voices voices;  /* by foresight */
    struct text ranked;         /* the entries, for format=ranked */
};

/* Arguments. */

static enum status list_file_take_format(struct request *request, const char *value) {
    hosts_part(request)->list.has_ranks = strcmp(value, "ranked") == 0;
    request->wants_ranks = lists_wants_ranks(&hosts_part(request)->list);
    hosts_part(request)->list.is_raw = hosts_part(request)->list.has_ranks || strcmp(value, "entries") == 0;
    return hosts_part(request)->list.is_raw || blocklist_choose_format(&hosts_part(request)->list.choice, value)
               ? STATUS_OK
               : STATUS_BAD_VALUE;
}

static enum status list_file_take_type(struct request *request, const char *value) {
    return blocklist_choose_type(&hosts_part(request)->list.choice, value) ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status list_file_take_support(struct request *request, const char *value) {
    uint64_t support;
    TRY(line_decimal(slice_of_text(value), &support));
    if (support > MEMBERS_MAX) return STATUS_BAD_VALUE;
    hosts_part(request)->list.choice.min_support = (uint32_t)support;
    return STATUS_OK;
}

static enum status list_file_take_disputed(struct request *request, const char *value) {
    hosts_part(request)->list.choice.takes_disputed = strcmp(value, "true") == 0;
    return hosts_part(request)->list.choice.takes_disputed || strcmp(value, "false") == 0 ? STATUS_OK
                                                                                          : STATUS_BAD_VALUE;
}

static enum status list_file_take_best(struct request *request, const char *value) {
    uint64_t best;
    TRY(line_decimal(slice_of_text(value), &best));
    if (best == 0 || best > UINT32_MAX) return STATUS_BAD_VALUE;
    hosts_part(request)->list.choice.best = (uint32_t)best;
    request->wants_ranks = true;
    return STATUS_OK;
}

static enum status list_file_take_rank(struct request *request, const char *value) {
    hosts_part(request)->list.is_by_foresight = strcmp(value, "foresight") == 0;
    return hosts_part(request)->list.is_by_foresight || strcmp(value, "overlap") == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

const struct argument_kind list_file_rank = {list_file_take_rank, "foresight or overlap"};
const struct argument_kind list_file_best = {list_file_take_best, "a whole number from 1"};
const struct argument_kind list_file_format = {
    list_file_take_format,
    "list, hosts, nft, rpz, suricata, dnsmasq, unbound, adblock, ipset, rbldnsd, entries or ranked"};
const struct argument_kind list_file_type = {list_file_take_type,
                                             "ip, domain, url, hash, ipv4, ipv6, md5, sha1, sha256, email or text"};
const struct argument_kind list_file_support = {list_file_take_support, "a whole number from 0 to 256"};
const struct argument_kind list_file_disputed = {list_file_take_disputed, "true or false"};

/* Files that are kept. */

static struct list_file list_file_wanted(const struct request *request, const struct record_topic *topic) {
    char kind[TOPIC_NAME_BYTES_MAX + 80];
    const struct blocklist_choice *choice = &hosts_part(request)->list.choice;
    struct list_file file = {.root = topic->list, .height = machine_height(http_machine(request->http))};
    (void)snprintf(
        kind, sizeof kind, "%s %u %d %u %u %u %d %d %u %d %u %d", request->topic, (unsigned)topic->terms.marking,
        hosts_part(request)->list.is_raw, (unsigned)choice->format, blocklist_types(choice), choice->min_support,
        choice->takes_disputed, record_topic_has_covers(topic), topic->witnesses, hosts_part(request)->list.has_ranks,
        choice->best, hosts_part(request)->list.is_by_foresight && lists_wants_ranks(&hosts_part(request)->list));
    sha256_of(slice_of_text(kind), &file.kind);
    return file;
}

/* The slot of this kind, or else the one unused for longest. */
static struct list_file *list_file_slot(struct lists *lists, const struct hash *kind) {
    struct list_file *oldest = lists->files;
    for (struct list_file *file = lists->files; file < lists->files + LIST_FILES_MAX; file++) {
        if (hash_equal(&file->kind, kind)) return file;
        if (file->used < oldest->used) oldest = file;
    }
    return oldest;
}

/* A file that was begun after the request came will do, or a list that keeps changing would be built for each who waits. */
static bool list_file_answer_kept(struct request *request, const struct list_file *wanted) {
    struct lists *lists = &hosts_of(request->http)->lists;
    struct list_file *file = list_file_slot(lists, &wanted->kind);
    if (file->ready == NULL || !hash_equal(&file->kind, &wanted->kind)) return false;
    if (!hash_equal(&file->root, &wanted->root) && file->height < request->asked_height) return false;
    file->used = ++lists->uses;
    answer_ready(request, file->ready);
    return true;
}

static bool list_file_label(struct ready *ready, const char *name, const char *value) {
    return MHD_add_response_header(ready->response, name, value) == MHD_YES;
}

/* Consumes the text. NULL if memory ran out. */
static struct ready *list_file_ready(struct text *text, const struct list_draft *draft) {
    const struct blocklist_choice *choice = &draft->list.choice;
    char tag[ANSWER_TAG_BYTES], witnesses[16];
    answer_tag(slice_of(text->data, text->bytes), tag);
    (void)snprintf(witnesses, sizeof witnesses, "%u", choice->witnesses);
    struct ready *ready = ready_of_text(text, "text/plain; charset=utf-8", tag);
    if (ready == NULL || (list_file_label(ready, "Credimus-Marking", blocklist_marking(draft->marking)) &&
                          (choice->witnesses == 0 || (list_file_label(ready, "Credimus-Witnesses", witnesses) &&
                                                      list_file_label(ready, "Credimus-Group", choice->group))) &&
                          (!choice->has_covers || list_file_label(ready, "Credimus-Covers", "true"))))
        return ready;
    ready_release(ready);
    return NULL;
}

/* Drafts. */

static void list_file_drop_draft(struct lists *lists) {
    if (lists->draft == NULL) return;
    text_free(&lists->draft->entries);
    blocklist_free(&lists->draft->list);
    ranking_free(&lists->draft->kinds.ranking);
    text_free(&lists->draft->ranked);
    free(lists->draft);
    lists->draft = NULL;
}

static void list_file_copy_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    uint8_t line[LIST_ENTRY_BYTES_MAX + 1];
    struct writer writer = writer_of(line, sizeof line);
    (void)id;
    list_entry_put(&writer, entry);
    writer_put_u8(&writer, '\n');
    text_put(context, line, writer.bytes);
}

static struct text *list_file_raw(const struct request *request, struct list_draft *draft) {
    return hosts_part(request)->list.has_ranks ? &draft->ranked : &draft->entries;
}

static struct list_draft *list_file_begin(const struct request *request) {
    const struct machine *machine = http_machine(request->http);
    struct machine_topic topic;
    struct list_draft *draft = calloc(1, sizeof *draft);
    CHECK(draft != NULL);
    MUST(machine_find_topic(machine, slice_of_text(request->topic), &topic));
    draft->file = list_file_wanted(request, &topic.record);
    draft->marking = topic.record.terms.marking;
    draft->entries.is_unbounded = draft->ranked.is_unbounded = true;
    if (hosts_part(request)->list.is_raw)
        text_format(list_file_raw(request, draft), "%s\n", blocklist_marking(draft->marking));
    MUST(machine_list_each(machine, topic.record.name, list_file_copy_entry, &draft->entries));
    draft->rest = slice_of(draft->entries.data, draft->entries.bytes);
    blocklist_begin(&draft->list, &hosts_part(request)->list.choice, NULL);
    blocklist_choose_topic(&draft->list.choice, &topic.record);
    blocklist_choose_group(&draft->list.choice, machine_chain(machine));
    return draft;
}

static uint32_t list_file_rank_of(const struct request *request, const struct list_draft *draft,
                                  struct slice subject) {
    return hosts_part(request)->list.is_by_foresight ? best_rank(request, &draft->voices, subject)
                                                     : stances_rank(request, &draft->kinds, subject);
}

static bool list_file_portion(struct request *request) {
    struct lists *lists = &hosts_of(request->http)->lists;
    if (!request->has_begun) {
        list_file_drop_draft(lists);
        lists->draft = list_file_begin(request);
    }
    struct list_draft *draft = lists->draft;
    bool has_ranks = lists_wants_ranks(&hosts_part(request)->list);
    if ((hosts_part(request)->list.is_raw && !has_ranks) || draft->entries.failed) return true;
    if (has_ranks && !draft->kinds.is_whole && !draft->voices.is_whole) {
        if (hosts_part(request)->list.is_by_foresight)
            best_weigh_voices(request, &draft->voices);
        else
            stances_count_kinds(request, &draft->kinds);
        return false;
    }
    for (unsigned i = 0; i < ENTRIES_PER_PORTION && draft->rest.bytes > 0; i++) {
        struct list_entry entry;
        struct slice line;
        MUST(line_take(&draft->rest, &line));
        MUST(list_entry_read(line, &entry));
        uint32_t rank = has_ranks ? list_file_rank_of(request, draft, entry.subject) : 0;
        if (hosts_part(request)->list.is_raw)
            text_format(&draft->ranked, "%u\t%.*s\n", rank, (int)line.bytes, (const char *)line.data);
        else
            blocklist_add_ranked(&draft->list, &entry, rank);
    }
    return draft->rest.bytes == 0;
}

static void list_file_finish(struct request *request, struct lists *lists) {
    struct list_draft *draft = lists->draft;
    struct list_file *slot = list_file_slot(lists, &draft->file.kind);
    if (!draft->entries.failed && !draft->ranked.failed) {
        struct blocklist_label label = {slice_of_text(request->topic), draft->marking, 1};
        struct text text = {0};
        if (!hosts_part(request)->list.is_raw) text.data = blocklist_text(&draft->list, &label, &text.bytes);
        ready_release(slot->ready);
        *slot = draft->file;
        slot->ready =
            list_file_ready(hosts_part(request)->list.is_raw ? list_file_raw(request, draft) : &text, draft);
    }
    if (!list_file_answer_kept(request, &draft->file))
        answer_sentence(request, STATUS_BUSY, "the list does not fit in memory");
    list_file_drop_draft(lists);
}

/* The request. */

static enum status list_file_check(struct request *request, struct refusal *ret_refusal) {
    const struct blocklist_choice *choice = &hosts_part(request)->list.choice;
    struct situation situation;
    if (hosts_part(request)->list.is_raw &&
        (choice->types != 0 || choice->min_support > 0 || choice->takes_disputed || choice->best > 0))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "format=%s has every entry, and takes no other argument",
                           hosts_part(request)->list.has_ranks ? "ranked" : "entries");
    if (blocklist_types(choice) == 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "this format can't hold this type; format=list holds every type");
    /* A firewall keeps its list after an error, but would replace it with an empty or ancient one. */
    http_look(request->http, &situation);
    if (causes_state_is_old(&situation))
        return refusal_say(ret_refusal, STATUS_BUSY,
                           "this member has stopped or is catching up, so its list is out of date");
    return STATUS_OK;
}

void list_file_handle(struct request *request) {
    if (!request->has_begun) {
        struct machine_topic topic;
        struct refusal refusal;
        if (list_file_check(request, &refusal) != STATUS_OK) {
            answer_refusal(request, &refusal);
            return;
        }
        if (!topics_find_kind(request, MODE_POOL, &topic)) return;
        struct list_file wanted = list_file_wanted(request, &topic.record);
        if (!request->is_waiting) request->asked_height = wanted.height;
        if (list_file_answer_kept(request, &wanted)) return;
    }
    if (portions_run(request, list_file_portion)) list_file_finish(request, &hosts_of(request->http)->lists);
}

void list_file_free(struct lists *lists) {
    list_file_drop_draft(lists);
    for (unsigned i = 0; i < LIST_FILES_MAX; i++) ready_release(lists->files[i].ready);
}
