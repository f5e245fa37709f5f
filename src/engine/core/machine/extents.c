/* A log-structured store without an index of its own: the rows in memory know their places. An extent is dissolved once
 * less than half of it counts, so the pages hold at most twice the rows, and each byte that dies moves at most one. */
#include "machine/extents.h"

#include "base/check.h"
#include "machine/state.h"

enum {
    EXTENT_ROWS_MAX = SNAPSHOT_CHUNK_BYTES / 16,
    EXTENT_PAGES_MAX = 256, /* more than the largest row takes */
    EXTENT_LENGTH_BYTES = 4,
    /* What a block may pack, and dissolve: a base, and more than an ordinary row for each that it changed. Changes to
     * large rows wait their turn, so one small item can't make every member write a large row. */
    EXTENTS_STEP_BYTES = 1 << 21,
    EXTENTS_STEP_ROW_BYTES = 512,
};

struct extent {
    struct extent *next;
    uint32_t pages;
    uint32_t count;      /* rows that were packed */
    uint32_t bytes;      /* of those */
    uint32_t live_bytes; /* of those that are still in it */
    struct row *rows[];  /* NULL where one has left; then the pages' leaves */
};

OUTLET_COVERS(struct extent, 24);
OUTLET_COVERS(struct extents, 56);

size_t extents_bytes(uint64_t rows) { return arena_rounded((size_t)rows * sizeof(struct row *)); }

void extents_init(struct extents *extents, struct arena *arena, uint64_t rows) {
    *extents = (struct extents){.rows_max = EXTENT_ROWS_MAX, .loose = arena_need(arena, extents_bytes(rows))};
}

void extents_move(struct extents *extents, struct arena *arena, uint64_t rows) {
    extents->loose =
        memcpy(arena_need(arena, extents_bytes(rows)), extents->loose, extents->loose_count * sizeof(struct row *));
}

void machine_pack_after(struct machine *machine, uint32_t rows) {
    CHECK(machine->setting.height == 0 && rows > 0 && rows <= EXTENT_ROWS_MAX);
    machine->extents.rows_max = rows;
}

/* Rows. */

static uint32_t extent_row_bytes(const struct row *row) {
    return EXTENT_LENGTH_BYTES + (uint32_t)subjects_saved_bytes(row);
}

static bool extent_is_sparse(const struct extent *extent) { return 2 * extent->live_bytes < extent->bytes; }

void extents_add(struct extents *extents, struct row *row) {
    if (extents == NULL) return;
    row->extent = NULL;
    row->place = (uint32_t)extents->loose_count;
    extents->loose[extents->loose_count++] = row;
    extents->loosened++;
}

void extents_loosen(struct extents *extents, struct row *row) {
    if (extents == NULL || row->extent == NULL) return;
    row->extent->rows[row->place] = NULL;
    row->extent->live_bytes -= extent_row_bytes(row);
    extents->has_sparse = extents->has_sparse || extent_is_sparse(row->extent);
    extents_add(extents, row);
}

void extents_follow(struct extents *extents, struct row *row) {
    if (extents != NULL) extents->loose[row->place] = row;
}

void extents_remove(struct extents *extents, struct row *row) {
    if (extents == NULL) return;
    extents_loosen(extents, row);
    struct row *last = extents->loose[--extents->loose_count];
    last->place = row->place;
    extents->loose[last->place] = last;
}

/* Extents. */

static size_t extent_memory_bytes(uint32_t pages, uint32_t count) {
    return sizeof(struct extent) + count * sizeof(struct row *) + pages * sizeof(struct hash);
}

static struct hash *extent_leaves(struct extent *extent) { return (struct hash *)(extent->rows + extent->count); }

/* NULL if the pool is used up. */
static struct extent *extent_append(struct machine *machine, uint32_t pages, uint32_t count) {
    struct extents *extents = &machine->extents;
    struct extent *extent = pool_take(&machine->pool, extent_memory_bytes(pages, count));
    if (extent == NULL) return NULL;
    *extent = (struct extent){.pages = pages, .count = count};
    *(extents->last != NULL ? &extents->last->next : &extents->first) = extent;
    extents->last = extent;
    extents->count++;
    extents->pages += pages;
    return extent;
}

/* Moves the last loose row into it. */
static struct row *extent_take_row(struct extents *extents, struct extent *extent, uint32_t place) {
    struct row *row = extents->loose[--extents->loose_count];
    row->extent = extent;
    row->place = place;
    extent->rows[place] = row;
    extent->live_bytes += extent_row_bytes(row);
    return row;
}

static void extent_dissolve(struct machine *machine, struct extent *extent) {
    for (uint32_t i = 0; i < extent->count; i++)
        if (extent->rows[i] != NULL) extents_add(&machine->extents, extent->rows[i]);
    machine->extents.count--;
    machine->extents.pages -= extent->pages;
    pool_give(&machine->pool, extent, extent_memory_bytes(extent->pages, extent->count));
}

/* Oldest first, until `step_bytes` have been moved. Empty ones cost nothing. */
static void extents_dissolve_sparse(struct machine *machine, uint64_t step_bytes) {
    struct extents *extents = &machine->extents;
    uint64_t moved_bytes = 0;
    extents->has_sparse = false;
    extents->last = NULL;
    for (struct extent **link = &extents->first, *extent; (extent = *link) != NULL;) {
        if (extent->live_bytes == 0 || (extent_is_sparse(extent) && moved_bytes < step_bytes)) {
            moved_bytes += extent->live_bytes;
            *link = extent->next;
            extent_dissolve(machine, extent);
            continue;
        }
        extents->has_sparse = extents->has_sparse || extent_is_sparse(extent);
        extents->last = extent;
        link = &extent->next;
    }
}

void extents_dissolve_all(struct machine *machine) {
    struct extents *extents = &machine->extents;
    while (extents->first != NULL) {
        struct extent *extent = extents->first;
        extents->first = extent->next;
        extent_dissolve(machine, extent);
    }
    extents->last = NULL;
}

/* Packing. */

/* An extent has as many pages as the last loose row needs. Returns how many rows go into it; 0 until they fill it. */
static uint32_t extents_measure(const struct extents *extents, uint32_t *ret_pages) {
    uint64_t bytes = 0;
    for (uint32_t count = 0; count < extents->loose_count; count++) {
        uint64_t place = extents->loose_count - 1 - count;
        if (place >= ROW_PREFETCH_AHEAD) row_prefetch(extents->loose[place - ROW_PREFETCH_AHEAD]);
        bytes += extent_row_bytes(extents->loose[place]);
        if (count == 0) *ret_pages = (uint32_t)snapshot_chunks(bytes);
        if (snapshot_chunks(bytes) > *ret_pages || count == extents->rows_max) return count;
    }
    return 0;
}

struct extent_packing {
    struct hash *leaf; /* of the next page */
    uint64_t height;
    const struct machine_ports *ports;
};

static void extent_emit_page(void *context, struct slice page) {
    struct extent_packing *packing = context;
    const struct machine_ports *ports = packing->ports;
    merkle_leaf(page, packing->leaf);
    if (ports->page != NULL) (void)ports->page(ports->context, packing->height, packing->leaf, page);
    packing->leaf++;
}

static void extents_pack(struct machine *machine, uint32_t pages, uint32_t count, const struct machine_ports *ports) {
    struct extent *extent = extent_append(machine, pages, count);
    CHECK(extent != NULL && pages <= EXTENT_PAGES_MAX);
    struct extent_packing packing = {extent_leaves(extent), machine->setting.height, ports};
    struct outlet outlet;
    outlet_open(&outlet, machine->pages.scratch, SNAPSHOT_CHUNK_BYTES, extent_emit_page, &packing);
    for (uint32_t i = 0; i < count; i++) {
        const struct row *row = extent_take_row(&machine->extents, extent, i);
        outlet_put_u32(&outlet, (uint32_t)subjects_saved_bytes(row));
        subjects_save_row(row, &outlet);
    }
    extent->bytes = extent->live_bytes;
    CHECK(outlet.bytes == extent->bytes);
    outlet_fill(&outlet);
}

void extents_settle(struct machine *machine, const struct machine_ports *ports) {
    struct extents *extents = &machine->extents;
    uint64_t step_bytes = EXTENTS_STEP_BYTES + EXTENTS_STEP_ROW_BYTES * extents->loosened;
    uint32_t pages = 0, count;
    if (extents->has_sparse) extents_dissolve_sparse(machine, step_bytes);
    for (uint64_t bytes = 0; bytes < step_bytes && (count = extents_measure(extents, &pages)) > 0;) {
        extents_pack(machine, pages, count, ports);
        bytes += (uint64_t)pages * SNAPSHOT_CHUNK_BYTES;
    }
    extents->loosened = 0;
}

/* Snapshots. */

static void extent_save(const struct extent *extent, struct outlet *outlet) {
    uint8_t bits[EXTENT_ROWS_MAX / 8];
    size_t bytes = (extent->count + 7) / 8;
    memset(bits, 0, bytes);
    uint32_t i = 0;
    /* Most extents are whole, and a snapshot visits them all. */
    if (extent->live_bytes == extent->bytes) {
        memset(bits, UINT8_MAX, extent->count / 8);
        i = extent->count / 8 * 8;
    }
    for (; i < extent->count; i++) bits[i / 8] |= (uint8_t)((extent->rows[i] != NULL) << i % 8);
    outlet_put_u32(outlet, extent->pages);
    outlet_put_u32(outlet, extent->count);
    outlet_put(outlet, bits, bytes);
}

void extents_save(const struct extents *extents, struct outlet *outlet) {
    outlet_put_u32(outlet, extents->count);
    for (const struct extent *extent = extents->first; extent != NULL; extent = extent->next)
        extent_save(extent, outlet);
    outlet_put_u64(outlet, extents->loose_count);
    for (uint64_t i = 0; i < extents->loose_count; i++) subjects_save_row(extents->loose[i], outlet);
}

void extents_each_page(const struct extents *extents, machine_shared *visit, void *context) {
    for (struct extent *extent = extents->first; extent != NULL; extent = extent->next)
        for (uint32_t page = 0; page < extent->pages; page++) visit(context, &extent_leaves(extent)[page]);
}

/* A row that has left is skipped unread: even its topic may be gone. */
static enum status extent_load_rows(struct machine *machine, struct extent *extent, struct slice bits,
                                    struct reader rows) {
    for (uint32_t i = 0; i < extent->count; i++) {
        struct slice bytes;
        uint32_t length;
        TRY(reader_u32(&rows, &length));
        TRY(reader_take(&rows, length, &bytes));
        extent->bytes += EXTENT_LENGTH_BYTES + length;
        if ((bits.data[i / 8] >> i % 8 & 1) == 0) continue;
        struct reader row = reader_of(bytes);
        TRY(subjects_load_row(machine, &row));
        TRY(reader_end(&row));
        (void)extent_take_row(&machine->extents, extent, i);
    }
    return extent->live_bytes > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status extent_load(struct machine *machine, struct reader *reader, struct reader *pages) {
    struct slice bits, bytes;
    uint32_t pages_count, count;
    TRY(reader_u32_to(reader, EXTENT_PAGES_MAX, &pages_count));
    TRY(reader_u32_to(reader, EXTENT_ROWS_MAX, &count));
    TRY(reader_take(reader, (count + 7) / 8, &bits));
    TRY(reader_take(pages, (size_t)pages_count * SNAPSHOT_CHUNK_BYTES, &bytes));
    struct extent *extent = extent_append(machine, pages_count, count);
    if (extent == NULL) return STATUS_STATE_FULL;
    for (size_t page = 0; page < pages_count; page++)
        merkle_leaf(slice_of(bytes.data + page * SNAPSHOT_CHUNK_BYTES, SNAPSHOT_CHUNK_BYTES),
                    &extent_leaves(extent)[page]);
    return extent_load_rows(machine, extent, bits, reader_of(bytes));
}

enum status extents_load(struct machine *machine, struct reader *reader, struct reader *pages) {
    uint32_t count;
    uint64_t loose;
    TRY(reader_u32(reader, &count));
    for (uint32_t i = 0; i < count; i++) TRY(extent_load(machine, reader, pages));
    TRY(reader_u64(reader, &loose));
    for (uint64_t i = 0; i < loose; i++) TRY(subjects_load_row(machine, reader));
    machine->extents.has_sparse = true;
    machine->extents.loosened = 0;
    return STATUS_OK;
}
