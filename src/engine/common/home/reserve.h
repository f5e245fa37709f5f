/* A disk fills up at the worst moment, and the owner must still be able to revoke a token or lift a ban. So a member keeps a
 * **reserve**: a file without meaning, of which such a write frees a portion just before it needs the room. Freeing all of it
 * at once would only feed whatever has filled the disk. */
#ifndef HOME_RESERVE_H
#define HOME_RESERVE_H

#include <stdbool.h>
#include <stdint.h>

#define RESERVE_FILE "reserve"
/* A portion holds the largest file of tokens. */
enum { RESERVE_PORTION_BYTES = 512 << 10, RESERVE_BYTES = 8 * RESERVE_PORTION_BYTES };

/* The room that is left on the directory's file system; UINT64_MAX if that has no size, or doesn't tell. */
uint64_t reserve_disk_room(const char *directory);
/* Makes the reserve whole, if it can. For when there is plenty of room. */
void reserve_fill(const char *directory);
/* Frees a portion if the disk has less than half as much room. Returns whether it did. */
bool reserve_draw(const char *directory);
/* The same for the directory of a file. */
bool reserve_draw_beside(const char *path);

#endif
