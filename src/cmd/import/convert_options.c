/* Shared options (cmd/import/convert_options.h). */
#include "cmd/import/convert_options.h"

#include "base/decimal.h"
#include "cmd/options.h"

/* Members' sources often overlap, but with a higher value few questions would be decided (docs/belief.md, "Mode
 * pool"). */
#define CONVERT_RHO_DEFAULT "0.2"
/* Addresses change hands within months. What a feed still lists is renewed in time. */
enum { CONVERT_LIFETIME_S = 180 * 86400 };

int convert_option_seconds(const struct invocation *invocation, uint32_t option, uint64_t otherwise_s,
                           uint64_t *ret_s) {
    const char *text = option_text(invocation, option, NULL);
    uint64_t duration_us = otherwise_s * 1000000;
    if (text != NULL && options_duration(text, &duration_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, invocation->command->options[option].name, text);
    *ret_s = (duration_us + 999999) / 1000000;
    return COMMAND_DONE;
}

static int convert_read_wish(const struct invocation *invocation, struct topics_wish *ret_wish) {
    static const char *const modes[] = {"panel", "pool", NULL};
    int64_t thousandths;
    for (uint32_t option = CONVERT_MODE; option <= CONVERT_LIFETIME; option++)
        if (option_given(invocation, option) && !option_given(invocation, CONVERT_ASK))
            return command_misuse(invocation, "--%s needs --ask", invocation->command->options[option].name);
    ret_wish->rho = option_text(invocation, CONVERT_RHO, CONVERT_RHO_DEFAULT);
    if (decimal_parse(slice_of_text(ret_wish->rho), 3, &thousandths) != STATUS_OK || thousandths < 0 ||
        thousandths > 1000)
        return command_refuse(invocation, status_name(STATUS_BAD_VALUE),
                              "--rho takes a number from 0 to 1 with at most three decimals");
    int code = option_word(invocation, CONVERT_MODE, modes, "pool", &ret_wish->mode);
    if (code != COMMAND_DONE) return code;
    return convert_option_seconds(invocation, CONVERT_LIFETIME, CONVERT_LIFETIME_S, &ret_wish->lifetime_s);
}

int convert_options_read(const struct invocation *invocation, struct convert *ret_convert) {
    const char *widest;
    *ret_convert = (struct convert){.invocation = invocation,
                                    .model = option_text(invocation, CONVERT_MODEL, NULL),
                                    .asks = option_given(invocation, CONVERT_ASK),
                                    .is_dry = option_given(invocation, CONVERT_DRY_RUN)};
    int code = option_word(invocation, CONVERT_TLP, marking_names, marking_names[0], &widest);
    if (code != COMMAND_DONE) return code;
    while (strcmp(widest, marking_names[ret_convert->widest]) != 0) ret_convert->widest++;
    return convert_read_wish(invocation, &ret_convert->wish);
}
