package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** For tests that put numbered frames into a store: memory for one frame and its digest, and the reports of a store. */
abstract class StoreFixture {
    @TempDir
    Path folder;

    final FrameKernels kernels = Kernels.select();
    final Arena arena = Arena.ofShared();
    final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    final long digest = arena.allocate(Digests.LENGTH, Long.BYTES).address();

    /** The reports that {@link #listener} has received. */
    final List<String> said = new ArrayList<>();

    final StoreListener listener = new StoreListener() {
        @Override
        public void onRecovered(final String what) {
            said.add(what);
        }

        @Override
        public void onDamaged(final Digest address, final long slot, final boolean isRepaired) {
            said.add("slot " + slot + (isRepaired ? " repaired" : " lost"));
        }
    };

    @AfterEach
    void free() {
        arena.close();
    }

    /** Puts the frame with a number, and computes its digest. */
    final void put(final FrameStore store, final long value) {
        StoreWorkload.fill(frame, value);
        store.put(frame, LatticeFrame.LENGTH, 1, digest);
    }

    /** Computes the digest of the frame with a number. */
    final void digest(final long value) {
        StoreWorkload.fill(frame, value);
        kernels.blake3(frame, LatticeFrame.LENGTH, 1, digest, Digests.LENGTH);
    }

    /** Inverts the bits of one byte of a file. */
    static void damage(final Path file, final long offset) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final ByteBuffer value = ByteBuffer.allocate(1);
            channel.read(value, offset);
            channel.write(value.put(0, (byte) ~value.get(0)).flip(), offset);
        }
    }
}
