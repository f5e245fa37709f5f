/* The fields of a reply (client/connection.h). They are apart from the connection, so that a member links no libcurl for them. */
#include "client/connection.h"

const char *reply_text(const json_t *json, const char *name, const char *otherwise) {
    const char *text = json_string_value(json_object_get(json, name));
    return text != NULL ? text : otherwise;
}

long long reply_whole(const json_t *json, const char *name) {
    return json_integer_value(json_object_get(json, name));
}
