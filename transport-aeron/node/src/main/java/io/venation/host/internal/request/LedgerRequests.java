package io.venation.host.internal.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cam.internal.StoreCommand;
import io.venation.host.NodeClient;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.host.internal.connection.LocalNode;
import io.venation.host.internal.connection.ProvisionalRequests;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.ledger.LedgerRecovery;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.GetFrameDecoder;
import io.venation.internal.codec.node.GetProvisionalDecoder;
import io.venation.internal.codec.node.GetResolvedStateDecoder;
import io.venation.internal.codec.node.GetStateDecoder;
import io.venation.internal.codec.node.GetStatusDecoder;
import io.venation.internal.codec.node.MembersReplacedEncoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.ProvisionalPutEncoder;
import io.venation.internal.codec.node.PutProvisionalDecoder;
import io.venation.internal.codec.node.RecoverDecoder;
import io.venation.internal.codec.node.RecoveredEncoder;
import io.venation.internal.codec.node.ReplaceMembersDecoder;
import io.venation.internal.codec.node.SubmitDecoder;
import io.venation.internal.codec.node.SubmitForReceiptDecoder;
import io.venation.internal.codec.node.SubmittedEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.internal.MessageOutput;
import io.venation.tree.internal.TreeNodeLayout;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers the requests for one of the ledgers. The caller has checked the permission. Thread-safe. */
final class LedgerRequests {
    static final String UNKNOWN_REQUEST = "the node does not know this request. Does it run an older version?";

    /** Time for the signatures of other members, if their users want the same change now. */
    private static final long SIGNERS_MS = 2_000;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NodeOperations node;
    private final LocalNode local;

    LedgerRequests(final NodeOperations node, final LocalNode local) {
        this.node = node;
        this.local = local;
    }

    /** Decodes a request for the ledger. */
    Runnable decode(
            final HostedLedger ledger,
            final MessageOutput output,
            final DirectBuffer message,
            final MessageHeaderDecoder header)
            throws IOException {
        return switch (header.templateId()) {
            case GetStateDecoder.TEMPLATE_ID -> {
                final boolean isLatest = new GetStateDecoder()
                                .wrapAndApplyHeader(message, 0, header)
                                .isLatest()
                        == BooleanType.T;
                yield Waiting.onOtherThread(output, () -> {
                    final StateProof known = isLatest ? null : ledger.states().proof();
                    AnswerSender.sendInParts(output, (known == null ? ledger.latest() : known).toBytes());
                });
            }
            case GetResolvedStateDecoder.TEMPLATE_ID -> {
                final GetResolvedStateDecoder get =
                        new GetResolvedStateDecoder().wrapAndApplyHeader(message, 0, header);
                final boolean isPrefix = get.isPrefix() == BooleanType.T;
                final byte[] key = RequestCodec.bytes(get.keyLength(), TreeNodeLayout.MAX_KEY_LENGTH, get::getKey);
                yield Waiting.onOtherThread(output, () -> {
                    final StateProof proof = ledger.isMain()
                            ? ledger.latest()
                            : node.namedLedgers().latest(ledger, key, isPrefix);
                    AnswerSender.sendInParts(output, proof.toBytes());
                });
            }
            case GetStatusDecoder.TEMPLATE_ID ->
                Waiting.onOtherThread(() ->
                        AnswerSender.sendInParts(output, node.status(ledger).getBytes(UTF_8)));
            case SubmitForReceiptDecoder.TEMPLATE_ID -> {
                final SubmitForReceiptDecoder submit =
                        new SubmitForReceiptDecoder().wrapAndApplyHeader(message, 0, header);
                final UnsafeBuffer command = new UnsafeBuffer(
                        RequestCodec.bytes(submit.commandLength(), Ledger.COMMAND_LIMIT, submit::getCommand));
                yield Waiting.onOtherThread(
                        output,
                        () -> AnswerSender.sendInParts(
                                output,
                                ledger.await(ledger.submit(command, true))
                                        .receipt()
                                        .toBytes()));
            }
            case GetFrameDecoder.TEMPLATE_ID -> {
                final GetFrameDecoder request = new GetFrameDecoder().wrapAndApplyHeader(message, 0, header);
                final Digest frame = DigestCodec.digest(request::getDigest);
                yield Waiting.onOtherThread(() ->
                        AnswerSender.sendStateFrame(output, ledger.states().frame(frame)));
            }
            case SubmitDecoder.TEMPLATE_ID -> {
                final byte[] command = RequestFields.command(message, header);
                final boolean withReceipt =
                        StoreCommand.isOfWriter(command); // a confirmed root must survive the leader
                yield Waiting.onOtherThread(() -> {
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
                yield Waiting.onOtherThread(() -> answer(
                        ledger,
                        output,
                        ledger.provisional().putProvisional(put.key(), put.value()),
                        count -> AnswerSender.send(
                                output,
                                (buffer, to) -> new ProvisionalPutEncoder()
                                        .wrapAndApplyHeader(buffer, 0, to)
                                        .nodeCount(count))));
            }
            case GetProvisionalDecoder.TEMPLATE_ID -> {
                final byte[] prefix = ProvisionalRequests.prefix(message, header);
                yield Waiting.onOtherThread(() -> {
                    final NodeClient.ProvisionalEntries all =
                            ledger.provisional().provisionalEntries(prefix);
                    AnswerSender.sendInParts(output, ProvisionalRequests.encode(all.waitingCount(), all.values()));
                });
            }
            case RecoverDecoder.TEMPLATE_ID -> {
                final RecoverDecoder recover = new RecoverDecoder().wrapAndApplyHeader(message, 0, header);
                final boolean isConfirmed = recover.isConfirmed() == BooleanType.T;
                final List<NodeId> nodes = RequestFields.nodes(recover.nodesLength(), recover::getNodes);
                yield Waiting.onOtherThread(
                        () -> recover(new LedgerRecovery(local, ledger), output, nodes, isConfirmed));
            }
            case ReplaceMembersDecoder.TEMPLATE_ID -> {
                final ReplaceMembersDecoder replace =
                        new ReplaceMembersDecoder().wrapAndApplyHeader(message, 0, header);
                final Epoch.Trust trust = RequestFields.trust(replace.trustsNobody());
                final List<NodeId> nodes = RequestFields.members(replace.nodesLength(), replace::getNodes, trust);
                yield Waiting.onOtherThread(() -> {
                    if (trust == Epoch.Trust.NOBODY && ledger.members().needsTrust()) {
                        AnswerSender.fail(
                                output,
                                "this node runs with --store, so its network needs members that trust each other");
                    } else if (!ledger.members().allows(trust)) {
                        AnswerSender.fail(
                                output,
                                "this ledger was created with --trust nobody, which cannot change. Omit --trust");
                    } else if (ledger.members().epoch().members().contains(local.id())) {
                        replaceMembers(ledger, output, nodes, trust);
                    } else {
                        AnswerSender.fail(
                                output,
                                "only a member of the ledger can change the members. Run the command at one of them. List them:"
                                        + " venation ledger members" + ledger.arguments());
                    }
                });
            }
            default -> {
                AnswerSender.fail(output, UNKNOWN_REQUEST);
                yield Waiting.NOTHING;
            }
        };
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
            AnswerSender.fail(output, e.getMessage());
            return;
        }
        final byte[] members = RequestCodec.bytes(plan.members());
        final byte[] lost = RequestCodec.bytes(plan.lost());
        AnswerSender.send(
                output,
                (buffer, header) -> new RecoveredEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .height(plan.height())
                        .timeMs(plan.timeMs())
                        .putMembers(members, 0, members.length)
                        .putLost(lost, 0, lost.length));
    }

    /** Waits for a result of the ledger, and passes it on or sends its failure. */
    private static <T> void answer(
            final HostedLedger ledger,
            final MessageOutput output,
            final CompletableFuture<T> result,
            final Consumer<T> onResult) {
        final T value;
        try {
            value = ledger.await(result);
        } catch (final IOException e) {
            AnswerSender.fail(output, e.getMessage());
            return;
        }
        onResult.accept(value);
    }

    private static void sendOutcome(final MessageOutput output, final Outcome outcome, final long durationNs) {
        AnswerSender.send(
                output,
                (buffer, header) -> new SubmittedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .height(outcome.height())
                        .index(outcome.index())
                        .durationNs(durationNs)
                        .putResult(outcome.result(), 0, outcome.result().length));
    }

    private static void replaceMembers(
            final HostedLedger ledger, final MessageOutput output, final List<NodeId> nodes, final Epoch.Trust trust) {
        final Epoch before = ledger.members().epoch();
        final long startNs = System.nanoTime();
        int missingCount = 0;
        ledger.members().replaceMembers(nodes, trust);
        while (!isKeptBy(nodes, trust, ledger, before.number())) {
            final long waitedNs = System.nanoTime() - startNs;
            if (waitedNs > TimeUnit.MILLISECONDS.toNanos(LedgerTimeouts.MEMBERS_MS)) {
                final String blocked = ledger.diagnosis().udpRemedy();
                AnswerSender.fail(
                        output,
                        blocked == null
                                ? "too few of the new members run with --ledger. The old ones continue until they do. To cancel this, choose"
                                        + " other members"
                                : "the new members cannot begin, so the old ones continue. " + blocked);
                return;
            }
            missingCount =
                    before.trust() == Epoch.Trust.MEMBERS ? 0 : ledger.members().missingSigners(nodes, trust);
            if (missingCount > 0 && waitedNs > TimeUnit.MILLISECONDS.toNanos(SIGNERS_MS)) {
                break; // the users of other members decide later
            }
            LockSupport.parkNanos(POLL_NS);
        }
        final short missing = (short) missingCount;
        AnswerSender.send(
                output,
                (buffer, header) -> new MembersReplacedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .missingCount(missing));
    }

    /** Returns whether nodes keep the ledger in a later epoch, and this node has a state of it. */
    private static boolean isKeptBy(
            final List<NodeId> nodes, final Epoch.Trust trust, final HostedLedger ledger, final long before) {
        final Epoch latest = ledger.members().epoch();
        final LedgerState state = ledger.states().localState();
        return latest.number() > before
                && latest.trust() == trust
                && latest.members().equals(nodes.stream().map(NodeId::digest).toList())
                && state != null
                && state.epoch() == latest.number();
    }
}
