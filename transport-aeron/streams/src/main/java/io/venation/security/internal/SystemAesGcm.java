package io.venation.security.internal;

import io.venation.nativehash.internal.SystemCipher;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.BufferUtil;

/** Encrypts with a library of the system. Allocates nothing after its constructor. */
final class SystemAesGcm implements AesGcm {
    private static final Cleaner CLEANER = Cleaner.create();

    private final SystemCipher library;
    private final Cleaner.Cleanable cleanable;
    /** 0 after {@link #free}. */
    private long key;

    SystemAesGcm(final SystemCipher library, final byte[] bytes) {
        this.library = library;
        final long created;
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment copy = arena.allocate(DatagramLayout.KEY_LENGTH);
            MemorySegment.copy(bytes, 0, copy, ValueLayout.JAVA_BYTE, 0, DatagramLayout.KEY_LENGTH);
            created = library.newKey(copy.address());
            copy.fill((byte) 0);
        }
        if (created == 0) {
            throw new IllegalStateException(library + " cannot create a key");
        }
        key = created;
        cleanable = CLEANER.register(this, () -> library.freeKey(created));
    }

    @Override
    public void encrypt(
            final ByteBuffer contents,
            final int contentsOffset,
            final int length,
            final int count,
            final ByteBuffer datagrams,
            final int offset) {
        final int encryptedCount = library.encryptRun(
                key(),
                address(contents, contentsOffset, length, count),
                length,
                count,
                address(datagrams, offset, (long) length + DatagramLayout.OVERHEAD, count));
        Reference.reachabilityFence(this);
        Reference.reachabilityFence(contents);
        Reference.reachabilityFence(datagrams);
        if (encryptedCount != count) {
            throw new IllegalStateException("cannot encrypt a datagram");
        }
    }

    @Override
    public int decrypt(
            final ByteBuffer datagrams,
            final int offset,
            final int length,
            final int count,
            final ByteBuffer contents,
            final int contentsOffset) {
        final int genuineCount = library.decryptRun(
                key(),
                address(datagrams, offset, (long) length + DatagramLayout.OVERHEAD, count),
                length,
                count,
                address(contents, contentsOffset, length, count));
        Reference.reachabilityFence(this);
        Reference.reachabilityFence(contents);
        Reference.reachabilityFence(datagrams);
        return genuineCount;
    }

    @Override
    public void free() {
        key = 0;
        cleanable.clean();
    }

    private long key() {
        if (key == 0) {
            throw new IllegalStateException("the key was freed");
        }
        return key;
    }

    /** Checks the bounds for the native code. */
    private static long address(final ByteBuffer buffer, final int offset, final long length, final int count) {
        Objects.checkFromIndexSize(offset, length < 0 || count < 0 ? -1 : length * count, buffer.limit());
        return BufferUtil.address(buffer) + offset;
    }
}
