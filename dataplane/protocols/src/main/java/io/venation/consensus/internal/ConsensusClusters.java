package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Answered;
import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.EpochState;
import io.venation.consensus.internal.ConsensusMessage.Epochs;
import io.venation.consensus.internal.ConsensusMessage.InEpoch;
import io.venation.consensus.internal.ConsensusMessage.Prepare;
import io.venation.consensus.internal.ConsensusMessage.Ready;
import io.venation.internal.codec.consensus.PositionFieldsDecoder;
import io.venation.internal.codec.consensus.PositionFieldsEncoder;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.Answer;
import io.venation.ledger.internal.Clusters;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.NodeTypes;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.tree.TreeDamageException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects a {@link LedgerNode} with a {@link ReceiptConsensus} for each epoch whose members do not trust each other. Other clusters
 * order the commands of all other epochs.
 *
 * <pre>
 *   LedgerNode ─► ConsensusClusters ─┬─ Epoch.Trust.NOBODY ──► ReceiptConsensus
 *                                    └─ Epoch.Trust.MEMBERS ─► other clusters
 * </pre>
 *
 * <p>The host must pass all {@link ConsensusCodec messages} to this object, and call {@link #onStart} before that of the ledger. One
 * thread, that of the host.
 */
public final class ConsensusClusters implements Clusters, Protocol {
    private static final long PREPARE_MS = 100;
    private static final long END_MS = 1_000;
    /**
     * Earlier epochs in which this node remembers its votes. After a crash, the disk can lack the latest epoch, and the ledger continues
     * with the one before that. Without its votes, the node would vote again, and convict itself.
     */
    private static final int KEPT_EPOCHS = 2;
    /** Time after which an entry without an answer counts as lost. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Most different answers of a member that this node counts. So a liar cannot remove those of others. */
    private static final int ANSWER_LIMIT = 1_024;

    private final Host host;
    private final Clusters others;
    private final Supplier<LedgerNode> ledger;
    private final int turnLength;
    private final Consumer<Evidence> evidence;
    private final BiConsumer<Epoch, Message> certificates;
    private final Map<Epoch, Member> members = new HashMap<>();
    /** The last states of all members, also of planned epochs that this node has not started again. */
    private final Map<Epoch, Durable> states = new LinkedHashMap<>();
    /** The first state is on the disk. The others are being written. */
    private final Deque<Epochs> written = new ArrayDeque<>(List.of(new Epochs(List.of())));
    /** Number of the first epoch that this node needed at the last write, or 0. */
    private long firstEpoch;
    /** By id of a planned epoch: its members that have started. */
    private final Map<Digest, Set<Digest>> ready = new HashMap<>();
    /** When this node has sent entries to members that have not answered them. */
    private final Queue<Long> unanswered = new ArrayDeque<>();
    /** The entries that this node signs for members. */
    private final FrameSigner offered;
    /** By member: the hashes of its last answers. */
    private final Map<Digest, SequencedSet<Digest>> answers = new HashMap<>();

    /**
     * Creates clusters that have not started.
     *
     * @param host       of the node, with a durable state of its own.
     * @param others     order the commands of members that trust each other.
     * @param ledger     returns the ledger of the node.
     * @param turnLength {@link Committee#TURN_LENGTH}. Simulations use shorter turns.
     * @param evidence   receives the first evidence against each member that lies.
     * @param certificates receives those of each epoch, see {@link BlockLog#onCertificate}.
     */
    public ConsensusClusters(
            final Host host,
            final Clusters others,
            final Supplier<LedgerNode> ledger,
            final int turnLength,
            final Consumer<Evidence> evidence,
            final BiConsumer<Epoch, Message> certificates) {
        this.host = host;
        this.others = others;
        this.ledger = ledger;
        this.turnLength = turnLength;
        this.evidence = evidence;
        this.certificates = certificates;
        offered = new FrameSigner(host);
    }

    private Digest id(final Epoch epoch) {
        return scope(epoch).id();
    }

    /** Returns whether the other clusters order the commands of an epoch. */
    private static boolean hasOtherClusters(final Epoch epoch) {
        return epoch.trust() == Epoch.Trust.MEMBERS;
    }

    private Scope scope(final Epoch epoch) {
        return Scope.of(ledger.get().history().network(), epoch);
    }

    /** Ends the members of earlier epochs. */
    private void endOthers() {
        host.after(END_MS, this::endOthers);
        members.keySet().retainAll(ledger.get().epochs());
    }

    @Override
    public void onStart(final Message persisted) {
        host.after(END_MS, this::endOthers);
        if (persisted instanceof final Epochs epochs) {
            written.add(epochs);
            written.remove();
            epochs.states().forEach(each -> states.put(each.epoch(), each.state()));
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        switch (message) {
            case final InEpoch sent -> {
                for (final Member member : List.copyOf(members.values())) {
                    if (member.id.equals(sent.epoch())
                            && (!(sent.message() instanceof Commands)
                                    || ledger.get().needsCommands(member.epoch))) {
                        member.consensus.onMessage(from, sent.message());
                    }
                }
            }
            case final Prepare prepare -> {
                if (ledger.get().history().latest().members().contains(from)) {
                    ledger.get().prepare(from, prepare.next());
                    if (members.containsKey(prepare.next())) {
                        host.send(from, new Ready(id(prepare.next())));
                    }
                }
            }
            case final Ready started -> {
                if (ready.containsKey(started.epoch())) {
                    ready.get(started.epoch()).add(from);
                }
            }
            case final Answered answered -> onAnswer(from, answered);
            default -> {
                // no node sends it
            }
        }
    }

    /** Accepts an answer if f + 1 members have sent it. */
    private void onAnswer(final Digest from, final Answered answered) {
        final Epoch epoch = ledger.get().epochs().stream()
                .filter(each -> id(each).equals(answered.epoch()))
                .findFirst()
                .orElse(null);
        if (epoch == null || !epoch.members().contains(from)) {
            return;
        }
        final Digest hash = ConsensusTypes.hash(answered.epoch(), answered.answer());
        final SequencedSet<Digest> own = answers.computeIfAbsent(from, member -> new LinkedHashSet<>());
        if (own.add(hash) && senderCount(epoch, hash) == (epoch.members().size() - 1) / 3 + 1) {
            unanswered.poll();
            final UnsafeBuffer answer = new UnsafeBuffer(answered.answer());
            finish(epoch, Answer.decode(answer, 0, answer.capacity()));
        }
        if (own.size() > ANSWER_LIMIT) {
            own.removeFirst();
        }
    }

    /** Returns how many members have sent an answer. */
    private long senderCount(final Epoch epoch, final Digest answer) {
        return epoch.members().stream()
                .map(answers::get)
                .filter(hashes -> hashes != null && hashes.contains(answer))
                .count();
    }

    private void finish(final Epoch epoch, final Answer answer) {
        ledger.get().onAnswer(epoch, answer);
        ledger.get().sendCommands();
    }

    @Override
    public void start(final Epoch epoch) {
        if (hasOtherClusters(epoch)) {
            others.start(epoch);
            return;
        }
        if (!members.containsKey(epoch)) {
            final Member member = new Member(epoch);
            members.put(epoch, member);
            member.consensus.onStart(states.get(epoch));
        }
    }

    @Override
    public void prepare(final Epoch next, final Runnable onReady) {
        if (hasOtherClusters(next)) {
            others.prepare(next, onReady);
            return;
        }
        final LedgerNode node = ledger.get();
        final Digest id = id(next);
        if (node.history().latest().number() >= next.number()
                || !node.epochs().getLast().equals(next)) {
            ready.remove(id);
            return;
        }
        host.after(PREPARE_MS, () -> prepare(next, onReady));
        final Set<Digest> started = ready.computeIfAbsent(id, key -> new HashSet<>());
        if (members.containsKey(next)) {
            started.add(host.self());
        }
        next.members().stream()
                .filter(member -> !member.equals(host.self()))
                .forEach(member -> host.send(member, new Prepare(next)));
        if (started.stream().filter(next.members()::contains).count()
                > 2L * (next.members().size() / 3)) {
            onReady.run();
        }
    }

    @Override
    public void fail(final Epoch epoch, final Throwable cause) {
        members.remove(epoch);
        others.fail(epoch, cause);
    }

    @Override
    public void onSplit(final Digest node) {
        others.onSplit(node);
    }

    @Override
    public void onDifference(final LedgerState one, final LedgerState other) {
        others.onDifference(one, other);
    }

    @Override
    public void onTwoStates(final Certificate one, final Certificate other) {
        List.copyOf(members.values())
                .forEach(member -> member.consensus.accuse(new Evidence.Contradiction(one, other)));
    }

    @Override
    public Digest liar(final byte[] proof, final Predicate<Certificate> signatures) {
        try {
            final Evidence parsed = Evidence.parse(proof);
            return (parsed.isAboutVotes() || parsed.isAboutStates()) && parsed.isValid(signatures)
                    ? parsed.liar()
                    : null;
        } catch (final IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public boolean offer(final Epoch epoch, final DirectBuffer entry, final int length) {
        if (hasOtherClusters(epoch)) {
            return others.offer(epoch, entry, length);
        }
        final byte[] copy = new byte[length];
        entry.getBytes(0, copy);
        final Member own = members.get(epoch);
        if (own != null) {
            return ledger.get().needsCommands(epoch) && own.consensus.submit(copy);
        }
        final long nowNs = host.nanoTime();
        while (!unanswered.isEmpty() && nowNs - unanswered.peek() >= SILENCE_NS) {
            unanswered.remove(); // it is lost
        }
        if (unanswered.size() == CommandPool.SUBMIT_LIMIT) {
            return false;
        }
        unanswered.add(nowNs);
        final Scope scope = scope(epoch);
        offered.sign(scope, copy, (id, frame) -> {
            final InEpoch commands = new InEpoch(scope.id(), new Commands(frame));
            epoch.members().forEach(member -> host.send(member, commands));
        });
        return true;
    }

    /** Returns the member that proposes the next block, or null if this node is no member of the epoch. */
    public Digest leader(final Epoch epoch) {
        final Member member = members.get(epoch);
        return member == null ? null : member.consensus.leader();
    }

    /** Returns how many rounds an epoch has had; 0 if this node is no member of it. */
    public long roundCount(final Epoch epoch) {
        final Member member = members.get(epoch);
        return member == null ? 0 : member.consensus.round() - 1;
    }

    /** Returns whether this member sends receipts to the clients. If the members do not trust each other, all of them do. */
    @Override
    public boolean isLeader(final Epoch epoch) {
        return hasOtherClusters(epoch) ? others.isLeader(epoch) : members.containsKey(epoch);
    }

    @Override
    public Digest receiptSender(final Epoch epoch) {
        return hasOtherClusters(epoch) ? others.receiptSender(epoch) : null;
    }

    @Override
    public void send(final Digest node, final CommitReceipt receipt) {
        if (node.equals(host.self())) {
            host.after(0, () -> ledger.get().onReceipt(receipt)); // not inside of a call from the ledger
        } else if (members.keySet().stream()
                .noneMatch(epoch -> epoch.number() == receipt.state().epoch()
                        && epoch.members().contains(node))) {
            others.send(node, receipt); // the members make their receipts themselves
        }
    }

    @Override
    public void afterElection(final Epoch epoch, final Runnable action) {
        if (hasOtherClusters(epoch)) {
            others.afterElection(epoch, action);
        } else {
            action.run();
        }
    }

    @Override
    public LedgerState lastSigned(final Epoch epoch) {
        return hasOtherClusters(epoch) ? others.lastSigned(epoch) : null;
    }

    /** Members that do not trust each other need no record. Their blocks form a hash chain, and their votes are durable. */
    @Override
    public void recordSigned(final Epoch epoch, final LedgerState state, final Runnable onDurable) {
        if (hasOtherClusters(epoch)) {
            others.recordSigned(epoch, state, onDurable);
        } else {
            force(onDurable);
        }
    }

    @Override
    public void force(final Runnable onDurable) {
        others.force(onDurable);
    }

    @Override
    public void save(final Epoch epoch, final LedgerState state, final byte... block) {
        final Member member = members.get(epoch);
        final DecidedBlock position = position(block);
        if (member != null && (member.lost == null || position.round() >= member.lost.round())) {
            member.saved = state;
            member.lost = null;
            member.consensus.save(position, state.toBytes());
        }
    }

    @Override
    public Set<Digest> savedStates() {
        final Set<Digest> roots = new HashSet<>();
        for (final Epochs epochs : written) {
            for (final EpochState each : epochs.states()) {
                if (each.state().state().length > 0) {
                    roots.add(LedgerState.parse(each.state().state()).stateRoot());
                }
            }
        }
        members.values().stream()
                .filter(member -> member.saved != null)
                .forEach(member -> roots.add(member.saved.stateRoot()));
        return roots;
    }

    private static byte[] toBytes(final DecidedBlock position) {
        final byte[] bytes = new byte[PositionFieldsEncoder.ENCODED_LENGTH];
        final PositionFieldsEncoder to = new PositionFieldsEncoder().wrap(new UnsafeBuffer(bytes), 0);
        NodeTypes.put(to.round(position.round()).timeMs(position.timeMs()).block(), position.block());
        return bytes;
    }

    private static DecidedBlock position(final byte... bytes) {
        final PositionFieldsDecoder from = new PositionFieldsDecoder().wrap(new UnsafeBuffer(bytes), 0);
        return new DecidedBlock(from.round(), NodeTypes.digest(from.block()), from.timeMs());
    }

    /** Orders the commands of one epoch. It is the host of its consensus. */
    private final class Member extends HostDecorator implements BlockLog {
        private final Epoch epoch;
        private final Digest id;
        private final ReceiptConsensus consensus;
        /** The last message, so that the host encodes it only once for all members. */
        private InEpoch sent;
        /** The last state that the consensus knows, or null. */
        private LedgerState saved;
        /**
         * The position of the saved state if the store has lost that state; otherwise null. The ledger then copies a state from other members.
         * The copy must not be older, because the consensus does not repeat the blocks in between.
         */
        private DecidedBlock lost;

        Member(final Epoch epoch) {
            super(host);
            this.epoch = epoch;
            final Scope scope = scope(epoch);
            id = scope.id();
            consensus =
                    new ReceiptConsensus(this, new Committee(scope, epoch.members(), turnLength), node -> true, this);
        }

        private boolean isRunning() {
            return members.get(epoch) == this;
        }

        @Override
        public void open(final DecidedBlock position, final byte[] state) {
            if (state.length > 0) {
                final LedgerState last = LedgerState.parse(state);
                if (!ledger.get().hasStored(last)) {
                    lost = position;
                    return;
                }
                try {
                    ledger.get().resume(epoch, last);
                    saved = last;
                } catch (final TreeDamageException e) {
                    lost = position;
                }
            }
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> nodes, final List<byte[]> entries) {
            if (lost != null) {
                return false;
            }
            for (int i = 0; i < entries.size(); i++) {
                final UnsafeBuffer entry = new UnsafeBuffer(entries.get(i));
                final Digest node = nodes.get(i);
                final List<Answer> results =
                        ledger.get().apply(epoch, position.timeMs(), entry, 0, entry.capacity(), node);
                if (results == null || !isRunning()) { // lacks the state with which the epoch begins, or has failed
                    return false; // the next call begins again, because the entries before had no effect
                }
                results.forEach(answer -> answer(node, answer));
                if (!results.isEmpty() && results.getFirst().code() == Answer.Code.DAMAGED) {
                    others.onInvalid(node, problem(entry));
                }
            }
            ledger.get().endBlock(epoch, toBytes(position));
            return isRunning();
        }

        private static String problem(final UnsafeBuffer entry) {
            return entry.capacity() >= ReceiptLayout.LENGTH && entry.getByte(ReceiptLayout.BUDGET_OFFSET) != 0
                    ? "a frame with an impossible budget"
                    : "a frame with a wrong receipt or signature";
        }

        private void answer(final Digest node, final Answer answer) {
            if (node.equals(self())) {
                after(0, () -> finish(epoch, answer)); // not inside of a call from the ledger
            } else if (!epoch.members().contains(node)) {
                final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Answer.LENGTH_LIMIT]);
                final byte[] bytes = new byte[answer.encode(buffer, 0)];
                buffer.getBytes(0, bytes);
                host.send(node, new Answered(id, bytes));
            }
        }

        @Override
        public void onCertificate(final Message certificate) {
            if (epoch.number() <= ledger.get().history().latest().number()) { // otherwise it may never begin
                certificates.accept(epoch, certificate);
            }
        }

        @Override
        public void onEvidence(final Evidence found) {
            accuse(found);
            evidence.accept(found);
        }

        /** The ledger accepts two states only in their own epoch. Otherwise it would report this node for an invalid command. */
        private void accuse(final Evidence found) {
            if (!found.isAboutStates() || epoch.equals(ledger.get().history().latest())) {
                ledger.get().accuse(found.liar(), found.toBytes());
            } else {
                after(END_MS, () -> accuse(found)); // ends with this member
            }
        }

        @Override
        public void after(final long delayMs, final Runnable action) {
            host.after(delayMs, () -> {
                if (isRunning()) {
                    action.run();
                }
            });
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (sent == null || sent.message() != message) {
                sent = new InEpoch(id, (ConsensusMessage) message);
            }
            host.send(to, sent);
        }

        @Override
        public void persist(final Message state, final Runnable onDurable) {
            final Durable change = (Durable) state;
            states.put(epoch, change.applyTo(states.get(epoch)));
            final long first = ledger.get().epochs().getFirst().number();
            final boolean isWhole = first != firstEpoch;
            if (isWhole) {
                firstEpoch = first;
                final List<Long> forgotten = states.keySet().stream() // after a recovery, the numbers have a gap
                        .map(Epoch::number)
                        .filter(number -> number < first)
                        .distinct()
                        .sorted(Comparator.reverseOrder())
                        .skip(KEPT_EPOCHS)
                        .toList();
                states.keySet().removeIf(each -> forgotten.contains(each.number()));
                states.replaceAll((each, old) -> each.number() < first ? old.withoutLog() : old);
            }
            final Epochs all = new Epochs(states.entrySet().stream()
                    .map(entry -> new EpochState(entry.getKey(), entry.getValue()))
                    .toList());
            written.add(all);
            host.persist(isWhole ? all : new EpochState(epoch, change), () -> {
                written.remove();
                if (isRunning()) {
                    onDurable.run();
                }
            });
        }
    }
}
