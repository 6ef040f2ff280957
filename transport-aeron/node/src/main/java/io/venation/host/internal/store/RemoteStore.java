package io.venation.host.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.host.NodeClient;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.Peers;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.connection.RequestConnection;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.FailureDecoder;
import io.venation.internal.codec.node.FramesCheckedDecoder;
import io.venation.internal.codec.node.FramesPutDecoder;
import io.venation.internal.codec.node.FramesReadDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.PutFramesEncoder;
import io.venation.internal.codec.node.ReadFramesDecoder;
import io.venation.internal.codec.node.ReadFramesEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;

/** Gives another process the store of a network, through one of its nodes. If the connection ends, all calls fail. Thread-safe. */
public final class RemoteStore implements StoreAccess, ConnectionHandler {
    private final KeyDirectory keys;
    private final NodeClient requests;
    private final SecureClient client;
    private final OfferedFrames offered = new OfferedFrames();
    /** Sends the offered frames that nodes lack. The JVM would exit later if it was virtual. */
    private final ExecutorService sender =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

    private final CompletableFuture<MessageOutput> output = new CompletableFuture<>();

    /** By number of the put. */
    private final Map<Long, CompletableFuture<Stored>> puts = new HashMap<>();

    private final Map<Digest, List<Consumer<byte[]>>> reads = new HashMap<>();
    /** By number of the check. */
    private final Map<Long, CompletableFuture<Long>> checks = new HashMap<>();

    /** Id of the network, or null before the first state of the ledger. */
    private Digest network;

    private long putCount;
    private long checkCount;
    /** Why the connection has ended, or null. */
    private IOException failure;

    public RemoteStore(final String address, final String node, final KeyDirectory keys) throws IOException {
        this.keys = keys;
        client = Peers.connect(
                null, address, node, keys, this, SystemNanoClock.INSTANCE); // while the other one connects too
        try {
            requests = NodeClient.connect(address, node, keys);
        } catch (final IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public CompletableFuture<Stored> put(final long sweep, final boolean isMarks, final Map<Digest, byte[]> frames) {
        final CompletableFuture<Stored> result = new CompletableFuture<>();
        if (!offered.add(frames, result)) {
            return result;
        }
        final byte[] digests = DigestCodec.encode(frames.keySet());
        final long id;
        synchronized (this) {
            id = putCount++;
            puts.put(id, result);
        }
        send(RequestCodec.encode((buffer, header) -> new PutFramesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .id(id)
                .sweep(sweep)
                .isMarks(isMarks ? BooleanType.T : BooleanType.F)
                .putDigests(digests, 0, digests.length)));
        return result;
    }

    @Override
    public long sentCount() {
        return offered.sentCount();
    }

    @Override
    public void read(final List<Digest> frames, final BiConsumer<Digest, byte[]> then) {
        final byte[] digests = DigestCodec.encode(frames);
        synchronized (this) {
            for (final Digest frame : frames) {
                reads.computeIfAbsent(frame, key -> new ArrayList<>()).add(bytes -> then.accept(frame, bytes));
            }
        }
        send(RequestCodec.encode((buffer, header) -> new ReadFramesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .isLocal(BooleanType.F)
                .putDigests(digests, 0, digests.length)));
    }

    @Override
    public CompletableFuture<Long> check(final Digest node, final boolean isQuick, final List<Digest> frames) {
        final CompletableFuture<Long> result = new CompletableFuture<>();
        final long id;
        synchronized (this) {
            id = checkCount++;
            checks.put(id, result);
        }
        send(FrameChecks.encode(id, node, isQuick, frames));
        return result;
    }

    private void send(final byte... message) {
        try {
            output.join().send(message);
            checkOpen();
        } catch (final IOException e) {
            fail(e);
        } catch (final CompletionException e) { // there was no connection
            fail((IOException) e.getCause());
        }
    }

    @Override
    public synchronized void checkOpen() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    private void fail(final IOException cause) {
        final List<CompletableFuture<Stored>> failedPuts;
        final List<List<Consumer<byte[]>>> failedReads;
        final List<CompletableFuture<Long>> failedChecks;
        synchronized (this) {
            failure = failure == null ? cause : failure;
            failedPuts = List.copyOf(puts.values());
            puts.clear();
            failedReads = List.copyOf(reads.values());
            reads.clear();
            failedChecks = List.copyOf(checks.values());
            checks.clear();
        }
        failedPuts.forEach(put -> put.completeExceptionally(cause));
        failedChecks.forEach(check -> check.completeExceptionally(cause));
        failedReads.forEach(all -> all.forEach(read -> read.accept(null)));
    }

    @Override
    public long submit(final StoreCommand command) throws IOException {
        return StoreLedger.result(requests.submit(command.toBytes()).outcome().result());
    }

    @Override
    public CertifiedMap ledger() throws IOException {
        return new CertifiedMap(state(true).state(), requests::frame);
    }

    @Override
    public Digest network() throws IOException {
        return state(false).certificate().statement().network();
    }

    /**
     * Returns a state of the ledger. All of them must be of the same network. Otherwise a hostile node could combine the id of one network
     * with the state of another, and get a signature that is valid later.
     */
    private StateProof state(final boolean isLatest) throws IOException {
        final StateProof proof = requests.state(isLatest);
        final Digest proved = proof.certificate().statement().network();
        synchronized (this) {
            network = network == null ? proved : network;
            if (!proved.equals(network)) {
                throw new IOException("the node has sent the ledger of another network");
            }
        }
        return proof;
    }

    @Override
    public KeyDirectory keys() {
        return keys;
    }

    // ---- messages of the node

    @Override
    public void onOpen(final MessageOutput opened) {
        output.complete(opened);
    }

    @Override
    public void onLost() {
        fail(new IOException(RequestConnection.LOST));
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        switch (header.templateId()) {
            case FramesPutDecoder.TEMPLATE_ID -> {
                final FramesPutDecoder answer = new FramesPutDecoder().wrapAndApplyHeader(message, 0, header);
                final CompletableFuture<Stored> put;
                synchronized (this) {
                    put = puts.remove(answer.id());
                }
                final byte[] problem = new byte[Math.clamp(answer.problemLength(), 0, length)];
                answer.getProblem(problem, 0, problem.length);
                if (put != null && problem.length == 0) {
                    put.complete(new Stored(answer.copies(), answer.holders()));
                } else if (put != null) {
                    put.completeExceptionally(new IOException(new String(problem, UTF_8)));
                }
            }
            case ReadFramesDecoder.TEMPLATE_ID -> {
                final ReadFramesDecoder request = new ReadFramesDecoder().wrapAndApplyHeader(message, 0, header);
                final List<Digest> wanted = FrameMessages.wanted(request);
                sender.execute(() -> provide(wanted));
            }
            case FramesReadDecoder.TEMPLATE_ID ->
                FrameAnswer.verified(message, length).forEach(this::onFrame);
            case FramesCheckedDecoder.TEMPLATE_ID -> {
                final FramesCheckedDecoder answer = new FramesCheckedDecoder().wrapAndApplyHeader(message, 0, header);
                final CompletableFuture<Long> check;
                synchronized (this) {
                    check = checks.remove(answer.id());
                }
                if (check != null) {
                    check.complete(FrameChecks.missing(answer));
                }
            }
            case FailureDecoder.TEMPLATE_ID ->
                fail(new IOException(RequestCodec.text(new FailureDecoder().wrapAndApplyHeader(message, 0, header))));
            default -> {
                // of a newer version
            }
        }
    }

    private void provide(final List<Digest> frames) {
        FrameAnswer.send(
                output.join(),
                frames.stream()
                        .map(frame -> new FrameAnswer(frame, offered.get(frame)))
                        .toList());
    }

    private void onFrame(final FrameAnswer answer) {
        final List<Consumer<byte[]>> waiting;
        synchronized (this) {
            waiting = reads.remove(answer.digest());
        }
        if (waiting != null) {
            waiting.forEach(read -> read.accept(answer.frame()));
        }
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        final IOException cause = new IOException(reason == null ? "the node has closed the connection" : reason);
        output.completeExceptionally(cause);
        fail(cause);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(client, requests);
        sender.shutdownNow(); // last, because the node can request frames until then
    }
}
