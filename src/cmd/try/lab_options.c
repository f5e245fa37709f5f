#include "cmd/try/lab_options.h"

#include <stddef.h>

#include "cmd/try/lab_program.h"

static const struct option_spec options[] = {
    {"quick", NULL, "a short run, which takes seconds", 0},
    {"seed", "S", "the first seed (default 1)", 0},
    {"members", "N,...", "with --mode, --dissent or --pools: the sizes of the groups, from 4 to 256", 0},
    {"csv", "FILE", "with --verdicts: write all figures as CSV", 0},
    {"bias", "NATS,...", "with --verdicts: only let each liar tell a thousand lies of this size, like 0.001,0.1", 0},
    {"verdicts", NULL, "count wrong verdicts under each rule, while a third lie (the default)", 0},
    {"mode", "median|independent", "let a liar ask first", 0},
    {"dissent", NULL, "let liars oppose verdicts and frame honest members", 0},
    {"pools", NULL, "attack pools, and show what canaries and challenges do to the weights", 0},
    {"record", NULL, "attack the track record of a topic of questions, for a year; 40 days with --quick", 0},
    {"stations", NULL, "break and frame stations of a series, for a year; two days with --quick", 0},
    {"lists", NULL, "attack a list", 0},
    {"check", NULL, "check the documented bounds, and fail if one is broken", 0},
    {0},
};

const struct command command_lab = {
    .name = "lab",
    .arguments = "",
    .help = "Measure how far simulated liars can move a belief",
    .more = "Evidence is generated from a seed. "
            "Some members lie according to an attack, knowing the truth, and the real state machine decides. "
            "Each of the options from --verdicts on chooses one experiment.",
    .options = options,
    .arguments_min = 0,
    .arguments_max = 0,
    .json = false,
    .run = lab_program_run,
};
