package io.venation.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.LatticeFrame;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.connection.ProvisionalRequests;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.connection.RequestConnection;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.CreateLedgerEncoder;
import io.venation.internal.codec.node.ForLedgerEncoder;
import io.venation.internal.codec.node.GetFrameEncoder;
import io.venation.internal.codec.node.GetResolvedStateEncoder;
import io.venation.internal.codec.node.GetStateEncoder;
import io.venation.internal.codec.node.GetStatusEncoder;
import io.venation.internal.codec.node.LedgerCreatedDecoder;
import io.venation.internal.codec.node.MembersReplacedDecoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.ProvisionalPutDecoder;
import io.venation.internal.codec.node.RecoverEncoder;
import io.venation.internal.codec.node.RecoveredDecoder;
import io.venation.internal.codec.node.RemoveEncoder;
import io.venation.internal.codec.node.RemovedDecoder;
import io.venation.internal.codec.node.ReplaceMembersEncoder;
import io.venation.internal.codec.node.StateFrameDecoder;
import io.venation.internal.codec.node.SubmitEncoder;
import io.venation.internal.codec.node.SubmitForReceiptEncoder;
import io.venation.internal.codec.node.SubmittedDecoder;
import io.venation.internal.codec.node.TellEncoder;
import io.venation.internal.codec.node.ToldDecoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.node.Certificate;
import io.venation.node.internal.Payload;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.tree.internal.TreeNodeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.BiFunction;
import org.agrona.MutableDirectBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Controls a running node from another process. One request at a time. Thread-safe.
 *
 * <p>A client uses one connection, which lasts at most a day. If the connection ends, or an answer does not arrive, all later requests
 * fail. Connect again then.
 *
 * <p>If data, a command, a key or a value is too long, the methods throw an {@link IllegalArgumentException}.
 */
public final class NodeClient implements AutoCloseable {
    /**
     * The result of {@link #tell}.
     *
     * @param liveCount   number of nodes that were not gone.
     * @param deliveredCount number of nodes that have the data.
     * @param durationNs  time until the result.
     * @param certificate names the nodes that have the data, each with its signature.
     */
    public record Delivery(int liveCount, int deliveredCount, long durationNs, Certificate certificate) {}

    /**
     * The result of {@link #submit}.
     *
     * @param outcome    with a receipt only after {@link #submitCertified}.
     * @param durationNs time until the outcome.
     */
    public record Submission(Outcome outcome, long durationNs) {}

    /**
     * Describes a recovery of the ledger.
     *
     * @param height  the last one. All later commands are lost.
     * @param timeMs  time of the ledger at this height, in ms since 1970.
     * @param members the next members.
     * @param lost    the old members that do not run. They must stay off until the end of the recovery.
     */
    public record RecoveryPlan(long height, long timeMs, List<NodeId> members, List<NodeId> lost) {}

    /**
     * Describes the provisional writes that a node knows.
     *
     * @param waitingCount number of the writes that the ledger has not merged yet.
     * @param values       by key: the values that differ from the latest certified state of the node, in ascending order by unsigned bytes.
     *                     Null for a deleted key.
     */
    public record ProvisionalEntries(int waitingCount, NavigableMap<byte[], byte[]> values) {}

    private final RequestConnection connection;
    /** See {@link #selectLedger}. */
    private String ledger;
    /** The members that have signed the last receipt of the selected ledger, or null. */
    private EpochHistory history;

    private NodeClient(final RequestConnection connection) {
        this.connection = connection;
    }

    RequestConnection connection() {
        return connection;
    }

    /**
     * Connects to a node.
     *
     * @param address {@code HOST:PORT} of the node.
     * @param node    name of the trusted node that must be there, or null for any.
     * @param keys    contains the key of the user, and the trusted nodes.
     * @return the client.
     * @throws IOException if the node does not answer, or one of the nodes does not trust the other.
     */
    public static NodeClient connect(final String address, final String node, final KeyDirectory keys)
            throws IOException {
        return new NodeClient(new RequestConnection(null, address, node, keys));
    }

    /** The node would end the connection after a longer argument. */
    private static void requireLength(final String name, final byte[] bytes, final int limit) {
        if (bytes.length > limit) {
            throw new IllegalArgumentException(name + ".length=" + bytes.length + ": must be at most " + limit);
        }
    }

    /**
     * Selects the ledger of all later requests.
     *
     * @param name of a named ledger; null for the main ledger, as at first. If the node does not know the name, each request fails.
     */
    public synchronized void selectLedger(final String name) {
        ledger = name;
        history = null;
    }

    /** Sends a request for the selected ledger. */
    private void sendToLedger(
            final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> request)
            throws IOException {
        if (ledger == null) {
            connection.send(request);
            return;
        }
        final byte[] name = ledger.getBytes(UTF_8);
        final byte[] content = RequestCodec.encode(request);
        connection.send((buffer, header) -> new ForLedgerEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putName(name, 0, name.length)
                .putRequest(content, 0, content.length));
    }

    /**
     * Returns the status of the node.
     *
     * @return the text that its {@link NodeContext#statusFormat} makes.
     * @throws IOException if the node does not answer, or does not allow it.
     */
    public synchronized String status() throws IOException {
        sendToLedger((buffer, header) -> new GetStatusEncoder().wrapAndApplyHeader(buffer, 0, header));
        return new String(connection.answerInParts(RequestConnection.ANSWER_MS), UTF_8);
    }

    /**
     * Broadcasts data to all nodes.
     *
     * @param data       up to 12,288 bytes.
     * @param deadlineMs time until the result, if not all nodes confirm before. A time of more than 30 s counts as 30 s.
     * @return the nodes that have the data.
     * @throws IOException if the node does not answer, or does not allow it.
     */
    public synchronized Delivery tell(final byte[] data, final int deadlineMs) throws IOException {
        requireLength("data", data, Payload.LENGTH_LIMIT);
        connection.send((buffer, header) -> new TellEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .deadlineMs(deadlineMs)
                .putData(data, 0, data.length));
        final ToldDecoder told = connection.answer(new ToldDecoder(), deadlineMs + RequestConnection.ANSWER_MS);
        final int liveCount = (int) told.liveCount();
        final int deliveredCount = (int) told.deliveredCount();
        final long durationNs = told.durationNs();
        final byte[] certificate = new byte[told.certificateLength()];
        told.getCertificate(certificate, 0, certificate.length);
        return new Delivery(liveCount, deliveredCount, durationNs, Certificate.parse(certificate));
    }

    /**
     * Excludes a node from the network for ever.
     *
     * @param node id.
     * @throws IOException if the node does not answer, does not allow it, or does not know the other node. Also if a ledger needs the
     *                     other node for its majority, or if it is the last running holder of some frames.
     */
    public synchronized void remove(final NodeId node) throws IOException {
        remove(node, BooleanType.F);
    }

    /** Does the same as {@link #remove}, even if a named ledger loses its majority, or the store loses frames. */
    public synchronized void removeForced(final NodeId node) throws IOException {
        remove(node, BooleanType.T);
    }

    private void remove(final NodeId node, final BooleanType isForced) throws IOException {
        final byte[] id = DigestCodec.encode(List.of(node.digest()));
        connection.send((buffer, header) -> new RemoveEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putNode(id, 0, id.length)
                .isForced(isForced));
        connection.answer(new RemovedDecoder(), RequestConnection.ANSWER_MS);
    }

    /**
     * Returns a state of the ledger, after checking its proof.
     *
     * @param isLatest whether the state must contain all commands that have an outcome. This takes some milliseconds more.
     *                 Otherwise it is usually about a second old.
     * @return the proof.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger.
     */
    public synchronized StateProof state(final boolean isLatest) throws IOException {
        sendToLedger((buffer, header) -> new GetStateEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .isLatest(isLatest ? BooleanType.T : BooleanType.F));
        return checkedState(LedgerTimeouts.LEDGER_MS + RequestConnection.ANSWER_MS);
    }

    /**
     * Returns the latest state for some keys, after checking its proof. If a transaction has locked one of them, the node ends it first.
     *
     * @param key      the key, or the start of the keys.
     * @param isPrefix whether it is the start.
     * @return a state in which these keys have all changes that have succeeded before.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger.
     */
    public synchronized StateProof latest(final byte[] key, final boolean isPrefix) throws IOException {
        requireLength("key", key, TreeNodeLayout.MAX_KEY_LENGTH);
        if (ledger == null) { // the main ledger has no transactions
            return state(true);
        }
        sendToLedger((buffer, header) -> new GetResolvedStateEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .isPrefix(isPrefix ? BooleanType.T : BooleanType.F)
                .putKey(key, 0, key.length));
        return checkedState(3 * LedgerTimeouts.LEDGER_MS
                + RequestConnection.ANSWER_MS); // a state, the transactions, and another state
    }

    /**
     * Returns the named ledgers, in the order of their creation. The main ledger must be selected.
     *
     * @param isLatest as for {@link #state}.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger.
     */
    public synchronized List<LedgerDefinition> ledgers(final boolean isLatest) throws IOException {
        try {
            return LedgerDefinition.all(new CertifiedMap(state(isLatest).state(), this::frame));
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Lets the node create a named ledger, see {@link VenationNode#createLedger}. */
    public synchronized int createLedger(final String name, final List<NodeId> members, final Epoch.Trust trust)
            throws IOException {
        final byte[] ids = RequestCodec.bytes(members);
        final byte[] text = name.getBytes(UTF_8);
        connection.send((buffer, header) -> new CreateLedgerEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .trustsNobody(trust == Epoch.Trust.NOBODY ? BooleanType.T : BooleanType.F)
                .putNodes(ids, 0, ids.length)
                .putName(text, 0, text.length));
        return connection
                .answer(new LedgerCreatedDecoder(), LedgerTimeouts.MEMBERS_MS + RequestConnection.ANSWER_MS)
                .missingCount();
    }

    /** Submits a command, and waits for its receipt. The caller checks it. */
    synchronized CommitReceipt submitForReceipt(final byte[] command, final long timeoutMs) throws IOException {
        sendToLedger((buffer, header) -> new SubmitForReceiptEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putCommand(command, 0, command.length));
        try {
            return CommitReceipt.parse(connection.answerInParts(timeoutMs));
        } catch (final IllegalArgumentException e) {
            throw new IOException("the node has sent a wrong receipt: " + e.getMessage(), e);
        }
    }

    private StateProof checkedState(final long timeoutMs) throws IOException {
        try {
            final StateProof proof = StateProof.parse(connection.answerInParts(timeoutMs));
            proof.check();
            return proof;
        } catch (final IllegalArgumentException e) {
            throw new IOException("the node has sent a wrong state of the ledger: " + e.getMessage(), e);
        }
    }

    /**
     * Returns a frame of a state, after checking it. This is a source for {@link io.venation.ledger.CertifiedMap}.
     *
     * @param digest of the frame.
     * @return 12,288 bytes.
     * @throws UncheckedIOException if the node does not answer, does not allow it, or cannot find the frame.
     */
    public synchronized byte[] frame(final Digest digest) {
        final byte[] bytes = DigestCodec.encode(List.of(digest));
        try {
            sendToLedger((buffer, header) ->
                    new GetFrameEncoder().wrapAndApplyHeader(buffer, 0, header).putDigest(bytes, 0, bytes.length));
            final StateFrameDecoder answer =
                    connection.answer(new StateFrameDecoder(), LedgerTimeouts.LEDGER_MS + RequestConnection.ANSWER_MS);
            final byte[] frame = new byte[LatticeFrame.LENGTH];
            answer.getFrame(frame, 0, frame.length);
            if (!Digest.of(frame).equals(digest)) {
                throw new IOException("the node has sent a wrong frame of the ledger");
            }
            return frame;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Submits a command to the ledger, and waits for its outcome.
     *
     * @param command for the state machine of the ledger. That of {@code venation node start} is an
     *                {@link io.venation.ledger.OrderedMap}.
     * @return the outcome.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger. If it reports that the
     *                     ledger does not answer, the command can still take effect.
     */
    public synchronized Submission submit(final byte... command) throws IOException {
        requireLength("command", command, Ledger.COMMAND_LIMIT);
        sendToLedger((buffer, header) ->
                new SubmitEncoder().wrapAndApplyHeader(buffer, 0, header).putCommand(command, 0, command.length));
        final SubmittedDecoder submitted =
                connection.answer(new SubmittedDecoder(), LedgerTimeouts.LEDGER_MS + RequestConnection.ANSWER_MS);
        final byte[] result = new byte[submitted.resultLength()];
        submitted.getResult(result, 0, result.length);
        return new Submission(
                new Outcome(submitted.height(), (int) submitted.index(), result, null), submitted.durationNs());
    }

    /**
     * Submits a command, and waits until a certificate of the members covers it and its result.
     *
     * @param command as for {@link #submit}.
     * @return the outcome, with a verified receipt.
     * @throws IOException if the node refuses the command, or if the outcome is unknown. The message distinguishes the two.
     */
    public synchronized Submission submitCertified(final byte... command) throws IOException {
        requireLength("command", command, Ledger.COMMAND_LIMIT);
        final long startNs = System.nanoTime();
        CommitReceipt receipt = null;
        try {
            receipt = submitForReceipt(command, LedgerTimeouts.LEDGER_MS + RequestConnection.ANSWER_MS);
            final long durationNs = System.nanoTime() - startNs;
            final CommandResult applied = receipt.applied();
            if (!Arrays.equals(applied.command(), command)
                    || !historyOf(receipt.state()).isValid(receipt)) {
                throw new IOException("the node has sent a wrong receipt");
            }
            return new Submission(
                    new Outcome(applied.height(), applied.index(), applied.result(), receipt), durationNs);
        } catch (final IOException e) {
            if (receipt == null
                    && e instanceof RequestConnection.ReportedException
                    && !e.getMessage().contains(LedgerTimeouts.LATE_EFFECT)) {
                throw e;
            }
            throw new IOException(
                    "the outcome is unknown, so check it before you repeat the command: " + e.getMessage(), e);
        }
    }

    /** Returns the changes of the members up to a state. The latest state costs a command, so it is the last resort. */
    private EpochHistory historyOf(final LedgerState state) throws IOException {
        if (history == null || history.signers(state) == null) {
            history = state(false).check();
        }
        if (history.signers(state) == null) {
            history = state(true).check();
        }
        return history;
    }

    /**
     * Changes the map of the ledger without a majority of its members, see {@link ClusterLedger#putProvisional}.
     *
     * @param key   up to 152 bytes.
     * @param value up to 1,024 bytes; null to delete the key.
     * @return the number of nodes that have the change on disk.
     * @throws IOException if the node does not answer, does not allow it, does not use the ledger, or refuses the change.
     */
    public synchronized int putProvisional(final byte[] key, final byte[] value) throws IOException {
        requireLength("key", key, TreeNodeLayout.MAX_KEY_LENGTH);
        if (value != null) {
            requireLength("value", value, TreeNodeLayout.MAX_VALUE_LENGTH);
        }
        sendToLedger((buffer, header) -> ProvisionalRequests.put(buffer, header, key, value));
        return (int) connection
                .answer(new ProvisionalPutDecoder(), LedgerTimeouts.LEDGER_MS + RequestConnection.ANSWER_MS)
                .nodeCount();
    }

    /**
     * Returns the entries of the map that provisional writes have changed.
     *
     * @param prefix of their keys.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger.
     */
    public synchronized ProvisionalEntries provisional(final byte... prefix) throws IOException {
        requireLength("prefix", prefix, TreeNodeLayout.MAX_KEY_LENGTH);
        sendToLedger((buffer, header) -> ProvisionalRequests.get(buffer, header, prefix));
        return ProvisionalRequests.decode(
                connection.answerInParts(RequestConnection.ANSWER_MS), ProvisionalEntries::new);
    }

    /**
     * Gives the ledger other members, and waits until they keep it.
     *
     * @param nodes the next members, of which a majority must run; two thirds if they do not trust each other.
     * @param trust whom they trust. It determines the possible numbers of members.
     * @return 0 if the new members keep the ledger. If the current members do not trust each other, the number of those that must sign the
     *     same change within an hour.
     * @throws IOException if the node does not answer, does not allow it, or does not use the ledger, or if the new members
     *                     do not begin.
     */
    public synchronized int replaceMembers(final List<NodeId> nodes, final Epoch.Trust trust) throws IOException {
        final byte[] ids = RequestCodec.bytes(nodes);
        sendToLedger((buffer, header) -> new ReplaceMembersEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .trustsNobody(trust == Epoch.Trust.NOBODY ? BooleanType.T : BooleanType.F)
                .putNodes(ids, 0, ids.length));
        return connection
                .answer(new MembersReplacedDecoder(), LedgerTimeouts.MEMBERS_MS + RequestConnection.ANSWER_MS)
                .missingCount();
    }

    /**
     * Continues the ledger after a majority of its members was lost for good. The node must be one of the others.
     *
     * @param nodes       the next members, up to 7, with the node. If there is none, the node chooses itself, and two others if they
     *                    run.
     * @param isConfirmed false to change nothing, and only find out what would happen.
     * @return the height after which commands are lost, and the members.
     * @throws IOException if the node does not answer, does not allow it, or is no member; if the ledger works; or if the new members
     *                     do not begin.
     */
    public synchronized RecoveryPlan recover(final List<NodeId> nodes, final boolean isConfirmed) throws IOException {
        final byte[] ids = RequestCodec.bytes(nodes);
        sendToLedger((buffer, header) -> new RecoverEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .isConfirmed(isConfirmed ? BooleanType.T : BooleanType.F)
                .putNodes(ids, 0, ids.length));
        final RecoveredDecoder answer =
                connection.answer(new RecoveredDecoder(), LedgerTimeouts.MEMBERS_MS + RequestConnection.ANSWER_MS);
        final byte[] members = new byte[answer.membersLength()];
        answer.getMembers(members, 0, members.length);
        final byte[] lost = new byte[answer.lostLength()];
        answer.getLost(lost, 0, lost.length);
        return new RecoveryPlan(answer.height(), answer.timeMs(), RequestCodec.ids(members), RequestCodec.ids(lost));
    }

    @Override
    public void close() {
        connection.close();
    }
}
