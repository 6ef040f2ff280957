package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Accusation;
import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.Found;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.ConsensusMessage.Offer;
import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.consensus.internal.ConsensusMessage.Want;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Orders frames of commands at a member of a ledger whose members do not trust each other. Up to f of 3f + 1 members may do
 * anything. This is two-chain HotStuff with the rules of DiemBFT v4; {@code docs/internals/consensus.md} describes it.
 *
 * <pre>
 *   submit ─ Commands ─► all members
 *   leader ─ Proposal ─► all members ─ Vote ─► next leader: certificate ─► next Proposal, or Progress
 *   no decision in time: all members ─ GiveUp ─► all members: the next leader continues
 * </pre>
 *
 * <p>One thread, that of the host. Tests plant bugs in subclasses.
 */
public class ReceiptConsensus implements Protocol {
    private static final long TICK_MS = 100;
    /** Ticks after which an idle member sends its highest certificate to another one. */
    private static final int IDLE_TICKS = 10;

    /** Ticks after which a member repeats its last messages, while commands are undecided. */
    private static final int REPEAT_TICKS = 5;
    /** Most undecided frames that a member then offers to the leader. */
    private static final int OFFER_LIMIT = Block.FRAME_LIMIT;
    /** Most time by which the clock of a leader may be ahead of that of a voter. */
    private static final long CLOCK_LIMIT_MS = 1_000;

    private final Host host;
    private final Digest self;
    private final Committee committee;
    private final Scope scope;
    private final Predicate<Digest> nodes;
    private final BlockLog log;
    private final SafetyRules safety;
    private final SignatureChecks checks;
    private final ByzantineDetector detector;
    private final CommandPool pool = new CommandPool();
    private final BlockTree blocks;
    private final Chain chain;
    private final MissingParts missing;
    private final Turns turns;
    private final OtherMembers others;
    private final Votes votes;
    private final FrameSigner submitted;

    private TurnTimer timer;
    /** The latest proposal, until this member has voted for it. */
    private Block candidate;

    private Digest candidateId;
    /** Highest round of a proposal. */
    private long proposedRound;
    /** The last round that this member has given up. This decision is durable. */
    private long givenUpRound;
    /** The same, but this decision can still be on its way to the disk. */
    private long givingUpRound;

    /** Whether the last vote is on its way to the disk. Each write needs memory, so this member does not vote again until then. */
    private boolean isWriting;

    private int tickCount;

    /**
     * Creates a member.
     *
     * @param host      of the member.
     * @param committee contains this node.
     * @param nodes     tells which nodes may submit commands.
     * @param log       applies them.
     */
    public ReceiptConsensus(
            final Host host, final Committee committee, final Predicate<Digest> nodes, final BlockLog log) {
        this(host, committee, nodes, log, new SafetyRules());
    }

    /** Creates a member with other rules. For tests. */
    @SuppressWarnings("this-escape") // the detector reports nothing before onStart
    protected ReceiptConsensus(
            final Host host,
            final Committee committee,
            final Predicate<Digest> nodes,
            final BlockLog log,
            final SafetyRules safety) {
        this.host = host;
        self = host.self();
        this.committee = committee;
        scope = committee.scope();
        this.nodes = nodes;
        this.log = log;
        this.safety = safety;
        checks = new SignatureChecks(host.signer(), committee);
        detector = new ByzantineDetector(scope, this::onEvidence);
        blocks = new BlockTree(committee.start());
        chain = new Chain(host, committee, log, detector, blocks, pool);
        missing = new MissingParts(host, blocks, pool);
        turns = new Turns(committee);
        others = new OtherMembers(host, committee);
        votes = new Votes(others, safety);
        submitted = new FrameSigner(host);
    }

    /** Creates the timer. Tests plant bugs here. */
    TurnTimer newTimer() {
        return new TurnTimer(host.nanoTime());
    }

    @Override
    public void onStart(final Message persisted) {
        timer = newTimer();
        if (persisted instanceof final Durable durable) {
            restore(durable);
        }
        chain.start(timer);
        for (final Block block : blocks.unsaved()) {
            chain.learn(block.parent());
            learn(block.timeouts());
        }
        chain.learn(chain.highest());
        final Ballot last = safety.state().ballot();
        final Block voted = blocks.get(last.block());
        if (voted != null) { // otherwise it is decided, or there was no vote
            // If the member has restarted within a running node, the vote may not be durable yet.
            persist(() -> send(last, voted));
        }
        tick();
    }

    void restore(final Durable durable) {
        safety.restore(durable.safety());
        chain.restore(durable);
        turns.learn(durable.timeouts());
    }

    /** Makes the state of this member durable. Only then a signature may leave. Tests plant bugs here. */
    void persist(final Runnable onDurable) {
        host.persist(chain.change(safety.state(), turns.certificate()), onDurable);
    }

    /**
     * Submits an entry for the log. It can be lost if this node stops.
     *
     * @param entry up to 12,416 bytes. Do not change the array.
     * @return false if too many entries of this node are not decided yet. Try again soon.
     */
    public boolean submit(final byte... entry) {
        if (pool.count(self) + submitted.size() >= CommandPool.SUBMIT_LIMIT) {
            return false;
        }
        submitted.sign(scope, entry, (id, frame) -> {
            pool.add(id, frame, self, host.nanoTime());
            others.send(new Commands(frame));
            proceed();
        });
        return true;
    }

    /**
     * Notes that a state of the ledger is durable. After a restart, the ledger continues with this state.
     *
     * <p>The state can be ahead of this member. Then f + 1 members have signed it, and this member continues behind it, because it has
     * missed too much.
     *
     * @param position of the last block that the state contains.
     * @param state    describes it, for {@link BlockLog#open}. Do not change the array.
     */
    public void save(final DecidedBlock position, final byte... state) {
        if (chain.save(position, state)) {
            persist(() -> {});
            proceed();
        }
    }

    /** Returns the nodes whose lies this member can prove. */
    public Set<Digest> proven() {
        return detector.proven();
    }

    /** Returns the member that proposes the next block. */
    Digest leader() {
        return committee.leader(round());
    }

    private void onEvidence(final Evidence evidence) {
        log.onEvidence(evidence);
        others.send(new Accusation(evidence));
    }

    /** Returns the first round that is neither certified nor given up. */
    long round() {
        return Math.max(chain.highest().round(), turns.lastRound()) + 1;
    }

    /** Learns from a valid certificate, or null. */
    private void learn(final TimeoutCertificate certificate) {
        if (certificate != null) {
            detector.add(certificate);
        }
        if (turns.learn(certificate)) {
            timer.onTurn(host.nanoTime(), committee.endOfTurn(certificate.round() + 1));
        }
    }

    /** Does everything that is possible now. The vote comes first, so that another thread writes it while this one applies blocks. */
    private void proceed() {
        voteForCandidate();
        chain.apply();
        voteForCandidate(); // the path to the candidate may have been too long
        propose(true);
    }

    private void voteForCandidate() {
        if (candidate != null
                && (safety.isLate(candidate.round())
                        || candidate.round() <= blocks.applied().round())) {
            candidate = null;
        }
        final List<Block> path = candidate == null ? null : blocks.path(candidateId);
        if (path != null && !isWriting && hasFrames(path) && isTimely(candidate)) {
            vote(candidate, candidateId);
        }
    }

    /** Returns whether this member has the frames of some blocks. Tests plant bugs here. */
    protected boolean hasFrames(final List<Block> path) {
        return missing.framesOf(path).isEmpty();
    }

    /** Returns whether the time of a block is acceptable. So no leader can let deadlines of the ledger expire early. */
    protected boolean isTimely(final Block block) {
        final long parentMs = blocks.timeMs(block.parent().ballot().block());
        return block.timeMs() == parentMs
                || block.timeMs() > parentMs && block.timeMs() <= host.clockMs() + CLOCK_LIMIT_MS;
    }

    private void vote(final Block block, final Digest id) {
        final Ballot ballot = Ballot.of(block, id);
        if (safety.vote(block, ballot)) {
            isWriting = true;
            persist(() -> {
                isWriting = false;
                send(ballot, block);
            });
        }
    }

    private void send(final Ballot ballot, final Block block) {
        votes.send(ballot, block, signature -> {
            checks.add(self, scope.statement(ballot), signature);
            count(self, ballot, signature);
        });
    }

    /** Returns the block that this member proposes. Simulated liars change it. */
    protected Block proposal(final Block block) {
        return block;
    }

    /** Proposes a block, if it is this member's turn. An empty block lets the members decide the last commands. */
    private boolean propose(final boolean canBeEmpty) {
        final long round = round();
        if (!self.equals(committee.leader(round)) || safety.state().lastRound() >= round || isWriting) {
            return false;
        }
        final Digest parent = chain.highest().ballot().block();
        final List<Block> ancestors = blocks.path(parent);
        if (ancestors == null || !hasFrames(ancestors)) {
            return false;
        }
        final List<Digest> frames = pool.next(ancestors);
        if (frames.isEmpty()
                && (!canBeEmpty
                        || ancestors.stream().allMatch(block -> block.frames().isEmpty()))) {
            return false;
        }
        final long parentMs = blocks.timeMs(parent);
        final Block block = proposal(new Block(
                round,
                timer.hasLostTurn() ? parentMs : Math.max(parentMs, host.clockMs()), // the clocks can be the reason
                chain.highest(),
                chain.highest().round() == round - 1 ? null : turns.certificate(),
                frames));
        final Digest id = block.id(scope);
        blocks.add(id, block);
        vote(block, id);
        return true;
    }

    /** Counts a valid vote. */
    private void count(final Digest node, final Ballot ballot, final Signature signature) {
        final Block block = blocks.get(ballot.block());
        if (block == null) {
            detector.addVote(node, ballot, signature);
        } else {
            detector.addVote(node, ballot, signature, block);
        }
        if (ballot.round() <= chain.highest().round() || !self.equals(committee.leader(ballot.round() + 1))) {
            return;
        }
        final BlockCertificate certificate = votes.add(node, ballot, signature);
        if (certificate != null) {
            checks.add(certificate);
            chain.learn(certificate);
            final boolean hasProposed = propose(false); // first, as for a vote
            chain.apply();
            if (!hasProposed && !propose(true)) {
                others.send(progress());
            }
        }
    }

    private Progress progress() {
        return new Progress(chain.highest(), turns.lastRound() > chain.highest().round() ? turns.certificate() : null);
    }

    private void tick() {
        host.after(TICK_MS, this::tick);
        tickCount++;
        final long nowNs = host.nanoTime();
        pool.expire(nowNs, blocks::unsaved);
        proceed();
        final Digest oldest = pool.oldest();
        if (oldest == null && chain.waiting() == null) {
            if (tickCount % IDLE_TICKS == 0) {
                host.send(others.any(), progress());
            }
            return;
        }
        if (tickCount % REPEAT_TICKS == 0) {
            repeat();
        } else if (oldest != null && timer.isSlow(nowNs, pool.arrivedNs(oldest))) {
            offerCommands(); // a liar may have sent them only to this member, so that it gives up the turn
        }
        if (oldest != null && timer.isOver(nowNs, pool.arrivedNs(oldest))) {
            giveUp(committee.endOfTurn(Math.max(round(), safety.state().lastRound())));
        }
    }

    /** Sends everything again that can be lost. */
    private void repeat() {
        requestMissing(others.any());
        if (host.nanoTime() - votes.sentNs() >= TimeUnit.MILLISECONDS.toNanos(TICK_MS)) {
            votes.resend();
        }
        if (givenUpRound >= round()) {
            sendGiveUp(givenUpRound);
        }
        offerCommands();
    }

    private void offerCommands() {
        final Digest leader = committee.leader(round());
        if (!leader.equals(self) && pool.oldest() != null) {
            host.send(leader, new Offer(pool.oldest(OFFER_LIMIT)));
        }
    }

    /** Requests what this member needs to apply the decided blocks, to propose, or to vote. */
    private void requestMissing(final Digest from) {
        final Digest decided = chain.waiting();
        if ((decided == null || !missing.request(decided, from))
                && !missing.request(chain.highest().ballot().block(), from)
                && candidate != null) {
            missing.request(candidateId, from);
        }
    }

    /** Gives up all rounds up to the last one of a turn. */
    private void giveUp(final long round) {
        if (safety.giveUp(round, chain.highest().round())) {
            givingUpRound = round;
            timer.onGiveUp(host.nanoTime());
            persist(() -> {
                givenUpRound = round;
                sendGiveUp(round);
            });
        }
    }

    private void sendGiveUp(final long round) {
        final BlockCertificate certificate = chain.highest();
        if (round == safety.state().lastRound()) {
            host.signer().sign(scope.statement(round, certificate.round()), signature -> {
                final GiveUp message = new GiveUp(round, certificate.round(), certificate, signature);
                others.send(message);
                count(self, message);
                proceed();
            });
        }
    }

    /** Counts a valid signature for the end of a turn. */
    private void count(final Digest node, final GiveUp signed) {
        if (signed.round() < round()) {
            return;
        }
        final TimeoutCertificate certificate = turns.add(node, signed);
        if (certificate != null) {
            checks.add(certificate);
            learn(certificate);
        } else if (turns.joinedRound() >= Math.max(round(), givingUpRound + 1)) {
            giveUp(turns.joinedRound());
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        checks.begin(from);
        if (message instanceof final Commands commands) {
            onCommands(from, commands.frame());
            return;
        }
        if (!committee.members().contains(from)) {
            return;
        }
        switch ((ConsensusMessage) message) {
            case final Proposal proposal -> onProposal(from, proposal);
            case final Vote vote -> onVote(from, vote);
            case final GiveUp giveUp -> onGiveUp(from, giveUp);
            case final Progress progress -> onProgress(progress);
            case final Want want -> missing.answer(from, want);
            case final Offer offer -> onOffer(from, offer.frames());
            case final Found found -> onFound(from, found.block());
            case final Accusation accusation -> onAccusation(accusation.evidence());
            default -> {
                // handled above, or not for a member
            }
        }
    }

    private void onProposal(final Digest from, final Proposal proposal) {
        final Block block = proposal.block();
        if (block.round() <= Math.max(proposedRound, chain.highest().round())) {
            if (block.round() < chain.highest().round()) {
                host.send(from, progress());
            } else if (votes.hasVoted(block.round())) {
                votes.resend(); // the leader repeats its proposal because it lacks votes
            }
            return;
        }
        final Digest id = block.id(scope);
        final Ballot ballot = Ballot.of(block, id);
        final Digest leader = committee.leader(block.round());
        checks.check(leader, scope.statement(ballot), proposal.signature(), () -> {
            detector.addVote(leader, ballot, proposal.signature(), block);
            if (safety.follows(block)) {
                checks.check(
                        block.parent(),
                        () -> checks.check(block.timeouts(), () -> {
                            accept(block, id);
                            count(leader, ballot, proposal.signature());
                            proceed();
                            requestMissing(from);
                        }));
            }
        });
    }

    private void accept(final Block block, final Digest id) {
        if (block.round() > proposedRound) { // otherwise a lying leader could fill the memory
            proposedRound = block.round();
            blocks.add(id, block);
            candidate = block;
            candidateId = id;
        }
        chain.learn(block.parent());
        learn(block.timeouts());
    }

    private void onVote(final Digest from, final Vote vote) {
        final Ballot ballot = vote.ballot();
        if (ballot.round() < chain.highest().round()) {
            host.send(from, progress());
            return;
        }
        if (!votes.isKnown(from, vote)) {
            checks.check(from, scope.statement(ballot), vote.signature(), () -> count(from, ballot, vote.signature()));
        }
    }

    private void onGiveUp(final Digest from, final GiveUp giveUp) {
        if (giveUp.certifiedRound() < chain.highest().round() || giveUp.round() <= turns.lastRound()) {
            host.send(from, progress());
        }
        if (giveUp.round() < round()
                || giveUp.round() != committee.endOfTurn(giveUp.round())
                || turns.isKnown(from, giveUp)) {
            return;
        }
        checks.check(from, scope.statement(giveUp.round(), giveUp.certifiedRound()), giveUp.signature(), () -> {
            detector.addTimeout(giveUp.round(), Turns.timeout(from, giveUp));
            if (isProven(giveUp)) {
                checks.check(giveUp.highest(), () -> {
                    chain.learn(giveUp.highest());
                    count(from, giveUp);
                    proceed();
                });
            }
        });
    }

    /** Returns whether a member has the certificate that it claims to know. Tests plant bugs here. */
    boolean isProven(final GiveUp giveUp) {
        return giveUp.highest().round() == giveUp.certifiedRound();
    }

    private void onProgress(final Progress progress) {
        final TimeoutCertificate timeouts = progress.timeouts();
        if (progress.highest().round() > chain.highest().round()
                || progress.highest().round() == chain.highest().round()
                        && !progress.highest().ballot().equals(chain.highest().ballot())) { // more than f members lie
            checks.check(progress.highest(), () -> {
                chain.learn(progress.highest());
                proceed();
            });
        }
        if (timeouts != null
                && timeouts.round() > turns.lastRound()
                && progress.highest().round() >= timeouts.certifiedRound()) {
            checks.check(
                    progress.highest(),
                    () -> checks.check(timeouts, () -> {
                        chain.learn(progress.highest());
                        learn(timeouts);
                        proceed();
                    }));
        }
    }

    private void onCommands(final Digest from, final CommandFrame frame) {
        final boolean isMember = committee.members().contains(from);
        if (!isMember && !from.equals(frame.node())) {
            return; // other nodes send only their own frames, so none of them can use many keys
        }
        final Digest id = frame.id();
        final boolean isWanted = missing.isFrameWanted(id);
        if (pool.isDecided(id) && !isWanted) {
            if (isMember) {
                host.send(from, progress());
            }
        } else if (pool.get(id) == null && (isWanted || nodes.test(frame.node()) && hasSpace(from))) {
            check(frame, id, () -> {
                final boolean wasWanted = missing.receiveFrame(id);
                if (wasWanted || hasSpace(from)) { // others can have arrived during the check
                    pool.add(id, frame, wasWanted ? frame.node() : from, host.nanoTime());
                    proceed();
                }
            });
        }
    }

    private boolean hasSpace(final Digest from) {
        return pool.hasSpace(from, committee.members().contains(from));
    }

    /** Requests undecided frames that this member lacks. The limits for other frames apply to them too. */
    private void onOffer(final Digest from, final List<Digest> frames) {
        final List<Digest> lacking = frames.stream().filter(pool::lacks).toList();
        if (!lacking.isEmpty()) {
            host.send(from, new Want(Ballot.NONE, lacking));
        }
        if (frames.stream().anyMatch(pool::isDecided)) {
            host.send(from, progress());
        }
    }

    /** Runs an action if the node of a frame has signed it. Tests plant bugs here. */
    void check(final CommandFrame frame, final Digest id, final Runnable then) {
        if (frame.group().isEmpty() || frame.group().contains(id)) {
            checks.check(frame.node(), scope.statement(id, frame.group()), frame.signature(), then);
        }
    }

    /** Handles a block that is an ancestor of a certified one. So a quorum has checked it. */
    private void onFound(final Digest from, final Block found) {
        final Digest id = found.id(scope);
        if (missing.receiveBlock(id)) {
            // The id covers only the encoded block, which has the keys of the signers instead of their ids.
            // In a simulation, a block arrives without encoding, so a liar can change those ids.
            final Block block = ConsensusTypes.block(ConsensusTypes.toBytes(found));
            blocks.add(id, block);
            chain.learn(block.parent());
            learn(block.timeouts());
            proceed();
            requestMissing(from);
        }
    }

    /** Checks evidence that the ledger of this node has found. If it is new, sends it to the other members. */
    void accuse(final Evidence evidence) {
        checks.begin(self);
        onAccusation(evidence);
    }

    private void onAccusation(final Evidence evidence) {
        final Statement signed = evidence.signatures().getFirst().statement();
        if (committee.members().contains(evidence.liar())
                && !detector.proven().contains(evidence.liar())
                && signed.network().equals(scope.network())
                && (evidence.isAboutVotes() || evidence.isAboutStates() && signed.epoch() == scope.epoch())
                && evidence.isContradiction()) {
            checks.check(evidence.signatures(), () -> detector.add(evidence));
        }
    }
}
