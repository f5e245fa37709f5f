#include "cmd/try/sim_options.h"

#include <stddef.h>

#include "cmd/try/lab_program.h"

static const struct option_spec options[] = {
    {"members", "N", "1 to 256 (default 4)", 0},
    {"seed", "S", "the same seed gives the same run (default 1)", 0},
    {"seeds", "N", "run this many consecutive seeds (default 1)", 0},
    {"seconds", "T", "virtual seconds to run before everything is healed (default 60)", 0},
    {"views", "V", "stop earlier, at this height", 0},
    {"faults", "N",
     "faults per minute: crashes, disks, partitions, clocks; frames are also lost, duplicated and reordered", 0},
    {"loss", "N", "frames lost per thousand, while there are faults (default 20)", 0},
    {"network", "lan|wan", "network delays of one data centre, or of five world regions (default lan)", 0},
    {"bandwidth", "KB",
     "link capacity each way, in kB per second; the excess is queued or dropped (default 0: no limit)", 0},
    {"every", "MS", "mean time between a member's submissions (default 1000)", 0},
    {"changes", "N", "threshold or key changes per minute (default 0)", 0},
    {"vacant", "N", "places for future members, so that --changes also adds and removes members (default 0)", 0},
    {"grow", NULL, "the genesis lacks the --vacant places, and the first --changes add all those members", 0},
    {"outages", NULL, "some of the --changes let a raised threshold fall back within seconds", 0},
    {"rules", "N", "the version of the rules to start with (default: the newest)", 0},
    {"byzantine", "K", "how many members lie (default 0)", 0},
    {"attack", "NAME", "how they lie (default mix: a changing mixture)", 0},
    {"accidents", "N", "ledgers lost, damaged or rolled back per minute, never more at once than the group tolerates",
     0},
    {"twins", "N", "second machines started with an honest member's key per minute, one at a time", 0},
    {"reckless", NULL,
     "the --accidents may strike all members of a small group at once, who must then ask for a successor", 0},
    {"topics", NULL, "members also report in topics, change and end them, and attach contents", 0},
    {"crowd", NULL, "as --topics, and one network has more subjects than a block settles", 0},
    {"checks", NULL, "as --topics, but members only judge cases, and draw, answer and certify spot checks of them",
     0},
    {"record", NULL, "as --topics, but members only report on questions with a track record, which a checker answers",
     0},
    {"hosts", "N", "0 to 64 hosts, spread over the members, that report bans and block what is listed (default 0)",
     0},
    {"jumps", "N", "with --hosts: how often a minute clocks jump by hours or years, or members are off for days", 0},
    {"successors", "N",
     "with --hosts, --checks or --record: how often a minute the members take a backup, go on from one, or drop a partner",
     0},
    {"images", "N", "with --hosts: how often a minute a member's machine is saved as an image, or goes back to one",
     0},
    {"prune", NULL, "every other member forgets which batches it executed, as after pruning", 0},
    {"upgrade", NULL, "the first of the --changes moves from --rules to the newest", 0},
    {"external", NULL, "a stand-in for CometBFT orders the blocks", 0},
    {"only", "I,J...", "inject only these of the seed's faults; a failing run lists the ones needed", 0},
    {"shrink", "RUNS", "runs to spend narrowing down the faults behind a failure (default 200)", 0},
    {"trace", NULL, "print each final height, fault and refusal", 0},
    {"script", "FILE", "run a scenario instead (tests/scenario has some)", 0},
#ifdef CREDIMUS_PLANTED_BUGS
    {"plant", "NAME", "plant this bug (src/engine/common/base/planted_bug.h)", 0},
#endif
    {0},
};

const struct command command_sim = {
    .name = "sim",
    .arguments = "",
    .help = "Run a group in a simulated world and check what it agreed on",
    .more =
        "Members run the real replica code; time, disks and the network are simulated. "
        "At the end all faults are healed, and every member must execute and certify everything. "
        "With --hosts, bans go from hosts through their members and the group into simulated firewalls, while requests are lost and sources lie. "
        "Each host must end up blocking exactly what the certified list and its member's bans say. "
        "A failure prints the seed and the faults needed to reproduce it.",
    .options = options,
    .arguments_min = 0,
    .arguments_max = 0,
    .json = true,
    .run = lab_program_run,
};
