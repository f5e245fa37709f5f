/* Two kinds of words about a set's lists need care. Advice names options, which the owner of a list that a file describes has
 * nowhere to type. And a publisher may want its copyright shown wherever its list is named. */
#ifndef IMPORT_SET_WORDS_H
#define IMPORT_SET_WORDS_H

#include "feeds/feed/list_set.h"

/* If a file describes the list, turns the options in `words` into its settings, and says where they go. */
void set_words_advise(const struct set_list *list, char words[IMPORT_SENTENCE_BYTES]);
/* A limit to advise for so many entries. */
uint64_t set_words_room_for(uint64_t entries);

/* From a last line of metadata in JSON, as Spamhaus has it. Empty if there is none. It is printable ASCII. */
void set_words_find_notice(struct slice text, char ret_notice[LIST_SET_NOTICE_BYTES_MAX + 1]);

#endif
