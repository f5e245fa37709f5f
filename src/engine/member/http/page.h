/* The live page (docs/use/page.md): the files of web/, carried in the binary, and the genesis that the page verifies with.
 *
 *     GET /            web/index.html
 *     GET /web/NAME    one file of web/
 *     GET /v1/genesis  the genesis as people write it (docs/clients/formats.md)
 *
 * The files contain nothing about the group, so they are public; the data that the page loads follows the usual
 * access rules. Invariant: whatever text the page shows, a browser runs only these files and contacts only this
 * member (Content-Security-Policy). */
#ifndef HTTP_PAGE_H
#define HTTP_PAGE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "base/status.h"
#include "text/page_file.h"
#include "text/text.h"
#include "wire/genesis.h"

/* Written by scripts/embed from web/. */
extern const struct page_file page_files[];
extern const size_t page_files_count;

/* Finds a file by name; the result is static. STATUS_NOT_FOUND. */
enum status page_find(struct slice name, const struct page_file **ret_file) MUST_USE;

/* The Content-Security-Policy for a media type, or NULL if it is not a page. Static storage. */
const char *page_policy(const char *type);

/* genesis.json as people write it, with a newline. */
void page_put_genesis(struct text *text, const struct genesis *genesis);

#endif
