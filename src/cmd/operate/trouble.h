/* Explains to an operator why two members are not connected. */
#ifndef CMD_TROUBLE_H
#define CMD_TROUBLE_H

#include <stddef.h>

enum { TROUBLE_TEXT_BYTES = 512 };

/* `word` is peers[].trouble from /v1/status; `address` is the peer's, or empty if unknown. Names are sanitised for
 * the terminal. */
void trouble_put(const char *word, const char *address, char ret_text[TROUBLE_TEXT_BYTES]);

#endif
