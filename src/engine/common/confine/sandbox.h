/* A process that is about to parse hostile bytes gives up what it doesn't need, for good. Landlock decides which files
 * it may read and which TCP ports it may call. All else rests on the system call filter (confine/syscalls.h), so every
 * version of Landlock is enough for files. */
#ifndef CONFINE_SANDBOX_H
#define CONFINE_SANDBOX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SANDBOX_PATHS_MAX = 320, SANDBOX_PORTS_MAX = 4 };

struct sandbox {
    const char *paths[SANDBOX_PATHS_MAX]; /* may be read; of a directory, only the names */
    size_t paths_count;
    const char *folder; /* NULL, or a directory whose entries may be read too, wherever they lead */
    bool has_network;
    uint16_t closed_ports[SANDBOX_PORTS_MAX]; /* 0: none */
};

/* What this kernel could not enforce, as bits. */
enum { SANDBOX_NO_FILES = 1, SANDBOX_NO_PORTS = 2, SANDBOX_NO_CALLS = 4 };

/* Also closes the descriptors that are neither standard output or error, nor `kept`, nor one of the paths; standard
 * input is kept if a path is "-". The process must have one thread. Returns what is missing. */
unsigned sandbox_enter(const struct sandbox *sandbox, int kept);
/* Gives up all capabilities but these, which are bits by their numbers. No program that it runs gets more, even as root. Other
 * threads keep theirs, so there must be none. */
void sandbox_keep_capabilities(uint32_t kept);

/* For a process that must go on writing files and starting children. It keeps no capability but those over files, can gain none,
 * and with Landlock can change nothing outside these directories. It must have one thread. */
void sandbox_limit_writing(const char *const *folders, size_t count);
/* For a child that is only forked: closes all but `kept`, standard output and standard error. */
void sandbox_close_all_but(int kept);

#endif
