/* Reads a page of GET /v1/topics/NAME/reports for one observation. A list has hundreds of thousands of entries, so no
 * tree is built. Unknown fields are skipped, since a newer member may have more. */
#ifndef IMPORT_OWN_PAGE_H
#define IMPORT_OWN_PAGE_H

#include "text/json.h"
#include "wire/cover.h"

/* Texts are borrowed from the page. What it lacks is empty or 0. */
struct own_page_report {
    struct slice subject;
    struct slice question;
    int64_t age_s;
    int64_t ratio_quanta; /* the first */
    int64_t until_us;
    enum reach_of_name reach;
};

typedef void own_page_visit(void *context, const struct own_page_report *report);

/* `ret_next` is the cursor, empty on the last page. Fails as text/json.h does, perhaps after some visits. */
enum status own_page_read(struct json *json, own_page_visit *visit, void *context, struct slice *ret_next) MUST_USE;

#endif
