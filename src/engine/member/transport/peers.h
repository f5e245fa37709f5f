/* The table of other members: their keys, their links, and what happens when a link goes up or down. */
#ifndef TRANSPORT_PEERS_H
#define TRANSPORT_PEERS_H

#include "transport/link.h"
#include "transport/transport.h"

/* Validates a member list. BAD_VALUE, DUPLICATE or BAD_KEY as transport_open; `ret_detail` then says which. */
enum status peers_check(uint32_t self, const uint8_t self_key[KEY_BYTES], const struct transport_member *members,
                        size_t members_count, char *ret_detail, size_t detail_bytes) MUST_USE;

/* Numbers the table's entries; call first. */
void peers_init(struct transport *transport);

/* Installs a validated list: ends the links of those that left or changed their key. Does not dial. */
void peers_set(struct transport *transport, const struct transport_member *members, size_t members_count);

/* Dials everyone who ought to be dialled and is not. */
void peers_dial(struct transport *transport);

/* Ends every link and every attempt, and lets go of the timers. */
void peers_close(struct transport *transport);

/* The peer with this number; NULL if unknown or ourselves. */
struct transport_peer *peers_find(struct transport *transport, uint32_t number);

/* Checks the peer's key (NULL: none presented) and records who an incoming link claims to be. BAD_KEY, CONFLICT,
 * UNKNOWN_MEMBER, NOT_ALLOWED as transport_callbacks.on_refused. */
enum status peers_judge_key(struct link *link, const uint8_t *key) MUST_USE;

/* Decides what becomes of a link that has just been authenticated. */
void peers_on_link_up(struct link *link);
/* Makes it its peer's current one, replacing any other. The callbacks may end it. */
void peers_take_link(struct link *link);

/* The link has just ended, from state `before`. */
void peers_on_link_end(struct link *link, enum link_state before);

#endif
