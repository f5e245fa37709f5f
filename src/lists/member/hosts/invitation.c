/* A newcomer should know what it joins: which public lists its inviter follows, and how many members an entry will take once it is
 * in. Its invitation may read no list and no source, so GET /v1/invitation tells it just that. */
#include <inttypes.h>

#include "api/render.h"
#include "belief/lists/witnesses.h"
#include "home/token_file.h"
#include "hosts/hosts.h"
#include "hosts/sources.h"
#include "http/server/state.h"

static void invitation_put_witnesses(struct text *text, const struct machine *machine) {
    struct machine_topic topic;
    uint32_t heads = machine_heads(machine) + 1;
    text_format(text, "{\"members\": %" PRIu32, heads);
    if (machine_find_topic(machine, slice_of_text(TOPIC_THREATS), &topic) != STATUS_OK ||
        topic.record.terms.list.witnesses == WITNESSES_BY_TERMS) {
        render_word(text, "witnesses", NULL);
        return;
    }
    uint32_t voted = topic.record.terms.list.witnesses;
    text_format(text, ", \"witnesses\": %" PRIu32, voted == WITNESSES_AUTO ? witnesses_default(heads) : voted);
}

/* Only names and notices, which every member sees in the reports anyway. A list's URL may hold a key. */
static void invitation_put_lists(struct text *text, const struct source_book *book) {
    const struct source_page *page = source_book_find(book, slice_of_text(TOPIC_THREATS), book->common_tag.bytes);
    if (page != NULL && page->last.lists_count > 0) {
        text_put_text(text, ", \"rule\": ");
        text_put_string(text, slice_of_text(page->last.origin));
    }
    text_put_text(text, ", \"lists\": [");
    for (size_t i = 0; page != NULL && i < page->last.lists_count; i++) {
        if (i > 0) text_put_text(text, ", ");
        text_put_string(text, slice_of_text(page->last.lists[i].name));
    }
    const char *separator = "], \"notices\": [";
    for (size_t i = 0; page != NULL && i < page->last.lists_count; i++) {
        if (page->last.lists[i].notice[0] == '\0') continue;
        text_put_text(text, separator);
        text_put_string(text, slice_of_text(page->last.lists[i].notice));
        separator = ", ";
    }
    text_put_text(text, "]}\n");
}

void invitation_handle(struct request *request) {
    struct text text = {0};
    if (request->caller.is_for_lists && strncmp(request->caller.name, TOKEN_INVITED, strlen(TOKEN_INVITED)) != 0) {
        answer_sentence(request, STATUS_NOT_FOUND, "this caller has no invitation");
        return;
    }
    invitation_put_witnesses(&text, http_machine(request->http));
    invitation_put_lists(&text, &hosts_of(request->http)->sources.book);
    answer_json(request, MHD_HTTP_OK, &text);
}
