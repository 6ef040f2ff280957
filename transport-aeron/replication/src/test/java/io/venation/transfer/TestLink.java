package io.venation.transfer;

import io.aeron.Aeron;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.VerifyPool;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** Runs a driver, a receiver for one target, and senders. The test drives all agents. */
public final class TestLink implements AutoCloseable {
    public static final Suite SUITE = new Suite(R96Rule.MOD96, DigestAlgorithm.BLAKE3);

    /** Channels for the frames. */
    public enum Channel {
        IPC(0),
        /** Five frames per datagram. */
        UDP_62400(62_400),
        /** 32 bytes too small for one frame. */
        UDP_12448(12_448),
        /** Two fragments. */
        UDP_6272(6_272),
        /** Nine fragments. */
        UDP_1440(1_440),
        /** Fifty-six fragments. */
        UDP_256(256);

        public final int mtu;

        Channel(final int mtu) {
            this.mtu = mtu;
        }
    }

    private final EmbeddedDriver driver;
    final SessionEndpoint receiving;
    final SessionEndpoint sending;
    final List<TransferSummary> received = new ArrayList<>();
    /** The agents' clock. It moves only if a test moves it. */
    final AtomicLong nanos = new AtomicLong();

    final NanoClock clock;
    ReceiveAgent receiver;
    public Path target;
    Path receipts;
    ReceivePolicy policy = ReceivePolicy.DEFAULT;
    /** The store for received objects; null if files are received. */
    MappedFrameStore store;

    Suite storeSuite = SUITE;
    /** Whether the target is an inbox, in which each source has a name. */
    private boolean isInbox;

    /** Creates a link with short terms, so that thousands of streams fit into the shared memory of any machine. */
    public TestLink(final Channel channel, final Path target) throws IOException {
        this(channel, target, false);
    }

    public TestLink(final Channel channel, final Path target, final boolean fullTerms) throws IOException {
        this.target = target;
        // A busy machine can stall the driver for longer than the silence of a local stream.
        driver = EmbeddedDriver.launch(LineOptions.ofProperties(), EmbeddedDriver.LINE_SILENCE_NS);
        clock = fullTerms ? SystemNanoClock.INSTANCE : nanos::get;
        final int port = channel.mtu == 0 ? 0 : FreePort.find();
        final SessionEndpoint sender =
                channel.mtu == 0 ? SessionEndpoint.ipc() : SessionEndpoint.to("127.0.0.1", port, channel.mtu);
        sending = fullTerms ? sender : withSmallTerms(sender);
        receiving = channel.mtu == 0 ? sending : SessionEndpoint.at("127.0.0.1", port);
        if (target != null) {
            openReceiver();
        }
    }

    void openReceiver() {
        final ReceiveOptions.Target files =
                isInbox ? new ReceiveOptions.Inbox(target) : new ReceiveOptions.Folder(target, null);
        receiver = new ReceiveAgent(
                context(),
                receiving,
                new ReceiveOptions(
                        store == null ? files : new ReceiveOptions.Store(store, storeSuite),
                        SUITE::equals,
                        SUITE.label(),
                        receipts,
                        received::add),
                policy,
                new VerifyPool(1));
    }

    SessionContext context() {
        return new SessionContext(aeron(), Kernels.select(), clock, new SecureRandom(), null, false);
    }

    /** Replaces the receiver with one that has an inbox. */
    TestLink asInbox() {
        receiver.close();
        isInbox = true;
        openReceiver();
        return this;
    }

    /** Replaces the receiver, if there is one, with one that stores objects. */
    void keepIn(final MappedFrameStore frames) {
        CloseHelper.close(receiver);
        store = frames;
        openReceiver();
    }

    /** Sends an object of a store and waits for the end. */
    public TransferSummary send(final FrameSource frames, final Digest root) throws Exception {
        try (SendAgent sender =
                new SendAgent(context(), sending, new TransferSource.StoredObject(frames, root), SUITE)) {
            return finish(sender);
        }
    }

    /** Drives a sender until its transfer has ended. Fails if it stands still, but not if the disk is slow. */
    TransferSummary finish(final SendAgent sender) throws Exception {
        final int before = received.size();
        final BooleanSupplier hasEnded = () -> sender.summary() != null && received.size() > before;
        while (!hasEnded.getAsBoolean()) {
            final long sentBytes = sender.sentBytes();
            Turns.until(() -> hasEnded.getAsBoolean() || sender.sentBytes() > sentBytes, sender, receiver);
        }
        return sender.summary();
    }

    Aeron aeron() {
        return driver.aeron();
    }

    SendAgent sender(final Path source) {
        return sender(source, sending);
    }

    SendAgent sender(final Path source, final SessionEndpoint endpoint) {
        return new SendAgent(context(), endpoint, new TransferSource.Files(source), SUITE);
    }

    SendAgent sender(final Path source, final SendOptions options) {
        return new SendAgent(context(), sending, new TransferSource.Files(source), options, SUITE, 0, _ -> {});
    }

    /** Returns the options of a sender that continues after the failure of an entry. */
    static SendOptions live(final TransferFeature... features) {
        return new SendOptions(SourceOptions.LIVE, Set.of(features), new OmittedEntries(), (_, _) -> {});
    }

    /** Opens a receiver that permits all features. */
    TestLink permitting(final Path folder) {
        CloseHelper.close(receiver);
        target = folder;
        policy = new ReceivePolicy(Set.of(TransferFeature.values()), false, (_, _) -> {});
        openReceiver();
        return this;
    }

    /** Sends a source under a chosen name. */
    public TransferSummary send(final Path source, final String name, final boolean overwrites) throws Exception {
        final TransferSource named = new TransferSource.Files(source, Forger.bytes(name), overwrites);
        try (SendAgent sender = new SendAgent(context(), sending, named, SUITE)) {
            return finish(sender);
        }
    }

    /** Sends a source and waits for the end. */
    public TransferSummary send(final Path source) throws Exception {
        try (SendAgent sender = sender(source)) {
            return finish(sender);
        }
    }

    TransferSummary lastReceived() {
        return received.getLast();
    }

    private static SessionEndpoint withSmallTerms(final SessionEndpoint endpoint) {
        return new SessionEndpoint(
                endpoint.name(),
                endpoint.address(),
                endpoint.node(),
                endpoint.frameChannel().replaceAll("term-length=\\w+", "term-length=524288"),
                endpoint.controlChannel().replaceAll("term-length=\\w+", "term-length=131072"),
                endpoint.replyChannel().replaceAll("term-length=\\w+", "term-length=131072"));
    }

    @Override
    public void close() {
        receiver.close();
        driver.close();
    }
}
