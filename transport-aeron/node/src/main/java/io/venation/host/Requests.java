package io.venation.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cam.StoreCommand;
import io.venation.codec.cluster.PrepareEncoder;
import io.venation.codec.node.BooleanType;
import io.venation.codec.node.CreateLedgerDecoder;
import io.venation.codec.node.FailureDecoder;
import io.venation.codec.node.FailureEncoder;
import io.venation.codec.node.ForLedgerDecoder;
import io.venation.codec.node.GetFrameDecoder;
import io.venation.codec.node.GetProvisionalDecoder;
import io.venation.codec.node.GetResolvedStateDecoder;
import io.venation.codec.node.GetStateDecoder;
import io.venation.codec.node.GetStatusDecoder;
import io.venation.codec.node.GetWorkDecoder;
import io.venation.codec.node.JoinDecoder;
import io.venation.codec.node.JoinedEncoder;
import io.venation.codec.node.LedgerCreatedEncoder;
import io.venation.codec.node.MembersReplacedEncoder;
import io.venation.codec.node.MessageHeaderDecoder;
import io.venation.codec.node.MessageHeaderEncoder;
import io.venation.codec.node.ProvisionalPutEncoder;
import io.venation.codec.node.PutProvisionalDecoder;
import io.venation.codec.node.RecoverDecoder;
import io.venation.codec.node.RecoveredEncoder;
import io.venation.codec.node.RemoveDecoder;
import io.venation.codec.node.RemovedEncoder;
import io.venation.codec.node.ReplaceMembersDecoder;
import io.venation.codec.node.StateFrameEncoder;
import io.venation.codec.node.StatusEncoder;
import io.venation.codec.node.SubmitDecoder;
import io.venation.codec.node.SubmitForReceiptDecoder;
import io.venation.codec.node.SubmittedEncoder;
import io.venation.codec.node.TellDecoder;
import io.venation.codec.node.ToldEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerDefinition;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateProof;
import io.venation.node.Payload;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.security.MessageOutput;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.session.ControlText;
import io.venation.tree.TreeDamageException;
import io.venation.tree.TreeNodeLayout;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Answers the requests of {@link NodeClient}. */
final class Requests {
    /** Time for an answer of the ledger. After the end of its leader, it takes some seconds. */
    static final long LEDGER_MS = 20_000;
    /** Time for a change of the members. It is enough for two attempts. */
    static final long MEMBERS_MS = 45_000;

    /** Time for the signatures of other members, if their users want the same change now. */
    private static final long SIGNERS_MS = 2_000;

    /** Part of the failure after a timeout. Clients of all versions recognise an unknown outcome by it. */
    static final String LATE_EFFECT = "A command can still take effect later. ";

    static final String NO_STATE = "no node has provided the state of the ledger. Try again";

    /** Most requests of a user without an answer. Each answer needs memory until the user reads it. */
    static final int WAITING_LIMIT = 1_024;

    /** Status and removal requests that may wait beyond that limit. An operator needs them while the ledger does not answer. */
    static final int URGENT_LIMIT = 16;

    private static final int PART_LENGTH = 32_768;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Runnable NOTHING = () -> {};
    private static final String UNKNOWN_REQUEST = "the node does not know this request. Does it run an older version?";

    /** Work that sends its own answer. */
    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    /** Work that can wait for the ledger, the disk, other nodes or the user. So it needs a thread of its own. */
    private record Waiting(Runnable work) implements Runnable {
        @Override
        public void run() {
            try {
                work.run();
            } catch (final CompletionException e) {
                if (!(e.getCause() instanceof NodeThread.ClosedException)) { // otherwise the connection ends too
                    throw e;
                }
            }
        }
    }

    /** By user: its requests whose answers are not sent yet. */
    private final Map<NodeId, Integer> waitingCounts = new ConcurrentHashMap<>();

    private final VenationNode node;
    private final NodeDirectory directory;
    private final EpochClock clock;

    Requests(final VenationNode node, final NodeDirectory directory, final EpochClock clock) {
        this.node = node;
        this.directory = directory;
        this.clock = clock;
    }

    /** Returns whether a message comes from a {@link NodeClient}. */
    static boolean isRequest(final DirectBuffer message) {
        return new MessageHeaderDecoder().wrap(message, 0).schemaId() == MessageHeaderDecoder.SCHEMA_ID;
    }

    /**
     * Decodes a request. Strangers can only join.
     *
     * @return what to do on the thread of the node.
     */
    Runnable decode(final TrustedNode from, final MessageOutput output, final DirectBuffer message) throws IOException {
        final Runnable action = action(from, output, message);
        if (!(action instanceof Waiting)) {
            return action;
        }
        final int template = new MessageHeaderDecoder().wrap(message, 0).templateId();
        final boolean isUrgent = template == GetStatusDecoder.TEMPLATE_ID || template == RemoveDecoder.TEMPLATE_ID;
        if (waitingCounts.merge(from.id(), 1, Integer::sum) > WAITING_LIMIT + (isUrgent ? URGENT_LIMIT : 0)) {
            release(from.id());
            fail(output, "too many requests of this key wait for their answers. Try again");
            return NOTHING;
        }
        return () -> Thread.startVirtualThread(() -> {
            try {
                action.run();
            } finally {
                release(from.id());
            }
        });
    }

    private void release(final NodeId user) {
        waitingCounts.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
    }

    private Runnable action(final TrustedNode from, final MessageOutput output, final DirectBuffer message)
            throws IOException {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        if (header.templateId() == JoinDecoder.TEMPLATE_ID) {
            final byte[] secret = new byte[JoinDecoder.secretLength()];
            final JoinDecoder join = new JoinDecoder().wrapAndApplyHeader(message, 0, header);
            join.getSecret(secret, 0, secret.length);
            join(
                    from,
                    output,
                    node.refusal(join.usesStore() == BooleanType.T, join.trustsNobody() == BooleanType.T),
                    secret);
            return NOTHING;
        }
        if (header.templateId() == GetWorkDecoder.TEMPLATE_ID) {
            fail(output, "this network is not public. Ask a member for a line from `venation node invite`");
            return NOTHING;
        }
        if (header.templateId() == FailureDecoder.TEMPLATE_ID) {
            return NOTHING; // an answer to an answer would never end
        }
        final String refusal = from.id().equals(directory.keys().key().id()) || isAllowed(from, message, header)
                ? null
                : directory.keys().refusal(from.id(), Permission.Kind.OPERATE);
        if (refusal != null) {
            node.onProblem(refusal);
            fail(output, "the node does not allow this. It has printed the command that allows it");
            return NOTHING;
        }
        return switch (header.templateId()) {
            case GetStatusDecoder.TEMPLATE_ID -> onOtherThread(() -> sendStatus(output, node.status()));
            case CreateLedgerDecoder.TEMPLATE_ID -> {
                final CreateLedgerDecoder create = new CreateLedgerDecoder().wrapAndApplyHeader(message, 0, header);
                final Epoch.Trust trust = trust(create.trustsNobody());
                final List<NodeId> nodes = members(create.nodesLength(), create::getNodes, trust);
                final String name = name(create.nameLength(), create::getName);
                yield onOtherThread(output, () -> {
                    final int missingCount = node.createLedger(name, nodes, trust);
                    send(
                            output,
                            (buffer, to) -> new LedgerCreatedEncoder()
                                    .wrapAndApplyHeader(buffer, 0, to)
                                    .missingCount((short) missingCount));
                });
            }
            case ForLedgerDecoder.TEMPLATE_ID -> {
                final ForLedgerDecoder selection = new ForLedgerDecoder().wrapAndApplyHeader(message, 0, header);
                final String name = name(selection.nameLength(), selection::getName);
                final UnsafeBuffer request =
                        new UnsafeBuffer(bytes(selection.requestLength(), message.capacity(), selection::getRequest));
                final ClusterLedger ledger;
                try {
                    ledger = node.ledger(name);
                } catch (final IOException e) {
                    fail(output, e.getMessage());
                    yield NOTHING;
                }
                yield decode(ledger, output, request, header.wrap(request, 0));
            }
            case TellDecoder.TEMPLATE_ID -> {
                final TellDecoder tell = new TellDecoder().wrapAndApplyHeader(message, 0, header);
                final long deadlineMs = tell.deadlineMs();
                final byte[] data = bytes(tell.dataLength(), Payload.LENGTH_LIMIT, tell::getData);
                yield onOtherThread(() -> tell(output, data, deadlineMs));
            }
            case RemoveDecoder.TEMPLATE_ID -> {
                final RemoveDecoder request = new RemoveDecoder().wrapAndApplyHeader(message, 0, header);
                final Digest removed = NodeClient.digest(request::getNode);
                yield onOtherThread(() -> remove(output, removed));
            }
            case GetStateDecoder.TEMPLATE_ID,
                    GetFrameDecoder.TEMPLATE_ID,
                    GetResolvedStateDecoder.TEMPLATE_ID,
                    SubmitDecoder.TEMPLATE_ID,
                    SubmitForReceiptDecoder.TEMPLATE_ID,
                    PutProvisionalDecoder.TEMPLATE_ID,
                    GetProvisionalDecoder.TEMPLATE_ID,
                    ReplaceMembersDecoder.TEMPLATE_ID,
                    RecoverDecoder.TEMPLATE_ID -> {
                final ClusterLedger ledger = node.startedLedger();
                if (ledger == null) {
                    fail(
                            output,
                            "the node does not use the ledger. Start it with --ledger: venation node start --ledger");
                    yield NOTHING;
                }
                yield decode(ledger, output, message, header);
            }
            default -> {
                fail(output, UNKNOWN_REQUEST);
                yield NOTHING;
            }
        };
    }

    private void sendStatus(final MessageOutput output, final CompletableFuture<NodeStatus> status) {
        sendInParts(output, node.format(status.join()).getBytes(UTF_8));
    }

    private static Epoch.Trust trust(final BooleanType trustsNobody) {
        return trustsNobody == BooleanType.T ? Epoch.Trust.NOBODY : Epoch.Trust.MEMBERS;
    }

    /** Decodes the members of an epoch. */
    private static List<NodeId> members(final int length, final ControlText.Getter getter, final Epoch.Trust trust)
            throws IOException {
        final List<NodeId> nodes = nodes(length, getter);
        if (!trust.allows(nodes.size())) {
            throw new IOException("nodes: " + nodes.size() + " cannot keep the ledger");
        }
        return nodes;
    }

    /** Decodes the name of a ledger. */
    private static String name(final int length, final ControlText.Getter getter) throws IOException {
        final String name = new String(bytes(length, TreeNodeLayout.MAX_KEY_LENGTH, getter), UTF_8);
        if (!LedgerDefinition.isName(name)) {
            throw new IOException("the name of a ledger must have " + LedgerDefinition.NAME_RULE);
        }
        return name;
    }

    /** Returns whether a request for the ledger comes from a user of the network's store. */
    private boolean isAllowed(final TrustedNode from, final DirectBuffer message, final MessageHeaderDecoder header)
            throws IOException {
        final boolean isRead = header.templateId() == GetStateDecoder.TEMPLATE_ID
                || header.templateId() == GetFrameDecoder.TEMPLATE_ID;
        final boolean isWrite = header.templateId() == SubmitDecoder.TEMPLATE_ID
                && StoreCommand.isOfWriter(from.id().digest(), command(message, header));
        return isRead && directory.keys().refusal(from.id(), Permission.Kind.STORE_READ) == null
                || (isRead || isWrite) && directory.keys().refusal(from.id(), Permission.Kind.STORE_WRITE) == null;
    }

    private static byte[] command(final DirectBuffer message, final MessageHeaderDecoder header) throws IOException {
        final SubmitDecoder submit = new SubmitDecoder().wrapAndApplyHeader(message, 0, header);
        return bytes(submit.commandLength(), Ledger.COMMAND_LIMIT, submit::getCommand);
    }

    /** Decodes a request for the ledger. */
    private Runnable decode(
            final ClusterLedger ledger,
            final MessageOutput output,
            final DirectBuffer message,
            final MessageHeaderDecoder header)
            throws IOException {
        switch (header.templateId()) {
            case GetStateDecoder.TEMPLATE_ID -> {
                final boolean isLatest = new GetStateDecoder()
                                .wrapAndApplyHeader(message, 0, header)
                                .isLatest()
                        == BooleanType.T;
                return onOtherThread(output, () -> {
                    final StateProof known = isLatest ? null : ledger.proof();
                    sendInParts(output, (known == null ? ledger.latest() : known).toBytes());
                });
            }
            case GetResolvedStateDecoder.TEMPLATE_ID -> {
                final GetResolvedStateDecoder get =
                        new GetResolvedStateDecoder().wrapAndApplyHeader(message, 0, header);
                final boolean isPrefix = get.isPrefix() == BooleanType.T;
                final byte[] key = bytes(get.keyLength(), TreeNodeLayout.MAX_KEY_LENGTH, get::getKey);
                return onOtherThread(output, () -> {
                    final StateProof proof = ledger == node.ledger()
                            ? ledger.latest()
                            : node.namedLedgers().latest(ledger, key, isPrefix);
                    sendInParts(output, proof.toBytes());
                });
            }
            case GetStatusDecoder.TEMPLATE_ID -> {
                return onOtherThread(() -> sendStatus(output, node.status(ledger)));
            }
            case SubmitForReceiptDecoder.TEMPLATE_ID -> {
                final SubmitForReceiptDecoder submit =
                        new SubmitForReceiptDecoder().wrapAndApplyHeader(message, 0, header);
                final UnsafeBuffer command =
                        new UnsafeBuffer(bytes(submit.commandLength(), Ledger.COMMAND_LIMIT, submit::getCommand));
                return onOtherThread(
                        output,
                        () -> sendInParts(
                                output,
                                await(ledger.submit(command, true), ledger.arguments())
                                        .receipt()
                                        .toBytes()));
            }
            case GetFrameDecoder.TEMPLATE_ID -> {
                final GetFrameDecoder request = new GetFrameDecoder().wrapAndApplyHeader(message, 0, header);
                final Digest frame = NodeClient.digest(request::getDigest);
                return onOtherThread(() -> sendStateFrame(output, ledger.frame(frame)));
            }
            case SubmitDecoder.TEMPLATE_ID -> {
                final byte[] command = command(message, header);
                final boolean withReceipt =
                        StoreCommand.isOfWriter(command); // a confirmed root must survive the leader
                return onOtherThread(() -> {
                    final long startNs = System.nanoTime();
                    answer(
                            ledger,
                            output,
                            ledger.submit(new UnsafeBuffer(command), withReceipt),
                            outcome -> sendOutcome(output, outcome, System.nanoTime() - startNs));
                });
            }
            case PutProvisionalDecoder.TEMPLATE_ID -> {
                final ProvisionalRequests.Put put = ProvisionalRequests.put(message, header);
                return onOtherThread(() -> answer(
                        ledger,
                        output,
                        ledger.putProvisional(put.key(), put.value()),
                        count -> send(
                                output,
                                (buffer, to) -> new ProvisionalPutEncoder()
                                        .wrapAndApplyHeader(buffer, 0, to)
                                        .nodeCount(count))));
            }
            case GetProvisionalDecoder.TEMPLATE_ID -> {
                final byte[] prefix = ProvisionalRequests.prefix(message, header);
                return onOtherThread(
                        () -> sendInParts(output, ProvisionalRequests.encode(ledger.provisionalEntries(prefix))));
            }
            case RecoverDecoder.TEMPLATE_ID -> {
                final RecoverDecoder recover = new RecoverDecoder().wrapAndApplyHeader(message, 0, header);
                final boolean isConfirmed = recover.isConfirmed() == BooleanType.T;
                final List<NodeId> nodes = nodes(recover.nodesLength(), recover::getNodes);
                return onOtherThread(() -> recover(new LedgerRecovery(node, ledger), output, nodes, isConfirmed));
            }
            case ReplaceMembersDecoder.TEMPLATE_ID -> {
                final ReplaceMembersDecoder replace =
                        new ReplaceMembersDecoder().wrapAndApplyHeader(message, 0, header);
                final Epoch.Trust trust = trust(replace.trustsNobody());
                final List<NodeId> nodes = members(replace.nodesLength(), replace::getNodes, trust);
                return onOtherThread(() -> {
                    if (trust == Epoch.Trust.NOBODY && ledger.needsTrust()) {
                        fail(output, "this node runs with --store, so its network needs members that trust each other");
                    } else if (!ledger.allows(trust)) {
                        fail(output, "this ledger was created with --trust nobody, which cannot change. Omit --trust");
                    } else if (ledger.epoch().members().contains(node.id().digest())) {
                        replaceMembers(ledger, output, nodes, trust);
                    } else {
                        fail(
                                output,
                                "only a member of the ledger can change the members. Run the command at one of them. List them:"
                                        + " venation ledger members" + ledger.arguments());
                    }
                });
            }
            default -> {
                fail(output, UNKNOWN_REQUEST);
                return NOTHING;
            }
        }
    }

    /** Sends a frame of the ledger's state, or a failure if it is null. */
    static void sendStateFrame(final MessageOutput output, final byte[] frame) {
        if (frame == null) {
            fail(output, NO_STATE);
        } else {
            send(
                    output,
                    (buffer, header) -> new StateFrameEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .putFrame(frame, 0, frame.length));
        }
    }

    private static List<NodeId> nodes(final int length, final ControlText.Getter getter) throws IOException {
        return ids(bytes(length, Epoch.STRANGER_LIMIT * ReceiptLayout.DIGEST_LENGTH, getter));
    }

    /** Decodes the ids of nodes, without repetitions. */
    static List<NodeId> ids(final byte... bytes) {
        return IntStream.range(0, bytes.length / ReceiptLayout.DIGEST_LENGTH)
                .mapToObj(i -> NodeId.of(Digest.read(bytes, i * ReceiptLayout.DIGEST_LENGTH)))
                .distinct()
                .toList();
    }

    /** Encodes the ids of nodes, for {@link #ids}. */
    static byte[] bytes(final List<NodeId> nodes) {
        return FrameMessages.encode(nodes.stream().map(NodeId::digest).toList());
    }

    private static void recover(
            final LedgerRecovery recovery,
            final MessageOutput output,
            final List<NodeId> nodes,
            final boolean isConfirmed) {
        final NodeClient.RecoveryPlan plan;
        try {
            plan = isConfirmed ? recovery.run(nodes) : recovery.plan(nodes);
        } catch (final IOException e) {
            fail(output, e.getMessage());
            return;
        }
        final byte[] members = bytes(plan.members());
        final byte[] lost = bytes(plan.lost());
        send(
                output,
                (buffer, header) -> new RecoveredEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .height(plan.height())
                        .timeMs(plan.timeMs())
                        .putMembers(members, 0, members.length)
                        .putLost(lost, 0, lost.length));
    }

    static byte[] bytes(final int length, final int limit, final ControlText.Getter getter) throws IOException {
        if (length < 0 || length > limit) {
            throw new IOException("length=" + length + ": must be at most " + limit);
        }
        return ControlText.bytes(length, limit, getter);
    }

    /** The thread of the node must not wait for the ledger, the disk, other nodes or the user. */
    private static Runnable onOtherThread(final Runnable action) {
        return new Waiting(action);
    }

    /** Does the same, and sends the message of a failure to the user. */
    private static Runnable onOtherThread(final MessageOutput output, final Task task) {
        return onOtherThread(() -> {
            try {
                task.run();
            } catch (final IOException e) {
                fail(output, e.getMessage());
            } catch (final TreeDamageException e) {
                fail(output, NO_STATE);
            }
        });
    }

    /** Waits for a result of the ledger, and passes it on or sends its failure. */
    private static <T> void answer(
            final ClusterLedger ledger,
            final MessageOutput output,
            final CompletableFuture<T> result,
            final Consumer<T> onResult) {
        final T value;
        try {
            value = await(result, ledger.arguments());
        } catch (final IOException e) {
            fail(output, e.getMessage());
            return;
        }
        onResult.accept(value);
    }

    /**
     * Waits for a result of the ledger.
     *
     * @throws IOException if it fails, or does not arrive. The message is one line for the user.
     */
    static <T> T await(final CompletableFuture<T> result) throws IOException {
        return await(result, "");
    }

    /** Does the same for any ledger, whose {@link ClusterLedger#arguments} the message then contains. */
    static <T> T await(final CompletableFuture<T> result, final String arguments) throws IOException {
        return await(result, arguments, LATE_EFFECT);
    }

    /** Does the same for a request that changes nothing. */
    static <T> T awaitRead(final CompletableFuture<T> result, final String arguments) throws IOException {
        return await(result, arguments, "");
    }

    private static <T> T await(final CompletableFuture<T> result, final String arguments, final String warning)
            throws IOException {
        try {
            return result.get(LEDGER_MS, TimeUnit.MILLISECONDS);
        } catch (final TimeoutException e) {
            throw new IOException(
                    "the ledger does not answer, because too few of its members run, or they cannot reach each other. "
                            + warning
                            + "If members are lost for good: venation ledger recover"
                            + arguments,
                    e);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static void sendOutcome(final MessageOutput output, final Outcome outcome, final long durationNs) {
        send(
                output,
                (buffer, header) -> new SubmittedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .height(outcome.height())
                        .index(outcome.index())
                        .durationNs(durationNs)
                        .putResult(outcome.result(), 0, outcome.result().length));
    }

    private static void replaceMembers(
            final ClusterLedger ledger, final MessageOutput output, final List<NodeId> nodes, final Epoch.Trust trust) {
        final Epoch before = ledger.epoch();
        final long startNs = System.nanoTime();
        int missingCount = 0;
        ledger.replaceMembers(nodes, trust);
        while (!isKeptBy(nodes, trust, ledger, before.number())) {
            final long waitedNs = System.nanoTime() - startNs;
            if (waitedNs > TimeUnit.MILLISECONDS.toNanos(MEMBERS_MS)) {
                fail(
                        output,
                        "too few of the new members run with --ledger. The old ones continue until they do. To cancel this, choose"
                                + " other members");
                return;
            }
            missingCount = before.trust() == Epoch.Trust.MEMBERS ? 0 : ledger.missingSigners(nodes, trust);
            if (missingCount > 0 && waitedNs > TimeUnit.MILLISECONDS.toNanos(SIGNERS_MS)) {
                break; // the users of other members decide later
            }
            LockSupport.parkNanos(POLL_NS);
        }
        final short missing = (short) missingCount;
        send(
                output,
                (buffer, header) -> new MembersReplacedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .missingCount(missing));
    }

    /** Returns whether nodes keep the ledger in a later epoch, and this node has a state of it. */
    private static boolean isKeptBy(
            final List<NodeId> nodes, final Epoch.Trust trust, final ClusterLedger ledger, final long before) {
        final Epoch latest = ledger.epoch();
        final LedgerState state = ledger.localState();
        return latest.number() > before
                && latest.trust() == trust
                && latest.members().equals(nodes.stream().map(NodeId::digest).toList())
                && state != null
                && state.epoch() == latest.number();
    }

    private void join(final TrustedNode from, final MessageOutput output, final String refusal, final byte... secret)
            throws IOException {
        final boolean isInvited = Invitation.isValid(secret, directory.invitationKey(), clock.time());
        if (!isInvited || refusal != null) {
            fail(
                    output,
                    isInvited
                            ? refusal
                            : "the join line is wrong or too old. Print a new one on that node: venation node invite");
            return;
        }
        if (directory.keys().changeTrusted(nodes -> withMember(nodes, from)).isRefused(from.id())) {
            fail(
                    output,
                    "the node does not trust this one. On that machine: venation keys trust NAME " + from.id()
                            + directory.keys().option());
            return; // the connection is older than the removal
        }
        final byte[] founder = FrameMessages.encode(List.of(node.founding().founder()));
        final byte[] nonce = FrameMessages.encode(List.of(node.founding().nonce()));
        send(
                output,
                (buffer, header) -> new JoinedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putFounder(founder, 0, founder.length)
                        .putNonce(nonce, 0, nonce.length));
    }

    /** Adds the permission to be a member. It survives a restart of this node, which may be the only one that knows the new one. */
    private static TrustedNodes withMember(final TrustedNodes nodes, final TrustedNode joining) {
        final TrustedNode known = nodes.find(joining.id());
        if (nodes.isRefused(joining.id())) {
            return nodes;
        }
        if (known == null) {
            return nodes.with(TrustedNode.unnamed(joining.id(), List.of(Permission.MEMBER), ""));
        }
        if (known.allows(Permission.Kind.MEMBER, "")) {
            return nodes;
        }
        final List<Permission> permissions = new ArrayList<>(known.permissions());
        permissions.add(Permission.MEMBER);
        return nodes.without(known.name())
                .with(new TrustedNode(known.name(), known.id(), permissions, known.address()));
    }

    private void tell(final MessageOutput output, final byte[] data, final long deadlineMs) {
        final NodeClient.Delivery delivery = node.broadcast(data, deadlineMs).join();
        final byte[] certificate = delivery.certificate().toBytes();
        send(
                output,
                (buffer, header) -> new ToldEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .liveCount(delivery.liveCount())
                        .deliveredCount(delivery.deliveredCount())
                        .durationNs(delivery.durationNs())
                        .putCertificate(certificate, 0, certificate.length));
    }

    private void remove(final MessageOutput output, final Digest removed) {
        final String problem = node.remove(removed).join();
        if (problem == null) {
            send(output, (buffer, header) -> new RemovedEncoder().wrapAndApplyHeader(buffer, 0, header));
        } else {
            fail(output, NodeId.of(removed) + ": " + problem);
        }
    }

    /** Sends an answer of any length. */
    static void sendInParts(final MessageOutput output, final byte... text) {
        int from = 0;
        do {
            final int start = from;
            final int length = Math.min(PART_LENGTH, text.length - start);
            send(
                    output,
                    (buffer, header) -> new StatusEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .isLast(start + length == text.length ? BooleanType.T : BooleanType.F)
                            .putText(text, start, length));
            from += length;
        } while (from < text.length);
    }

    static void fail(final MessageOutput output, final String reason) {
        final byte[] text = reason.getBytes(UTF_8);
        send(
                output,
                (buffer, header) -> new FailureEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putReason(text, 0, text.length));
    }

    /** Sends an answer, or nothing if the user has gone. */
    static void send(
            final MessageOutput output,
            final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> answer) {
        try {
            output.send(encode(answer));
        } catch (final IOException e) {
            // the user has gone
        }
    }

    /** Encodes a request or an answer. */
    static byte[] encode(final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> message) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int end =
                message.apply(buffer, new MessageHeaderEncoder()).limit(); // can replace the array of the buffer
        return end == buffer.capacity() ? buffer.byteArray() : Arrays.copyOf(buffer.byteArray(), end);
    }

    /** Encodes the message that lets a node prepare for the next epoch. */
    static byte[] prepare(final Epoch next) {
        final byte[] epoch = next.toBytes();
        return encodeCluster((buffer, header) ->
                new PrepareEncoder().wrapAndApplyHeader(buffer, 0, header).putEpoch(epoch, 0, epoch.length));
    }

    /** Encodes a message of the schema {@code cluster}. */
    static byte[] encodeCluster(
            final BiFunction<
                            MutableDirectBuffer,
                            io.venation.codec.cluster.MessageHeaderEncoder,
                            MessageEncoderFlyweight>
                    message) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final MessageEncoderFlyweight encoder =
                message.apply(buffer, new io.venation.codec.cluster.MessageHeaderEncoder());
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }
}
