/* The tables of a ledger, as an auditor finds them with `.schema` in the sqlite3 shell: the comments are part of the
 * stored statements. Bytes are blobs, numbers are plain integers.
 *
 * A batch spans three tables. Its metadata changes on execution and SQLite rewrites whole rows, so the body is
 * separate. So are contents, which can be erased (set to NULL) without breaking verification: only their hash is
 * signed.
 *
 * A released statement never changes, because backups are compared with it: a change is a further migration. In
 * `meta`, 'base' is the height up to which history is pruned or about to be,
 * 'filings' and 'redo key' belong to the redo log (ledger/redo.h), 'doubt' flags suspect data from the previous run (ledger/mend.h), 'patrol' and 'patrolled' track the scrub
 * (ledger/scrub.h), 'resubmitted HASH' names an abandoned batch that has had its turn, and 'note 0', 'note 1' and so on are local notes (ledger_keep_note). `body.items` of a large batch
 * is an integer, its place in a segment (ledger/segment.h). So may `content.bytes` be (CONTENT_COLUMN). */
#include "ledger/schema.h"

#include "ledger/segment.h"

const char *const SCHEMA_TABLES[SCHEMA_TABLES_COUNT] = {
    "CREATE TABLE meta (\n"
    "  key TEXT PRIMARY KEY,  -- 'chain': the chain id; 'member': whose ledger this is, by number\n"
    "  value NOT NULL\n"
    ") WITHOUT ROWID;\n",

    "CREATE TABLE batch (\n"
    "  id INTEGER PRIMARY KEY,    -- in the order of arrival: after all that it refers to\n"
    "  prefix INTEGER NOT NULL,   -- the first 8 bytes of hash, big-endian: what the index is over\n"
    "  hash BLOB NOT NULL,        -- of the header's Sig_structure, SHA-256\n"
    "  member INTEGER NOT NULL,   -- whose lane\n"
    "  seq INTEGER NOT NULL,      -- position in the lane, from 1\n"
    "  wall_us INTEGER NOT NULL,  -- wall clock of its author, microseconds since the Unix epoch\n"
    "  items INTEGER NOT NULL,    -- how many\n"
    "  bytes INTEGER NOT NULL,    -- length of the encoded items\n"
    "  height INTEGER             -- of the block that executed it; NULL until then\n"
    ");\n"
    "CREATE INDEX batch_prefix ON batch (prefix);\n"
    "CREATE UNIQUE INDEX batch_lane ON batch (member, seq) WHERE height IS NOT NULL;\n"
    "CREATE INDEX batch_pending ON batch (id) WHERE height IS NULL;\n",

    "CREATE TABLE body (\n"
    "  batch INTEGER PRIMARY KEY,  -- batch.id\n"
    "  header BLOB NOT NULL,       -- COSE_Sign1, signed by the author\n"
    "  items BLOB NOT NULL         -- CBOR array; its Merkle root is in the header\n"
    ");\n",

    "CREATE TABLE content (\n"
    "  batch INTEGER NOT NULL,  -- batch.id\n"
    "  item INTEGER NOT NULL,   -- which item of the batch it belongs to, from 0\n"
    "  sha256 BLOB NOT NULL,    -- of the bytes; the item says the same\n"
    "  bytes BLOB,              -- NULL: erased\n"
    "  UNIQUE (batch, item)\n"
    ");\n",

    "CREATE TABLE vote (\n"
    "  epoch INTEGER NOT NULL,\n"
    "  view INTEGER NOT NULL,\n"
    "  kind INTEGER NOT NULL,  -- 1 notarize, 2 nullify, 3 finalize\n"
    "  block BLOB NOT NULL,    -- hash of the block, zeros for nullify\n"
    "  bytes BLOB NOT NULL,    -- own signed vote, as it was sent\n"
    "  PRIMARY KEY (epoch, view, kind)\n"
    ") WITHOUT ROWID;\n",

    "CREATE TABLE block (\n"
    "  hash BLOB PRIMARY KEY,\n"
    "  epoch INTEGER NOT NULL,\n"
    "  view INTEGER NOT NULL,\n"
    "  bytes BLOB NOT NULL      -- a candidate: not final yet\n"
    ");\n"
    "CREATE INDEX block_view ON block (epoch, view);\n",

    "CREATE TABLE certificate (\n"
    "  epoch INTEGER NOT NULL,\n"
    "  view INTEGER NOT NULL,\n"
    "  kind INTEGER NOT NULL,  -- 1 notarization, 2 nullification, 3 finalization\n"
    "  bytes BLOB NOT NULL,    -- a quorum of votes\n"
    "  PRIMARY KEY (epoch, view, kind)\n"
    ");\n",

    "CREATE TABLE height (\n"
    "  height INTEGER PRIMARY KEY,\n"
    "  block_hash BLOB NOT NULL,\n"
    "  block BLOB NOT NULL,         -- empty at the height of the snapshot that the ledger began with\n"
    "  finalization BLOB NOT NULL,  -- a quorum of finalize votes; empty when a later block's covers it\n"
    "  time_us INTEGER NOT NULL,    -- of the block: weighted median of the clocks it moves\n"
    "  size INTEGER NOT NULL,       -- leaves of the log after it\n"
    "  root BLOB NOT NULL,          -- over those leaves\n"
    "  epoch INTEGER NOT NULL,\n"
    "  threshold_numerator INTEGER NOT NULL,\n"
    "  threshold_denominator INTEGER NOT NULL\n"
    ");\n",

    "CREATE TABLE leaf (\n"
    "  idx INTEGER PRIMARY KEY,  -- from 0, which is the genesis\n"
    "  hash BLOB NOT NULL,       -- SHA-256(00 || bytes)\n"
    "  bytes BLOB NOT NULL       -- header of an executed batch, proof, verdict, or state record (last of a height)\n"
    ");\n",

    "CREATE TABLE node (\n"
    "  level INTEGER NOT NULL,  -- from 1; level 0 is leaf.hash, but for one leaf that was before the ledger began\n"
    "  idx INTEGER NOT NULL,\n"
    "  hash BLOB NOT NULL,      -- SHA-256(01 || left || right), over 2^level leaves from idx * 2^level on\n"
    "  PRIMARY KEY (level, idx)\n"
    ") WITHOUT ROWID;\n",

    "CREATE TABLE certified (\n"
    "  one INTEGER PRIMARY KEY CHECK (one = 1),  -- the newest certificate only\n"
    "  height INTEGER NOT NULL,\n"
    "  size INTEGER NOT NULL,\n"
    "  root BLOB NOT NULL,\n"
    "  epoch INTEGER NOT NULL,\n"
    "  threshold_numerator INTEGER NOT NULL,\n"
    "  threshold_denominator INTEGER NOT NULL,\n"
    "  signers INTEGER NOT NULL,\n"
    "  signatures BLOB NOT NULL  -- for each signer: number (4 bytes, big-endian), Ed25519 signature (64)\n"
    ");\n",

    "CREATE TABLE proof (\n"
    "  member INTEGER NOT NULL,  -- who misbehaved\n"
    "  n INTEGER NOT NULL,       -- from 0\n"
    "  bytes BLOB NOT NULL,      -- two conflicting signed objects\n"
    "  PRIMARY KEY (member, n)\n"
    ");\n",

    "CREATE TABLE epoch (\n"
    "  epoch INTEGER NOT NULL,      -- that has ended\n"
    "  position INTEGER NOT NULL,   -- 0: the handover to the next one; else so many blocks behind its last one\n"
    "  bytes BLOB NOT NULL,         -- the handover, or a block that is void\n"
    "  finalization BLOB NOT NULL,  -- of that block; empty for all but the last\n"
    "  PRIMARY KEY (epoch, position)\n"
    ");\n",

    "CREATE TABLE snapshot (\n"
    "  height INTEGER PRIMARY KEY,  -- whose state names it\n"
    "  bytes INTEGER NOT NULL,\n"
    "  root BLOB NOT NULL           -- over its chunks, as that state says\n"
    ");\n",

    "CREATE TABLE chunk (\n"
    "  height INTEGER NOT NULL,  -- snapshot.height\n"
    "  idx INTEGER NOT NULL,     -- from 0\n"
    "  bytes BLOB NOT NULL,      -- 65536 each, the last one fewer\n"
    "  PRIMARY KEY (height, idx)\n"
    ");\n",

    "CREATE VIEW lanes AS  -- one row a member: how far its lane is held and executed\n"
    "  SELECT member, max(seq) AS held, max(CASE WHEN height IS NOT NULL THEN seq END) AS executed,\n"
    "         count(*) AS batches, sum(items) AS items, sum(bytes) AS bytes,\n"
    "         strftime('%Y-%m-%d %H:%M:%f', max(wall_us) / 1e6, 'unixepoch') AS latest\n"
    "  FROM batch GROUP BY member;\n",

    "CREATE VIEW history AS  -- one row a height: when, how much, and the root that the members sign\n"
    "  SELECT h.height, strftime('%Y-%m-%d %H:%M:%f', h.time_us / 1e6, 'unixepoch') AS time,\n"
    "         coalesce(b.batches, 0) AS batches, coalesce(b.items, 0) AS items, h.size AS leaves,\n"
    "         lower(hex(h.root)) AS root, lower(hex(h.block_hash)) AS block\n"
    "  FROM height h LEFT JOIN\n"
    "       (SELECT height, count(*) AS batches, sum(items) AS items FROM batch GROUP BY height) b USING (height)\n"
    "  ORDER BY h.height;\n",
};

static const char SCHEMA_WAITING[] =
    "CREATE TABLE waiting (\n"
    "  id INTEGER PRIMARY KEY,  -- own items that are in no batch yet, in their order\n"
    "  hash BLOB NOT NULL,      -- of item, SHA-256\n"
    "  item BLOB NOT NULL,\n"
    "  sha256 BLOB,             -- of its content; NULL: it came without\n"
    "  content BLOB             -- NULL: none, or erased\n"
    ");\n";

static const char SCHEMA_PAGES[] =
    "CREATE TABLE page (\n"
    "  idx INTEGER PRIMARY KEY,    -- chunk.idx at height 0, which has this hash and then the bytes\n"
    "  hash BLOB NOT NULL UNIQUE,  -- SHA-256(00 || bytes)\n"
    "  height INTEGER              -- that stored it; NULL: no longer needed\n"
    ");\n"
    "INSERT OR IGNORE INTO page SELECT idx, substr(bytes, 1, 32), 1 FROM chunk WHERE height = 0;\n";

const struct migration SCHEMA_MIGRATIONS[SCHEMA_VERSION_NEWEST + 1] = {
    [SCHEMA_VERSION] = {"", STATEMENT_ADD_WAITING},
    [SCHEMA_VERSION_WAITING] = {SCHEMA_WAITING, STATEMENT_FIND_PAGE},
    [SCHEMA_VERSION_SEGMENTS] = {"", STATEMENT_FIND_PAGE},
    [SCHEMA_VERSION_PAGES] = {SCHEMA_PAGES, STATEMENT_COUNT},
    [SCHEMA_VERSION_SHARING] = {"", STATEMENT_COUNT},
};

/* Shared pages are stored at height 0, prefixed by their leaf hash; a snapshot's chunk then holds the page's index. */
#define CHUNK_BYTES                                                                                                  \
    "CASE typeof(c.bytes) WHEN 'integer' THEN "                                                                      \
    "(SELECT substr(p.bytes, 33) FROM chunk p WHERE p.height = 0 AND p.idx = c.bytes) ELSE c.bytes END"

const char SNAPSHOT_CHUNKS[] = "SELECT " CHUNK_BYTES ", idx FROM chunk c WHERE height = ?1 ORDER BY idx";

#define CHECKPOINT_COLUMNS "height, size, root, epoch, threshold_numerator, threshold_denominator"

const char *const STATEMENT_TEXTS[STATEMENT_COUNT] = {
    [STATEMENT_BEGIN] = "BEGIN IMMEDIATE",
    [STATEMENT_COMMIT] = "COMMIT",
    [STATEMENT_FIND_BATCH] = "SELECT id, height FROM batch WHERE prefix = ?1 AND hash = ?2",
    [STATEMENT_ADD_BATCH] =
        "INSERT INTO batch (prefix, hash, member, seq, wall_us, items, bytes) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
    [STATEMENT_ADD_BODY] = "INSERT INTO body (batch, header, items) VALUES (?1, ?2, ?3)",
    [STATEMENT_ADD_CONTENT] = "INSERT OR IGNORE INTO content (batch, item, sha256, bytes) VALUES (?1, ?2, ?3, ?4)",
    [STATEMENT_EXECUTE_BATCH] = "UPDATE batch SET height = ?2 WHERE id = ?1",
    [STATEMENT_ADD_VOTE] =
        "INSERT INTO vote (epoch, view, kind, block, bytes) VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO NOTHING",
    [STATEMENT_FIND_VOTE] = "SELECT block FROM vote WHERE epoch = ?1 AND view = ?2 AND kind = ?3",
    [STATEMENT_ADD_CERTIFICATE] =
        "INSERT INTO certificate (epoch, view, kind, bytes) VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING",
    [STATEMENT_ADD_BLOCK] =
        "INSERT INTO block (hash, epoch, view, bytes) VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING",
    [STATEMENT_ADD_LEAF] = "INSERT INTO leaf (idx, hash, bytes) VALUES (?1, ?2, ?3)",
    [STATEMENT_ADD_NODE] = "INSERT INTO node (level, idx, hash) VALUES (?1, ?2, ?3)",
    [STATEMENT_ADD_HEIGHT] = ("INSERT INTO height (" CHECKPOINT_COLUMNS ", block_hash, block, finalization, time_us) "
                              "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)"),
    [STATEMENT_DROP_HEIGHT] = "DELETE FROM height WHERE height = ?1",
    [STATEMENT_PRUNE_VOTES] = "DELETE FROM vote WHERE (epoch, view) <= (?1, ?2)",
    [STATEMENT_PRUNE_CERTIFICATES] = "DELETE FROM certificate WHERE (epoch, view) <= (?1, ?2)",
    [STATEMENT_PRUNE_BLOCKS] = "DELETE FROM block WHERE (epoch, view) <= (?1, ?2)",
    [STATEMENT_FIND_CERTIFIED] = "SELECT height, signers FROM certified",
    [STATEMENT_SET_CERTIFIED] =
        ("INSERT OR REPLACE INTO certified (one, " CHECKPOINT_COLUMNS ", signers, signatures) "
         "VALUES (1, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)"),
    [STATEMENT_FIND_PROOF] = "SELECT count(*), total(bytes = ?2) FROM proof WHERE member = ?1",
    [STATEMENT_ADD_PROOF] = "INSERT INTO proof (member, n, bytes) VALUES (?1, ?2, ?3)",
    [STATEMENT_READ_BATCH] = ("SELECT b.id, d.header, " SEGMENT_ITEMS ", b.member, b.seq "
                              "FROM batch b JOIN body d ON d.batch = b.id WHERE b.prefix = ?1 AND b.hash = ?2"),
    [STATEMENT_FIND_ERASED] = ("SELECT 1 FROM batch b JOIN content c ON c.batch = b.id "
                               "WHERE b.prefix = ?1 AND b.hash = ?2 AND c.item = ?3 AND c.bytes IS NULL"),
    [STATEMENT_MEASURE_CONTENTS] = ("SELECT count(*), coalesce(sum(length(" CONTENT_COLUMN(
        "bytes") ")), 0) FROM content c WHERE batch = ?1 AND bytes IS NOT NULL"),
    [STATEMENT_READ_CONTENTS] = ("SELECT item, " CONTENT_COLUMN(
        "bytes") " FROM content c WHERE batch = ?1 AND bytes IS NOT NULL ORDER BY item"),
    [STATEMENT_READ_NEXT] =
        "SELECT seq FROM batch WHERE member = ?1 AND seq > ?2 AND height IS NOT NULL ORDER BY seq LIMIT 1",
    [STATEMENT_READ_LANE] =
        ("SELECT b.hash, b.prefix, d.header, " SEGMENT_ITEMS " FROM batch b JOIN body d ON d.batch = b.id "
         "WHERE b.member = ?1 AND b.seq = ?2 AND b.height IS NOT NULL"),
    [STATEMENT_READ_HEIGHT] = "SELECT block, finalization, block_hash, size FROM height WHERE height = ?1",
    [STATEMENT_READ_CHECKPOINT] = ("SELECT " CHECKPOINT_COLUMNS ", time_us FROM height WHERE height = ?1"),
    [STATEMENT_ADD_EPOCH] =
        "INSERT INTO epoch (epoch, position, bytes, finalization) VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING",
    [STATEMENT_READ_EPOCH] = "SELECT bytes, finalization FROM epoch WHERE epoch = ?1 AND position = ?2",
    [STATEMENT_READ_CERTIFIED] = ("SELECT " CHECKPOINT_COLUMNS ", signers, signatures FROM certified"),
    [STATEMENT_READ_LEAF] = "SELECT bytes, hash FROM leaf WHERE idx = ?1",
    [STATEMENT_READ_LEAF_HASH] = "SELECT hash FROM leaf WHERE idx = ?1",
    [STATEMENT_NEXT_LEAF] = "SELECT idx FROM leaf WHERE idx >= ?1 ORDER BY idx LIMIT 1",
    [STATEMENT_LAST_LEAF] = "SELECT coalesce(max(idx), 0) FROM leaf WHERE idx >= ?1 AND idx < ?2",
    [STATEMENT_COUNT_LEAVES] = "SELECT count(*) FROM leaf WHERE idx >= ?1 AND idx < ?2",
    [STATEMENT_READ_NODE] = "SELECT hash FROM node WHERE level = ?1 AND idx = ?2",
    [STATEMENT_ADD_SNAPSHOT] = "INSERT INTO snapshot (height, bytes, root) VALUES (?1, ?2, ?3)",
    [STATEMENT_ADD_CHUNK] = "INSERT INTO chunk (height, idx, bytes) VALUES (?1, ?2, ?3)",
    [STATEMENT_NEWEST_SNAPSHOT] =
        "SELECT height, bytes, root FROM snapshot WHERE height <= ?1 ORDER BY height DESC LIMIT 1",
    [STATEMENT_OLDEST_SNAPSHOT] =
        "SELECT height, bytes, root FROM snapshot WHERE height >= ?1 ORDER BY height LIMIT 1",
    [STATEMENT_READ_STORED_CHUNK] = "SELECT bytes FROM chunk WHERE height = ?1 AND idx = ?2",
    [STATEMENT_READ_CHUNK] = ("SELECT " CHUNK_BYTES " FROM chunk c WHERE height = ?1 AND idx = ?2"),
    [STATEMENT_DROP_CONTENTS] = "DELETE FROM content WHERE batch = ?1",
    [STATEMENT_DROP_BODY] = "DELETE FROM body WHERE batch = ?1",
    [STATEMENT_DROP_BATCH] = "DELETE FROM batch WHERE id = ?1",
    [STATEMENT_OLDEST_HEIGHT] =
        "SELECT height, length(block) + length(finalization), 0 FROM height WHERE height < ?1 ORDER BY height LIMIT 1",
    [STATEMENT_PRUNE_SNAPSHOTS] = "DELETE FROM snapshot WHERE height >= ?1 AND height < ?2 AND height <> ?3",
    [STATEMENT_FIND_CONTENT] = "SELECT bytes FROM content WHERE batch = ?1 AND item = ?2",
    [STATEMENT_MEND_BODY] = "UPDATE body SET header = ?2, items = ?3 WHERE batch = ?1",
    [STATEMENT_FIND_PLACE] = "SELECT id FROM batch WHERE member = ?1 AND seq = ?2 AND height IS NOT NULL",
    [STATEMENT_MEND_BATCH] = "UPDATE batch SET prefix = ?2, hash = ?3 WHERE id = ?1",
    [STATEMENT_MEND_CONTENT] = "UPDATE content SET sha256 = ?3, bytes = ?4 WHERE batch = ?1 AND item = ?2",
    [STATEMENT_UNSHARE_CONTENTS] = (CONTENT_UNSHARE),
    [STATEMENT_MEND_HEIGHT] = "UPDATE height SET block_hash = ?2, block = ?3 WHERE height = ?1",
    [STATEMENT_MEND_ROOT] = "UPDATE height SET root = ?2 WHERE height = ?1",
    [STATEMENT_MEND_FINALIZATION] = "UPDATE height SET finalization = x'' WHERE height = ?1",
    [STATEMENT_MEND_LEAF] = "UPDATE leaf SET hash = ?2, bytes = ?3 WHERE idx = ?1",
    [STATEMENT_MEND_LEAF_HASH] = "UPDATE leaf SET hash = ?2 WHERE idx = ?1",
    [STATEMENT_MEND_NODE] = "UPDATE node SET hash = ?2 WHERE level = ?3 AND idx = ?1",
    [STATEMENT_SET_SCRUB] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('patrol', ?1), ('patrolled', ?2)",
    [STATEMENT_SET_FILING] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('filings', ?1), ('redo key', ?2)",
    [STATEMENT_SET_NOTE] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('note ' || ?1, ?2)",
    [STATEMENT_SET_RESUBMITTED] = "INSERT OR IGNORE INTO meta (key, value) VALUES ('resubmitted ' || hex(?1), 1)",
    [STATEMENT_PRUNE_CHUNKS] = "DELETE FROM chunk WHERE height >= max(?1, 1) AND height < ?2 AND height <> ?3",
    [STATEMENT_ADD_WAITING] = "INSERT INTO waiting (id, hash, item, sha256, content) VALUES (?1, ?2, ?3, ?4, ?5)",
    [STATEMENT_FORGET_WAITING] = "DELETE FROM waiting WHERE id < ?1",
    [STATEMENT_FIND_PAGE] =
        ("SELECT idx, height, EXISTS (SELECT 1 FROM chunk c WHERE c.height = 0 AND c.idx = p.idx) "
         "FROM page p WHERE hash = ?1"),
    [STATEMENT_NAME_PAGE] = "SELECT hash FROM page WHERE idx = ?1",
    [STATEMENT_LOCATE_PAGE] = ("SELECT height, idx FROM chunk WHERE height = (SELECT max(height) FROM snapshot) "
                               "AND typeof(bytes) = 'integer' AND bytes = (SELECT idx FROM page WHERE hash = ?1)"),
    [STATEMENT_ENTER_PAGE] = ("INSERT INTO page (idx, hash, height) VALUES (?1, ?2, ?3) "
                              "ON CONFLICT (hash) DO UPDATE SET height = ?3 ON CONFLICT DO NOTHING"),
    [STATEMENT_ADD_PAGE] = "INSERT OR REPLACE INTO chunk (height, idx, bytes) VALUES (0, ?1, ?2)",
    [STATEMENT_MARK_PAGES] = ("UPDATE page SET height = NULL WHERE height <= (SELECT max(height) FROM snapshot) AND "
                              "idx NOT IN (SELECT bytes FROM chunk WHERE height > 0 AND typeof(bytes) = 'integer')"),
    [STATEMENT_UNUSED_PAGE] = "SELECT idx, 0, 0 FROM page WHERE idx >= ?1 AND height IS NULL ORDER BY idx LIMIT 1",
    [STATEMENT_DROP_PAGE] = "DELETE FROM chunk WHERE height = 0 AND idx = ?1",
    [STATEMENT_DROP_PAGE_ENTRY] = "DELETE FROM page WHERE idx = ?1",
    [STATEMENT_SET_BASE] = "INSERT OR REPLACE INTO meta (key, value) VALUES ('base', ?1)",
    [STATEMENT_OLDEST_BATCH] =
        ("SELECT id, height, bytes + (SELECT total(length(c.bytes)) FROM content c WHERE c.batch = b.id) "
         "FROM batch b WHERE member = ?1 AND height IS NOT NULL ORDER BY seq LIMIT 1"),
    [STATEMENT_LEAF_TO_NODE] = "INSERT OR IGNORE INTO node SELECT 0, idx, hash FROM leaf WHERE idx = ?1",
    [STATEMENT_DROP_LEAVES] = "DELETE FROM leaf WHERE idx >= ?1 AND idx < ?2",
    [STATEMENT_DROP_NODES] = "DELETE FROM node WHERE level = ?3 AND idx >= ?1 AND idx < ?2",
};

const char VISIT_HEIGHTS[] =
    "SELECT " CHECKPOINT_COLUMNS ", block, finalization, block_hash FROM height WHERE height >= ?1 ORDER BY height";
const char VISIT_BATCHES[] = "SELECT b.id, d.header, " SEGMENT_ITEMS
                             ", b.hash, b.prefix, b.member, b.seq FROM batch b INDEXED BY batch_pending "
                             "LEFT JOIN body d ON d.batch = b.id WHERE b.height IS NULL AND NOT EXISTS "
                             "(SELECT 1 FROM meta WHERE key = 'resubmitted ' || hex(b.hash)) ORDER BY b.id";
const char VISIT_WAITING[] = "SELECT id, hash, item, content FROM waiting ORDER BY id";
const char VISIT_BLOCKS[] = "SELECT hash, bytes FROM block WHERE (epoch, view) > (?1, ?2) ORDER BY epoch, view";
const char VISIT_CERTIFICATES[] =
    "SELECT bytes FROM certificate WHERE (epoch, view) > (?1, ?2) ORDER BY epoch, view, kind";
const char VISIT_VOTES[] = "SELECT bytes, epoch, view FROM vote ORDER BY epoch, view, kind";
const char VISIT_PROOFS[] = "SELECT bytes FROM proof ORDER BY member, n";
const char VISIT_NOTES[] = "SELECT CAST(substr(key, 6) AS INTEGER), value FROM meta "
                           "WHERE key > 'note ' AND key < 'note!' AND typeof(value) = 'blob'";
