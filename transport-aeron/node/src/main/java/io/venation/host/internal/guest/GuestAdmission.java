package io.venation.host.internal.guest;

import io.venation.guest.internal.Guests;
import io.venation.guest.internal.ProofOfWork;
import io.venation.hashing.Kernels;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.connection.ProvisionalRequests;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.host.internal.store.FrameAnswer;
import io.venation.host.internal.store.FrameMessages;
import io.venation.host.internal.store.FrameTransfers;
import io.venation.host.internal.store.GuestCopies;
import io.venation.host.internal.store.NetworkStore;
import io.venation.host.internal.store.StoreAccess;
import io.venation.internal.codec.node.AdmittedEncoder;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.FrameListEncoder;
import io.venation.internal.codec.node.FramesReadDecoder;
import io.venation.internal.codec.node.GetFrameDecoder;
import io.venation.internal.codec.node.GetProvisionalDecoder;
import io.venation.internal.codec.node.GetStateDecoder;
import io.venation.internal.codec.node.GetWorkDecoder;
import io.venation.internal.codec.node.ListFramesDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.ProveDecoder;
import io.venation.internal.codec.node.ReadFramesDecoder;
import io.venation.internal.codec.node.WorkEncoder;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.Beacon;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Admits strangers to a public network as guests of this node, and answers their requests. A guest may read the ledger and the store, and
 * nothing else. The thread of its connection does the work, and reads the next request afterwards. So guests occupy little memory.
 * Thread-safe.
 */
public final class GuestAdmission implements GuestCopies {
    /** Most processes of a guest that are connected at the same time. */
    public static final int CLIENT_LIMIT = 8;

    /** Stands for a beacon that this node does not know yet. */
    private static final Beacon NONE = new Beacon(0, new Digest(0, 0, 0, 0));

    private static final long REFRESH_MS = 10_000;
    /** The same while there is no beacon. */
    private static final long FIRST_REFRESH_MS = 200;

    /** Frames in a part of a list. */
    static final int LIST_LIMIT = 1_024;
    /** Pause after a wrong proof. A check takes microseconds, but a connection could ask for very many. */
    private static final long REFUSAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Digest network;
    private final HostedLedger ledger;
    /** Null if the node does not use it. */
    private final NetworkStore store;

    private final NodeThread thread;
    private final EpochClock clock;
    private final Guests guests;
    /** The latest one is the first. */
    private volatile List<Beacon> beacons = List.of();

    private volatile List<TrustedNode> trusted = List.of();
    /** By guest: the connection over which it provides extra copies. */
    private final Map<Digest, MessageOutput> copies = new ConcurrentHashMap<>();
    /** Frames that some guests should send now. */
    private final Set<Digest> requested = ConcurrentHashMap.newKeySet();

    private final GuestShare share = new GuestShare();
    private final GuestStates states;
    /** Changes the ledger, so that it has a beacon for this day. */
    private CompletableFuture<Outcome> change = CompletableFuture.completedFuture(null);

    /**
     * Starts to read the beacons.
     *
     * @param zeroBits of a valid proof.
     */
    public GuestAdmission(
            final Digest network,
            final HostedLedger ledger,
            final NetworkStore store,
            final NodeThread thread,
            final EpochClock clock,
            final int zeroBits) {
        this.network = network;
        this.ledger = ledger;
        states = new GuestStates(ledger);
        this.store = store;
        this.thread = thread;
        this.clock = clock;
        guests = new Guests(new ProofOfWork(Kernels.select(), network, zeroBits, 1));
        refresh();
    }

    private void refresh() {
        ledger.states()
                .readBeacons(
                        latest -> Thread.startVirtualThread(() -> onBeacons(latest))); // strangers can hold the lock
        thread.after(beacons.isEmpty() ? FIRST_REFRESH_MS : REFRESH_MS, this::refresh);
    }

    private synchronized void onBeacons(final List<Beacon> latest) {
        beacons = latest;
        guests.onBeacons(latest);
        publish();
        final boolean isOld = latest.isEmpty() || latest.getFirst().day() < Beacon.dayOf(clock.time());
        if (isOld && change.isDone()) { // nobody else may have changed the ledger today
            change = ledger.submit(new UnsafeBuffer(new byte[0]), true);
        }
    }

    private void publish() {
        copies.keySet().retainAll(guests.nodes());
        trusted = guests.nodes().stream()
                .map(guest -> TrustedNode.unnamed(NodeId.of(guest), List.of(), "")) // others refuse its requests
                .toList();
    }

    /** Returns the guests, for the list of trusted nodes. */
    public List<TrustedNode> trusted() {
        return trusted;
    }

    /** Returns whether a node is a guest. It can be a member too. */
    public boolean isGuest(final NodeId node) {
        return trusted.stream().anyMatch(guest -> guest.id().equals(node));
    }

    /**
     * Answers a request of a guest, or of a stranger that wants to become one.
     *
     * @return false if another object must answer the request.
     */
    public boolean answer(
            final TrustedNode node, final MessageOutput output, final DirectBuffer message, final int length)
            throws IOException {
        final NodeId from = node.id();
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        switch (header.templateId()) {
            case GetWorkDecoder.TEMPLATE_ID -> sendWork(output);
            case ProveDecoder.TEMPLATE_ID ->
                admit(from, output, new ProveDecoder().wrapAndApplyHeader(message, 0, header));
            default -> {
                if (header.templateId() == ListFramesDecoder.TEMPLATE_ID && !isGuest(from)) {
                    AnswerSender.fail(output, "this node is no guest"); // it will soon show its proof again
                    return true;
                }
                try {
                    return isGuest(from)
                            && !(isForLedger(header) && isUser(node)) // it need not wait for other guests
                            && answerGuest(node, output, message, length, header);
                } catch (final CompletionException e) {
                    throw new IOException("the node is closed", e);
                }
            }
        }
        return true;
    }

    /** Returns whether a message is the first request of a new guest. */
    public static boolean isGetWork(final DirectBuffer message) {
        return RequestCodec.isRequest(message)
                && new MessageHeaderDecoder().wrap(message, 0).templateId() == GetWorkDecoder.TEMPLATE_ID;
    }

    private static boolean isForLedger(final MessageHeaderDecoder header) {
        return header.templateId() == GetStateDecoder.TEMPLATE_ID || header.templateId() == GetFrameDecoder.TEMPLATE_ID;
    }

    /** Returns whether a guest has permissions for the ledger of its own. */
    private static boolean isUser(final TrustedNode node) {
        return Stream.of(Permission.Kind.STORE_READ, Permission.Kind.STORE_WRITE, Permission.Kind.OPERATE)
                .anyMatch(kind -> node.allows(kind, ""));
    }

    private boolean answerGuest(
            final TrustedNode node,
            final MessageOutput output,
            final DirectBuffer message,
            final int length,
            final MessageHeaderDecoder header)
            throws IOException {
        final NodeId from = node.id();
        switch (header.templateId()) {
            case GetStateDecoder.TEMPLATE_ID ->
                sendState(from.digest(), output, new GetStateDecoder().wrapAndApplyHeader(message, 0, header));
            case GetProvisionalDecoder.TEMPLATE_ID -> { // `ledger get` and `ledger scan` ask for these first
                if (node.allows(Permission.Kind.OPERATE, "")) {
                    return false;
                }
                AnswerSender.sendInParts(output, ProvisionalRequests.encode(0, new TreeMap<>()));
            }
            case GetFrameDecoder.TEMPLATE_ID -> {
                final GetFrameDecoder request = new GetFrameDecoder().wrapAndApplyHeader(message, 0, header);
                final Digest frame = DigestCodec.digest(request::getDigest);
                AnswerSender.sendStateFrame(
                        output, share.run(from.digest(), () -> ledger.states().ownFrame(frame)));
            }
            case ReadFramesDecoder.TEMPLATE_ID -> {
                final ReadFramesDecoder request = new ReadFramesDecoder().wrapAndApplyHeader(message, 0, header);
                share.count(from.digest(), () -> {
                    sendFrames(output, FrameMessages.wanted(request));
                    return null;
                });
            }
            case ListFramesDecoder.TEMPLATE_ID -> {
                final ListFramesDecoder request = new ListFramesDecoder().wrapAndApplyHeader(message, 0, header);
                sendList(from.digest(), output, DigestCodec.digest(request::getAfter));
            }
            case FramesReadDecoder.TEMPLATE_ID -> {
                final List<Digest> sent = FrameAnswer.digests(message, length);
                if (sent.isEmpty() || !requested.containsAll(sent)) {
                    return false; // the frames are a late answer, or an upload by a guest that may write
                }
                store.messages().receiveFromGuest(from.digest(), output, message, length);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void sendList(final Digest guest, final MessageOutput output, final Digest after) throws IOException {
        if (store == null) {
            AnswerSender.fail(output, "the node does not use the store of the network");
            return;
        }
        final List<Digest> frames = share.run(
                guest, () -> store.list(Guests.page(guest), after, LIST_LIMIT).join());
        copies.put(guest, output);
        final byte[] digests = DigestCodec.encode(frames);
        AnswerSender.send(
                output,
                (buffer, header) -> new FrameListEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putDigests(digests, 0, digests.length));
    }

    @Override
    public void fetch(final FrameTransfers transfers, final Digest frame, final Consumer<byte[]> then) {
        final List<MessageOutput> asked = copies.entrySet().stream()
                .filter(guest -> Guests.page(guest.getKey()) == Guests.page(frame))
                .map(Map.Entry::getValue)
                .toList();
        if (asked.isEmpty()) {
            then.accept(null);
            return;
        }
        requested.add(frame);
        final int[] left = {asked.size()};
        final boolean[] isDone = {false};
        for (final MessageOutput guest : asked) {
            transfers.fetch(guest, frame, bytes -> {
                if (--left[0] == 0) {
                    requested.remove(frame);
                }
                if (!isDone[0] && (bytes != null || left[0] == 0)) {
                    isDone[0] = true;
                    then.accept(bytes);
                }
            });
        }
    }

    /** Sends frames as they arrive, and waits until the last one was sent. */
    private void sendFrames(final MessageOutput output, final List<Digest> frames) throws IOException {
        if (store == null) {
            AnswerSender.fail(output, "the node does not use the store of the network");
            return;
        }
        final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
        store.read(
                frames,
                (frame, bytes) -> answers.add(() -> FrameAnswer.send(output, List.of(new FrameAnswer(frame, bytes)))));
        for (int i = 0; i < frames.size(); i++) {
            final Runnable answer;
            try {
                answer = answers.poll(StoreAccess.SILENCE_MS, TimeUnit.MILLISECONDS);
            } catch (final InterruptedException e) {
                throw new InterruptedIOException("interrupted");
            }
            if (answer == null) {
                throw new IOException("the node is closed");
            }
            answer.run();
        }
    }

    private void sendWork(final MessageOutput output) {
        final Beacon latest = beacons.stream().findFirst().orElse(NONE);
        final byte[] digests = DigestCodec.encode(List.of(network, latest.head()));
        AnswerSender.send(
                output,
                (buffer, header) -> new WorkEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putNetwork(digests, 0, ReceiptLayout.DIGEST_LENGTH)
                        .putBeacon(digests, ReceiptLayout.DIGEST_LENGTH, ReceiptLayout.DIGEST_LENGTH)
                        .day(latest.day()));
    }

    private void admit(final NodeId from, final MessageOutput output, final ProveDecoder proof) {
        final Digest beacon = DigestCodec.digest(proof::getBeacon);
        final Guests.Answer answer;
        synchronized (this) {
            answer = guests.admit(from.digest(), beacon, proof.nonce());
            publish();
        }
        if (answer != Guests.Answer.ADMITTED) {
            LockSupport.parkNanos(REFUSAL_NS);
        }
        switch (answer) {
            case ADMITTED ->
                AnswerSender.send(
                        output, (buffer, header) -> new AdmittedEncoder().wrapAndApplyHeader(buffer, 0, header));
            case UNKNOWN_BEACON ->
                AnswerSender.fail(output, "the proof of work is too old, or the node does not know its beacon yet");
            case INVALID -> AnswerSender.fail(output, "the proof of work is not valid");
            case FULL -> AnswerSender.fail(output, "the node has no place for another guest. Try another node");
        }
    }

    private void sendState(final Digest guest, final MessageOutput output, final GetStateDecoder request)
            throws IOException {
        final boolean isLatest = request.isLatest() == BooleanType.T;
        final StateProof proof =
                isLatest ? share.count(guest, states::current) : share.run(guest, ledger.states()::proof);
        if (proof == null) {
            AnswerSender.fail(
                    output,
                    (isLatest ? LedgerTimeouts.NO_ANSWER : "the node has not read the ledger yet") + ". Try again");
        } else {
            AnswerSender.sendInParts(output, proof.toBytes());
        }
    }

    /** Describes the guests, in one line for the user. */
    public String status() {
        return trusted.size() + " of " + Guests.LIMIT + " places for guests are taken";
    }
}
