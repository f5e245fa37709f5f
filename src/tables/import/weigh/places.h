/* Numbers names in the order in which they first come. */
#ifndef IMPORT_PLACES_H
#define IMPORT_PLACES_H

#include <jansson.h>
#include <stdint.h>

#include "base/check.h"

/* The name's place in the array `names`, to which it is added if it is new. `places` is an object that remembers the places of
 * each `kind`. Takes the reference to `name`; one that could not be made, for it is no UTF-8, is "?". */
static inline uint32_t places_find(json_t *places, const char *kind, json_t *names, json_t *name) {
    if (json_object_get(places, kind) == NULL) MUST(json_object_set_new(places, kind, json_object()));
    places = json_object_get(places, kind);
    if (name == NULL) name = json_string("?");
    const json_t *known = json_object_get(places, json_string_value(name));
    json_int_t place = known != NULL ? json_integer_value(known) : (json_int_t)json_array_size(names);
    if (known == NULL) {
        MUST(json_object_set_new(places, json_string_value(name), json_integer(place)));
        MUST(json_array_append(names, name));
    }
    json_decref(name);
    return (uint32_t)place;
}

#endif
