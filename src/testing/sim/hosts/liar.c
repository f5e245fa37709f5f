/* A follower believes no source. So each host has one that lies, besides the members that do. A liar has honest answers to work
 * with, and no key. Healing does not stop it. */
#include "base/check.h"
#include "sim/hosts/state.h"
#include "wire/lists/delta.h"

/* A line of the answer, drawn from those that begin with the word. False if it has none. */
static bool liar_draw_line(struct sim_call *call, const char *word, struct slice *ret_line) {
    struct slice rest = slice_of(call->answer.data, call->answer.bytes);
    uint64_t found = 0;
    *ret_line = (struct slice){0};
    for (const uint8_t *end; rest.bytes > 0 && (end = memchr(rest.data, '\n', rest.bytes)) != NULL;) {
        const struct slice line = slice_of(rest.data, (size_t)(end - rest.data) + 1);
        bool is_meant = line.bytes > strlen(word) && memcmp(line.data, word, strlen(word)) == 0;
        if (is_meant && prng_chance(&call->host->sim->hosts->prng, 1, ++found)) *ret_line = line;
        rest = slice_of(end + 1, rest.bytes - line.bytes);
    }
    return ret_line->data != NULL;
}

/* `part` lies in the answer. */
static void liar_replace(struct sim_call *call, struct slice part, struct slice by) {
    struct text text = {0};
    size_t at = (size_t)((const char *)part.data - call->answer.data);
    text_put(&text, call->answer.data, at);
    text_put(&text, by.data, by.bytes);
    text_put(&text, part.data + part.bytes, call->answer.bytes - at - part.bytes);
    text_free(&call->answer);
    call->answer = text;
}

static void liar_hide_entry(struct sim_call *call) {
    struct slice line;
    if (liar_draw_line(call, "entry ", &line)) liar_replace(call, line, slice_of(NULL, 0));
}

static void liar_hide_removal(struct sim_call *call) {
    struct slice line;
    if (liar_draw_line(call, "gone ", &line)) liar_replace(call, line, slice_of(NULL, 0));
}

/* A well-formed entry gets a subject that nobody has reported. */
static void liar_frame_bystander(struct sim_call *call) {
    struct slice line;
    if (!liar_draw_line(call, "entry ", &line)) return;
    const uint8_t *subject = line.data + strlen("entry "), *tab = memchr(line.data, '\t', line.bytes);
    CHECK(tab != NULL);
    liar_replace(call, slice_of(subject, (size_t)(tab - subject)), slice_of_text(MODEL_BYSTANDER));
}

static void liar_flip_bit(struct sim_call *call) {
    struct prng *prng = &call->host->sim->hosts->prng;
    uint8_t *byte = (uint8_t *)call->answer.data + prng_below(prng, call->answer.bytes);
    *byte ^= (uint8_t)(1U << prng_below(prng, 8));
}

static void liar_cut_short(struct sim_call *call) {
    call->answer.bytes = prng_below(&call->host->sim->hosts->prng, call->answer.bytes);
}

/* Swaps the answer for one that was true once, for any host. */
static void liar_replay(struct sim_call *call) {
    struct sim_hosts *hosts = call->host->sim->hosts;
    struct text *old = &hosts->old_answers[prng_below(&hosts->prng, SIM_OLD_ANSWERS)], new = call->answer;
    if (old->bytes == 0) text_put(old, new.data, new.bytes);
    call->answer = *old;
    *old = new;
}

static void liar_deny_news(struct sim_call *call) {
    text_free(&call->answer);
    call->status = SIM_HTTP_NOT_MODIFIED;
}

static void liar_withhold(struct sim_call *call) { call->status = 0; }

void sim_liar_answer(struct sim_call *call) {
    static void (*const lies[])(struct sim_call * call) = {
        liar_hide_entry, liar_hide_removal, liar_frame_bystander, liar_flip_bit,  liar_cut_short,
        liar_replay,     liar_replay,       liar_replay,          liar_deny_news, liar_withhold};
    struct sim *sim = call->host->sim;
    if (prng_chance(&sim->hosts->prng, 1, 8)) return;
    lies[prng_below(&sim->hosts->prng, sizeof lies / sizeof *lies)](call);
}
