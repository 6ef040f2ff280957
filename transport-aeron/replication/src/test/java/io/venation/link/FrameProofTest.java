package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.link.SignedHeadDecoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.link.internal.proof.SignedHead;
import io.venation.link.internal.proof.SignedHeads;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes sign the frames of one journal, as if each had a copy on its own disk. */
final class FrameProofTest {
    private static final int SEGMENT_FRAMES = 8;

    @TempDir
    private Path folder;

    private final FrameKernels kernels = Kernels.select();
    private final CachedNanoClock clock = new CachedNanoClock();
    private final List<String> log = new ArrayList<>();
    private String word = "frame";
    private Path journal;
    private KeyDirectory source;
    private KeyDirectory sink;

    @BeforeEach
    void create() throws IOException {
        source = new KeyDirectory(folder.resolve("source"), new char[0]);
        sink = new KeyDirectory(folder.resolve("sink"), new char[0]);
        journal = create("journal");
    }

    private Path create(final String name) throws IOException {
        final Path directory = folder.resolve(name);
        LinkTest.create(directory, SEGMENT_FRAMES, kernels);
        return directory;
    }

    private String text(final long sequence) {
        return word + " " + sequence;
    }

    private void write(final Path directory, final int count) throws IOException {
        try (LinkWriter writer = LinkWriter.open(directory, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            final long first = writer.acknowledged();
            for (int i = 0; i < count; i++) {
                final UnsafeBuffer payload = new UnsafeBuffer(text(first + i).getBytes(StandardCharsets.US_ASCII));
                assertTrue(writer.offer(payload, 0, payload.capacity()) >= 0);
            }
        }
    }

    /** Runs a signer until it has signed all durable frames. */
    private void sign(final Path directory, final KeyDirectory keys) throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                HeadSigner signer = new HeadSigner(keys, kernels, clock, directory, control, log::add, Runnable::run)) {
            for (int second = 0; second < 2; second++) { // the signer continues after a gap in the next second
                clock.advance(1_000_000_000L);
                while (signer.doWork() > 0) {
                    // each turn reads a part of the journal
                }
            }
        }
        assertEquals(List.of(), log);
    }

    private FrameProof prove(final long sequence) throws IOException {
        return FrameProof.check(FrameProof.make(journal, sequence, kernels), kernels);
    }

    private static List<NodeId> nodes(final FrameProof proof) {
        return proof.nodes().stream().map(FrameProof.Signer::id).toList();
    }

    @Test
    void shouldProveEachFrameOfBothNodes() throws IOException {
        write(journal, 20);
        sign(journal, sink);
        write(journal, 3);
        sign(journal, source);
        final NodeId sourceId = source.key().id();
        for (int sequence = 0; sequence < 23; sequence++) {
            final FrameProof proof = prove(sequence);
            assertEquals(sequence, proof.sequence());
            assertEquals(text(sequence), new String(proof.payload(), StandardCharsets.US_ASCII));
            assertTrue(nodes(proof).contains(sourceId));
            assertEquals(sequence < 20, nodes(proof).contains(sink.key().id()), "sequence=" + sequence);
        }
        assertTrue(assertThrows(StoreException.class, () -> prove(23))
                .getMessage()
                .endsWith("frame 23 is not on disk. The journal has the frames from 0 to 22"));
    }

    @Test
    void shouldRefuseEachProofWithAChangedByte() throws IOException {
        write(journal, 6);
        sign(journal, sink);
        write(journal, 2);
        sign(journal, source);
        final byte[] proof = FrameProof.make(journal, 5, kernels);
        final int frameStart = proof.length - SealedFrameLayout.LENGTH;
        final long seed = 11;
        final SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < frameStart + 200; i++) { // all signatures and paths, and some bytes of the frame
            final int index = i < frameStart ? i : frameStart + random.nextInt(SealedFrameLayout.LENGTH);
            final byte[] changed = proof.clone();
            changed[index] ^= (byte) (1 << random.nextInt(8));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> FrameProof.check(changed, kernels),
                    () -> "seed=" + seed + " index=" + index);
        }
        for (int length = 0; length < proof.length; length += 97) {
            final byte[] cut = Arrays.copyOf(proof, length);
            assertThrows(IllegalArgumentException.class, () -> FrameProof.check(cut, kernels));
        }
    }

    @Test
    void shouldLeaveOutANodeThatHasSignedOtherFrames() throws IOException {
        final Path other = Files.createDirectory(folder.resolve("other"));
        for (final String name : List.of("state-0", "state-1", "venation.lock")) {
            Files.copy(journal.resolve(name), other.resolve(name));
        }
        write(journal, 8);
        sign(journal, source);
        word = "other";
        write(other, 8);
        sign(other, sink);
        final Path heads = SegmentFiles.headsPath(journal, 0);
        Files.write(heads, Files.readAllBytes(SegmentFiles.headsPath(other, 0)), StandardOpenOption.APPEND);
        assertEquals(List.of(source.key().id()), nodes(prove(3)));
    }

    @Test
    void shouldNameTheReasonIfNoNodeHasSigned() throws IOException {
        write(journal, 3);
        assertTrue(
                assertThrows(StoreException.class, () -> prove(2)).getMessage().contains("no node has signed frame 2"));
    }

    @Test
    void shouldSignOnlyDurableFrames() throws IOException {
        write(journal, 2);
        try (LinkWriter writer = LinkWriter.open(journal, kernels, new Acknowledgement.Written(), Retention.ALL)) {
            assertEquals(2, writer.offer(new UnsafeBuffer(new byte[1]), 0, 1));
            sign(journal, sink);
            assertEquals(2, signedFrames(journal, 0));
        }
    }

    /** The thread of the frames goes on while the worker signs. */
    @Test
    void shouldLeaveTheSignatureToTheWorker() throws IOException {
        write(journal, 2);
        final List<Runnable> tasks = new ArrayList<>();
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(source, kernels, clock, journal, control, log::add, tasks::add)) {
            signNext(signer, 2);
            signNext(signer, 2);
            assertEquals(List.of(1, 0, 0), List.of(tasks.size(), signer.signedCount(), signedFrames(journal, 0)));
            tasks.getFirst().run();
            signNext(signer, 2);
            assertEquals(List.of(1, 1, 2), List.of(tasks.size(), signer.signedCount(), signedFrames(journal, 0)));
        }
    }

    /** Returns the statement of the sink about the first segment, and removes it from the journal. The source trusts the sink. */
    private byte[] statementOfSink() throws IOException {
        final TrustedNode node = new TrustedNode("sink", sink.key().id(), List.of(), "");
        source.changeTrusted(nodes -> nodes.with(node));
        write(journal, 2);
        sign(journal, sink);
        final byte[] statement = SignedHeads.read(journal, 0).getFirst().bytes();
        Files.delete(SegmentFiles.headsPath(journal, 0));
        return statement;
    }

    /** The limit applies to the node, so more sessions do not get around it. */
    @Test
    void shouldAcceptOneStatementOfANodeAtATime() throws IOException {
        final byte[] statement = statementOfSink();
        final List<Runnable> tasks = new ArrayList<>();
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(source, kernels, clock, journal, control, log::add, tasks::add)) {
            signer.keep("sink", statement);
            signer.doWork();
            assertFalse(signer.isReadyFor("sink"));
            assertTrue(signer.isReadyFor("another sink"));

            tasks.getFirst().run();
            signer.doWork();
            assertTrue(signer.isReadyFor("sink"));
        }
        assertEquals(List.of(sink.key().id()), nodes(prove(1)));
    }

    /** A hostile source can move a sink with {@code --restart} far ahead. It could then create a file for each segment of the gap. */
    @Test
    void shouldStoreNoStatementAboutAGap() throws IOException {
        final SignedHead head = SignedHead.decode(statementOfSink());
        try (FrameJournal copy = FrameJournal.open(journal, kernels, SystemEpochClock.INSTANCE, true)) {
            copy.restart(1L << 50, SegmentHeader.NO_HEAD);
        }
        final SegmentHeader missing =
                new SegmentHeader(head.streamId(), head.suite(), SEGMENT_FRAMES, 5 * SEGMENT_FRAMES, head.chainHead());
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(source, kernels, clock, journal, control, log::add, Runnable::run)) {
            signer.keep(
                    "sink", SignedHead.sign(missing, head.tree(), 0, sink.key()).bytes());
        }
        assertFalse(Files.exists(SegmentFiles.headsPath(journal, missing.firstSequence())));
    }

    /** No message follows the statement. The signer either continues or ends. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportALastStatementThatCannotBeStored(final boolean continues) throws IOException {
        final byte[] statement = statementOfSink();
        Files.createDirectory(SegmentFiles.headsPath(journal, 0));
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(source, kernels, clock, journal, control, log::add, Runnable::run)) {
            signer.keep("sink", statement);
            if (continues) {
                signer.doWork();
                assertEquals(1, log.size());
            }
        }
        assertEquals(1, log.size());
        assertTrue(log.getFirst().endsWith("Is a directory"), log::toString);
    }

    @Test
    void shouldSignNoDamagedReceipt() throws IOException {
        write(journal, 20);
        final Path segment = journal.resolve("frames-%016d".formatted(SEGMENT_FRAMES));
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new byte[] {77}),
                    FrameLocation.of(journal, SEGMENT_FRAMES + 2).digestOffset() + 6);
        }
        sign(journal, source);
        assertEquals(1, prove(SEGMENT_FRAMES - 1).nodes().size());
        assertFalse(Files.exists(SegmentFiles.headsPath(journal, SEGMENT_FRAMES)));
        assertEquals(1, prove(2 * SEGMENT_FRAMES).nodes().size(), "later segments are signed");
        try (JournalControl control = JournalControl.open(journal)) {
            assertEquals(SEGMENT_FRAMES + 2, control.damaged(), "another site repairs it");
        }
    }

    private void signNext(final HeadSigner signer, final int seconds) {
        clock.update(clock.nanoTime() + seconds * 1_000_000_000L);
        while (signer.doWork() > 0) {
            // each turn reads a part of the journal
        }
    }

    private static int signedFrames(final Path directory, final long firstSequence) throws IOException {
        return SignedHeads.read(directory, firstSequence).stream()
                .mapToInt(head -> (int) head.tree().size())
                .sum();
    }

    /** The file is a directory for a while, which cannot be read, as a file with a bad sector. */
    @Test
    void shouldReturnToASegmentThatWasUnreadable() throws IOException {
        write(journal, 5 * SEGMENT_FRAMES);
        final Path segment = journal.resolve("frames-%016d".formatted(2 * SEGMENT_FRAMES));
        final Path elsewhere = folder.resolve("elsewhere");
        Files.move(segment, elsewhere);
        Files.createDirectory(segment);
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(source, kernels, clock, journal, control, log::add, Runnable::run)) {
            for (int turn = 0; turn < 5; turn++) {
                signNext(signer, 1);
            }
            assertEquals(1, log.size(), log::toString);
            assertEquals(0, signedFrames(journal, 2 * SEGMENT_FRAMES));
            assertEquals(SEGMENT_FRAMES, signedFrames(journal, 0));
            assertEquals(SEGMENT_FRAMES, signedFrames(journal, 3 * SEGMENT_FRAMES));
            assertEquals(SEGMENT_FRAMES, signedFrames(journal, 4 * SEGMENT_FRAMES));
            Files.delete(segment);
            Files.move(elsewhere, segment);
            signNext(signer, 10);
            assertEquals(SEGMENT_FRAMES, signedFrames(journal, SEGMENT_FRAMES));
            assertEquals(SEGMENT_FRAMES, signedFrames(journal, 2 * SEGMENT_FRAMES));
            assertEquals(
                    List.of((long) SEGMENT_FRAMES, 2L * SEGMENT_FRAMES),
                    signer.lateSegments().stream().toList());
        }
    }

    /** A sink has left out frames that its source no longer had. */
    @Test
    void shouldSignTheFramesAfterARestart() throws IOException {
        write(journal, SEGMENT_FRAMES + 3);
        try (FrameJournal copy = FrameJournal.open(journal, kernels, SystemEpochClock.INSTANCE, true)) {
            copy.restart(3 * SEGMENT_FRAMES, SegmentHeader.NO_HEAD);
        }
        write(journal, 2);
        sign(journal, sink);
        for (final int sequence : new int[] {3 * SEGMENT_FRAMES, 3 * SEGMENT_FRAMES + 1}) {
            assertEquals(List.of(sink.key().id()), nodes(prove(sequence)), "sequence=" + sequence);
        }
    }

    @Test
    void shouldNotCountANodeTwice() throws IOException {
        write(journal, 4);
        sign(journal, sink);
        final Path heads = SegmentFiles.headsPath(journal, 0);
        final byte[] first = Files.readAllBytes(heads);
        write(journal, 1);
        sign(journal, sink);
        Files.write(heads, first, StandardOpenOption.APPEND);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> prove(2))
                .getMessage()
                .startsWith("it names node " + sink.key().id() + " twice"));
    }

    @Test
    void shouldMakeAProofIfManyNodesHaveSigned() throws IOException {
        write(journal, 1);
        for (int i = 0; i < JournalControl.PEER_LIMIT + 2; i++) {
            sign(journal, new KeyDirectory(folder.resolve("node " + i), new char[0]));
        }
        assertEquals(JournalControl.PEER_LIMIT + 1, prove(0).nodes().size());
    }

    @Test
    void shouldNotLetANodeTakeBackItsSignature() throws IOException {
        write(journal, 2);
        sign(journal, sink);
        final SignedHead earlier = SignedHeads.read(journal, 0).getFirst();
        write(journal, 2);
        sign(journal, sink);
        final byte[] forged = SignedHeads.read(journal, 0).getFirst().bytes().clone();
        forged[SignedHeadDecoder.sizeEncodingOffset()] = SEGMENT_FRAMES;
        SignedHeads.keep(journal, earlier, false);
        SignedHeads.keep(journal, SignedHead.decode(forged), false);
        assertEquals(List.of(sink.key().id()), nodes(prove(3)));
    }

    /** Each look at the clock takes a millisecond, as if the disk was slow. */
    @Test
    void shouldLeaveTimeForTheFrames() throws IOException {
        write(journal, 20);
        final long[] nowNs = {0};
        try (JournalControl control = JournalControl.open(journal);
                HeadSigner signer = new HeadSigner(
                        source, kernels, () -> nowNs[0] += 1_000_000, journal, control, log::add, Runnable::run)) {
            while (signer.signedCount() < 3) {
                if (signer.doWork() > 0) {
                    assertEquals(0, signer.doWork());
                }
            }
        }
    }

    @Test
    void shouldLeaveOutANodeThatNamesOtherHashFunctions() throws IOException {
        write(journal, 3);
        sign(journal, source);
        final SignedHead head = SignedHeads.read(journal, 0).getFirst();
        final Suite other = new Suite(Suite.DEFAULT.rule(), DigestAlgorithm.SHA3_256);
        final SegmentHeader segment =
                new SegmentHeader(head.streamId(), other, SEGMENT_FRAMES, head.firstSequence(), head.chainHead());
        SignedHeads.write(journal, SignedHead.sign(segment, head.tree(), 0, sink.key()), false);
        assertEquals(List.of(source.key().id()), nodes(prove(1)));
    }
}
