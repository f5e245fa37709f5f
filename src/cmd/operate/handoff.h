/* What `credimus start` tells credimus-member, the program that holds a member's key and links only what a member needs. The
 * command line stays as it was typed, for service managers and scripts, so the environment carries this. */
#ifndef CMD_HANDOFF_H
#define CMD_HANDOFF_H

#define HANDOFF_PROGRAM "credimus-member"
#define HANDOFF_CURE    "install credimus and " HANDOFF_PROGRAM " of one build in one folder"

/* The stamp of credimus. Its name and meaning must stay, so that any two builds can tell that they differ. */
#define HANDOFF_STAMP "CREDIMUS_START_STAMP"
/* The fields of struct node_launch. A flag is "1" or "0". */
#define HANDOFF_DIRECTORY "CREDIMUS_START_DIRECTORY"
#define HANDOFF_RECOVER   "CREDIMUS_START_RECOVER"
#define HANDOFF_HISTORY   "CREDIMUS_START_HISTORY"
#define HANDOFF_LIBCURL   "CREDIMUS_START_LIBCURL"
/* The number of an open descriptor of credimus, which leads to the same version after an upgrade. */
#define HANDOFF_COMMANDS "CREDIMUS_START_COMMANDS"

/* A hash of the sources (scripts/stamp-sources). */
extern const char handoff_stamp[];

#endif
