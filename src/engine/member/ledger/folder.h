/* The directory containing a ledger file. Private to this room. */
#ifndef LEDGER_FOLDER_H
#define LEDGER_FOLDER_H

/* Opens the directory of the file `path`; -1 and errno on failure. */
int folder_open(const char *path);
/* Makes the file's name durable. Returns 0 or an errno. */
int folder_sync(const char *path);

#endif
