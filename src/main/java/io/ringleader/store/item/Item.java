package io.ringleader.store.item;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.LargeValue;
import io.ringleader.store.command.Part;
import java.util.Arrays;

/**
 * One stored item. This object has no copy of the item, but reads the item's cell in {@link ItemPages}. Any change in
 * the partition, even to another item, may move or overwrite this cell. So this object is valid only until the next
 * change. An item of a {@code SnapshotCapture} is valid until the capture releases its page. A cell contains, big-endian:
 *
 * <pre>
 * u8  keyLength         u8 attributes    u8 access                          u8 state
 * i32 valueLength       u64 cas          u32 clientFlags
 * u32 last access, seconds
 * i64 expiresAtMillis (0 = never)        key        value
 * </pre>
 *
 * <p>If the value is a {@link LargeValue}, the cell ends after the key.
 *
 * <p>The two fields about accesses are {@code AccessHints}. The lower two bits of {@code access} count the accesses up
 * to 3, and the upper six bits are the fraction of a second of the last access. The hints are not replicated: each node
 * notes the accesses that it serves itself, and those to {@link CachedItems} that other replicas report.
 *
 * <p>The state of a cell is LIVE, DEAD or PENDING. {@link ItemPages} mark a cell as dead when its item
 * was removed or moved. For PENDING, see {@link Items#deferNewExpiries}. Snapshots contain neither the hints nor the
 * state. Both can change while another thread reads a capture, so only the store thread may use them. {@link UnreadPages#next}
 * is the one exception.
 */
public final class Item {
    /**
     * The memory that an item takes in addition to its key and value, rounded up. It consists of the header, and of the
     * item's share of the hash table, the expiry index and the holes in pages. This is a constant, because all replicas
     * must agree on whether an item fits into the memory limit.
     */
    public static final int OVERHEAD_BYTES = 96;
    /** Value of {@link #expiresAtMillis} for an item that never expires. */
    public static final long NEVER = 0;

    static final int HEADER_BYTES = 32;

    private static final int ATTRIBUTES_AT = 1;
    private static final int ACCESSED_AT = 2;
    private static final int STATE_AT = 3;
    private static final int VALUE_LENGTH_AT = 4;
    private static final int CAS_AT = 8;
    private static final int CLIENT_FLAGS_AT = 16;
    private static final int ACCESS_SECONDS_AT = 20;
    private static final int EXPIRY_AT = 24;

    private static final byte LIVE = 0;
    private static final byte DEAD = 1;
    private static final byte PENDING = 2;

    private static final int CACHE_LINE_BYTES = 64;
    private static final int READ_AHEAD_BYTES = 3 * CACHE_LINE_BYTES;

    private static final long MILLIS_PER_SECOND = 1000;

    private static final int COUNT_BITS = 2;
    private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;
    private static final int FRACTIONS = 1 << (Byte.SIZE - COUNT_BITS);

    private final byte[] page;
    private final int at;
    private final long address;

    /** Null if the value is in the cell. */
    private final LargeValue large;

    public Item(byte[] page, long address, LargeValue large) {
        this.large = large;
        this.page = page;
        this.at = ItemPages.offsetOf(address);
        this.address = address;
    }

    /** Writes the header of a live cell. */
    static void writeHeader(byte[] page, int at, ItemDraft draft) {
        page[at] = (byte) draft.keyLength;
        page[at + ATTRIBUTES_AT] = (byte) draft.attributes;
        page[at + ACCESSED_AT] = (byte) draft.access;
        page[at + STATE_AT] = draft.isExpiryPending ? PENDING : LIVE;
        ByteWriter.setInt(page, at + VALUE_LENGTH_AT, draft.valueLength());
        ByteWriter.setLong(page, at + CAS_AT, draft.cas);
        ByteWriter.setInt(page, at + CLIENT_FLAGS_AT, draft.clientFlags);
        ByteWriter.setInt(page, at + ACCESS_SECONDS_AT, draft.accessedAtSeconds);
        ByteWriter.setLong(page, at + EXPIRY_AT, draft.expiresAtMillis);
    }

    /**
     * Loads the first cache lines of the cell into the cache of the processor, by reading a byte of each. These lines
     * contain the header, the key and the beginning of the value. Returns the sum of these bytes, see {@link Prefetch}.
     */
    int readAhead() {
        int sum = 0;
        for (int line = at; line < Math.min(at + READ_AHEAD_BYTES, page.length); line += CACHE_LINE_BYTES) {
            sum += page[line];
        }
        return sum;
    }

    /** Returns the length of a cell that contains its value. */
    static int cellBytes(byte[] page, int at) {
        return ItemPages.cellBytes(HEADER_BYTES + (page[at] & 0xff) + ByteWriter.getInt(page, at + VALUE_LENGTH_AT));
    }

    static boolean isDead(byte[] page, int at) {
        return page[at + STATE_AT] == DEAD;
    }

    boolean isDead() {
        return isDead(page, at);
    }

    static void markDead(byte[] page, int at) {
        page[at + STATE_AT] = DEAD;
    }

    static boolean hasKey(byte[] page, int at, byte[] key, int offset, int length) {
        int from = at + HEADER_BYTES;
        return (page[at] & 0xff) == length && Arrays.equals(page, from, from + length, key, offset, offset + length);
    }

    /** Returns a copy of the header and the key, which stays valid. */
    Item copyWithoutValue() {
        return new Item(Arrays.copyOfRange(page, at, valueOffset()), 0, null);
    }

    /** Address in {@link ItemPages}. */
    public long address() {
        return address;
    }

    /** Whether the item cannot expire yet, see {@link Items#deferNewExpiries}. */
    public boolean isExpiryPending() {
        return page[at + STATE_AT] == PENDING;
    }

    void setExpiryPending(boolean pending) {
        page[at + STATE_AT] = pending ? PENDING : LIVE;
    }

    public void accessedAt(long timeMillis) {
        page[at + ACCESSED_AT] = (byte) access(timeMillis, Math.min(COUNT_MAX, accessCount() + 1));
        ByteWriter.setInt(page, at + ACCESS_SECONDS_AT, seconds(timeMillis));
    }

    static int seconds(long timeMillis) {
        return (int) (timeMillis / MILLIS_PER_SECOND);
    }

    public boolean hitBefore() {
        return accessCount() > 0;
    }

    /** Returns the field {@code access} for an item with this many accesses, the last of them at this time. */
    public static int access(long timeMillis, int count) {
        return fraction(timeMillis) << COUNT_BITS | count;
    }

    private static int fraction(long timeMillis) {
        return (int) (timeMillis % MILLIS_PER_SECOND * FRACTIONS / MILLIS_PER_SECOND);
    }

    int access() {
        return page[at + ACCESSED_AT] & 0xff;
    }

    private int accessCount() {
        return access() & COUNT_MAX;
    }

    /** Whether an access at this time is worth a message to the other replicas. For a hot item, one per second is. */
    boolean isNewUse(long timeMillis) {
        return accessCount() < COUNT_MAX || seconds(timeMillis) != accessedAtSeconds();
    }

    /**
     * Returns the time since the last access, halved for each of up to three accesses. The coldest items are evicted
     * first. So a flood of items that nobody reads displaces popular items only if these are idle for much longer.
     */
    public long coldness(long timeMillis) {
        long seconds = seconds(timeMillis) - accessedAtSeconds();
        long idle = Math.max(0, seconds * FRACTIONS + fraction(timeMillis) - (access() >> COUNT_BITS));
        return (idle + 1) << (COUNT_MAX - accessCount());
    }

    /** When the item was last accessed: the time of the partition in seconds, unsigned. */
    int accessedAtSeconds() {
        return ByteWriter.getInt(page, at + ACCESS_SECONDS_AT);
    }

    /**
     * Returns the seconds since the last access, or since the item was made if nobody has accessed it. Never negative,
     * even if a clock was set back in the meantime.
     */
    public int idleSeconds(long timeMillis) {
        long idle = timeMillis / MILLIS_PER_SECOND - Integer.toUnsignedLong(accessedAtSeconds());
        return (int) Math.max(0, idle);
    }

    /** Seconds until the item expires, rounded up and never negative; -1 if it never expires. */
    public long ttlSeconds(long timeMillis) {
        return ttlSeconds(expiresAtMillis(), timeMillis);
    }

    public static long ttlSeconds(long expiresAtMillis, long timeMillis) {
        if (expiresAtMillis == NEVER) {
            return -1;
        }
        long left = Math.max(0, expiresAtMillis - timeMillis);
        return left / MILLIS_PER_SECOND + (left % MILLIS_PER_SECOND == 0 ? 0 : 1);
    }

    /** Returns whether the item may be the name of a transaction. */
    boolean isName() {
        return isDone() && !has(ItemAttributes.NO_NAME);
    }

    /** {@link ItemAttributes#STALE}, {@link ItemAttributes#TAKEN} and {@link ItemAttributes#NO_NAME}. */
    public int attributes() {
        return page[at + ATTRIBUTES_AT];
    }

    public boolean has(int attribute) {
        return (attributes() & attribute) != 0;
    }

    /**
     * The array that contains the key at {@link #keyOffset}, and the value at {@link #valueOffset} unless the value is
     * {@link #large}. It also contains other items. The caller must not change it.
     */
    public byte[] data() {
        return page;
    }

    public int keyOffset() {
        return at + HEADER_BYTES;
    }

    public int keyLength() {
        return page[at] & 0xff;
    }

    public int valueOffset() {
        return keyOffset() + keyLength();
    }

    public int valueLength() {
        return ByteWriter.getInt(page, at + VALUE_LENGTH_AT);
    }

    /** Returns null if the value is in the cell. */
    public LargeValue large() {
        return large;
    }

    public void writeValueTo(ByteWriter out) {
        if (large == null) {
            out.putBytes(page, valueOffset(), valueLength());
        } else {
            out.putBytes(large);
        }
    }

    public boolean hasValue(byte[] bytes, int offset, int length) {
        if (length != valueLength()) {
            return false;
        }
        return large == null
                ? Arrays.equals(page, valueOffset(), valueOffset() + length, bytes, offset, offset + length)
                : large.isAt(bytes, offset);
    }

    public int clientFlags() {
        return ByteWriter.getInt(page, at + CLIENT_FLAGS_AT);
    }

    public long cas() {
        return ByteWriter.getLong(page, at + CAS_AT);
    }

    /**
     * Returns the time at which the item expires, as a time of the partition in milliseconds. From this time on,
     * clients cannot see the item. Returns {@link #NEVER} if it never expires.
     */
    public long expiresAtMillis() {
        return ByteWriter.getLong(page, at + EXPIRY_AT);
    }

    /**
     * {@link #expiresAtMillis} as a Unix time.
     *
     * @param aheadMillis how much the time of the partition is ahead of the wall clock
     */
    public long expiresAtUnixMillis(long aheadMillis) {
        return expiresAtMillis() == NEVER ? NEVER : expiresAtMillis() - aheadMillis;
    }

    /** {@link Hash64} of the key. */
    public long hash() {
        return Hash64.hash(page, keyOffset(), keyLength());
    }

    /** Returns how many bytes of the partition's memory limit the item takes. */
    public long sizeBytes() {
        return sizeBytes(keyLength(), valueLength());
    }

    public static long sizeBytes(int keyLength, long valueLength) {
        return OVERHEAD_BYTES + keyLength + valueLength;
    }

    /** A cheap number that nearly every change of the item changes. */
    public long fingerprint() {
        return fingerprint(cas(), expiresAtMillis(), valueLength());
    }

    static long fingerprint(long cas, long expiresAtMillis, int valueLength) {
        return (cas * 31 + expiresAtMillis) * 31 + valueLength;
    }

    public boolean isVisibleAt(long timeMillis) {
        long expiresAtMillis = expiresAtMillis();
        return expiresAtMillis == NEVER || expiresAtMillis > timeMillis;
    }

    public static int compareKeys(Item a, Item b) {
        int aKey = a.keyOffset();
        int bKey = b.keyOffset();
        return Arrays.compareUnsigned(a.page, aKey, aKey + a.keyLength(), b.page, bKey, bKey + b.keyLength());
    }

    /**
     * Returns whether the item may be evicted. The name of a transaction must stay even if its key matches. Otherwise a
     * client that repeats the transaction would execute it twice.
     */
    public boolean isCachedBy(CachePrefixes prefixes) {
        return prefixes.matches(data(), keyOffset(), keyLength()) && !isName();
    }

    /** Whether the item has the value of a {@linkplain Part#ONCE transaction's name}. */
    public boolean isDone() {
        return hasValue(Part.DONE, 0, Part.DONE.length);
    }

    /** Lets the part store the flags and the value of this item. */
    public Part storeBy(Part part, long exptime) {
        return part.store(clientFlags(), exptime, data(), valueOffset(), valueLength())
                .withPieces(large());
    }

    /** Lets the part store an {@linkplain Part#exactly exact copy} of this item. */
    public Part storeExactlyBy(Part part, long expiresAtMillis, long exactCas) {
        return storeBy(part.exactly(attributes(), exactCas), expiresAtMillis);
    }

    /**
     * Returns a hash of everything that clients can see of an item except its key. The {@code AccessHints} are not included.
     */
    public long digest() {
        return digest(expiresAtMillis());
    }

    /** Returns a digest like {@link #digest()}, but with this expiry instead of the item's own expiry. */
    public long digest(long expiresAtMillis) {
        long seed = Part.hashOfFacts(clientFlags(), cas(), expiresAtMillis, attributes());
        return large() == null
                ? Hash64.hash(seed, data(), valueOffset(), valueLength())
                : Hash64.hash(seed, data(), 0, 0, large());
    }
}
