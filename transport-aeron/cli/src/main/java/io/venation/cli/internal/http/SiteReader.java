package io.venation.cli.internal.http;

import io.venation.cli.internal.option.StoredPath;
import io.venation.frame.LatticeFrame;
import io.venation.graph.RootKind;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectReader;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.store.internal.VerifyingSource;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** Reads published objects, and verifies every frame. One thread at a time. */
final class SiteReader {
    private static final int BLOCK_LENGTH = 16 * LatticeFrame.LENGTH;

    private final VerifyingSource source;
    private final DirectoryReader directories;
    private final ObjectReader files;
    private final ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_LENGTH);

    /** Creates a reader. The function returns the bytes of a frame, or null. */
    SiteReader(final Function<Digest, byte[]> frames) {
        final GatewayFrames unverified = new GatewayFrames(frames);
        final FrameKernels kernels = Kernels.select();
        final DigestAlgorithm algorithm = Suite.DEFAULT.digestAlgorithm();
        source = new VerifyingSource(unverified, kernels, algorithm);
        directories = DirectoryReader.verifying(unverified, kernels, algorithm);
        files = ObjectReader.verifying(unverified, kernels, algorithm);
    }

    /**
     * Finds the object of a site. A snapshot stands for the object of which it was made.
     *
     * @throws io.venation.cli.internal.process.CommandFailure if the frame of the root is missing or damaged.
     */
    StoredPath.Target object(final Digest root) {
        final RootKind kind = StoredPath.kind(source, root);
        final Snapshot snapshot = kind == RootKind.DIRECTORY ? Snapshots.read(directories, root) : null;
        return snapshot == null
                ? new StoredPath.Target(kind, root)
                : new StoredPath.Target(snapshot.kind(), snapshot.root());
    }

    /** Opens a directory. */
    DirectoryReader directory(final Digest root) {
        directories.open(root);
        return directories;
    }

    /** Opens a file. */
    ObjectReader file(final Digest root) {
        files.open(root);
        return files;
    }

    /** Returns a direct buffer for the content of files. */
    ByteBuffer block() {
        return block;
    }
}
