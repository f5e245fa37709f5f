/* Chooses the reader for a file (exchange/exchange.h). */
#include "exchange/exchange.h"

#include <stdlib.h>

#include "base/check.h"

enum status exchange_read(enum sniffed format, char *text, size_t bytes, struct reports *reports,
                          struct blame *ret_blame) {
    struct slice rest = slice_of(text, bytes);
    if (format == SNIFFED_TABLE) return exchange_read_table(text, bytes, reports, ret_blame);
    if (format == SNIFFED_EVIDENCE && bytes == 0) return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "it is empty");
    if (format == SNIFFED_EVIDENCE)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "this is evidence for a question, not a list or reports");
    if (sniff_refusal(format) != NULL)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s", sniff_refusal(format));
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, source_of_slice(&rest));
    enum status status = format == SNIFFED_STIX   ? exchange_read_stix(tokens, reports)
                         : format == SNIFFED_MISP ? exchange_read_misp(tokens, reports)
                                                  : exchange_read_json_list(tokens, reports);
    *ret_blame = tokens->blame;
    free(tokens);
    return status;
}
