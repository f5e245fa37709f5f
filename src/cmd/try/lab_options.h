/* The options of `credimus lab`, which both programs know. Only credimus-lab has what they run (lab_program.h). */
#ifndef CMD_LAB_OPTIONS_H
#define CMD_LAB_OPTIONS_H

/* The experiments come last. */
enum {
    OPTION_QUICK,
    OPTION_SEED,
    OPTION_MEMBERS,
    OPTION_CSV,
    OPTION_BIAS,
    OPTION_VERDICTS,
    OPTION_MODE,
    OPTION_DISSENT,
    OPTION_POOLS,
    OPTION_RECORD,
    OPTION_STATIONS,
    OPTION_LISTS,
    OPTION_CHECK,
    LAB_OPTIONS,
};

#endif
