package io.venation.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.EncryptedSender;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.aeron.PlaneContext;
import io.venation.graph.ReachableFrames;
import io.venation.hashing.Blake3;
import io.venation.hashing.Kernels;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.log.Cursor;
import io.venation.log.Position;
import io.venation.log.Site;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.ring.MessageRing;
import io.venation.security.KeyDirectory;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;

/** An application for {@code JvmFlagsTest}. It passes a text through each named artifact, and prints the result. */
final class ArtifactUses {
    /** Longer than a frame, so that a stream sends batches of datagrams. */
    private static final byte[] TEXT = ("hello" + " ".repeat(50_000)).getBytes(UTF_8);

    private ArtifactUses() {}

    /** Arguments: a directory, the first of the free ports for a node, and the artifacts. */
    public static void main(final String[] args) throws Exception {
        final String address = "127.0.0.1:" + args[1];
        for (final String artifact : List.of(args).subList(2, args.length)) {
            final Path directory = Path.of(args[0], artifact);
            final String result = switch (artifact) {
                case "hashing" -> HexFormat.of().formatHex(Blake3.hasher().digest());
                case "dataplane-core" -> ring();
                case "dataplane-store" -> store(directory);
                case "transport-aeron-streams" -> stream(keys(directory, address), address);
                case "transport-aeron-replication" -> link(directory, Integer.parseInt(args[1]));
                case "transport-aeron-node" -> ledger(directory, address);
                default -> throw new IllegalArgumentException("no program uses " + artifact);
            };
            System.out.println(artifact + ": " + result.strip());
        }
    }

    private static MessageHandler into(final StringBuilder text) {
        return (buffer, offset, length, _) -> text.append(buffer.getStringWithoutLengthUtf8(offset, length));
    }

    private static String ring() {
        final StringBuilder text = new StringBuilder();
        final MessageRing ring =
                new MessageRing(1 << 20, MessageLimits.of(TEXT.length), Kernels.select(), Suite.DEFAULT, () -> 0);
        ring.offer(new UnsafeBuffer(TEXT), 0, TEXT.length);
        while (text.isEmpty()) {
            ring.poll(into(text), 1);
        }
        ring.close();
        return text.toString();
    }

    /** Both ends use one key, which trusts itself. */
    private static KeyDirectory keys(final Path directory, final String address) throws IOException {
        final KeyDirectory keys = new KeyDirectory(directory.resolve("keys"));
        keys.trust("self", keys.key().id(), address, "publish:1");
        return keys;
    }

    private static LatticePlane plane() throws IOException {
        return LatticePlane.launch(new PlaneContext().mtuLength(1_408));
    }

    private static String stream(final KeyDirectory keys, final String address) throws IOException {
        final StringBuilder text = new StringBuilder();
        try (LatticePlane here = plane();
                LatticePlane there = plane();
                EncryptedReceiver receiver = EncryptedReceiver.listen(there, keys, address);
                EncryptedSender sender = EncryptedSender.connect(here, keys, "self")) {
            final MessageSubscription subscription = receiver.addMessageSubscription(1);
            final MessagePublication publication = sender.addMessagePublication(1);
            while (publication.offer(new UnsafeBuffer(TEXT), 0, TEXT.length) < 0) {
                Thread.onSpinWait();
            }
            while (subscription.poll(into(text), 1) == 0) {
                Thread.onSpinWait();
            }
        }
        return text.toString();
    }

    private static String link(final Path directory, final int port) throws Exception {
        final String here = "127.0.0.1:" + port;
        final String there = "127.0.0.1:" + (port + 1);
        final KeyDirectory keysOfA = new KeyDirectory(directory.resolve("keys-a"));
        final KeyDirectory keysOfB = new KeyDirectory(directory.resolve("keys-b"));
        keysOfA.trust("b", keysOfB.key().id(), there, "read:orders", "promote:orders");
        keysOfB.trust("a", keysOfA.key().id(), here, "read:orders", "promote:orders");
        final Site.Builder original =
                Site.builder(directory.resolve("a")).keys(keysOfA).listen(here);
        final Site.Builder copy =
                Site.builder(directory.resolve("b")).keys(keysOfB).listen(there);
        final StringBuilder text = new StringBuilder();
        try (Site a = original.peer("b").create(true).start();
                Site b = copy.peer("a").start();
                Cursor cursor = b.log("orders").read(Position.START)) {
            a.log("orders").append(TEXT).get();
            cursor.poll(into(text), Duration.ofMinutes(2));
        }
        return text.toString();
    }

    private static String store(final Path directory) throws IOException {
        try (MappedFrameStore store =
                MappedFrameStore.open(directory, Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(TEXT, 0, TEXT.length);
            final Digest root = writer.finish();
            store.pin(root);
            store.force();
            store.sweep(ReachableFrames::visit);
            final ObjectReader reader =
                    ObjectReader.verifying(store, Kernels.select(), Suite.DEFAULT.digestAlgorithm());
            reader.open(root);
            final ByteBuffer copy = ByteBuffer.allocateDirect(TEXT.length);
            reader.read(0, copy);
            return UTF_8.decode(copy.flip()).toString();
        }
    }

    private static String ledger(final Path directory, final String address) throws IOException {
        final NodeContext context = new NodeContext(NodeDirectory.withoutPassword(directory));
        try (VenationNode node = VenationNode.launch(context.listen(address).ledger())) {
            final byte[] key = {1};
            final byte[] put = OrderedMap.put(key, "hello".getBytes(UTF_8));
            final CompletableFuture<Outcome> done = new CompletableFuture<>();
            node.ledger().submit(new UnsafeBuffer(put), 0, put.length, true, done::complete);
            return new String(node.ledger().map(done.join().receipt().state()).get(key), UTF_8);
        }
    }
}
