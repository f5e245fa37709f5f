#include "text/heading.h"

#include "text/scan.h"
#include "text/words.h"

#define HEADING_LOGARITHMS                                                                                           \
    "log probability|log probabilities|log proba|log probs|log prob|log p|loglik|log likelihood"
#define HEADING_SCORES                                                                                               \
    HEADING_LOGARITHMS                                                                                               \
    "|logit|logits|probability|probabilities|proba|probas|probs|prob|score|scores|confidence|conf|softmax"
#define HEADING_PREDICTIONS "pred|preds|predict|predicted|prediction|predictions"

/* Without the punctuation between its words and those beside it. A minus sign stays. */
static struct slice heading_trim(struct slice text) {
    while (scan_begins(text, " _.:=([") || (text.bytes > 1 && text.data[0] == '-' && text.data[1] > '9'))
        text = slice_of(text.data + 1, text.bytes - 1);
    while (text.bytes > 0 && scan_begins(slice_of(text.data + text.bytes - 1, 1), " _.:-()[]%")) text.bytes--;
    return text;
}

static struct slice heading_after(struct slice text, struct slice part) {
    return slice_of(part.data + part.bytes, text.bytes - (size_t)(part.data - text.data) - part.bytes);
}

enum heading_kind heading_kind_of(struct slice name) {
    static const struct {
        enum heading_kind kind;
        const char *whole, *parts;
    } kinds[] = {
        {HEADING_JUDGE,
         "worker id|annotator id|rater id|judge id|reviewer id|labeler id|labeler|coder|model name|model id", NULL},
        {HEADING_ASIDE, "fold|kfold|split|seed|epoch|iteration|run|repeat|batch|count|rank|version",
         "trust|weight|weights|reliability|agreement|threshold|entropy|loss"},
        {HEADING_TRUTH,
         "obs|observed|y test|y val|y valid|test label|real|real label|real class|correct label|correct class",
         "truth|groundtruth|true|ytrue|actual|actuals|gold|gt"},
        {HEADING_SCORE, "p|certainty", HEADING_SCORES},
        {HEADING_FLAG,
         "correct|match|hit|wrong|misclassified|golden|tainted|missed|reviewed|verified|checked|flagged|train",
         "is|has|was|flag"},
        {HEADING_PREDICTION,
         HEADING_PREDICTIONS
         "|y pred|y predicted|y hat|pred label|pred class|predicted label|predicted class|prediction label",
         NULL},
        {HEADING_MODEL, NULL, HEADING_PREDICTIONS},
        {HEADING_LABEL, "label|labels|class|classes|choice|answer|label id|class id", NULL},
        {HEADING_TARGET, "target|targets|expected|reference|y", NULL},
        {HEADING_ID, "image id|row id|passenger id|user id|doc id", "id|ids|uid|uuid|guid|qid"},
        {HEADING_NAME, "key|name|file|file name|fname|file path|path|image|image name|image path|img|url|sample",
         NULL},
        {HEADING_INDEX, "unnamed 0|row|row names|row nr|nr", "index|idx"},
    };
    name = heading_trim(name);
    struct slice leaf = name;
    while (scan_has(leaf, ".")) (void)scan_until(&leaf, ".");
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if ((kinds[i].whole != NULL && (words_are(name, kinds[i].whole) ||
                                        (kinds[i].kind >= HEADING_LABEL && words_are(leaf, kinds[i].whole)))) ||
            (kinds[i].parts != NULL && words_occur(name, kinds[i].parts)))
            return kinds[i].kind;
    return name.bytes == 0 ? HEADING_INDEX : HEADING_OTHER;
}

bool heading_is_a_judges(struct slice name) {
    return words_occur(scan_before(name, SCAN_DIGITS), "judge|grader|annotator|rater|reviewer|labeler|vote");
}

/* The words that call a column one of scores; empty if it has none. H2O writes "p1". */
static struct slice heading_find_mark(struct slice name) {
    struct slice mark = words_find(name, HEADING_SCORES), letters = scan_before(name, SCAN_DIGITS);
    if (mark.bytes == 0) mark = words_find(name, HEADING_PREDICTIONS "|p|pr");
    return mark.bytes == 0 && words_are(letters, "p|prob|proba|score|logit") ? letters : mark;
}

struct heading heading_of_class(struct slice name) {
    struct heading heading = {.judge = slice_of(name.data, 0), .word = name};
    const uint8_t *colon = NULL;
    for (size_t at = 0; at < name.bytes; at++)
        if (name.data[at] == ':') colon = name.data + at;
    if (colon != NULL && !words_are(slice_of(name.data, (size_t)(colon - name.data)), "p|" HEADING_SCORES)) {
        heading.judge.bytes = (size_t)(colon - name.data);
        heading.word = scan_trim(heading_after(name, slice_of(colon, 1)));
        heading.is_marked = true;
    }
    struct slice mark = heading_find_mark(heading.word);
    heading.scale = words_are(mark, "logit*")             ? SCALE_LOGITS
                    : words_are(mark, HEADING_LOGARITHMS) ? SCALE_LOGARITHMS
                                                          : SCALE_UNKNOWN;
    if (mark.bytes == 0) return heading;
    struct slice before = heading_trim(slice_of(heading.word.data, (size_t)(mark.data - heading.word.data)));
    struct slice after = heading_trim(heading_after(heading.word, mark));
    (void)(scan_prefix(&after, "of ") || scan_prefix(&after, "of_") || scan_prefix(&after, "y="));
    if (after.bytes > 0 && before.bytes > 0 && !heading.is_marked &&
        !words_are(before, "y|y pred|class|" HEADING_PREDICTIONS))
        heading.judge.bytes = (size_t)(before.data - name.data) + before.bytes;
    heading.word = after.bytes > 0 ? after : before;
    /* These are about whichever class was chosen. */
    if (words_are(heading.word, "y|y pred|max|top|best|class|label|score|value|margin|" HEADING_PREDICTIONS))
        heading.word.bytes = 0;
    heading.is_marked = true;
    return heading;
}
