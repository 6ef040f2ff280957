package io.venation.security;

import io.venation.nativehash.SystemCipher;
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
    public void encrypt(final ByteBuffer contents, final ByteBuffer datagram) {
        final int length = contents.remaining();
        final boolean isEncrypted = library.encrypt(
                key, BufferUtil.address(contents) + contents.position(), length, address(datagram, length));
        Reference.reachabilityFence(this);
        Reference.reachabilityFence(contents);
        Reference.reachabilityFence(datagram);
        if (!isEncrypted) {
            throw new IllegalStateException("cannot encrypt a datagram");
        }
    }

    @Override
    public boolean decrypt(final ByteBuffer datagram, final int length, final ByteBuffer contents) {
        Objects.checkFromIndexSize(0, length, contents.limit());
        final boolean isGenuine = library.decrypt(key, address(datagram, length), length, BufferUtil.address(contents));
        Reference.reachabilityFence(this);
        Reference.reachabilityFence(contents);
        Reference.reachabilityFence(datagram);
        return isGenuine;
    }

    @Override
    public void free() {
        key = 0;
        cleanable.clean();
    }

    /** Checks the key and the bounds for the native code. */
    private long address(final ByteBuffer datagram, final int length) {
        if (key == 0) {
            throw new IllegalStateException("the key was freed");
        }
        Objects.checkFromIndexSize(DatagramLayout.OVERHEAD, length, datagram.limit());
        return BufferUtil.address(datagram);
    }
}
