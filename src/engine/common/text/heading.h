/* Every library heads a column of predictions in its own way. This is what a **heading** says by itself, before any values or
 * hypotheses are looked at. The command and libcredimus share it. */
#ifndef TEXT_HEADING_H
#define TEXT_HEADING_H

#include "base/bytes.h"

/* What a model's numbers are. Logits differ from logarithms only where one column stands for two classes. */
enum score_scale {
    SCALE_UNKNOWN,
    SCALE_PROBABILITIES,
    SCALE_PERCENTAGES,
    SCALE_COUNTS,
    SCALE_LOGARITHMS,
    SCALE_LOGITS
};

enum heading_kind {
    HEADING_OTHER,
    HEADING_PREDICTION, /* y_pred */
    HEADING_MODEL,      /* svm_pred: one model's prediction */
    HEADING_LABEL,      /* a vote where there is no other, and else the known answer */
    HEADING_TARGET,     /* the same, but the known answer even beside a mere score */
    HEADING_TRUTH,
    HEADING_SCORE,
    HEADING_FLAG,  /* is_correct: a vote only if the file has nothing else */
    HEADING_ASIDE, /* trust, fold: never a vote */
    HEADING_JUDGE, /* worker_id */
    /* What may name the subject, the likeliest first. */
    HEADING_ID,
    HEADING_NAME,
    HEADING_INDEX,
};

enum heading_kind heading_kind_of(struct slice name);
/* Whether it is like "judge_a" or "rater2". */
bool heading_is_a_judges(struct slice name);

/* A heading taken for that of one class's scores. Texts are parts of it. */
struct heading {
    struct slice judge; /* its beginning: "svm" of "svm:cat" and "svm_prob_cat" */
    struct slice word;  /* "cat" */
    bool is_marked;     /* more than the word says that these are scores */
    enum score_scale scale;
};

struct heading heading_of_class(struct slice name);
/* "svm" of "Prob_svm", "svm_pred" and "svm"; empty for "y_pred". */
static inline struct slice heading_model_of(struct slice name) {
    return heading_of_class(heading_of_class(name).word).word;
}

#endif
