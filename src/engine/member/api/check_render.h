/* What only a member can say about a jury's spot checks: how many cases wait for one, and whom the open one waits for. */
#ifndef API_CHECK_RENDER_H
#define API_CHECK_RENDER_H

#include "machine/juries/check_reads.h"
#include "text/text.h"

/* , "checkers": {...}, if there are any. */
void check_render_checkers(struct text *text, const struct checkers *checkers);
/* These two write an object's fields, without its braces. */
void check_render_history(struct text *text, const struct machine *machine, const struct record_topic *topic);
void check_render_open(struct text *text, const struct machine *machine, const struct open_check *open);
/* , "answers": [...], or null. */
void check_render_answers(struct text *text, const struct group_check *check);

/* A certificate's line with up to BALLOT_BOX_BYTES_MAX in base64. */
void check_render_piece(struct text *text, const char *word, struct slice piece);

#endif
