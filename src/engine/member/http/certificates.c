/* Certificates (docs/trust/protocol.md 6): the files that prove a belief, a calibration or a list offline, and which heights
 * were certified lately. */
#include <inttypes.h>
#include <stdlib.h>

#include "api/render.h"
#include "base/num.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "subject/subject.h"
#include "wire/certificate.h"

/* A list may have to wait for its turn to be copied, and then for its certificate. During a sweep blocks are slow, so
 * its subjects wait as long. */
enum { CERTIFICATES_LIST_WAIT_MS = 4 * HTTP_READ_WAIT_MS };

static const char certificates_type[] = "text/plain; charset=utf-8";

static void answer_file(struct request *request, struct slice file) {
    struct text text = {0};
    text_put(&text, file.data, file.bytes);
    answer_text(request, MHD_HTTP_OK, certificates_type, &text);
}

/* What the response with a list owns. */
struct certificates_download {
    struct http_list *list;
    uint8_t file[];
};

void http_list_release(struct http_list *list) {
    if (list != NULL && --list->holders == 0) free(list);
}

static void certificates_end_download(void *context) {
    struct certificates_download *download = context;
    download->list->downloads--;
    http_list_release(download->list);
    free(download);
}

/* NULL if memory runs out. */
static struct MHD_Response *certificates_begin_download(struct slice file, struct http_list *list, const char *tag) {
    struct certificates_download *download = malloc(sizeof *download + file.bytes);
    if (download == NULL) return NULL;
    download->list = list;
    list->holders++;
    list->downloads++;
    memcpy(download->file, file.data, file.bytes);
    if (list->has_free) certificate_mark_covers(download->file);
    size_t at = certificate_entries_offset(file);
    const struct MHD_IoVec parts[] = {
        {download->file, at}, {list->lines, list->bytes}, {download->file + at, file.bytes - at}};
    struct MHD_Response *response =
        MHD_create_response_from_iovec(parts, sizeof parts / sizeof *parts, certificates_end_download, download);
    if (response != NULL) return answer_describe(response, certificates_type, tag);
    certificates_end_download(download);
    return NULL;
}

/* The file has the root of the entries, so its hash is a tag for them too. */
static void certificates_answer_list(struct request *request, const struct http_certificate *certificate) {
    char tag[ANSWER_TAG_BYTES];
    answer_tag(certificate->file, tag);
    struct ready *ready = ready_make(certificates_begin_download(certificate->file, certificate->list, tag), tag);
    if (ready == NULL) {
        answer_status(request, STATUS_BUSY, NULL);
        return;
    }
    /* Only the entries are shared, and the rest is small unless it has many handovers. */
    if (certificate->file.bytes <= SHARE_SMALL_BYTES) ready->body = certificate->list;
    ready->bytes = certificate->list->bytes + certificate->file.bytes;
    answer_ready(request, ready);
    ready_release(ready);
}

/* A certificate chains back to the genesis, so it needs the handover of every finished epoch. */
void certificates_answer_failed(struct request *request, enum status status) {
    struct refusal refusal;
    uint64_t epoch;
    if (status == STATUS_NOT_FINAL && machine_height(http_machine(request->http)) == 0) {
        answer_sentence(request, status, "the group has signed nothing yet; its first report will change that");
        return;
    }
    if (status == STATUS_NOT_FOUND && snapshots_answer_pruned(request)) return;
    if (status != STATUS_NOT_FINAL || !proposals_lack_handover(request->http, &epoch)) {
        answer_status(request, status, NULL);
        return;
    }
    (void)refusal_say(&refusal, status,
                      "epoch %" PRIu64 " ended, and too few of its members have signed its last height so far; "
                      "nothing newer can be certified until they do",
                      epoch);
    answer_refusal(request, &refusal);
}

static void certificates_answer_covered(struct request *request, const struct item_subject *name) {
    struct refusal refusal;
    (void)refusal_say(&refusal, STATUS_CONFLICT,
                      "%.*s has no entry of its own, but it is not absent: another entry covers it; "
                      "`credimus lookup` names that one, whose certificate you can have",
                      (int)name->text.bytes, (const char *)name->text.data);
    answer_refusal(request, &refusal);
}

/* A caller sees all that was executed when it asked. Once its time is up, the newest certified height will do. */
static void certificates_answer_claim(struct request *request, struct http_claim claim, uint64_t wait_ms) {
    const struct http_backend *backend = http_backend(request->http);
    struct http_certificate certificate;
    if (!request->has_asked) {
        request->has_asked = true;
        request->asked_height = machine_height(http_machine(request->http));
        waiting_renew(request, wait_ms);
    }
    claim.since = request->asked_height;
    claim.first_epoch = request->epoch;
    if (request->is_late) claim.since = num_min_u64(claim.since, http_certified_height(request->http));
    enum status status = backend->certificate(backend->context, &claim, &certificate);
    if (status == STATUS_NOT_FINAL && waiting_add(request, wait_ms)) return;
    if (status == STATUS_CONFLICT && claim.name.text.bytes > 0)
        certificates_answer_covered(request, &claim.name);
    else if (status != STATUS_OK)
        certificates_answer_failed(request, status);
    else if (certificate.list != NULL)
        certificates_answer_list(request, &certificate);
    else
        answer_file(request, certificate.file);
}

void certificates_handle_question(struct request *request) {
    struct index_question question;
    if (questions_find(request, &question))
        certificates_answer_claim(request, (struct http_claim){.question = request->id}, HTTP_READ_WAIT_MS);
}

/* False: the request is refused. */
static bool certificates_check_since(struct request *request) {
    const struct deltas_wanted *delta = &request->delta;
    if (delta->has_since && (request->subject != NULL || request->rounds.has_time))
        answer_sentence(request, STATUS_BAD_VALUE, "since: only a whole list has deltas; leave out subject and at");
    else if (delta->may_wait && !delta->has_since)
        answer_sentence(request, STATUS_BAD_VALUE, "wait: needs since, the height of the list that you have");
    return !request->is_answered;
}

void certificates_handle_topic(struct request *request) {
    struct http_claim claim = {.name.topic = slice_of_text(request->topic)};
    struct machine_topic topic;
    struct subject subject;
    if (!certificates_check_since(request)) return;
    /* Later ones mean the same, but would each have a file of their own. */
    request->epoch = num_min_u64(request->epoch, replica_roster(http_replica(request->http))->epoch);
    if (!(request->subject == NULL ? topics_find_kind(request, MODE_POOL, &topic)
                                   : topics_find_named(request, &topic)))
        return;
    if (!topic_is_list(&topic.record.terms) || request->rounds.has_time) {
        if (rounds_find(request, &topic)) certificates_handle_question(request);
        return;
    }
    if (request->subject == NULL) {
        if (!request->is_waiting && request->delta.stage != DELTAS_IS_WHOLE) {
            SERVICES_CALL(request->http, on_follower, request);
        }
        if (!request->delta.has_since || !deltas_handle(request))
            certificates_answer_claim(request, claim, CERTIFICATES_LIST_WAIT_MS);
        return;
    }
    subject_of(slice_of_text(request->subject), &subject);
    claim.name.text = subject_text(&subject);
    if (subject.bytes > 0)
        certificates_answer_claim(request, claim, CERTIFICATES_LIST_WAIT_MS);
    else
        answer_sentence(request, STATUS_BAD_FORMAT,
                        "subject: expected text that is not blank; leave it out for the whole list");
}

void certificates_handle_family(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct machine_family family;
    struct slice file;
    if (!reads_find_family(request, &family)) return;
    if (family.record.bytes == 0) {
        answer_sentence(request, STATUS_TOO_EARLY,
                        "the family is open: there is nothing to certify before it closes");
        return;
    }
    enum status status = backend->certificate_family(backend->context, family.leaf, request->epoch, &file);
    if (status == STATUS_NOT_FINAL && waiting_add(request, HTTP_READ_WAIT_MS)) return;
    if (status == STATUS_OK) {
        answer_file(request, file);
    } else {
        certificates_answer_failed(request, status);
    }
}

/* The list. The ledger keeps only the newest certificate, so the list goes back only to startup. */

void certificates_note(struct http *http) {
    struct certified *certified = http_certified(http);
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    if (replica_certified(http_replica(http), &checkpoint, signatures, &count) != STATUS_OK) return;
    certified->ring[certified->count % CERTIFIED_KEPT].checkpoint = checkpoint;
    certified->ring[certified->count % CERTIFIED_KEPT].signers = count;
    certified->count++;
}

static void put_checkpoint(struct text *text, const struct checkpoint *checkpoint, uint32_t signers) {
    text_format(text, "{\"height\": %" PRIu64 ", \"size\": %" PRIu64 ", \"root\": ", checkpoint->height,
                checkpoint->size);
    text_put_hex(text, checkpoint->root.bytes, HASH_BYTES);
    text_format(text, ", \"threshold\": \"%" PRIu32 "/%" PRIu32 "\", \"signers\": %" PRIu32 "}",
                checkpoint->threshold.numerator, checkpoint->threshold.denominator, signers);
}

/* Newest first; a cursor is the height that comes next. Heights that are not durable are left out. */
void certificates_handle_list(struct request *request) {
    const struct certified *certified = http_certified(request->http);
    uint64_t highest = http_certified_height(request->http);
    struct cursor next = {0};
    struct text text = {0};
    uint64_t put = 0;
    if (request->from.major != 0 && request->from.major < highest) highest = request->from.major;
    text_format(&text, "{\"certified_height\": %" PRIu64 ", \"certificates\": [",
                http_certified_height(request->http));
    for (uint64_t i = certified->count; i > 0 && i + CERTIFIED_KEPT > certified->count; i--) {
        const struct checkpoint *checkpoint = &certified->ring[(i - 1) % CERTIFIED_KEPT].checkpoint;
        if (checkpoint->height > highest) continue;
        if (put == request->limit) {
            next.major = checkpoint->height;
            break;
        }
        if (put++ > 0) text_put_text(&text, ", ");
        put_checkpoint(&text, checkpoint, certified->ring[(i - 1) % CERTIFIED_KEPT].signers);
    }
    text_put_text(&text, "], \"next\": ");
    render_next(&text, &next, next.major != 0);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
