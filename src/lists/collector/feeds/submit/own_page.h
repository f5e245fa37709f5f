/* Reads an answer of /v1/topics/NAME/reports. A list has hundreds of thousands of entries, so no tree is built. Unknown
 * fields are skipped, since a newer member may have more. */
#ifndef IMPORT_OWN_PAGE_H
#define IMPORT_OWN_PAGE_H

#include "text/json.h"
#include "wire/lists/cover.h"

/* Texts are borrowed from the page. What it lacks is empty or 0. */
struct own_page_report {
    struct slice tag;
    int64_t age_s;
    int64_t ratio_quanta; /* the first */
    int64_t until_us;
    enum reach_of_name reach;
};

struct own_page_subject {
    struct slice subject;
    struct slice question;
    bool exists;
    size_t from; /* its reports in the page */
    size_t to;
};

/* All zeros is empty. */
struct own_page {
    struct own_page_subject *subjects;
    size_t count;
    struct own_page_report *reports;
    size_t reports_count;
    struct slice next; /* the cursor; empty on the last page */
    /* Private. */
    uint32_t depth;
};

/* Fails as text/json.h does. Always call own_page_free. */
enum status own_page_read(struct json *json, struct own_page *ret_page) MUST_USE;
void own_page_free(struct own_page *page);

#endif
