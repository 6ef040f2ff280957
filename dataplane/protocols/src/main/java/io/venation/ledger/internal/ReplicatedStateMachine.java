package io.venation.ledger.internal;

import io.venation.graph.RootKind;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.Answer.Code;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.internal.CompactRange;
import io.venation.merkle.internal.MerkleTree;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.store.RootedStore;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import io.venation.tree.TypedValue;
import io.venation.tree.ValueForm;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies the log of an epoch to a {@link StateMachine}. All members do the same, and get the same state.
 *
 * <pre>
 *   entry of the log ─► apply ─► answers, for the client
 *                         └────► state ─► make it durable, sign it ─► certificate ─► certify ─► receipts
 * </pre>
 *
 * <p>Each frame that changes the ledger has a height. It is a leaf in a Merkle tree, with the root of another one over its
 * commands and results. The state is an ordered map in the store:
 *
 * <pre>
 *   'a'                  root of the state machine's state
 *   'b'                  the beacons of the last two days: see Beacon
 *   'c', 'r'             clients and their results: see ClientTable
 *   'e'                  evidence against members that have lied: see KnownLiars
 *   'l' level            hash of a full subtree of the log's Merkle tree
 *   'n', 'p'             planned epoch and last block, only if the members do not trust each other: see EpochPlans
 * </pre>
 *
 * <p>The machine pins each state that the members sign, until two later ones exist. After a restart, the caller unpins the
 * roots of the earlier run, except that with which the epoch began, and applies the log of the epoch again.
 *
 * <p>One thread, that of the store and the kernels. Tests plant bugs in subclasses.
 */
public class ReplicatedStateMachine {
    /** Part of the message if a member has another state than the majority. */
    public static final String OTHER_STATE = "this member has another state than the majority";

    private static final byte[] APPLICATION_KEY = {'a'};
    private static final byte LOG = 'l';
    /** See {@link #endBlock}. */
    private static final int PASSED_LIMIT = 64;

    /** See {@link #endBlock}: the members postpone a state only after at least this number of new commands. */
    private static final int BUSY_COUNT = 64;

    /** The members postpone no state after this number of entries and blocks. */
    private static final int POSTPONE_LIMIT = 256;
    /** Shortest time between two states if a client wants a receipt. */
    private static final long RECEIPT_INTERVAL_MS = 3;
    /** Time between two states before a hand-over, see {@link #intervalMs}. */
    private static final long HAND_OVER_INTERVAL_MS = 100;
    /** Most commands since the last state for which {@link #HAND_OVER_INTERVAL_MS} applies. */
    private static final int HAND_OVER_COUNT = 256;
    /** See {@link #forgetOldStates}. */
    private static final int STATE_LIMIT = 100;
    /** Time between two states otherwise. */
    private static final long STATE_INTERVAL_MS = 1_000;

    private final EpochHistory history;
    private final Epoch epoch;
    private final RootedStore store;
    private final StateMachine application;
    private final LogFrame frame;
    private final MerkleHasher hasher = new MerkleHasher(DigestAlgorithm.BLAKE3);
    private final TreeWriter writer;
    private final TreeBatch batch = new TreeBatch();
    private final ClientTable clients = new ClientTable();
    private final EpochPlans plans;
    private final KnownLiars liars = new KnownLiars();
    private final Function<byte[], Digest> evidence;
    private final WaitingReceipts waiting;
    private final PinnedStates states;

    private final UnsafeBuffer command = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer result = new UnsafeBuffer(new byte[StateMachine.RESULT_LIMIT]);
    private final MemorySegment digest = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);

    /** Knows the frames since the last certified state. */
    private MerkleTree log = new MerkleTree(hasher);

    /** Null before the first state of the ledger. */
    private Digest stateRoot;

    private Digest missingState;
    private EpochProof proof;
    /** Has signed the current entry, if the members do not trust each other. */
    private Digest sender;
    /** Number of the first epoch with the same members. */
    private long membersSince = 1;

    /** Entries and blocks since the last state, if the members do not trust each other. */
    private int passedCount;

    private boolean isStarted;
    private long logTimeMs;
    /** Day of the last state, by {@link #logTimeMs}. */
    private long stateDay = Long.MIN_VALUE;
    /** Time of the log entry at which the last state was made. It can be behind {@link #logTimeMs}. */
    private long stateMs;

    /** Height of the latest state that this member and the majority have signed. */
    private long equalHeight;

    private boolean isReceiptWanted;
    private boolean isStateUrgent;
    /** Whether {@link #endEntry} must make a state. */
    private boolean isStateDeferred;

    /**
     * Creates a machine before the first entry of an epoch.
     *
     * @param history     contains at least the epoch before.
     * @param epoch       whose log the machine applies.
     * @param store       receives the state.
     * @param application with an empty state.
     * @param kernels     of the calling thread.
     */
    public ReplicatedStateMachine(
            final EpochHistory history,
            final Epoch epoch,
            final RootedStore store,
            final StateMachine application,
            final FrameKernels kernels) {
        this(history, epoch, store, application, kernels, proof -> null);
    }

    /**
     * Does the same for members that can lie.
     *
     * @param evidence returns the node whose lie some bytes prove, or null. All members must get the same result.
     */
    public ReplicatedStateMachine(
            final EpochHistory history,
            final Epoch epoch,
            final RootedStore store,
            final StateMachine application,
            final FrameKernels kernels,
            final Function<byte[], Digest> evidence) {
        if (epoch.number() > history.latest().number() + 1) {
            throw new IllegalArgumentException("epoch=" + epoch.number() + ": the history ends at epoch "
                    + history.latest().number());
        }
        this.history = history;
        this.epoch = epoch;
        this.store = store;
        this.application = application;
        this.evidence = evidence;
        states = new PinnedStates(store);
        plans = new EpochPlans(epoch);
        frame = new LogFrame(kernels);
        waiting = new WaitingReceipts(hasher, kernels);
        writer = new TreeWriter(store, TreeSalt.OPEN, ValueForm.TYPED);
        application.onEpoch(epoch);
        if (epoch.number() == 1) {
            isStarted = true;
        }
    }

    /**
     * Finds the state of the state machine in a certified state. So nodes that are no members can read it.
     *
     * @param source has all frames of the state.
     * @param state  of the ledger.
     * @return a root for {@link StateMachine#open}.
     */
    public static Digest applicationRoot(final FrameSource source, final LedgerState state) {
        final TreeReader reader = new TreeReader(source);
        reader.open(state.stateRoot());
        return Digest.read(reader.get(APPLICATION_KEY), TypedValue.ROOT_OFFSET);
    }

    /** Returns the number of frames since the founding of the network. */
    public long height() {
        return log.size();
    }

    /** Returns whether the epoch has ended. */
    public boolean isClosed() {
        return plans.isClosed();
    }

    /** Returns whether the last entry has deferred its state. */
    boolean isStateDeferred() {
        return isStateDeferred;
    }

    /** Makes the state that the last entry has deferred, if there is one. The state does not depend on the time of this call. */
    public void endEntry() {
        if (isStateDeferred) {
            isStateDeferred = false;
            makeState();
        }
    }

    /**
     * Applies an entry of the log. It can defer a state that no receipt needs. Call {@link #endEntry} before the next entry or timer.
     *
     * @param timeMs of the entry, from the clock of the leader. It can go back.
     * @param node   has signed the entry, if the members do not trust each other. Only this node can use its clients.
     * @return answers for the client that has sent the entry. If the code is {@link Code#STATE_MISSING}, nothing has
     *     happened: fetch and pin {@link #missingState}, then apply the same entry again.
     */
    public List<Answer> apply(
            final long timeMs, final DirectBuffer entry, final int offset, final int length, final Digest node) {
        sender = node;
        passedCount++;
        final LogCommand content;
        try {
            content = frame.read(entry, offset, length);
        } catch (final IllegalArgumentException e) {
            return Answer.of(Code.DAMAGED, 0);
        }
        final long client = content instanceof final LogCommand.Batch commands ? commands.client() : 0;
        if (content instanceof final LogCommand.Start start && !isStarted) {
            return start(timeMs, start.proof());
        }
        if (!isStarted || isClosed()) {
            return Answer.of(isStarted ? Code.CLOSED : Code.NOT_STARTED, client);
        }
        pass(timeMs);
        return switch (content) {
            case final LogCommand.Batch commands -> apply(timeMs, commands);
            case final LogCommand.Register registration -> register(timeMs, registration);
            case final LogCommand.Candidate planned -> plan(timeMs, planned);
            case LogCommand.Accusation(final byte[] proof) -> {
                final Digest liar = evidence.apply(proof);
                if (liar == null) {
                    yield Answer.of(Code.DAMAGED, 0);
                }
                yield epoch.members().contains(liar) && liars.add(liar, proof) // others could fill the state
                        ? commit(timeMs, false)
                        : Answer.of(Code.OUT_OF_ORDER, 0);
            }
            case final LogCommand.Close close -> end(timeMs, close);
            case LogCommand.Tick() -> {
                isStateUrgent |= hasBlocks() && height() > signedHeight();
                yield List.of();
            }
            case LogCommand.Start _ -> Answer.of(Code.OUT_OF_ORDER, 0);
        };
    }

    private List<Answer> register(final long timeMs, final LogCommand.Register registration) {
        final Digest node = hasBlocks() ? sender : null;
        final long known = node == null ? 0 : clients.find(registration.tokenHash(), node);
        if (known > 0) { // the node repeats it
            return Answer.of(known, 0, List.of(new Outcome(known, 0, registration.result(), null)));
        }
        clients.register(height() + 1, registration.tokenHash(), node, logTimeMs);
        commit(timeMs, false);
        return Answer.of(height(), 0, List.of(new Outcome(height(), 0, registration.result(), null)));
    }

    private List<Answer> plan(final long timeMs, final LogCommand.Candidate planned) {
        final Epoch next = planned.next();
        final Digest member = planned.signature().node();
        if (next.number() != epoch.number() + 1 || next.attempt() != plans.attempt()) {
            return List.of(new Answer(Code.OUT_OF_ORDER, 0, plans.attempt(), List.of()));
        }
        if (!isSigned(next, Statement.Kind.CANDIDATE, planned.timeMs(), planned.signature())) {
            return Answer.of(Code.DAMAGED, 0);
        }
        if (!isLatest(member, planned.timeMs())) {
            return Answer.of(Code.OUT_OF_ORDER, 0);
        }
        final boolean isPlanned = plans.sign(member, next, planned.timeMs(), logTimeMs, signerCount());
        return commit(timeMs, false, isPlanned ? next.toBytes() : new byte[0]);
    }

    private List<Answer> end(final long timeMs, final LogCommand.Close close) {
        if (!plans.canClose(logTimeMs) || close.attempt() != candidate().attempt()) {
            return Answer.of(Code.OUT_OF_ORDER, 0);
        }
        if (!isSigned(candidate(), Statement.Kind.CLOSE, 0, close.signature())) {
            return Answer.of(Code.DAMAGED, 0);
        }
        if (!plans.close(close.signature().node())) {
            return commit(timeMs, false); // others must do the same
        }
        isStateUrgent = true;
        return commit(timeMs, true, candidate().toBytes());
    }

    /** Returns whether a member of this epoch has signed a change of the members. */
    private boolean isSigned(
            final Epoch next, final Statement.Kind kind, final long timeMs, final Signature signature) {
        return epoch.members().contains(signature.node())
                && history.isValid(next.statement(history.network(), kind, timeMs), signature);
    }

    /** Returns whether a member has not signed another plan later. Tests plant bugs here. */
    protected boolean isLatest(final Digest member, final long timeMs) {
        return !hasBlocks() || plans.isLatest(member, timeMs, logTimeMs);
    }

    /** Returns how many members must sign a change of the members. Tests plant bugs here. */
    protected int signerCount() {
        return epoch.approvalCount();
    }

    EpochPlans plans() {
        return plans;
    }

    long logTimeMs() {
        return logTimeMs;
    }

    /** Returns the latest attempt to begin the next epoch, or null. */
    public Epoch candidate() {
        return plans.candidate();
    }

    /** Returns the root of the state that the last entry needs. */
    public Digest missingState() {
        return missingState;
    }

    /**
     * Returns the proof with which the epoch has begun. A member may see it here first: pass it to {@link LedgerProtocol#add}.
     *
     * @return the proof; null before, and in the first epoch.
     */
    public EpochProof proof() {
        return proof;
    }

    private List<Answer> start(final long timeMs, final EpochProof start) {
        if (!provesStart(start)) {
            return Answer.of(Code.OUT_OF_ORDER, 0);
        }
        if (!store.isPinned(address(start.state().stateRoot()))) {
            missingState = start.state().stateRoot();
            return Answer.of(Code.STATE_MISSING, 0);
        }
        proof = start;
        final LedgerState last = start.state();
        final boolean hasSameMembers =
                start instanceof CommitReceipt && EpochHistory.hasSameMembers(epoch, history.signers(last));
        membersSince = hasSameMembers ? last.membersSince() : epoch.number();
        open(last);
        pass(timeMs);
        if (start instanceof Recovery) {
            application.onRecovery(logTimeMs);
        }
        isStarted = true;
        isStateUrgent = true; // the members of the epoch before wait for it
        return commit(timeMs, false);
    }

    /** Returns whether a proof begins this epoch. A receipt must come from the epoch directly before it. */
    boolean provesStart(final EpochProof start) {
        return epoch.equals(start.next())
                && (start instanceof Recovery || start.state().epoch() == epoch.number() - 1)
                && history.isValid(start);
    }

    /**
     * Continues with a state of this epoch, instead of the log before it. The store must have pinned the state. Only members that do
     * not trust each other do this.
     *
     * @param state that this member has made before, or that enough members have signed.
     * @return the last block, as it was passed to {@link #endBlock}.
     */
    public byte[] resume(final LedgerState state) {
        membersSince = state.membersSince();
        open(state);
        isStarted = true;
        states.add(state);
        return plans.block();
    }

    private void open(final LedgerState state) {
        stateRoot = state.stateRoot();
        logTimeMs = state.logTimeMs();
        stateDay = Beacon.dayOf(logTimeMs);
        equalHeight = state.height();
        final Deque<Digest> hashes = new ArrayDeque<>();
        final UnsafeBuffer entryKey = new UnsafeBuffer(0, 0);
        final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
        final TreeReader reader = new TreeReader(store);
        reader.open(stateRoot);
        reader.scan(TreeReader.OPEN, 0, TreeReader.OPEN, 0, Long.MAX_VALUE, (key, keyLength, value, valueLength) -> {
            entryKey.wrap(key, keyLength);
            entry.wrap(value + TypedValue.BYTES_OFFSET, valueLength - TypedValue.BYTES_OFFSET);
            switch (entryKey.getByte(0)) {
                case ClientTable.CLIENT, ClientTable.RESULT -> clients.read(entryKey, entry);
                case LOG -> hashes.addFirst(Digest.read(entry.addressOffset())); // the largest subtree comes last
                case EpochPlans.PLAN, EpochPlans.BLOCK -> {
                    if (state.epoch() == epoch.number()) {
                        plans.read(entryKey, entry);
                    }
                }
                case Beacon.KEY -> {} // the next one replaces it
                case KnownLiars.LIE -> liars.read(entryKey, entry);
                default -> application.open(TypedValue.root(value));
            }
        });
        clients.sort();
        log = new MerkleTree(hasher, new CompactRange(hasher, state.height(), List.copyOf(hashes)));
    }

    /**
     * Lets time pass without commands. The host calls this method at all members for the same entry of the log, for example
     * for a timer of the cluster.
     *
     * @param timeMs of the entry.
     */
    public void tick(final long timeMs) {
        if (isStarted && height() > signedHeight()) {
            pass(timeMs);
            makeStateIfDue(timeMs);
        }
    }

    /**
     * Ends a block of the log, which members that do not trust each other decide. They make their states only here.
     *
     * <p>The members keep all blocks since the last state. So there is also one after 64 entries that were refused. Otherwise any node
     * could fill the disks.
     *
     * <p>A state contains the results that the clients have not confirmed. Under load, most results are confirmed a few blocks later. So
     * the members postpone the state after many commands without a receipt. If no more blocks follow, they need a {@link LogCommand.Tick}.
     *
     * @param block identifies the block, up to 64 bytes. Each state contains it.
     */
    public void endBlock(final byte... block) {
        plans.endBlock(block);
        passedCount++;
        if (isStarted && !isClosed() && height() == signedHeight() && passedCount >= PASSED_LIMIT) {
            log.append(hasher.leaf(block)); // a member signs one state at a height
        }
        final boolean canWait = !isStateUrgent
                && !isReceiptWanted
                && clients.newResultCount() >= BUSY_COUNT
                && passedCount < POSTPONE_LIMIT;
        if (isStarted && height() > signedHeight() && !canWait) {
            makeState();
        }
    }

    /**
     * Returns when a timer must call {@link #tick}, so that the last commands before a pause get a state.
     *
     * @return time in ms, by the clock of the log's entries; {@link Long#MAX_VALUE} if no timer is necessary. If the clock of
     *     a new leader is behind, do not wait for more than a second.
     */
    public long tickMs() {
        return height() > signedHeight() && !hasBlocks() && !isStateDeferred ? stateMs + intervalMs() : Long.MAX_VALUE;
    }

    /** Returns whether a state of members that do not trust each other has been postponed for too long, by a clock in ms since 1970. */
    boolean needsTick(final long clockMs) {
        return hasBlocks()
                && isStarted
                && height() > signedHeight()
                && (states.last() == null || Math.abs(clockMs - states.last().logTimeMs()) >= STATE_INTERVAL_MS);
    }

    private boolean hasBlocks() {
        return epoch.trust() == Epoch.Trust.NOBODY;
    }

    /**
     * Returns the time between two states. Commands wait while the members write a state. So they make states more often before a
     * hand-over, which keeps the last one small. Under heavy load, this does not help, because each state would replace most nodes of a map.
     */
    private long intervalMs() {
        if (isReceiptWanted) {
            return RECEIPT_INTERVAL_MS;
        }
        return plans.isRecent(logTimeMs) && clients.newResultCount() <= HAND_OVER_COUNT
                ? HAND_OVER_INTERVAL_MS
                : STATE_INTERVAL_MS;
    }

    private long signedHeight() {
        return states.last() == null ? 0 : states.last().height();
    }

    private void pass(final long timeMs) {
        logTimeMs = Math.max(logTimeMs, timeMs);
        clients.expire(logTimeMs);
    }

    private List<Answer> apply(final long timeMs, final LogCommand.Batch commands) {
        final ClientTable.Client client = clients.find(commands.client());
        if (client == null) {
            return Answer.of(Code.UNKNOWN_CLIENT, commands.client());
        }
        if (!isOwner(client, commands.token()) || hasBlocks() && !isFrom(commands.token(), sender)) {
            return Answer.of(Code.UNKNOWN_CLIENT, 0); // with its id, the real client would assume that it has expired
        }
        if (!client.accepts(commands)) {
            return Answer.of(Code.OUT_OF_ORDER, commands.client());
        }
        clients.use(client, commands.answered(), logTimeMs);
        final long first = Math.max(commands.first(), client.answered() + 1);
        final int count = commands.commands().size();
        final List<Outcome> outcomes = new ArrayList<>(count);
        waiting.beginFrame();
        for (long number = first; number < commands.first() + count; number++) {
            final LogCommand.Command next = commands.commands().get((int) (number - commands.first()));
            final boolean isRepeated = number <= client.last();
            final Outcome outcome = isRepeated ? client.result(number).outcome() : run(next.data(), outcomes.size());
            final CommandResult applied = new CommandResult(
                    client.id, number, outcome.height(), outcome.index(), next.data(), outcome.result());
            if (isRepeated
                    && !hasher.leaf(applied.toBytes())
                            .equals(client.result(number).leaf())) {
                return Answer.of(Code.OUT_OF_ORDER, client.id); // nothing was applied yet
            }
            waiting.add(applied, next.withReceipt());
            outcomes.add(outcome);
        }
        if (outcomes.isEmpty()) {
            return List.of();
        }
        endFrame();
        for (int i = (int) (client.last() + 1 - first); i < outcomes.size(); i++) {
            clients.add(client, new ClientTable.Result(outcomes.get(i), waiting.leaf(i)));
        }
        planState(timeMs);
        if (isReceiptWanted) {
            endEntry();
        }
        return Answer.of(client.id, first, outcomes);
    }

    /** Returns whether a node has made a token. So a member that has seen the token cannot use it. */
    private static boolean isFrom(final Digest token, final Digest node) {
        return token.word2() == node.word0() && token.word3() == node.word1();
    }

    boolean isOwner(final ClientTable.Client client, final Digest token) {
        return client.hasToken(token);
    }

    private Outcome run(final byte[] data, final int index) {
        command.wrap(data);
        final int length = application.apply(logTimeMs, command, 0, data.length, result);
        return new Outcome(height() + 1, index, Arrays.copyOf(result.byteArray(), length), null);
    }

    /** Commits a frame that changes the ledger itself. */
    private List<Answer> commit(final long timeMs, final boolean withReceipt, final byte... output) {
        final CommandResult applied = new CommandResult(0, 0, height() + 1, 0, frame.payload(), output);
        waiting.beginFrame();
        waiting.add(applied, withReceipt);
        endFrame();
        makeStateIfDue(timeMs);
        return Answer.of(0, 0, List.of(new Outcome(height(), 0, output, null)));
    }

    private void endFrame() {
        log.append(waiting.endFrame(frame.receiptId(), height()));
        isReceiptWanted |= waiting.isWanted();
    }

    private void makeStateIfDue(final long timeMs) {
        planState(timeMs);
        endEntry();
    }

    private void planState(final long timeMs) {
        final long sinceMs = timeMs - stateMs;
        if (hasBlocks()) {
            return;
        }
        if (isStateUrgent || sinceMs < 0 || sinceMs >= intervalMs()) { // below 0, another leader has another clock
            isStateDeferred = true;
            stateMs = timeMs;
        }
    }

    private void makeState() {
        passedCount = 0;
        isReceiptWanted = false;
        isStateUrgent = false;
        batch.clear();
        batch.put(APPLICATION_KEY, reference(application.root()));
        writeClients(batch);
        liars.write(batch);
        if (hasBlocks() || states.last() == null) { // an epoch can follow one with plans
            plans.write(batch);
        }
        final List<Digest> hashes = log.range().hashes();
        for (int level = Long.SIZE - Long.numberOfLeadingZeros(height()) - 1, next = 0; level >= 0; level--) {
            final byte[] key = {LOG, (byte) level};
            if ((height() >> level & 1) == 1) {
                batch.put(key, TypedValue.ofBytes(hashes.get(next++).toBytes()));
            } else {
                batch.delete(key);
            }
        }
        if (Beacon.dayOf(logTimeMs) > stateDay) {
            stateDay = Beacon.dayOf(logTimeMs);
            new Beacon(stateDay, log.head().root()).write(batch);
        }
        stateRoot = writer.apply(stateRoot == null ? writer.empty() : stateRoot, batch);
        states.add(new LedgerState(
                epoch.number(), membersSince, height(), log.head().root(), stateRoot, logTimeMs));
    }

    void writeClients(final TreeBatch changes) {
        clients.write(changes);
    }

    private byte[] reference(final Digest root) {
        final long stored = store.get(address(root));
        if (stored == FrameSource.NOT_FOUND) {
            throw new IllegalStateException("root=" + root + ": the state machine has not stored its state");
        }
        final RootKind kind = RootKind.of(stored);
        return TypedValue.reference(kind.reference(), kind.length(stored), root);
    }

    private long address(final Digest value) {
        value.write(digest.address());
        return digest.address();
    }

    /**
     * Returns the latest state for the members to sign. Its frames must be durable before.
     *
     * @return the state, or null if there is none yet.
     */
    public LedgerState state() {
        return states.last();
    }

    /**
     * Unpins old states. Call this method only while the majority is ahead of this member: then it needs none of them, and could make
     * thousands before it reaches the certified one.
     */
    void forgetOldStates() {
        states.limit(STATE_LIMIT);
    }

    /**
     * Returns whether the log of this machine begins with that of a state. Also returns true if the machine has reached a later certified
     * state, which supersedes this one.
     */
    boolean contains(final LedgerState state) {
        final long height = state.height();
        if (height < equalHeight || state.equals(states.get(height))) {
            return true;
        }
        return height <= height() && log.head(height).root().equals(state.logRoot());
    }

    /** Returns the states that this machine has pinned. */
    Collection<LedgerState> states() {
        return states.all();
    }

    /**
     * Returns the receipts that a certificate completes. The leader sends them to the clients. A receipt of a client with
     * the id 0 begins the next epoch.
     *
     * @param state       that is certified. Pass the latest one again after each new {@link #state()}, because this
     *                    member can be slower than the others.
     * @param certificate its valid signatures.
     * @return receipts of commands up to the height of the state.
     * @throws OtherStateException if this member has another state than the majority. It must stop.
     */
    public List<CommitReceipt> certify(final LedgerState state, final Certificate certificate) {
        final long height = state.height();
        final LedgerState own = state.epoch() == epoch.number() ? states.get(height) : null;
        if (own == null) {
            if (state.epoch() == epoch.number() && height <= height() && !contains(state)) {
                throw new OtherStateException("height=" + height + ": " + OTHER_STATE + ". The root of its log is "
                        + log.head(height).root() + ", that of the majority " + state.logRoot()
                        + ". The states were equal at height " + equalHeight);
            }
            return List.of();
        }
        if (!own.equals(state)) {
            throw new OtherStateException("height=" + height + ": " + OTHER_STATE
                    + ". The roots of its log and its state are " + own.logRoot() + " and " + own.stateRoot()
                    + ", those of the majority " + state.logRoot() + " and " + state.stateRoot()
                    + ". The states were equal at height " + equalHeight);
        }
        equalHeight = height;
        final List<CommitReceipt> receipts = waiting.complete(log, own, certificate);
        log.forget(height);
        states.forgetBefore(height);
        return receipts;
    }
}
