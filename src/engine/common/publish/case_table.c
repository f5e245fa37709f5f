#include "publish/case_table.h"

/* A whole number below zero is no formula. Spreadsheets may trim blanks before they look. */
static bool case_table_needs_apostrophe(struct slice text) {
    size_t first = 0, end = 1;
    while (first + 1 < text.bytes && text.data[first] <= ' ') first++;
    const uint8_t lead = text.data[first];
    if (lead != '-') return lead == '=' || lead == '+' || lead == '@' || lead == '\'';
    while (end < text.bytes && text.data[end] >= '0' && text.data[end] <= '9') end++;
    return end < text.bytes;
}

/* In many countries a spreadsheet also splits at semicolons. */
static bool case_table_needs_quotes(struct slice text) {
    bool needs = text.data[0] == ' ' || text.data[text.bytes - 1] == ' ';
    for (size_t i = 0; i < text.bytes; i++)
        needs |= text.data[i] < ' ' || text.data[i] == '"' || text.data[i] == ',' || text.data[i] == ';';
    return needs;
}

void case_table_put_cell(FILE *out, struct slice text) {
    if (text.bytes > 0) case_table_put_marked(out, text, case_table_needs_apostrophe(text));
}

void case_table_put_marked(FILE *out, struct slice text, bool has_apostrophe) {
    const bool is_quoted = case_table_needs_quotes(text);
    if (is_quoted) (void)putc_unlocked('"', out);
    if (has_apostrophe) (void)putc_unlocked('\'', out);
    for (size_t i = 0; i < text.bytes; i++) {
        if (text.data[i] == '"') (void)putc_unlocked('"', out);
        (void)putc_unlocked(text.data[i], out);
    }
    if (is_quoted) (void)putc_unlocked('"', out);
}

void case_table_put_header(FILE *out) { (void)fputs("subject,status,outcome,one_in,ballots\n", out); }

void case_table_put_reason_header(FILE *out) { (void)fputs("subject,status,outcome,reason,reports\n", out); }

void case_table_put(FILE *out, const struct case_row *row) {
    char numbers[sizeof ",too_many_waiting,4294967295\n"];
    struct writer writer = writer_of(numbers, sizeof numbers);
    writer_put_u8(&writer, ',');
    if (row->reason != NULL)
        writer_put_text(&writer, row->reason);
    else
        writer_put_decimal(&writer, row->one_in);
    writer_put_u8(&writer, ',');
    writer_put_decimal(&writer, row->ballots);
    writer_put_u8(&writer, '\n');
    case_table_put_cell(out, row->subject);
    (void)fputs_unlocked(row->is_checked          ? ",checked,"
                         : row->is_reviewed       ? ",reviewed,"
                         : row->outcome.bytes > 0 ? ",decided,"
                                                  : ",undecided,",
                         out);
    case_table_put_cell(out, row->outcome);
    (void)fwrite_unlocked(numbers, 1, writer.bytes, out);
}
