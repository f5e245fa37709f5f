#include "wire/juries/jury_link.h"

#include "wire/field.h"

enum { JURY_LINK_FIELDS = 6 };

void jury_link_put(struct writer *writer, enum record_kind kind, uint32_t fields, const struct jury_link *link) {
    field_put_kind(writer, JURY_LINK_FIELDS + fields, kind);
    cbor_put_text(writer, slice_of_text(link->topic));
    cbor_put_uint(writer, link->jury);
    cbor_put_uint(writer, link->number);
    cbor_put_uint(writer, link->previous_leaf);
    cbor_put_uint(writer, link->skip_leaf);
}

enum status jury_link_take(struct reader *reader, enum record_kind kind, uint32_t fields,
                           struct jury_link *ret_link) {
    TRY(field_take_kind(reader, JURY_LINK_FIELDS + fields, kind));
    TRY(field_copy_text(reader, sizeof ret_link->topic, ret_link->topic));
    TRY(field_take_u63(reader, &ret_link->jury));
    TRY(field_take_u63(reader, &ret_link->number));
    TRY(field_take_u63(reader, &ret_link->previous_leaf));
    TRY(field_take_u63(reader, &ret_link->skip_leaf));
    return ret_link->number > 0 && topic_name_valid(slice_of_text(ret_link->topic)) ? STATUS_OK : STATUS_BAD_VALUE;
}
