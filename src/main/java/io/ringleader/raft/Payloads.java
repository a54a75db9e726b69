package io.ringleader.raft;

/**
 * Copies the payloads of one log into large arrays, called pages. A page stays in memory as long as an entry uses it.
 *
 * <p>The reason is garbage collection. Payloads live for some seconds. If each payload had its own array, the
 * collector would move each payload twice, and pause the node meanwhile. The collector never moves pages of full size.
 */
final class Payloads {
    /**
     * The size of a full page. Together with the header of its array, a full page has one MiB. This is the size of a
     * region of the heap ({@code -XX:G1HeapRegionSize} in bin/ringleader), so the page fills one region.
     */
    static final int PAGE_BYTES = (1 << 20) - 16;

    private static final int MIN_PAGE_BYTES = 1 << 10;
    /**
     * The size of a new page is the size of the entries in memory, divided by this number. So a small log needs little
     * memory.
     */
    private static final int PAGES = 8;
    /**
     * The largest size of a small page. The collector moves small pages, which takes little time. A page that would be
     * larger than this gets the full size, and is never moved.
     */
    private static final int MAX_SMALL_PAGE_BYTES = 64 << 10;

    private static final byte[] EMPTY = new byte[0];

    private byte[] page = EMPTY;
    private int filledBytes;

    /**
     * Returns the entry with a copy of its payload, which is never overwritten. A payload that is too large for the pages
     * of this log gets an array of its own.
     *
     * @param bytesInMemory how much of the log is in memory now
     * @param keptBytes how much of the log may stay in memory.
     */
    Entry keep(Entry entry, long bytesInMemory, long keptBytes) {
        int length = entry.length();
        // Large payloads soon fill the memory of the log, so their pages get the final size from the start.
        boolean isLarge = length > PAGE_BYTES / PAGES;
        long logBytes = isLarge ? keptBytes : Math.min(bytesInMemory, keptBytes);
        // A page that has no room for two such payloads could stay half empty. A small page is no such waste, because
        // it can have exactly the length of the payload.
        boolean needsOwnArray = length > pageBytes(logBytes / PAGES) / 2 && length > MAX_SMALL_PAGE_BYTES;
        byte[] to = EMPTY;
        int offset = 0;
        if (needsOwnArray) {
            to = new byte[length];
        } else if (length > 0) {
            if (page.length - filledBytes < length) {
                page = new byte[pageBytes(Math.max(logBytes / PAGES, length))];
                filledBytes = 0;
            }
            to = page;
            offset = filledBytes;
            filledBytes += length;
        }
        System.arraycopy(entry.bytes(), entry.offset(), to, offset, length);
        return new Entry(entry.index(), entry.term(), entry.type(), to, offset, length);
    }

    private static int pageBytes(long wanted) {
        return wanted > MAX_SMALL_PAGE_BYTES ? PAGE_BYTES : (int) Math.max(MIN_PAGE_BYTES, wanted);
    }
}
