/* Chooses the reader for a file (formats/exchange.h). */
#include "formats/exchange.h"

#include <stdlib.h>

#include "base/check.h"

enum status exchange_read(enum sniffed format, char *text, size_t bytes, struct reports *reports,
                          struct blame *ret_blame) {
    struct slice whole = slice_of(text, bytes);
    if (format == SNIFFED_TABLE) return exchange_read_table(text, bytes, reports, ret_blame);
    bool has_columns = guide_has_columns(reports->guide);
    if (has_columns && (format == SNIFFED_STIX || format == SNIFFED_MISP))
        return blame_line(ret_blame, 0, STATUS_BAD_VALUE, "this is %s, which has no columns for --column or --only",
                          format == SNIFFED_STIX ? "STIX" : "MISP");
    bool has_rows = guide_assigns(reports->guide, COLUMN_SUBJECT) || guide_assigns(reports->guide, COLUMN_THING) ||
                    guide_assigns(reports->guide, COLUMN_REPORT);
    if (has_rows && bytes > 0 && (format == SNIFFED_JSON || format == SNIFFED_EVIDENCE))
        return exchange_read_json_table(whole, reports, ret_blame);
    if (format == SNIFFED_EVIDENCE && bytes == 0) return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "it is empty");
    if (format == SNIFFED_EVIDENCE)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "this is evidence for a question, not a list or reports");
    if (sniff_refusal(format) != NULL)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s", sniff_refusal(format));
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, whole);
    enum status status = format == SNIFFED_STIX   ? exchange_read_stix(tokens, reports)
                         : format == SNIFFED_MISP ? exchange_read_misp(tokens, reports)
                                                  : exchange_read_json_list(whole, tokens, reports);
    *ret_blame = tokens->blame;
    free(tokens);
    if (format == SNIFFED_JSON && (status == STATUS_MISSING || status == STATUS_CONFLICT))
        exchange_advise_json(whole, ret_blame);
    return status;
}
