/* Each message is a table that says where its fields go; one function reads them all. */
#include "abci/request.h"

#include "abci/protobuf.h"
#include "base/check.h"

enum request_shape {
    SHAPE_NUMBER,
    SHAPE_BYTES,
    SHAPE_NESTED, /* its fields go into the same structure */
    SHAPE_LIST,
};

/* A table ends with field number 0. */
struct request_rule {
    uint32_t number;
    enum request_shape shape;
    size_t offset;
    const struct request_rule *inner; /* of a nested message, or of the elements of a list */
};

union request_element {
    struct abci_validator validator;
    struct abci_misbehaviour misbehaviour;
};

/* clang-format off */
#define RULES(...)                         (const struct request_rule[]){__VA_ARGS__, {0}}
#define NESTED(number, ...)                {number, SHAPE_NESTED, 0, RULES(__VA_ARGS__)}
#define PART(number, shape, type, member)  {number, SHAPE_##shape, offsetof(struct type, member), NULL}
#define FIELD(number, shape, member)       PART(number, shape, abci_request, member)
#define LIST(number, member, rules)        {number, SHAPE_LIST, offsetof(struct abci_request, member), rules}

static const struct request_rule request_no_rules[] = {{0}};
static const struct request_rule request_validator_rules[] = {
    NESTED(1, PART(1, BYTES, abci_validator, key)), PART(2, NUMBER, abci_validator, power), {0}};
static const struct request_rule request_misbehaviour_rules[] = {
    PART(1, NUMBER, abci_misbehaviour, kind),
    NESTED(2, PART(1, BYTES, abci_misbehaviour, address)),
    PART(3, NUMBER, abci_misbehaviour, height),
    {0}};
static const struct request_rule request_block_rules[] = {
    LIST(1, block.txs, NULL),
    LIST(3, block.misbehaviours, request_misbehaviour_rules),
    FIELD(5, NUMBER, block.height),
    FIELD(8, BYTES, block.proposer),
    {0}};

static const struct request_rule *const request_methods[ABCI_METHOD_END] = {
    [ABCI_ECHO] = RULES(FIELD(1, BYTES, echo)),
    [ABCI_FLUSH] = request_no_rules,
    [ABCI_INFO] = RULES(FIELD(1, BYTES, info.version), FIELD(4, BYTES, info.abci_version)),
    [ABCI_INIT_CHAIN] = RULES(
        FIELD(2, BYTES, init_chain.chain_id),
        NESTED(3, NESTED(1, FIELD(1, NUMBER, init_chain.block_bytes_max)),
                  NESTED(5, FIELD(1, NUMBER, init_chain.vote_extensions_height))),
        LIST(4, init_chain.validators, request_validator_rules),
        FIELD(6, NUMBER, init_chain.initial_height)),
    [ABCI_QUERY] = RULES(FIELD(2, BYTES, query.path)),
    [ABCI_CHECK_TX] = RULES(FIELD(1, BYTES, check_tx.tx), FIELD(2, NUMBER, check_tx.recheck)),
    [ABCI_COMMIT] = request_no_rules,
    [ABCI_LIST_SNAPSHOTS] = request_no_rules,
    [ABCI_OFFER_SNAPSHOT] = RULES(
        NESTED(1, FIELD(1, NUMBER, offer_snapshot.height),
                  FIELD(2, NUMBER, offer_snapshot.format),
                  FIELD(3, NUMBER, offer_snapshot.chunk_count),
                  FIELD(4, BYTES, offer_snapshot.hash),
                  FIELD(5, BYTES, offer_snapshot.metadata))),
    [ABCI_LOAD_SNAPSHOT_CHUNK] = RULES(
        FIELD(1, NUMBER, load_chunk.height), FIELD(2, NUMBER, load_chunk.format), FIELD(3, NUMBER, load_chunk.index)),
    [ABCI_APPLY_SNAPSHOT_CHUNK] = RULES(
        FIELD(1, NUMBER, apply_chunk.index), FIELD(2, BYTES, apply_chunk.chunk)),
    [ABCI_PREPARE_PROPOSAL] = RULES(FIELD(1, NUMBER, block.tx_bytes_max), FIELD(5, NUMBER, block.height)),
    [ABCI_PROCESS_PROPOSAL] = request_block_rules,
    [ABCI_EXTEND_VOTE] = request_no_rules,
    [ABCI_VERIFY_VOTE_EXTENSION] = RULES(
        FIELD(2, BYTES, verify_vote.address),
        FIELD(4, BYTES, verify_vote.extension)),
    [ABCI_FINALIZE_BLOCK] = request_block_rules,
};
/* clang-format on */

/* The functions below recurse as deep as the tables above are nested, whatever the input. */
// NOLINTBEGIN(misc-no-recursion)
static enum status request_read(struct slice message, const struct request_rule *rules, void *target);

static enum status request_store(struct slice message, const struct protobuf_field *field,
                                 const struct request_rule *rule, void *target) {
    void *place = (uint8_t *)target + rule->offset;
    struct abci_list *list = place;
    if (field->type != (rule->shape == SHAPE_NUMBER ? PROTOBUF_VARINT : PROTOBUF_BYTES)) return STATUS_BAD_TYPE;
    switch (rule->shape) {
    case SHAPE_NUMBER: *(uint64_t *)place = field->value; break;
    case SHAPE_BYTES: *(struct slice *)place = field->bytes; break;
    case SHAPE_NESTED: return request_read(field->bytes, rule->inner, target);
    case SHAPE_LIST:
        *list = (struct abci_list){list->count + 1, reader_of(message), rule->number};
        if (rule->inner != NULL) return request_read(field->bytes, rule->inner, &(union request_element){0});
    }
    return STATUS_OK;
}

static enum status request_read(struct slice message, const struct request_rule *rules, void *target) {
    uint32_t seen = 0;
    for (struct reader reader = reader_of(message); reader.bytes > 0;) {
        struct protobuf_field field;
        TRY(protobuf_read_field(&reader, &field));
        const struct request_rule *rule = rules;
        while (rule->number != 0 && rule->number != field.number) rule++;
        if (rule->number == 0) continue;
        if (rule->shape != SHAPE_LIST && (seen >> rule->number & 1) != 0) return STATUS_DUPLICATE;
        seen |= 1u << rule->number;
        TRY(request_store(message, &field, rule, target));
    }
    return STATUS_OK;
}
// NOLINTEND(misc-no-recursion)

enum status abci_request_decode(struct slice bytes, struct abci_request *ret_request) {
    struct reader reader = reader_of(bytes);
    struct protobuf_field field;
    struct abci_request request;
    TRY(protobuf_read_field(&reader, &field));
    TRY(reader_end(&reader));
    if (field.number >= ABCI_METHOD_END || request_methods[field.number] == NULL) return STATUS_VERSION;
    if (field.type != PROTOBUF_BYTES) return STATUS_BAD_TYPE;
    memset(&request, 0, sizeof request);
    request.method = (enum abci_method)field.number;
    TRY(request_read(field.bytes, request_methods[field.number], &request));
    *ret_request = request;
    return STATUS_OK;
}

bool abci_next_tx(struct abci_list *txs, struct slice *ret_tx) {
    struct protobuf_field field = {0};
    if (txs->count == 0) return false;
    while (field.number != txs->number) {
        enum status status = protobuf_read_field(&txs->rest, &field);
        CHECK(status == STATUS_OK);
    }
    txs->count--;
    *ret_tx = field.bytes;
    return true;
}

static bool request_next(struct abci_list *list, const struct request_rule *rules, void *ret_element, size_t bytes) {
    struct slice message;
    if (!abci_next_tx(list, &message)) return false;
    memset(ret_element, 0, bytes);
    enum status status = request_read(message, rules, ret_element);
    CHECK(status == STATUS_OK);
    return true;
}

bool abci_next_validator(struct abci_list *validators, struct abci_validator *ret_validator) {
    return request_next(validators, request_validator_rules, ret_validator, sizeof *ret_validator);
}

bool abci_next_misbehaviour(struct abci_list *misbehaviours, struct abci_misbehaviour *ret_misbehaviour) {
    return request_next(misbehaviours, request_misbehaviour_rules, ret_misbehaviour, sizeof *ret_misbehaviour);
}
