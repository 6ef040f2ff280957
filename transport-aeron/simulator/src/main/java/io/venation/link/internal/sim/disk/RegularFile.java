package io.venation.link.internal.sim.disk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The cached and the durable content of a file. A mapping is a third copy: writes go to it at once, and {@link #collect}
 * finds the changes that a process has made in it.
 */
final class RegularFile extends Node {
    private static final int SECTOR_LENGTH = 512;

    final List<DiskLock> locks = new ArrayList<>();
    /** The killed mounts that can still write to the mapping. While there is one, only the cache is valid. */
    private final List<Mount> unburied = new ArrayList<>();

    private final Pages cached = new Pages();
    private final Pages durable = new Pages();
    private final BitSet dirty = new BitSet();
    private Mapping mapping;
    private boolean wasMapped;
    /** Rises whenever {@link #readDurable} can return other bytes. */
    long version;

    RegularFile(final long number) {
        super(number);
    }

    long length() {
        return cached.length;
    }

    /** Returns the number of bytes of a range that come before its first hole. */
    long allocated(final long offset, final long length) {
        long end = offset;
        while (end < offset + length && !cached.isHole(Pages.index(end))) {
            end = (Pages.index(end) + 1L) * Pages.PAGE_LENGTH;
        }
        return Math.min(length, end - offset);
    }

    void read(final long offset, final MemorySegment target) {
        final MemorySegment mapped = unburied.isEmpty() ? mapped(offset, target.byteSize()) : MemorySegment.NULL;
        target.copyFrom(mapped);
        cached.read(offset + mapped.byteSize(), target.asSlice(mapped.byteSize()));
    }

    byte[] readDurable() {
        final byte[] bytes = new byte[Math.toIntExact(Math.min(durable.length, cached.length))];
        durable.read(0, MemorySegment.ofArray(bytes));
        return bytes;
    }

    void write(final long offset, final MemorySegment source) {
        if (source.byteSize() > 0) {
            writeCache(offset, source);
            dirty.set(Pages.index(offset), Pages.count(offset + source.byteSize()));
        }
    }

    private void writeCache(final long offset, final MemorySegment source) {
        if (offset > cached.length) {
            resize(offset);
        }
        version += cached.length < durable.length ? 1 : 0;
        cached.write(offset, source, durable);
        final MemorySegment mapped = mapped(offset, source.byteSize());
        mapped.copyFrom(source.asSlice(0, mapped.byteSize()));
    }

    void resize(final long length) {
        if (length < cached.length) {
            dirty.set(Pages.index(length), Pages.count(cached.length));
        }
        mapped(Math.min(length, cached.length), Long.MAX_VALUE).fill((byte) 0);
        version += Math.min(length, cached.length) < durable.length ? 1 : 0;
        cached.resize(length);
    }

    /** Changes both versions. Bytes in an appended range that is not durable get lost with that range. */
    void damage(final long offset, final MemorySegment source) {
        final long count = offset + source.byteSize() > cached.length
                ? source.byteSize()
                : Math.clamp(durable.length - offset, 0, source.byteSize());
        version++;
        writeCache(offset, source);
        durable.write(offset, source.asSlice(0, count), cached);
    }

    void damageLength(final long length) {
        version++;
        durable.resize(length > cached.length ? length : Math.min(length, durable.length));
        resize(length);
    }

    @Override
    void force() {
        collect();
        version++;
        durable.resize(cached.length);
        dirty.stream().forEach(index -> durable.share(index, cached));
        dirty.clear();
    }

    /** Marks the pages as clean. Those of a mapped file stay dirty, because a write of the same value leaves no trace. */
    void failForce() {
        if (!wasMapped) {
            dirty.clear();
        }
    }

    @Override
    void forcePart(final RandomGenerator random) {
        collect();
        if (dirty.isEmpty() && cached.length == durable.length) {
            return;
        }
        version++;
        final long length = switch (random.nextInt(3)) {
            case 0 -> durable.length;
            case 1 -> cached.length;
            default ->
                random.nextLong(Math.min(durable.length, cached.length), Math.max(durable.length, cached.length) + 1);
        };
        final double share = switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> 1;
            default -> random.nextDouble();
        };
        dirty.stream().forEach(index -> {
            final long offset = (long) index * Pages.PAGE_LENGTH;
            final long end = Math.min(Pages.PAGE_LENGTH, cached.length - offset);
            for (long at = 0; at < end; at += SECTOR_LENGTH) {
                if (random.nextDouble() < share) {
                    durable.write(
                            offset + at, cached.view(index).asSlice(at, Math.min(SECTOR_LENGTH, end - at)), cached);
                }
            }
        });
        durable.resize(length);
    }

    /** Also leaves the memory of the mapping to the killed mounts. */
    @Override
    void revert() {
        version++;
        cached.shareAll(durable);
        dirty.clear();
        unburied.clear();
        mapping = null;
    }

    /** Returns the mapping, which is created and added to a list if necessary. */
    Mapping map(final long length, final List<Mapping> all) {
        if (!unburied.isEmpty()) {
            throw new IllegalStateException("a killed mount has mapped this file. Call bury() first");
        }
        if (mapping == null) {
            mapping = new Mapping(this, length);
            all.add(mapping);
            wasMapped = true;
            cached.read(0, mapping.memory);
        } else if (length > mapping.memory.byteSize()) {
            throw new UnsupportedOperationException("length=" + length + ": longer than the file's first mapping");
        }
        return mapping;
    }

    void unmap(final Mapping unused) {
        if (unused == mapping) {
            collect();
            mapping = null;
        }
    }

    /** Saves the content, before the objects of a killed mount write to the mapping. */
    void freeze(final Mount mount) {
        if (mapping != null && mapping.isUsedBy(mount::equals)) {
            collect();
            unburied.add(mount);
        }
    }

    void thaw(final Mount mount) {
        if (unburied.remove(mount) && mapping != null) {
            cached.read(0, mapping.memory);
        }
    }

    /** Copies the changed pages of the mapping to the cache. */
    private void collect() {
        final long end = unburied.isEmpty() ? mapped(0, cached.length).byteSize() : 0;
        for (long offset = 0; offset < end; offset += Pages.PAGE_LENGTH) {
            final MemorySegment page = mapped(offset, Math.min(Pages.PAGE_LENGTH, end - offset));
            if (page.mismatch(cached.view(Pages.index(offset)).asSlice(0, page.byteSize())) >= 0) {
                cached.write(offset, page, durable);
                dirty.set(Pages.index(offset));
            }
        }
    }

    /** Returns the part of a range that is in the mapping. It can be empty. */
    private MemorySegment mapped(final long offset, final long length) {
        return mapping == null || offset >= mapping.memory.byteSize()
                ? MemorySegment.NULL
                : mapping.memory.asSlice(offset, Math.min(length, mapping.memory.byteSize() - offset));
    }
}
