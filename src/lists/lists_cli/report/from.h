/* `report --from` and `--home`: which detector has written the log, and which addresses are the owner's. */
#ifndef CMD_REPORT_FROM_H
#define CMD_REPORT_FROM_H

#include "cli/command.h"
#include "formats/table/detectors.h"

/* The two rows of the command's options. */
#define FROM_OPTIONS                                                                                                 \
    {"from", DETECTOR_NAMES, "with -: read this detector's log, and report the attackers in it", 0}, {               \
        "home", "NETWORKS", "with --from suricata: your public networks, with commas between them", 0                \
    }

struct report_from {
    const struct detector_log *detector; /* NULL without --from */
    struct detector_home home;
};

/* `option` is the place of the first row. The machine's own addresses are at home too, so call this outside the sandbox.
 * Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
int from_take(const struct invocation *invocation, uint32_t option, const struct guide *guide, bool is_piped,
              struct report_from *ret_from);

#endif
