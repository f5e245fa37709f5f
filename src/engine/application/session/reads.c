/* A client's reads: verdicts and proofs, which are verified, and any other text, which is not.
 *
 * Invariant: what the member says in JSON decides only when to look. What a call returns rests on signatures. */
#include "session/reads.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { SESSION_PATH_BYTES_MAX = 4096, SESSION_TABLE_PATH_BYTES = 3 * CREDIMUS_TOPIC_SIZE + 128 };

/* A file has a handover for each epoch, and so no small bound. */
int session_fetch(struct credimus_client *client, const char *path, struct reply *reply) {
    reply_free(reply);
    return requests_send(client, &(struct requests_message){.path = path, .reply_bytes_max = CLIENT_REPLY_BYTES_MAX},
                         reply);
}

void *session_hand_over(struct reply *file) {
    void *data = file->text;
    file->text = NULL;
    return data;
}

/* The keys of a past epoch can sign anything, so they lose their say once a verified file has shown their successors. */
void session_follow(struct credimus_client *client, const struct reply *file) {
    (void)credimus_trust_follow(client->trust, (const uint8_t *)file->text, file->bytes, client->scratch,
                                sizeof client->scratch, &client->roster);
}

int session_rely(struct credimus_client *client, struct slice file, struct credimus_reliance reliance,
                 struct credimus_judgement *judgement) {
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    reliance.size = sizeof reliance;
    reliance.now_us = (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
    reliance.waivers |= client->waivers;
    reliance.checkers = client->checkers[0] != '\0' ? client->checkers : NULL;
    judgement->size = sizeof *judgement;
    judgement->findings = &client->findings;
    return credimus_rely(client->trust, file.data, file.bytes, &reliance, client->scratch, sizeof client->scratch,
                         judgement);
}

int session_refuse_unexpected(struct credimus_client *client, const char *what,
                              const struct credimus_judgement *judgement) {
    static const char *const ways[][2] = {
        {"valid-only", "the waiver CREDIMUS_VALID_ONLY"},
        {"allow-unpromised", "the waiver CREDIMUS_ALLOW_UNPROMISED"},
        {"allow-partial", "the waiver CREDIMUS_ALLOW_PARTIAL"},
        {"allow-broken-bound", "the waiver CREDIMUS_ALLOW_BROKEN_BOUND"},
        {"allow-refuted", "the waiver CREDIMUS_ALLOW_REFUTED"},
        {"checker", "the option checkers"},
        {"one-in", "the inquiry's one_in"},
        {"allow-independent", "the inquiry's allows_independent"},
        {"max-age", "the inquiry's not_before_us"},
    };
    for (size_t i = 0; judgement->waiver != NULL && i < sizeof ways / sizeof *ways; i++) {
        if (strcmp(ways[i][0], judgement->waiver) != 0) continue;
        (void)session_say(client, CREDIMUS_E_UNEXPECTED, "%s %s; %s can accept that", what, judgement->fault,
                          ways[i][1]);
        (void)snprintf(client->outcome.name, sizeof client->outcome.name, "%s", judgement->code);
        return CREDIMUS_E_UNEXPECTED;
    }
    return session_say(client, CREDIMUS_E_UNEXPECTED, "%s %s", what, judgement->fault);
}

/* Verdicts. */

struct session_wait {
    char id[QUESTION_TEXT_BYTES];
    struct credimus_inquiry inquiry;
    struct reply certificate;
    struct reply jury_table; /* for a calibrated jury's case; for a topic's question, its answers since */
    bool is_tracked;
    bool may_wait;
};

static int session_judge(struct credimus_client *client, struct slice file, const struct credimus_inquiry *inquiry,
                         const char **ret_fault) {
    return credimus_trust_judge(client->trust, file.data, file.bytes, inquiry, client->scratch,
                                sizeof client->scratch, &client->findings, ret_fault);
}

/* A job that is set up wrongly must not wait for a verdict to hear so. */
static int session_take_inquiry(struct credimus_client *client, const uint8_t *id,
                                const struct credimus_inquiry *given, struct credimus_inquiry *ret_inquiry) {
    const char *fault = "";
    *ret_inquiry = given != NULL ? *given : (struct credimus_inquiry){0};
    const struct credimus_demand demand = ret_inquiry->demand;
    ret_inquiry->demand.question = id;
    if (demand.kind != CREDIMUS_BELIEF || ret_inquiry->after != NULL)
        return session_say(client, CREDIMUS_E_ARGUMENT, "inquiry: a question's certificate proves only a belief");
    if (demand.question != NULL && memcmp(demand.question, id, CREDIMUS_QUESTION_SIZE) != 0)
        return session_say(client, CREDIMUS_E_ARGUMENT, "inquiry: it demands another question than id");
    if (session_judge(client, slice_of_text(""), ret_inquiry, &fault) != CREDIMUS_MISUSE) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "inquiry: %s", fault);
}

/* `question` is the member's JSON, or NULL. What it lacks first is only the member's word. */
static int session_is_open(struct credimus_client *client, const json_t *question) {
    const json_t *lacks = json_object_get(question, "lacks"), *missing = NULL;
    char sentence[sizeof client->outcome.detail.text];
    struct writer writer = writer_of((uint8_t *)sentence, sizeof sentence - 1);
    writer_put_text(&writer, "the question is still open");
    if (json_array_size(lacks) > 0) writer_put_text(&writer, ": ");
    writer_put_text(&writer, reply_text(json_array_get(lacks, 0), "detail", ""));
    for (size_t i = 0; i < json_array_size(lacks) && missing == NULL; i++)
        missing = json_object_get(json_array_get(lacks, i), "missing");
    for (size_t i = 0; i < json_array_size(missing); i++) {
        writer_put_text(&writer, i == 0 ? "; reports are missing from " : ", ");
        writer_put_text(&writer, reply_text(json_array_get(missing, i), "name", "?"));
    }
    sentence[writer.bytes] = '\0';
    return session_not_yet(client, sentence);
}

/* An undecided question fails most demands, which would hide the cause. So one that fails is judged again without them. */
static int session_judge_verdict(struct credimus_client *client, const struct session_wait *wait) {
    const struct slice file = slice_of(wait->certificate.text, wait->certificate.bytes);
    const struct credimus_inquiry plain = {.demand.question = wait->inquiry.demand.question};
    const struct credimus_belief *belief = &client->findings.claim.belief;
    const uint8_t *proof = (const uint8_t *)(wait->jury_table.text != NULL ? wait->jury_table.text : "");
    const struct credimus_reliance reliance = {.inquiry = wait->inquiry,
                                               .jury_table = proof,
                                               .answers = proof,
                                               .jury_table_size = wait->is_tracked ? 0 : wait->jury_table.bytes,
                                               .answers_size = wait->is_tracked ? wait->jury_table.bytes : 0};
    struct credimus_judgement judgement = {0};
    const char *fault = "";
    const int answer = session_rely(client, file, reliance, &judgement);
    const bool is_valid = answer == CREDIMUS_HOLDS || (answer == CREDIMUS_UNEXPECTED &&
                                                       session_judge(client, file, &plain, &fault) == CREDIMUS_HOLDS);
    if (!is_valid)
        return session_say(client, CREDIMUS_E_UNTRUSTED, "the certificate from %s is refused: %s",
                           client_base(client->connection), answer == CREDIMUS_UNEXPECTED ? fault : judgement.fault);
    session_follow(client, &wait->certificate);
    if (belief->verdict.status != CREDIMUS_DECIDED)
        return belief->is_open
                   ? session_is_open(client, NULL)
                   : session_say(client, CREDIMUS_E_UNDECIDED, "the question has ended without a verdict");
    return answer == CREDIMUS_HOLDS ? 0 : session_refuse_unexpected(client, "the verdict is valid, but", &judgement);
}

/* Where any table of the case's jury is, or the answers since a question's seal, or an empty path. If the member hides the jury, the judge misses that proof. */
static void session_put_table_path(const struct credimus_client *client, const json_t *question,
                                   struct session_wait *wait, char ret_path[SESSION_TABLE_PATH_BYTES]) {
    const char *topic = reply_text(question, "topic", "");
    char escaped[3 * CREDIMUS_TOPIC_SIZE];
    ret_path[0] = '\0';
    wait->is_tracked = strcmp(reply_text(question, "mode", ""), "tracked") == 0;
    if ((!wait->is_tracked && !json_is_object(json_object_get(question, "jury"))) ||
        strlen(topic) >= CREDIMUS_TOPIC_SIZE)
        return;
    if ((client->waivers & (CREDIMUS_VALID_ONLY | (wait->is_tracked ? 0 : CREDIMUS_ALLOW_BROKEN_BOUND))) != 0) return;
    path_escape(topic, escaped);
    (void)snprintf(ret_path, SESSION_TABLE_PATH_BYTES, "/v1/topics/%s/%s%s", escaped,
                   wait->is_tracked ? "answers/table?subjects=false&since=" : "table?limit=1",
                   wait->is_tracked ? wait->id : "");
}

/* A jury's spot checks end with it. Only the member says that it has ended, so the judge then misses that proof. */
static int session_fetch_table(struct credimus_client *client, const char *path, struct session_wait *wait) {
    const int code = session_fetch(client, path, &wait->jury_table);
    if (code != CREDIMUS_E_REFUSED ||
        (!wait->is_tracked && strcmp(client->outcome.name, status_name(STATUS_UNKNOWN_TOPIC)) != 0))
        return code;
    reply_free(&wait->jury_table);
    return 0;
}

/* The member holds the JSON back until there is a verdict. */
static int session_look(struct credimus_client *client, void *context) {
    struct session_wait *wait = context;
    char path[sizeof "/v1/certificates/" + QUESTION_TEXT_BYTES], table_path[SESSION_TABLE_PATH_BYTES];
    struct reply question;
    (void)snprintf(path, sizeof path, "/v1/questions/%s", wait->id);
    int code = (wait->may_wait ? requests_await_object : requests_get_object)(client, path, &question);
    if (code == 0 && strcmp(reply_text(question.json, "status", ""), "open") == 0)
        code = session_is_open(client, question.json);
    session_put_table_path(client, question.json, wait, table_path);
    reply_free(&question);
    SESSION_TRY(code);
    (void)snprintf(path, sizeof path, "/v1/certificates/%s", wait->id);
    SESSION_TRY(session_fetch(client, path, &wait->certificate));
    if (table_path[0] != '\0') SESSION_TRY(session_fetch_table(client, table_path, wait));
    return session_judge_verdict(client, wait);
}

int credimus_client_wait(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE],
                         const struct credimus_inquiry *inquiry, uint32_t wait_ms, struct credimus_findings *findings,
                         uint8_t **certificate, size_t *certificate_size) {
    struct session_wait wait = {.may_wait = wait_ms > 0};
    uint8_t question[CREDIMUS_QUESTION_SIZE] = {0};
    /* The id may lie in the findings of an earlier call. */
    if (id != NULL) memcpy(question, id, sizeof question);
    int code = session_begin(client);
    if (code == 0 && id == NULL) code = session_say(client, CREDIMUS_E_ARGUMENT, "id: it is NULL");
    if (code == 0 && certificate != NULL && certificate_size == NULL)
        code = session_say(client, CREDIMUS_E_ARGUMENT, "certificate_size: it is NULL");
    if (code == 0) code = session_take_inquiry(client, question, inquiry, &wait.inquiry);
    bytes_to_hex(question, sizeof question, wait.id);
    if (code == 0) code = requests_await(client, wait_ms, session_look, &wait);
    if (code != 0) reply_free(&wait.certificate);
    if (findings != NULL && code != 0) memset(findings, 0, sizeof *findings);
    if (findings != NULL && code == 0) *findings = client->findings;
    if (certificate_size != NULL) *certificate_size = wait.certificate.bytes;
    if (certificate != NULL) *certificate = session_hand_over(&wait.certificate);
    reply_free(&wait.certificate);
    reply_free(&wait.jury_table);
    return code;
}

/* Proofs of reports. */

struct session_prove {
    const uint8_t *id;
    uint32_t author;
    const char *observation;
    struct reply proof;
};

static int session_fetch_proof(struct credimus_client *client, struct session_prove *prove) {
    char id[QUESTION_TEXT_BYTES], name[3 * OBSERVATION_BYTES_MAX + 1], path[sizeof name + 128];
    bytes_to_hex(prove->id, CREDIMUS_QUESTION_SIZE, id);
    path_escape(prove->observation, name);
    (void)snprintf(path, sizeof path, "/v1/certificates/%s/report?author=%" PRIu32 "&observation=%s", id,
                   prove->author, name);
    const int code = session_fetch(client, path, &prove->proof);
    /* Another member's report may still be on its way here. */
    const bool is_absent =
        code == CREDIMUS_E_PRUNED || strcmp(client->outcome.name, status_name(STATUS_UNKNOWN_OBSERVATION)) == 0;
    return is_absent ? session_hope_for(client, SESSION_MOMENT) : code;
}

static int session_prove_report(struct credimus_client *client, void *context) {
    struct session_prove *prove = context;
    SESSION_TRY(session_fetch_proof(client, prove));
    client->logged.size = sizeof client->logged;
    const int reason =
        credimus_trust_report(client->trust, (const uint8_t *)prove->proof.text, prove->proof.bytes, prove->id,
                              prove->observation, client->scratch, sizeof client->scratch, &client->logged);
    if (reason == 0 && client->logged.author == prove->author) {
        session_follow(client, &prove->proof);
        return 0;
    }
    const bool is_other = reason == 0 || strcmp(credimus_reason_name(reason), status_name(STATUS_WRONG_OUTCOME)) == 0;
    return session_say(client, CREDIMUS_E_UNTRUSTED, "the proof from %s is refused: %s",
                       client_base(client->connection),
                       is_other ? "it is not of this report" : credimus_verify_text(reason));
}

int credimus_client_prove(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE], uint32_t author,
                          const char *observation, uint8_t **proof, size_t *proof_size) {
    struct session_prove prove = {.id = id, .author = author, .observation = observation};
    if (proof != NULL) *proof = NULL;
    if (proof_size != NULL) *proof_size = 0;
    SESSION_TRY(session_begin(client));
    SESSION_TRY(session_check_text(client, "observation", observation, OBSERVATION_BYTES_MAX));
    if (id == NULL || proof == NULL || proof_size == NULL)
        return session_say(client, CREDIMUS_E_ARGUMENT, "%s: it is NULL",
                           id == NULL      ? "id"
                           : proof == NULL ? "proof"
                                           : "proof_size");
    if (author >= MEMBERS_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "author: expected a place from 0 to %d", MEMBERS_MAX - 1);
    const int code = requests_persist(client, session_prove_report, &prove);
    if (code == 0) {
        *proof_size = prove.proof.bytes;
        *proof = session_hand_over(&prove.proof);
    }
    reply_free(&prove.proof);
    return code;
}

/* Other texts. */

struct session_get {
    const char *path;
    struct reply answer;
};

static int session_get_text(struct credimus_client *client, void *context) {
    struct session_get *get = context;
    SESSION_TRY(session_fetch(client, get->path, &get->answer));
    if (get->answer.text == NULL) get->answer.text = calloc(1, 1);
    if (get->answer.text == NULL) return session_lack_memory(client);
    if (strlen(get->answer.text) == get->answer.bytes) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "path: the answer is not text");
}

static bool session_is_path(const char *path) {
    const size_t bytes = path != NULL ? strnlen(path, SESSION_PATH_BYTES_MAX + 1) : 0;
    for (size_t i = 0; i < bytes; i++)
        if (path[i] <= ' ' || path[i] > '~' || path[i] == '#') return false;
    return bytes > 0 && bytes <= SESSION_PATH_BYTES_MAX && path[0] == '/';
}

int credimus_client_get(struct credimus_client *client, const char *path, char **text) {
    struct session_get get = {.path = path};
    if (text != NULL) *text = NULL;
    SESSION_TRY(session_begin(client));
    if (text == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "text: it is NULL");
    if (!session_is_path(path))
        return session_say(client, CREDIMUS_E_ARGUMENT,
                           "path: expected up to %d bytes that begin with a slash, and are percent-encoded",
                           SESSION_PATH_BYTES_MAX);
    const int code = requests_persist(client, session_get_text, &get);
    if (code == 0) *text = session_hand_over(&get.answer);
    reply_free(&get.answer);
    return code;
}
