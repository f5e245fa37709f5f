#include "text/substrings.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* A prefix of some strings. Nodes are numbered level by level from the root, 0, so a node's children are adjacent. */
struct substrings_node {
    uint32_t first_child;
    uint32_t fallback; /* the longest other prefix that this one ends with */
    uint16_t children;
    uint8_t marks; /* of the strings that it ends with */
};

/* The strings [from, to) that have a node's prefix of `bytes`. */
struct substrings_span {
    uint32_t from, to, bytes;
};

static uint32_t substrings_step(const struct substrings *search, uint32_t at, uint8_t letter) {
    for (;; at = search->nodes[at].fallback) {
        const struct substrings_node *node = &search->nodes[at];
        const uint8_t *found = memchr(search->letters + node->first_child, letter, node->children);
        if (found != NULL) return (uint32_t)(found - search->letters);
        if (at == 0) return 0;
    }
}

/* Adds the children of `parent` from `count` on, and returns the new count. All higher levels are complete. */
static uint32_t substrings_branch(struct substrings *search, const struct substring *strings,
                                  struct substrings_span *spans, uint32_t parent, uint32_t count) {
    struct substrings_node *node = &search->nodes[parent];
    struct substrings_span span = spans[parent];
    node->first_child = count;
    node->marks = search->nodes[node->fallback].marks;
    for (uint32_t i = span.from; i < span.to; i++) {
        uint8_t letter = (uint8_t)strings[i].text[span.bytes];
        if (letter == 0) {
            node->marks |= strings[i].marks;
        } else if (count > node->first_child && search->letters[count - 1] == letter) {
            spans[count - 1].to++;
        } else {
            search->letters[count] = letter;
            search->nodes[count].fallback = parent > 0 ? substrings_step(search, node->fallback, letter) : 0;
            spans[count++] = (struct substrings_span){i, i + 1, span.bytes + 1};
        }
    }
    node->children = (uint16_t)(count - node->first_child);
    return count;
}

void substrings_build(struct substrings *ret_search, const struct substring *strings, size_t count) {
    size_t most = 1;
    *ret_search = (struct substrings){0};
    if (count == 0) return;
    for (size_t i = 0; i < count; i++) most += strlen(strings[i].text);
    struct substrings_span *spans = calloc(most, sizeof *spans);
    ret_search->nodes = calloc(most, sizeof *ret_search->nodes);
    ret_search->letters = calloc(most, 1);
    CHECK(most <= UINT32_MAX && spans != NULL && ret_search->nodes != NULL && ret_search->letters != NULL);
    spans[0].to = (uint32_t)count;
    for (uint32_t at = 0, nodes = 1; at < nodes; at++)
        nodes = substrings_branch(ret_search, strings, spans, at, nodes);
    free(spans);
}

uint8_t substrings_find(const struct substrings *search, const char *text) {
    uint8_t marks = 0;
    for (uint32_t at = 0; search->nodes != NULL && *text != '\0'; text++) {
        at = substrings_step(search, at, (uint8_t)(*text >= 'A' && *text <= 'Z' ? *text | 0x20 : *text));
        marks |= search->nodes[at].marks;
    }
    return marks;
}

void substrings_free(struct substrings *search) {
    free(search->nodes);
    free(search->letters);
    *search = (struct substrings){0};
}
