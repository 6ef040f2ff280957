package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.message.MessageLimits;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageProofTest {
    private static final UUID STREAM = new UUID(1, 2);
    private static final int NO_BLOCKS = -1;

    @TempDir
    private Path folder;

    private String keys = "keys";
    private Compression compression = Compression.NONE;

    private static byte[] data(final long seed, final int length) {
        final byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        Arrays.fill(bytes, 0, length / 2, (byte) seed);
        return bytes;
    }

    /** Writes and signs a history of the stream, in segments of four frames. */
    private Path history(final long seed, final int... lengths) throws Exception {
        final Path journal = folder.resolve("journal-" + seed);
        FrameJournal.create(
                        journal,
                        new SegmentHeader(STREAM, Suite.DEFAULT, 4, 0, SegmentHeader.NO_HEAD),
                        Kernels.select(),
                        () -> 1,
                        false)
                .close();
        try (LinkMessageWriter writer = LinkMessageWriter.open(
                journal, new Acknowledgement.Durable(), Retention.ALL, MessageLimits.ofProperties(), compression)) {
            for (final int length : lengths) {
                assertTrue(writer.offer(new UnsafeBuffer(data(seed, length)), 0, length) > 0);
            }
        }
        sign(journal);
        return journal;
    }

    private void sign(final Path journal) throws Exception {
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(
                        new KeyDirectory(folder.resolve(keys), new char[0]),
                        Kernels.select(),
                        SystemNanoClock.INSTANCE,
                        journal,
                        control,
                        Assertions::fail,
                        Runnable::run)) {
            Turns.until(() -> signer.signedCount() == (control.durable() + 3) / 4, Turns.of(signer::doWork));
        }
    }

    private static String refusal(final byte[] proof) {
        return assertThrows(IllegalArgumentException.class, () -> MessageProof.check(proof, Kernels.select()))
                .getMessage();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldProveMessagesWithinAndAcrossFramesAndSegments(final int level) throws Exception {
        compression = new Compression(level);
        final int[] lengths = {5, 0, 13_000, 7, 120_000, 9};
        final Path journal = history(1, lengths);
        for (int i = 0; i < lengths.length; i++) {
            final MessageProof proof =
                    MessageProof.check(MessageProof.makeDisclosing(journal, i, Kernels.select()), Kernels.select());
            assertEquals(
                    List.of(STREAM, (long) i, ByteBuffer.wrap(data(1, lengths[i])), 1),
                    List.of(
                            proof.streamId(),
                            proof.number(),
                            proof.data(),
                            proof.nodes().size()));
        }
        for (final long number : List.of(-1L, 6L)) {
            assertTrue(assertThrows(StoreException.class, () -> MessageProof.make(journal, number, Kernels.select()))
                    .getMessage()
                    .contains("is not on disk"));
        }
    }

    /** Writes and signs messages that share their frames. A writer would pack only those that arrive together. */
    private Path batch(final int level, final int... lengths) throws Exception {
        final Path directory = folder.resolve("batch-" + lengths.length);
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            journal.level = level;
            journal.batch(lengths);
        }
        sign(directory);
        return directory;
    }

    private static void assertDiscloses(final String amount, final Executable proof) {
        final String message = assertThrows(StoreException.class, proof).getMessage();
        assertTrue(message.contains("would disclose " + amount + ". To allow that, add --disclose"), message);
    }

    @ParameterizedTest
    @ValueSource(ints = {NO_BLOCKS, 1})
    void shouldDiscloseOtherMessagesOnlyOnRequest(final int level) throws Exception {
        final Path shared = batch(level, 5, 6, 7);
        final long frame = lastFrame(shared);
        assertDiscloses("2 other messages", () -> MessageProof.make(shared, 1, Kernels.select()));
        assertDiscloses("3 messages", () -> FrameProof.make(shared, frame, Kernels.select()));
        FrameProof.check(FrameProof.makeDisclosing(shared, frame, Kernels.select()), Kernels.select());

        final Path alone = batch(level, 5);
        MessageProof.check(MessageProof.make(alone, 0, Kernels.select()), Kernels.select());
        FrameProof.check(FrameProof.make(alone, lastFrame(alone), Kernels.select()), Kernels.select());
    }

    @Test
    void shouldCountTheEndOfALongMessage() throws Exception {
        final Path journal = batch(NO_BLOCKS, 13_000, 7);
        assertDiscloses("1 other message", () -> MessageProof.make(journal, 0, Kernels.select()));
        assertDiscloses("1 other message", () -> MessageProof.make(journal, 1, Kernels.select()));
    }

    @Test
    void shouldNotDiscloseTheStartOfABlock() throws Exception {
        final Path journal = batch(1, 5, 30_000);
        assertDiscloses(
                "a part of a block, which can have many messages",
                () -> FrameProof.make(journal, lastFrame(journal) - 1, Kernels.select()));
    }

    private static long lastFrame(final Path journal) throws IOException {
        try (JournalControl control = JournalControl.open(journal)) {
            return control.durable() - 1;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {13_000, 60_000})
    void shouldRefuseChangedProofs(final int length) throws Exception {
        final byte[] proof = MessageProof.make(history(1, length), 0, Kernels.select());
        final Random random = new Random(length);
        for (int i = 0; i < 70; i++) {
            final int offset = i < 50 ? i : random.nextInt(proof.length);
            final byte[] changed = proof.clone();
            changed[offset] ^= (byte) (1 << random.nextInt(8));
            refusal(changed);
            refusal(Arrays.copyOf(proof, offset));
        }
        refusal(Arrays.copyOf(proof, proof.length + 1));
    }

    @Test
    void shouldNameOnlyNodesThatHaveSignedAllFrames() throws Exception {
        final Path journal = history(1, 60_000);
        final List<byte[]> frames = new ArrayList<>(FrameProof.make(journal, 0, 3, Kernels.select()));
        keys = "other";
        sign(journal);
        assertEquals(
                2,
                MessageProof.check(MessageProof.make(journal, 0, Kernels.select()), Kernels.select())
                        .nodes()
                        .size());
        frames.add(FrameProof.make(journal, 4, Kernels.select()));
        assertEquals(
                1,
                MessageProof.check(MessageProof.encode(0, SegmentHeader.NO_HEAD, frames), Kernels.select())
                        .nodes()
                        .size());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void shouldRefuseFramesOfTwoSignedHistories(final int fork) throws Exception {
        final List<byte[]> frames =
                new ArrayList<>(FrameProof.make(history(1, 60_000), 0, fork - 1L, Kernels.select()));
        frames.addAll(FrameProof.make(history(2, 60_000), fork, 4, Kernels.select()));
        assertEquals(
                "its frames are not of one history", refusal(MessageProof.encode(0, SegmentHeader.NO_HEAD, frames)));
    }
}
