package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.venation.aeron.EmbeddedDriver;
import io.venation.file.FileTreeImporter;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.SegmentHeader;
import io.venation.link.Acknowledgement;
import io.venation.link.FrameProof;
import io.venation.link.LinkWriter;
import io.venation.link.SegmentSigner;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.snapshot.SnapshotWriter;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.SendAgent;
import io.venation.transfer.TransferSource;
import io.venation.transfer.Turns;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the archive that {@link Recording} describes. Run it once for each release with a new format, on the class path of the tests and
 * with the flags in {@code .config/jvm.options}. Its argument is the new archive. Never replace the archive of an earlier release, and
 * never change the data that this class puts into it.
 */
final class ReleaseRecorder {
    static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
    static final int MAP_ENTRY_COUNT = 1_000;
    static final int ORDER_COUNT = 6;

    /** Aeron streams of a transfer. Their numbers are a part of the protocol. */
    static final int CONTROL_STREAM_ID = 12_322;

    static final int FRAMES_STREAM_ID = 12_323;

    private static final int SEGMENT_SLOTS = 64;
    private static final int SEGMENT_FRAMES = 4;
    private static final long SEED = 1;

    private ReleaseRecorder() {}

    public static void main(final String[] arguments) throws Exception {
        final Path folder = Files.createTempDirectory("venation-recording");
        try {
            final Path source = fileTree(folder.resolve("source"));
            final Path data = Files.createDirectory(folder.resolve("data"));
            writeStore(data.resolve("store"), source);
            writeJournal(data, writeKeys(data.resolve("keys")));
            writeSessions(data, source, Files.createDirectory(folder.resolve("inbox")));
            pack(data, Path.of(arguments[0]));
        } finally {
            IoUtil.delete(folder.toFile(), false);
        }
    }

    /** Creates the files of the snapshot and of the sessions. */
    static Path fileTree(final Path root) throws IOException {
        final Path directory = Files.createDirectories(root.resolve("directory"));
        final String lines =
                IntStream.range(0, 5_000).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
        setModeAndTime(Files.writeString(directory.resolve("lines.txt"), lines), "rw-r-----");
        setModeAndTime(Files.writeString(root.resolve("hello.txt"), "hello"), "rw-r--r--");
        setModeAndTime(Files.createFile(root.resolve("empty")), "rwx------");
        Files.getFileAttributeView(
                        Files.createSymbolicLink(root.resolve("link"), Path.of("hello.txt")),
                        BasicFileAttributeView.class,
                        LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(TIME), null, null);
        setModeAndTime(directory, "rwxr-x---");
        setModeAndTime(root, "rwxr-xr-x");
        return root;
    }

    private static void setModeAndTime(final Path path, final String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        Files.setLastModifiedTime(path, FileTime.from(TIME));
    }

    /** Returns the entries of the ordered map. It needs several nodes. */
    static TreeBatch mapEntries() {
        final TreeBatch batch = new TreeBatch();
        for (int i = 0; i < MAP_ENTRY_COUNT; i++) {
            batch.put(("key " + i).getBytes(UTF_8), ("value " + i).getBytes(UTF_8));
        }
        return batch;
    }

    /** Returns the payload of a frame in the journal. */
    static String order(final int sequence) {
        return "order " + sequence + "\n";
    }

    private static void writeStore(final Path directory, final Path source) throws IOException {
        final FrameKernels kernels = Kernels.select();
        try (MappedFrameStore store = MappedFrameStore.open(
                directory, kernels, StoreOptions.DEFAULT.withSegmentSlots(SEGMENT_SLOTS), StoreListener.NONE)) {
            final SnapshotWriter snapshots = new SnapshotWriter(store, kernels, Suite.DEFAULT.digestAlgorithm());
            snapshots.create(
                    "monday",
                    new FileTreeImporter(store, bytes -> {}).put(source).root(),
                    TIME);
            final TreeWriter maps = new TreeWriter(store, TreeSalt.OPEN);
            snapshots.create("map", maps.apply(maps.empty(), mapEntries()), TIME);
        }
    }

    /** Makes a key that protects nothing but this recording. */
    private static KeyDirectory writeKeys(final Path directory) throws IOException {
        final KeyDirectory keys = new KeyDirectory(directory, new char[0]);
        keys.key();
        keys.changeTrusted(nodes -> nodes.with(new TrustedNode(
                "site-b",
                NodeId.of(new Digest(1, 2, 3, 4)),
                TrustedNode.parsePermissions("send:/srv/inbox,read:orders"),
                "10.0.0.2:40912")));
        return keys;
    }

    private static void writeJournal(final Path data, final KeyDirectory keys) throws Exception {
        final Path journal = data.resolve("journal");
        final FrameKernels kernels = Kernels.select();
        final SegmentHeader header =
                new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(journal, header, kernels, SystemEpochClock.INSTANCE, false)
                .close();
        try (LinkWriter writer = LinkWriter.open(journal, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            for (int i = 0; i < ORDER_COUNT; i++) {
                final UnsafeBuffer payload = new UnsafeBuffer(order(i).getBytes(UTF_8));
                assertEquals(i, writer.offer(payload, 0, payload.capacity()));
            }
        }
        SegmentSigner.sign(journal, keys, Math.ceilDiv(ORDER_COUNT, SEGMENT_FRAMES));
        Files.write(data.resolve("proof"), FrameProof.make(journal, 1, kernels));
    }

    private static void writeSessions(final Path data, final Path source, final Path inbox) throws Exception {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), Suite.DEFAULT.digestAlgorithm())) {
            writeSession(data.resolve("file"), source.resolve("hello.txt"), new ReceiveOptions.Inbox(inbox));
            writeSession(data.resolve("directory"), source, new ReceiveOptions.Inbox(inbox));
            writeSession(data.resolve("object"), source, new ReceiveOptions.Store(store, Suite.DEFAULT));
        }
    }

    /** Lets a real sender and a real receiver transfer a source, and subscribes to all three streams. */
    private static void writeSession(final Path directory, final Path source, final ReceiveOptions.Target target)
            throws Exception {
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final Aeron aeron = driver.aeron();
            final SessionContext context = new SessionContext(
                    aeron, Kernels.select(), SystemNanoClock.INSTANCE, new Random(SEED), null, false);
            final Tap requests = new Tap(aeron, CONTROL_STREAM_ID);
            final Tap frames = new Tap(aeron, FRAMES_STREAM_ID);
            final Tap replies = new Tap(aeron, (int) new Random(SEED).nextLong()); // the sender chooses the same
            final ReceiveOptions options = new ReceiveOptions(target, suite -> true, "all", null, summary -> {});
            try (ReceiveAgent receiver = new ReceiveAgent(context, SessionEndpoint.ipc(), options, null);
                    SendAgent sender = new SendAgent(
                            context, SessionEndpoint.ipc(), new TransferSource.Files(source), Suite.DEFAULT)) {
                Turns.until(() -> sender.summary() != null, sender, receiver, requests, frames, replies);
                Turns.until(() -> requests.doWork() + frames.doWork() + replies.doWork() == 0);
                assertNull(sender.summary().failure());
            }
            Files.createDirectory(directory);
            Files.write(directory.resolve("requests"), requests.bytes.toByteArray());
            Files.write(directory.resolve("frames"), frames.bytes.toByteArray());
            Files.write(directory.resolve("replies"), replies.bytes.toByteArray());
        }
    }

    /** Copies the messages of a stream. The driver closes its subscription. */
    static final class Tap implements Agent {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final Subscription subscription;
        private final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) -> {
            final byte[] message = new byte[length];
            buffer.getBytes(offset, message);
            bytes.write(length >> Byte.SIZE);
            bytes.write(length);
            bytes.writeBytes(message);
        });

        Tap(final Aeron aeron, final int streamId) {
            subscription = aeron.addSubscription("aeron:ipc", streamId);
        }

        List<byte[]> messages() {
            return Recording.messages(bytes.toByteArray());
        }

        @Override
        public int doWork() {
            return subscription.poll(assembler, Integer.MAX_VALUE);
        }

        @Override
        public String roleName() {
            return "tap";
        }
    }

    private static void pack(final Path data, final Path archive) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive, StandardOpenOption.CREATE_NEW));
                Stream<Path> paths = Files.walk(data)) {
            for (final Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
                if (!file.endsWith("venation.lock")) { // it names the machine
                    Files.copy(file, zip);
                }
            }
        }
    }
}
