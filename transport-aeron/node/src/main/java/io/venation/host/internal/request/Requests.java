package io.venation.host.internal.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cam.internal.StoreCommand;
import io.venation.host.NodeClient;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.LocalNode;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.CreateLedgerDecoder;
import io.venation.internal.codec.node.FailureDecoder;
import io.venation.internal.codec.node.ForLedgerDecoder;
import io.venation.internal.codec.node.GetFrameDecoder;
import io.venation.internal.codec.node.GetProvisionalDecoder;
import io.venation.internal.codec.node.GetResolvedStateDecoder;
import io.venation.internal.codec.node.GetStateDecoder;
import io.venation.internal.codec.node.GetStatusDecoder;
import io.venation.internal.codec.node.GetWorkDecoder;
import io.venation.internal.codec.node.JoinDecoder;
import io.venation.internal.codec.node.LedgerCreatedEncoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.PutProvisionalDecoder;
import io.venation.internal.codec.node.RecoverDecoder;
import io.venation.internal.codec.node.RemoveDecoder;
import io.venation.internal.codec.node.RemovedEncoder;
import io.venation.internal.codec.node.ReplaceMembersDecoder;
import io.venation.internal.codec.node.SubmitDecoder;
import io.venation.internal.codec.node.SubmitForReceiptDecoder;
import io.venation.internal.codec.node.TellDecoder;
import io.venation.internal.codec.node.ToldEncoder;
import io.venation.ledger.Epoch;
import io.venation.node.internal.Payload;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Dispatches the requests of {@link NodeClient}. Checks their permissions, and limits the number that wait. Thread-safe. */
public final class Requests {
    /** Most requests of a user without an answer. Each answer needs memory until the user reads it. */
    static final int WAITING_LIMIT = 1_024;

    /** Status and removal requests that may wait beyond that limit. An operator needs them while the ledger does not answer. */
    static final int URGENT_LIMIT = 16;

    /** By user: its requests whose answers are not sent yet. */
    private final Map<NodeId, Integer> waitingCounts = new ConcurrentHashMap<>();

    private final NodeOperations node;
    private final LocalNode local;
    private final NodeFiles directory;
    private final JoinRequests joins;
    private final LedgerRequests ledgers;

    public Requests(
            final NodeOperations node,
            final LocalNode local,
            final NodeFiles directory,
            final Founding founding,
            final EpochClock clock) {
        this.node = node;
        this.local = local;
        this.directory = directory;
        joins = new JoinRequests(node, directory, founding, clock);
        ledgers = new LedgerRequests(node, local);
    }

    /**
     * Decodes a request. Strangers can only join.
     *
     * @return what to do on the thread of the node.
     */
    public Runnable decode(final TrustedNode from, final MessageOutput output, final DirectBuffer message)
            throws IOException {
        final Runnable action = action(from, output, message);
        if (!(action instanceof Waiting)) {
            return action;
        }
        final int template = new MessageHeaderDecoder().wrap(message, 0).templateId();
        final boolean isUrgent = template == GetStatusDecoder.TEMPLATE_ID || template == RemoveDecoder.TEMPLATE_ID;
        if (waitingCounts.merge(from.id(), 1, Integer::sum) > WAITING_LIMIT + (isUrgent ? URGENT_LIMIT : 0)) {
            release(from.id());
            AnswerSender.fail(output, "too many requests of this key wait for their answers. Try again");
            return Waiting.NOTHING;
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
            joins.answer(from, output, new JoinDecoder().wrapAndApplyHeader(message, 0, header));
            return Waiting.NOTHING;
        }
        if (header.templateId() == GetWorkDecoder.TEMPLATE_ID) {
            AnswerSender.fail(
                    output, "this network is not public. Ask a member for a line from `venation node invite`");
            return Waiting.NOTHING;
        }
        if (header.templateId() == FailureDecoder.TEMPLATE_ID) {
            return Waiting.NOTHING; // an answer to an answer would never end
        }
        final String refusal = from.id().equals(directory.keys().key().id()) || isAllowed(from, message, header)
                ? null
                : directory.keys().refusal(from.id(), Permission.Kind.OPERATE);
        if (refusal != null) {
            local.onProblem(refusal);
            AnswerSender.fail(output, "the node does not allow this. It has printed the command that allows it");
            return Waiting.NOTHING;
        }
        return switch (header.templateId()) {
            case GetStatusDecoder.TEMPLATE_ID ->
                Waiting.onOtherThread(
                        () -> AnswerSender.sendInParts(output, node.status().getBytes(UTF_8)));
            case CreateLedgerDecoder.TEMPLATE_ID -> {
                final CreateLedgerDecoder create = new CreateLedgerDecoder().wrapAndApplyHeader(message, 0, header);
                final Epoch.Trust trust = RequestFields.trust(create.trustsNobody());
                final List<NodeId> nodes = RequestFields.members(create.nodesLength(), create::getNodes, trust);
                final String name = RequestFields.name(create.nameLength(), create::getName);
                yield Waiting.onOtherThread(output, () -> {
                    final int missingCount = node.namedLedgers().create(name, nodes, trust);
                    AnswerSender.send(
                            output,
                            (buffer, to) -> new LedgerCreatedEncoder()
                                    .wrapAndApplyHeader(buffer, 0, to)
                                    .missingCount((short) missingCount));
                });
            }
            case ForLedgerDecoder.TEMPLATE_ID -> {
                final ForLedgerDecoder selection = new ForLedgerDecoder().wrapAndApplyHeader(message, 0, header);
                final String name = RequestFields.name(selection.nameLength(), selection::getName);
                final UnsafeBuffer request = new UnsafeBuffer(
                        RequestCodec.bytes(selection.requestLength(), message.capacity(), selection::getRequest));
                final HostedLedger ledger;
                try {
                    ledger = node.namedLedgers().find(name);
                } catch (final IOException e) {
                    AnswerSender.fail(output, e.getMessage());
                    yield Waiting.NOTHING;
                }
                yield ledgers.decode(ledger, output, request, header.wrap(request, 0));
            }
            case TellDecoder.TEMPLATE_ID -> {
                final TellDecoder tell = new TellDecoder().wrapAndApplyHeader(message, 0, header);
                final long deadlineMs = tell.deadlineMs();
                final byte[] data = RequestCodec.bytes(tell.dataLength(), Payload.LENGTH_LIMIT, tell::getData);
                yield Waiting.onOtherThread(() -> tell(output, data, deadlineMs));
            }
            case RemoveDecoder.TEMPLATE_ID -> {
                final RemoveDecoder request = new RemoveDecoder().wrapAndApplyHeader(message, 0, header);
                final Digest removed = DigestCodec.digest(request::getNode);
                final boolean isForced = request.isForced() == BooleanType.T;
                yield Waiting.onOtherThread(() -> remove(output, removed, isForced));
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
                final HostedLedger ledger = node.startedLedger();
                if (ledger == null) {
                    AnswerSender.fail(
                            output,
                            "the node does not use the ledger. Start it with --ledger: venation node start --ledger");
                    yield Waiting.NOTHING;
                }
                yield ledgers.decode(ledger, output, message, header);
            }
            default -> {
                AnswerSender.fail(output, LedgerRequests.UNKNOWN_REQUEST);
                yield Waiting.NOTHING;
            }
        };
    }

    /** Returns whether a request for the ledger comes from a user of the network's store. */
    private boolean isAllowed(final TrustedNode from, final DirectBuffer message, final MessageHeaderDecoder header)
            throws IOException {
        final boolean isRead = header.templateId() == GetStateDecoder.TEMPLATE_ID
                || header.templateId() == GetFrameDecoder.TEMPLATE_ID;
        final boolean isWrite = header.templateId() == SubmitDecoder.TEMPLATE_ID
                && StoreCommand.isOfWriter(from.id().digest(), RequestFields.command(message, header));
        return isRead && directory.keys().refusal(from.id(), Permission.Kind.STORE_READ) == null
                || (isRead || isWrite) && directory.keys().refusal(from.id(), Permission.Kind.STORE_WRITE) == null;
    }

    private void tell(final MessageOutput output, final byte[] data, final long deadlineMs) {
        final NodeClient.Delivery delivery = node.broadcast(data, deadlineMs).join();
        final byte[] certificate = delivery.certificate().toBytes();
        AnswerSender.send(
                output,
                (buffer, header) -> new ToldEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .liveCount(delivery.liveCount())
                        .deliveredCount(delivery.deliveredCount())
                        .durationNs(delivery.durationNs())
                        .putCertificate(certificate, 0, certificate.length));
    }

    private void remove(final MessageOutput output, final Digest removed, final boolean isForced) {
        final String problem = node.remove(removed, isForced).join();
        if (problem == null) {
            AnswerSender.send(output, (buffer, header) -> new RemovedEncoder().wrapAndApplyHeader(buffer, 0, header));
        } else {
            AnswerSender.fail(output, NodeId.of(removed) + ": " + problem);
        }
    }
}
