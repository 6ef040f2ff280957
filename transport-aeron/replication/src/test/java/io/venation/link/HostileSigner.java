package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.link.SignedHeadDecoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.link.internal.proof.SignedHead;
import io.venation.link.internal.proof.SignedHeads;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import io.venation.security.TrustedNode;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends statements ({@link SignedHead}) like a trusted machine that was taken over, for {@link io.venation.session.FuzzTest}. It has
 * the key of that machine, so it signs whatever an input contains. The statements must not spoil the proofs of the honest node.
 */
public final class HostileSigner implements AutoCloseable {
    private static final int SEGMENT_FRAMES = 4;
    private static final int FRAME_COUNT = 7;
    /** An input contains these first bytes of each statement. The key and the signature follow them in the statement. */
    private static final int FIELDS_LENGTH = SignedHeadDecoder.publicKeyEncodingOffset();
    /** In an input, a byte follows the fields. With its lowest bit, the statement has the honest node's key. The next bit damages the signature. */
    private static final int INPUT_LENGTH = FIELDS_LENGTH + 1;

    private final FrameKernels kernels = Kernels.select();
    private final List<String> log = new ArrayList<>();
    private final Path journal;
    private final NodeKey honest;
    private final NodeKey attacker;
    private final JournalControl control;
    private final HeadSigner signer;
    /** The statements of the honest node, one for each segment. */
    private final List<SignedHead> own = new ArrayList<>();

    /** Creates a journal that the honest node has signed. Its frames are always the same. */
    public HostileSigner(final Path folder) throws IOException {
        journal = folder.resolve("journal");
        final KeyDirectory keys = new KeyDirectory(folder.resolve("honest"), new char[0]);
        honest = keys.key();
        attacker = new KeyDirectory(folder.resolve("attacker"), new char[0]).key();
        keys.changeTrusted(nodes -> nodes.with(new TrustedNode("attacker", attacker.id(), List.of(), "")));
        final SegmentHeader header =
                new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(journal, header, kernels, SystemEpochClock.INSTANCE, false)
                .close();
        write(0, FRAME_COUNT);
        control = JournalControl.open(journal);
        final CachedNanoClock clock = new CachedNanoClock();
        signer = new HeadSigner(keys, kernels, clock, journal, control, log::add, Runnable::run);
        while (signer.doWork() > 0) {
            // each turn reads a part of the journal
        }
        for (int first = 0; first < FRAME_COUNT; first += SEGMENT_FRAMES) {
            own.add(SignedHeads.find(journal, first, honest.id()));
        }
        write(FRAME_COUNT, FRAME_COUNT + 1); // not signed, so that a forged statement can be longer than the true one
    }

    private void write(final int first, final int end) throws IOException {
        try (LinkWriter writer = LinkWriter.open(journal, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            for (int i = first; i < end; i++) {
                assertEquals(i, writer.offer(new UnsafeBuffer(new byte[i]), 0, i));
            }
        }
    }

    /** Returns an input with true statements about all signed frames. */
    public byte[] genuineStatements() {
        final ByteBuffer input = ByteBuffer.allocate(own.size() * INPUT_LENGTH);
        own.forEach(head -> input.put(head.bytes(), 0, FIELDS_LENGTH).put((byte) 0));
        return input.array();
    }

    /** Sends the statements of an input, and then proves each frame. Returns how many proofs name the attacker. */
    public int send(final byte[] input) throws IOException {
        try {
            for (int offset = 0; offset + INPUT_LENGTH <= input.length; offset += INPUT_LENGTH) {
                signer.keep("attacker", signed(Arrays.copyOfRange(input, offset, offset + INPUT_LENGTH)));
                signer.doWork();
            }
        } catch (final SessionException e) {
            // the session ends
        }
        assertEquals(List.of(), log);

        int namedCount = 0;
        for (int sequence = 0; sequence < FRAME_COUNT; sequence++) {
            final List<FrameProof.Signer> nodes = FrameProof.check(FrameProof.make(journal, sequence, kernels), kernels)
                    .nodes();
            assertTrue(nodes.stream().anyMatch(node -> node.id().equals(honest.id())));
            namedCount += nodes.size() - 1;
        }
        for (final SignedHead head : own) {
            Files.write(SegmentFiles.headsPath(journal, head.firstSequence()), head.bytes());
        }
        return namedCount;
    }

    private byte[] signed(final byte[] input) {
        final byte forgery = input[FIELDS_LENGTH];
        final ByteBuffer statement = ByteBuffer.allocate(SignedHead.LENGTH)
                .put(input, 0, FIELDS_LENGTH)
                .put(((forgery & 1) == 0 ? attacker : honest).publicKey());
        final byte[] signature = attacker.sign(Arrays.copyOf(statement.array(), statement.position()));
        signature[0] ^= (byte) (forgery & 2);
        return statement.put(signature).array();
    }

    @Override
    public void close() {
        signer.close();
        control.close();
    }
}
