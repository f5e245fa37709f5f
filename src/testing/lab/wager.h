/* With strong evidence every rule looks right. What tells them apart is how often a verdict is wrong while honest evidence is
 * still weak, and a third of the members push the other way. So a wager asks the real machine many times which way a coin is
 * biased, and counts (docs/trust/evaluation.md, "Wrong verdicts").
 *
 * floor((n - 1) / 3) members lie. They know the truth, and report nothing but a bias against it. */
#ifndef LAB_WAGER_H
#define LAB_WAGER_H

#include <stdbool.h>
#include <stdint.h>

/* The plain sum is the lab's own. The others are the machine's modes, with their default terms. */
enum wager_rule { WAGER_SUM, WAGER_POOL, WAGER_MEDIAN, WAGER_INDEPENDENT, WAGER_RULES };
const char *wager_rule_name(enum wager_rule rule);

/* What honest members see, and make of it. */
struct wager_coin {
    const char *name;
    uint32_t percent;      /* of the flips that fall on the true side; 51 .. 99 */
    bool is_shared;        /* all see the same flips */
    bool is_overconfident; /* they report twice the true log-likelihood ratio */
};

/* A round is a block. Liar i begins in round i * stagger. */
struct wager_pace {
    uint32_t rounds;
    uint32_t flips_a_round; /* of each honest member, each in a report of its own */
    uint32_t lies;          /* of each liar, in all */
    uint32_t lies_a_round;
    uint32_t stagger;
};

struct wager {
    enum wager_rule rule;
    uint32_t members;
    struct wager_coin coin;
    struct wager_pace pace;
    const char *bias; /* nats in each lie, as a client writes them; if that is refused, the liars report 0 */
    uint32_t questions;
    uint64_t seed; /* gives the same flips under every rule */
};

#define WAGER_NEVER UINT32_MAX

struct wager_outcome {
    uint32_t questions;
    uint32_t right;
    uint32_t wrong;
    uint32_t misled; /* left without a verdict, and with a posterior that is wrong by decide-at */
    /* A member's flips until the right verdict, as the median over all questions; WAGER_NEVER if half get none. */
    uint32_t median_flips;
    uint64_t refused; /* reports, by the parser or by the machine */
    double bound;     /* the chance of a wrong verdict that the questions' terms claim */
};

struct wager_outcome wager_play(const struct wager *wager);

/* Whether the rule promises that bound, and the coin meets its assumptions. */
bool wager_is_promised(const struct wager *wager);

/* Whether there are more wrong verdicts than luck explains. A rule that keeps its bound fails this exact binomial test less
 * than once in 10,000 times. */
bool wager_exceeds_bound(const struct wager_outcome *outcome);

#endif
