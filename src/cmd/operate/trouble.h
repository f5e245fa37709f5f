/* Why two members have no link, in a sentence for whoever has to mend it. */
#ifndef CMD_TROUBLE_H
#define CMD_TROUBLE_H

#include <stddef.h>

enum { TROUBLE_TEXT_BYTES = 512 };

/* `word` is that of the API (peers[].trouble of /v1/status), `address` where the other member is looked for; empty when nobody knows. Names are
 * cleaned for a terminal. */
void trouble_put(const char *word, const char *address, char ret_text[TROUBLE_TEXT_BYTES]);

#endif
