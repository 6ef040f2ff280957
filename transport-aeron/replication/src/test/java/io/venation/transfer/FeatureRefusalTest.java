package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.transfer.ChangeCheckEncoder;
import io.venation.internal.codec.transfer.ChunkedFileBeginEncoder;
import io.venation.internal.codec.transfer.FileAbortEncoder;
import io.venation.internal.codec.transfer.HardLinkEncoder;
import io.venation.internal.codec.transfer.KeepEncoder;
import io.venation.internal.codec.transfer.OfferEncoder;
import io.venation.session.SessionContext;
import io.venation.session.SessionServer;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends invalid messages of the features, and requests features from receivers that cannot grant them. */
@SmallProfile
final class FeatureRefusalTest {
    private static final int ALL = TransferFeature.bits(
            Set.of(TransferFeature.INCREMENTAL, TransferFeature.DELETE, TransferFeature.HARD_LINKS));
    private static final byte[] NAME = Forger.bytes("name");
    private static final byte[] OUTSIDE = Forger.bytes("../outside");
    private static TestLink link;

    @TempDir
    private static Path folder;

    private interface Script {
        void run(Forger forger) throws Exception;
    }

    @BeforeAll
    static void launch() throws IOException {
        Files.writeString(folder.resolve("outside"), "secret");
        link = new TestLink(TestLink.Channel.IPC, null).permitting(Files.createDirectory(folder.resolve("target")));
    }

    @AfterAll
    static void close() {
        link.close();
    }

    /** Runs a script that leaves its last message open. */
    private static void assertRefused(final int features, final String reason, final Script script) throws Exception {
        try (Forger forger = new Forger(link)) {
            script.run(forger.hello(features).welcome());
            final String answer = forger.end().answer();
            assertTrue(answer.contains(reason), answer);
        }
        assertArrayEquals(new String[0], link.target.toFile().list());
    }

    private static Forger chunked(final Forger forger, final byte[] path) {
        forger.control.begin(new ChunkedFileBeginEncoder()).length(10).putPath(path, 0, path.length);
        return forger;
    }

    private static Forger offer(final Forger forger, final int length) {
        forger.control
                .begin(new OfferEncoder())
                .putDigests(new byte[32], 0, 32)
                .putLengths(new byte[] {(byte) length, 0}, 0, 2);
        return forger;
    }

    private static void hardLink(final Forger forger, final byte[] path, final byte[] original) {
        forger.control
                .begin(new HardLinkEncoder())
                .putPath(path, 0, path.length)
                .putOriginal(original, 0, original.length);
    }

    private static void check(final Forger forger, final int pathLength) {
        final byte[] files = ByteBuffer.allocate(TransferProtocol.CHECK_HEADER_LENGTH + OUTSIDE.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(1)
                .putLong(0)
                .putChar((char) pathLength)
                .put(OUTSIDE)
                .array();
        forger.control.begin(new ChangeCheckEncoder()).putFiles(files, 0, files.length);
    }

    @Test
    void shouldRefusePathsOutsideTheTarget() throws Exception {
        assertRefused(ALL, "refused", forger -> chunked(forger, OUTSIDE));
        assertRefused(ALL, "refused", forger -> hardLink(forger, NAME, OUTSIDE));
        assertRefused(ALL, "refused", forger -> hardLink(forger, OUTSIDE, NAME));
        assertRefused(ALL, "refused", forger -> check(forger, OUTSIDE.length));
        assertRefused(
                ALL,
                "refused",
                forger -> forger.control.begin(new KeepEncoder()).putPath(OUTSIDE, 0, OUTSIDE.length));
    }

    @Test
    void shouldRefuseMessagesThatWereNotRequested() throws Exception {
        assertRefused(0, "unexpected", forger -> hardLink(forger, NAME, NAME));
        assertRefused(0, "unexpected", forger -> chunked(forger, NAME));
        assertRefused(
                ALL | TransferFeature.bits(Set.of(TransferFeature.DRY_RUN)),
                "unexpected",
                forger -> chunked(forger, NAME));
    }

    @Test
    void shouldRefuseMalformedMessages() throws Exception {
        assertRefused(ALL, "malformed", forger -> check(forger, 60_000));
        assertRefused(ALL, "no file", forger -> offer(forger, 1));
        assertRefused(ALL, "does not fit", forger -> offer(chunked(forger, NAME).end(), 11));
        assertRefused(
                ALL,
                "no open file",
                forger -> forger.fileBegin(NAME, 1)
                        .control
                        .begin(new FileAbortEncoder())
                        .frameCount(2));
    }

    @Test
    void shouldRefuseAChunkThatDiffersFromItsOffer() throws Exception {
        try (Forger forger = new Forger(link)) {
            final String answer = offer(
                            chunked(forger.hello(ALL).welcome(), NAME).end(), 10)
                    .end()
                    .frames((byte) 1, LatticeFrame.LENGTH)
                    .answer();
            assertTrue(answer.contains("its digest is"), answer);
        }
        assertArrayEquals(new String[0], link.target.toFile().list());
    }

    private static String failure(
            final HeapBudget heap, final Path source, final Path target, final SendOptions sendOptions)
            throws Exception {
        final ReceiveOptions options =
                new ReceiveOptions(new ReceiveOptions.Folder(target, null), _ -> true, "all", null, _ -> {});
        final SessionContext context = link.context();
        link.receiver.close();
        try (SessionServer server = new SessionServer(
                        context,
                        TransferProtocol.PROTOCOL,
                        link.receiving,
                        new SessionServer.Options(64, null, 0),
                        session -> new InboundTransfer(
                                session, context, options, link.policy, heap, null, new StoreSpace(null)));
                SendAgent sender = link.sender(source, sendOptions)) {
            Turns.until(() -> sender.summary() != null, sender, Turns.of(server::doWork));
            return sender.summary().failure();
        } finally {
            link.openReceiver();
        }
    }

    @Test
    void shouldEndOnlyATransferThatNeedsTooMuchMemory(@TempDir final Path source, @TempDir final Path target)
            throws Exception {
        for (int i = 0; i < 10; i++) {
            Files.createFile(source.resolve("file" + i));
        }
        final HeapBudget heap = new HeapBudget(200);
        final String failure = failure(heap, source, target, TestLink.live(TransferFeature.DELETE));
        assertTrue(failure.contains("too little memory"), failure);
        assertNull(failure(heap, source, target, TestLink.live()));
        assertTrue(heap.tryTake(150), "both transfers have returned their memory");
    }
}
