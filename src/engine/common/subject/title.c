#include "subject/title.h"

#include "text/scan.h"

static bool title_is_id(struct slice word) {
    return word.bytes >= 36 && word.data[word.bytes - 13] == '-' && word.data[word.bytes - 18] == '-';
}

uint32_t title_names(struct slice title, struct slice subject, struct subject ret_names[TITLE_NAMES_MAX]) {
    const uint8_t *space = title.bytes > 0 ? memchr(title.data, ' ', title.bytes) : NULL;
    subject_of(subject.bytes > 0 ? subject : title, &ret_names[0]);
    if (subject.bytes > 0 || space == NULL) return 1;
    struct slice word = slice_of(title.data, (size_t)(space - title.data));
    bool is_local = word.bytes > strlen(REPORT_LOCAL) && memcmp(word.data, REPORT_LOCAL, strlen(REPORT_LOCAL)) == 0;
    if (!title_is_id(word) && !is_local) {
        subject_of(word, &ret_names[1]);
        return ret_names[1].kind != SUBJECT_TEXT ? 2 : 1;
    }
    subject_of(slice_of(space + 1, title.bytes - word.bytes - 1), &ret_names[1]);
    subject_of(word, &ret_names[2]);
    return is_local ? 2 : 3;
}

const char *marking_title_ending(enum marking marking) {
    static const char *const endings[MARKINGS] = {"", " (TLP:AMBER)", " (TLP:AMBER+STRICT)", " (TLP:RED)"};
    return endings[marking];
}

enum marking marking_take_from_title(struct slice *title) {
    enum marking marking = MARKING_RED;
    while (marking > MARKING_GREEN && !scan_suffix(title, marking_title_ending(marking))) marking--;
    return marking;
}
