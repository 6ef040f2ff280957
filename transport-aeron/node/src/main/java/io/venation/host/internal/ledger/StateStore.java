package io.venation.host.internal.ledger;

import io.venation.graph.NodeVisitor;
import io.venation.graph.ReachableFrames;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.FrameKernels;
import io.venation.host.internal.cluster.LogCheck;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.MappedFrameStore;
import io.venation.store.Scrub;
import io.venation.store.StoreException;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;

/**
 * Opens and verifies the store with the states of a ledger. The ledger takes each pinned state for complete. So this class unpins the
 * damaged ones, and the ledger computes them again or copies them from other nodes.
 */
final class StateStore {
    private StateStore() {}

    /**
     * Opens the store, and frees the frames of old states.
     *
     * @param directory of the store.
     * @param errors    receives one report if states were damaged.
     */
    static MappedFrameStore open(final Path directory, final FrameKernels kernels, final ErrorHandler errors)
            throws IOException {
        MappedFrameStore store = openChecked(directory, kernels);
        try {
            final Set<Digest> damaged = damagedRoots(store);
            if (damaged.isEmpty() && !store.mayLackRoots()) {
                store.sweep(ReachableFrames::visit);
                return store;
            }
            store.close();
            final Path saved = save(directory); // no other node may have the undamaged parts of these states
            store = openChecked(directory, kernels);
            unpin(store, damaged);
            store.trustRoots();
            errors.onError(
                    new IOException(
                            directory + ": contains damaged states, which are saved in " + saved
                                    + ". This node copies the state from the others again. If none has it, restore the directory of this node from a backup"));
            return store;
        } catch (final IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static MappedFrameStore openChecked(final Path directory, final FrameKernels kernels) throws IOException {
        try {
            return MappedFrameStore.open(
                    directory,
                    kernels,
                    StoreOptions.DEFAULT.withHugePages(false).withChecked(true),
                    StoreListener.NONE);
        } catch (final StoreException e) {
            throw new IOException(
                    e.getMessage() + ". If the store is damaged and other nodes have the ledger, delete " + directory
                            + ", and start the node again",
                    e);
        }
    }

    private static Set<Digest> damagedRoots(final MappedFrameStore store) {
        final Scrub scrub = store.scrub(Long.MAX_VALUE); // removes the frames that do not match their digests
        while (!scrub.isDone()) {
            scrub.doWork(System.nanoTime());
        }
        final Set<Digest> damaged = new LinkedHashSet<>();
        RootWalk walk = RootWalk.trusting(store);
        for (final Digest root : store.roots().keySet()) {
            walk.walk(root, new NodeVisitor() {
                @Override
                public void onDamage(final Digest digest, final FrameFault fault) {
                    damaged.add(root);
                }
            });
            if (damaged.contains(root)) {
                walk = RootWalk.trusting(store); // the old one would skip the damaged nodes in the next states
            }
        }
        return damaged;
    }

    private static Path save(final Path directory) throws IOException {
        final Path saved = Files.createTempDirectory(directory.getParent(), LogCheck.LOST + "store-");
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.skip(1).toList()) {
                final Path copy = Files.copy(file, saved.resolve(directory.relativize(file)));
                try (FileChannel channel = StoreFiles.openExisting(copy, false)) {
                    StoreFiles.PLAIN.force(copy, channel);
                }
            }
            StoreFiles.PLAIN.forceDirectory(saved);
            StoreFiles.PLAIN.forceDirectory(saved.getParent());
        } catch (final IOException e) {
            IoUtil.delete(saved.toFile(), true);
            throw new IOException(
                    directory + ": contains damaged states, and cannot be saved (" + e.getMessage()
                            + "). Free some space, and start the node again",
                    e);
        }
        return saved;
    }

    private static void unpin(final MappedFrameStore store, final Set<Digest> roots) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            for (final Digest root : roots) {
                root.write(digest);
                while (store.unpin(digest)) {
                    // until no pin is left
                }
            }
        }
    }
}
