package io.venation.link.internal.sim.disk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/** One version of a file's content. Two versions share a page until one of them writes it. Bytes after the end are 0. */
final class Pages {
    static final int PAGE_LENGTH = 4_096;

    /** Never written. */
    private static final byte[] ZEROES = new byte[PAGE_LENGTH];

    long length;
    /** Null for a hole. */
    private byte[][] pages = new byte[0][];

    static int index(final long offset) {
        return Math.toIntExact(offset / PAGE_LENGTH);
    }

    static int count(final long length) {
        return index(length + PAGE_LENGTH - 1);
    }

    private byte[] page(final int index) {
        return index < pages.length ? pages[index] : null;
    }

    private void page(final int index, final byte[] page) {
        if (index >= pages.length) {
            pages = Arrays.copyOf(pages, 2 * index + 1);
        }
        pages[index] = page;
    }

    boolean isHole(final int index) {
        return page(index) == null;
    }

    /** Returns a page for reading. */
    MemorySegment view(final int index) {
        return MemorySegment.ofArray(isHole(index) ? ZEROES : page(index));
    }

    void share(final int index, final Pages source) {
        page(index, source.page(index));
    }

    void shareAll(final Pages source) {
        pages = source.pages.clone();
        length = source.length;
    }

    void read(final long offset, final MemorySegment target) {
        for (long done = 0, count; done < target.byteSize(); done += count) {
            final long start = (offset + done) % PAGE_LENGTH;
            count = Math.min(PAGE_LENGTH - start, target.byteSize() - done);
            MemorySegment.copy(view(index(offset + done)), start, target, done, count);
        }
    }

    /** Writes without an effect on the other version. */
    @SuppressWarnings("ReferenceEquality") // a shared page is the same array
    void write(final long offset, final MemorySegment source, final Pages other) {
        for (long done = 0, count; done < source.byteSize(); done += count) {
            final int index = index(offset + done);
            final int start = (int) ((offset + done) % PAGE_LENGTH);
            count = Math.min(PAGE_LENGTH - start, source.byteSize() - done);
            final MemorySegment part = source.asSlice(done, count);
            byte[] page = isHole(index) ? ZEROES : page(index);
            if (part.mismatch(MemorySegment.ofArray(page).asSlice(start, count)) >= 0) {
                page = page == ZEROES || page == other.page(index) ? page.clone() : page;
                MemorySegment.copy(part, ValueLayout.JAVA_BYTE, 0, page, start, (int) count);
            }
            page(index, page);
            length = Math.max(length, offset + done + count);
        }
    }

    void resize(final long newLength) {
        if (newLength < length) {
            pages = Arrays.copyOf(pages, Math.min(pages.length, count(newLength)));
            final int last = index(newLength);
            if (!isHole(last)) {
                pages[last] = pages[last].clone();
                Arrays.fill(pages[last], (int) (newLength % PAGE_LENGTH), PAGE_LENGTH, (byte) 0);
            }
        }
        length = newLength;
    }
}
