package io.venation.link;

import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.venation.MemoryFolder;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.state.StateFiles;
import io.venation.link.internal.ZstdCodec;
import io.venation.message.MessageLimits;
import io.venation.message.internal.BlockWriter;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes compressed messages. */
@Timeout(60)
final class CompressionTest {
    private static final String SEGMENT = "frames-0000000000000000";

    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    /** Null keeps the compression. */
    private LinkMessageWriter open(final Compression compression) throws IOException {
        final Acknowledgement durable = new Acknowledgement.Durable();
        return compression == null
                ? LinkMessageWriter.open(directory, durable, Retention.ALL)
                : LinkMessageWriter.open(directory, durable, Retention.ALL, MessageLimits.ofProperties(), compression);
    }

    private static long offer(final LinkMessageWriter writer, final UnsafeBuffer message, final long position) {
        long ticket;
        while ((ticket = writer.offer(message, 0, message.capacity(), position)) < 0) {
            assertFalse(writer.isClosed());
            LockSupport.parkNanos(1);
        }
        return ticket;
    }

    private void write(final Compression compression, final int length) throws IOException {
        try (LinkMessageWriter writer = open(compression)) {
            offer(writer, MessageJournal.message(writer.recoveredCount(), length), writer.recoveredCount());
        }
    }

    private List<Long> read() throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
            return readUntil(0, reader);
        }
    }

    private int version(final String file) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(directory.resolve(file)))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getShort(8);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldAcknowledgeOnlyWhatAReaderCanRead(final long seed) throws Exception {
        final Random random = new Random(seed);
        final int count = 3_000;
        try (LinkMessageWriter writer = open(Compression.ZSTD);
                LinkMessageReader reader = LinkMessageReader.open(directory)) {
            for (int number = 0; number < count; number++) {
                final boolean isLong = random.nextInt(150) == 0;
                final int length = isLong ? random.nextInt(900_000) : random.nextInt(300);
                final long ticket = offer(writer, MessageJournal.message(number, length), 10L * number);
                if ((isLong && random.nextBoolean()) || number == count - 1) {
                    assertTrue(writer.awaitAcknowledged(ticket, Duration.ofMinutes(1)));
                    assertEquals(numbers(reader.next(), number + 1), readUntil(0, reader));
                    assertEquals(10L * number, writer.acknowledgedPosition());
                }
            }
        }
        assertEquals(10L * (count - 1), LinkMessageWriter.lastPosition(directory));
    }

    @Test
    void shouldEndABlockAtItsLargestCount() throws IOException {
        try (LinkMessageWriter writer = open(Compression.ZSTD)) {
            for (int i = 0; i < 300_000; i++) {
                offer(writer, new UnsafeBuffer(new byte[0]), i);
            }
        }
        assertEquals(numbers(0, 300_000), read());
    }

    @Test
    void shouldShrinkTextAndStoreRandomBytesAsTheyAre() throws IOException {
        final byte[] bytes = new byte[1_000_000];
        try (LinkMessageWriter writer = open(Compression.ZSTD)) {
            offer(writer, new UnsafeBuffer(bytes), 0);
        }
        assertEquals(2, frameCount()); // the level, and the block
        new Random(1).nextBytes(bytes);
        try (LinkMessageWriter writer = open(null)) {
            offer(writer, new UnsafeBuffer(bytes), 1);
        }
        assertEquals(2 + 82, frameCount());
    }

    private long frameCount() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return control.durable();
        }
    }

    @Test
    void shouldRememberEachChoiceAlsoWithoutAMessageOrAfterANote() throws IOException {
        for (final Compression choice : List.of(new Compression(3), Compression.NONE, Compression.ZSTD)) {
            try (LinkMessageWriter writer = open(choice)) {
                assertTrue(writer.offerGap(false, "a note") > 0);
            }
            try (LinkMessageWriter writer = open(null)) {
                assertEquals(choice, writer.compression());
            }
            write(null, 20_000);
        }
        assertEquals(numbers(0, 3), read());
    }

    @Test
    void shouldRaiseTheFormatOnlyWithTheFirstCompression() throws IOException {
        write(Compression.NONE, 500);
        assertEquals(List.of(2, 2), List.of(StateFiles.read(directory).format.version, version(SEGMENT)));
        final byte[] control = Files.readAllBytes(directory.resolve("control"));
        write(Compression.ZSTD, 500);
        assertEquals(List.of(3, 3), List.of(StateFiles.read(directory).format.version, version(SEGMENT)));

        for (final byte[] older : List.of(control, new byte[0])) {
            Files.write(directory.resolve("control"), older);
            assertEquals(numbers(0, 2), read());
            assertEquals(3, StateFiles.read(directory).format.version);
        }
    }

    @Test
    void shouldNeedTheJarOfZstandardOnlyForABlock() throws Exception {
        final ClassLoader parent = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(final String name, final boolean resolves) throws ClassNotFoundException {
                if (name.startsWith("com.github.luben.") || name.equals(ZstdCodec.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolves);
            }
        };
        final URL[] path = {
            ZstdCodec.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader loader = new URLClassLoader(path, parent)) {
            final Class<?> codec = loader.loadClass(ZstdCodec.class.getName());
            codec.getMethod("close").invoke(codec.getConstructor().newInstance());
            final Throwable error = assertThrows(
                            InvocationTargetException.class,
                            () -> codec.getMethod("load").invoke(null))
                    .getCause();
            assertTrue(error.getMessage().contains("Add the dependency"), error::toString);
        }
    }

    @Test
    void shouldParseWhatItPrints() {
        for (int level = 0; level <= Compression.LEVEL_LIMIT; level++) {
            assertEquals(
                    level, Compression.parse(new Compression(level).toString()).level());
        }
        assertEquals(Compression.ZSTD, Compression.parse("ZSTD"));
        for (final String text : List.of("", "gzip", "zstd:", "zstd:0", "zstd:20", "zstd:-1")) {
            assertThrows(IllegalArgumentException.class, () -> Compression.parse(text));
        }
    }

    @Test
    void shouldAllocateNothingToPackAndCompressAMessage() throws IOException {
        ZstdCodec.load();
        final MessageEncoder encoder = new MessageEncoder(
                new FrameSealer(Kernels.select(), Suite.DEFAULT, true),
                StreamEnd.empty(0),
                Long.MAX_VALUE,
                new BlockWriter(new ZstdCodec(), 1));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1_000]);
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = -1;
        for (int round = 0;
                round < 60 && allocated != 0;
                round++) { // the first rounds include the work of the compilers
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int turn = 0; turn < 400; turn++) {
                for (int i = 0; i < 20; i++) {
                    assertTrue(encoder.add(message, 0, message.capacity(), i));
                }
                assertEquals(1, encoder.seal(0));
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, allocated);
    }
}
