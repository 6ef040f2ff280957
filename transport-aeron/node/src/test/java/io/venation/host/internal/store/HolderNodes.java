package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.DistributedCAM;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.LedgerState;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.store.MemoryFrameStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nodes of a test, which store frames. The test fails if they report an error that it does not remove. */
@Timeout(120)
public abstract class HolderNodes {
    static final int PORT_COUNT = 5;

    /** Needs more than one put. Without the optimising compiler, TLS takes most of the time of a test with a longer file. */
    static final int SHORT_LENGTH = 1_000_000;

    /** For tests that damage a segment, fill a disk, or read ahead. */
    static final int LONG_LENGTH = 5_000_000;

    @TempDir
    Path folder;

    final List<VenationNode> nodes = new ArrayList<>();
    final List<Throwable> errors = new CopyOnWriteArrayList<>();
    byte[] contents = file(SHORT_LENGTH);

    /** Returns the same random bytes in each run. */
    static byte[] file(final int length) {
        final byte[] bytes = new byte[length];
        new Random(12_288).nextBytes(bytes);
        return bytes;
    }

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
        assertEquals(List.of(), errors);
    }

    NodeDirectory directory(final int number) {
        final Path directory = folder.resolve(String.valueOf(number));
        return new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0]));
    }

    NodeContext context(final int number, final Invitation invitation) throws IOException {
        return withoutStore(number, invitation).store();
    }

    NodeContext withoutStore(final int number, final Invitation invitation) throws IOException {
        return new NodeContext(directory(number))
                .manualLedgerMembers()
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(invitation)
                .ledger()
                .onError(errors::add);
    }

    VenationNode launch(final int number, final Invitation invitation) throws IOException {
        return launch(context(number, invitation));
    }

    VenationNode launch(final NodeContext context) throws IOException {
        final VenationNode node = VenationNode.launch(context);
        nodes.add(node);
        return node;
    }

    /** Returns the keys of a command that controls the first node. */
    KeyDirectory keys(final VenationNode first) throws IOException {
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(folder.resolve("1")), new char[0]);
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(first.id(), List.of(), "")));
        return keys;
    }

    public static Digest put(final VenationNode node, final byte... file) {
        try (DistributedCAM cam = node.cam()) {
            final ObjectWriter writer = new ObjectWriter(cam);
            writer.write(file, 0, file.length);
            final Digest root = writer.finish();
            assertEquals(frameCount(file), cam.frameCount());
            assertTrue(pin(cam, root));
            return root;
        }
    }

    static long frameCount(final byte... file) {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(file, 0, file.length);
            writer.finish();
            return store.frameCount();
        }
    }

    public static boolean pin(final DistributedCAM cam, final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(32, 8).address();
            root.write(address);
            return cam.pin(address);
        }
    }

    static byte[] read(final VenationNode node, final Digest root) throws IOException {
        final ObjectReader reader = ObjectReader.trusting(node.cam());
        reader.open(root);
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        reader.transferTo(0, Long.MAX_VALUE, Channels.newChannel(file));
        return file.toByteArray();
    }

    /**
     * Changes a bit in each frame after the first megabyte. Zeroes stay, because they can be a hole, which no disk can damage. A running store
     * does not write the zero pages of a frame to a hole, so a changed bit there would damage the next frame of that slot.
     */
    public static void damage(final Path segment) throws IOException {
        final byte[] zeroes = new byte[LatticeFrame.LENGTH];
        final byte[] slot = new byte[LatticeFrame.LENGTH];
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            for (long at = file.length() - slot.length; at > 1_000_000; at -= slot.length) {
                file.seek(at);
                file.readFully(slot);
                final int first = Arrays.mismatch(slot, zeroes);
                if (first >= 0) {
                    file.seek(at + first);
                    file.write(slot[first] ^ 1);
                }
            }
        }
    }

    /** Waits until each shard has some holders. */
    static void awaitHolders(final VenationNode node, final int count) throws InterruptedException {
        await(node, shard -> shard.holders().size() == count);
    }

    /** Waits until no shard is changing, and all of them have a property. */
    static void await(final VenationNode node, final Predicate<Shard> property) throws InterruptedException {
        while (true) {
            final LedgerState state = NodeParts.ledger(node).states().localState();
            if (state != null) {
                final ShardMap map = StoreLedger.read(
                                new CertifiedMap(state, NodeParts.ledger(node).states()::frame)::get, null)
                        .map();
                if (map.shards().stream().allMatch(shard -> property.test(shard) && !shard.isChanging())) {
                    return;
                }
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
