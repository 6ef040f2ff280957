package io.venation.consensus.internal;

import io.venation.consensus.TwinsTest;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.sim.internal.consensus.LyingMember;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Runs four members, of which the first one lies, and is two nodes with one key. The schedule determines the leader of each turn, and which
 * nodes reach each other in each round. Messages arrive at once, so a run takes little time.
 *
 * <p>A cut ends when a later round begins, or after some time. After the last one, the members must decide all commands. The liar
 * proposes wrong blocks, repeats messages of an earlier epoch, and can claim certificates that it does not have.
 */
public final class TwinsSchedule {
    /** Combinations of a leader and a cut: the fifth node is always on the first side. */
    public static final int OPTION_COUNT = 4 * 16;

    private static final int MEMBER_COUNT = 4;
    /** Longest time of a cut. It is enough to give up a turn. */
    private static final long CUT_MS = 450;
    /** Time without cuts after which all commands must be decided. The liar can lead eight turns, whose time limit grows to 16 s. */
    private static final long HEALED_LIMIT_MS = 180_000;
    /** In so many schedules, the disks are slower than the first time limit of a turn. */
    private static final int SLOW_INTERVAL = 16;

    private static final long SLOW_WRITE_MS = 300;
    /** In so many schedules, the liar claims certificates. Otherwise it would never hide one. */
    private static final int CLAIM_INTERVAL = 4;

    private static final World KEYS = new World(1, EnumSet.noneOf(io.venation.sim.Fault.class), null);
    private static final List<Digest> MEMBERS = List.of(KEYS.newId(), KEYS.newId(), KEYS.newId(), KEYS.newId());
    private static final Scope SCOPE = new Scope(MEMBERS.getFirst(), 2, KEYS.newId());
    /** The epoch before. */
    private static final Scope FORMER = new Scope(MEMBERS.getFirst(), 1, KEYS.newId());

    /** Creates a member. Tests plant bugs here. */
    @FunctionalInterface
    public interface Factory {
        ReceiptConsensus create(Host host, Committee committee, BlockLog log);
    }

    /** A part of the protocol that a test replaces. */
    public enum Wrong {
        NOTHING,
        /** Two votes are enough. */
        QUORUM,
        /** One member can vote three times. */
        SIGNERS,
        /** Signatures are the same in all epochs. */
        EPOCH,
        /** A certificate always decides the parent of its block. */
        GAP
    }

    /** Contains the messages of the honest members in the epoch before. */
    private static final class FormerEpoch {
        private static final List<Message> MESSAGES =
                new TwinsSchedule(new int[4], 0, 1, 0, Wrong.EPOCH, TwinsTest::member).sent;
    }

    private record Timer(long timeMs, long order, Runnable action) implements Comparable<Timer> {
        @Override
        public int compareTo(final Timer other) {
            return timeMs == other.timeMs ? Long.compare(order, other.order) : Long.compare(timeMs, other.timeMs);
        }
    }

    /** A node. The last one has the key of the first one. */
    private final class Node implements Host, Signer, BlockLog {
        private final int index;
        private final Digest id;
        private final RandomGenerator random;
        private final ReceiptConsensus consensus;
        private final List<Message> certificates = new ArrayList<>();
        private int height;

        Node(final int index, final Factory factory) {
            this.index = index;
            id = MEMBERS.get(index % MEMBER_COUNT);
            random = new SplittableRandom(seed + index);
            consensus = isHonest() || liarCount > 1
                    ? factory.create(this, committee, this)
                    : new LyingMember(this, committee, this);
        }

        private boolean isHonest() {
            return index % MEMBER_COUNT >= liarCount;
        }

        @Override
        public Digest self() {
            return id;
        }

        @Override
        public long nanoTime() {
            return timeMs * 1_000_000;
        }

        @Override
        public long clockMs() {
            return timeMs + index / MEMBER_COUNT; // so the two nodes of a liar propose different blocks
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public void after(final long delayMs, final Runnable action) {
            timers.add(new Timer(timeMs + delayMs, order++, action));
        }

        @Override
        public void send(final Digest to, final Message message) {
            if (liarCount == 0) {
                sent.add(message);
            }
            if (wrong == Wrong.GAP && message instanceof final Proposal proposal) {
                final Block block = proposal.block();
                parents.put(block.id(committee.scope()), block.parent().ballot().block());
            }
            final Message changed = message instanceof final GiveUp giveUp && claims() ? claim(giveUp) : message;
            for (int i = MEMBERS.indexOf(to); i < nodes.size(); i += MEMBER_COUNT) {
                final Node target = nodes.get(i);
                if (isConnected(this, target, message)) {
                    ready.add(() -> target.consensus.onMessage(id, changed));
                }
            }
        }

        private boolean claims() {
            return !isHonest() && seed % CLAIM_INTERVAL == 0;
        }

        /** Claims a certificate that nobody has. */
        private GiveUp claim(final GiveUp giveUp) {
            final long claimed = giveUp.round() - 1;
            return new GiveUp(
                    giveUp.round(),
                    claimed,
                    giveUp.highest(),
                    KEYS.sign(id, committee.scope().statement(giveUp.round(), claimed)));
        }

        /** Sends a message of the epoch before to all members. */
        private void replay() {
            final List<Message> former = FormerEpoch.MESSAGES;
            final Message message = former.get(random.nextInt(former.size()));
            nodes.forEach(node -> ready.add(() -> node.consensus.onMessage(id, message)));
        }

        @Override
        public void persist(final Message state, final Runnable onDurable) {
            if (seed % SLOW_INTERVAL == 1) {
                after(SLOW_WRITE_MS, onDurable);
            } else {
                ready.add(onDurable);
            }
        }

        @Override
        public Signer signer() {
            return this;
        }

        @Override
        public void sign(final Statement statement, final Consumer<Signature> onSigned) {
            final Signature signature = KEYS.sign(id, statement);
            ready.add(() -> onSigned.accept(signature));
        }

        @Override
        public void verify(
                final Digest node, final Statement statement, final Signature signature, final Consumer<Boolean> then) {
            then.accept(KEYS.sign(node, statement).equals(signature));
        }

        @Override
        public void open(final DecidedBlock saved, final byte[] state) {
            // begins with the first block
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> senders, final List<byte[]> entries) {
            if (isHonest()) {
                if (height == log.size()) {
                    log.add(position);
                } else if (!log.get(height).equals(position) && liarCount > 1) {
                    isForked = true;
                } else if (!log.get(height).equals(position)) {
                    failure = "two members have decided different blocks";
                }
                height++;
                entries.forEach(entry -> undecided.remove(ByteBuffer.wrap(entry)));
            }
            return true;
        }

        @Override
        public void onCertificate(final Message certificate) {
            certificates.add(certificate);
        }

        @Override
        public void onEvidence(final Evidence evidence) {
            if (MEMBERS.indexOf(evidence.liar()) < liarCount) {
                isLiarProven |= isHonest();
            } else {
                failure = "there is evidence against an honest member";
            }
        }
    }

    private final Queue<Runnable> ready = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<DecidedBlock> log = new ArrayList<>();
    /** Commands of honest members. */
    private final Set<ByteBuffer> undecided = new HashSet<>();
    /** All messages, if nobody lies. */
    private final List<Message> sent = new ArrayList<>();

    /** By block, if each certificate decides one. */
    private final Map<Digest, Digest> parents = new HashMap<>();

    private final Committee committee;
    private final Wrong wrong;
    private final int[] options;
    private final long seed;
    private final int liarCount;
    private long timeMs;
    private long order;
    private boolean isLiarProven;
    private boolean isForked;
    private String failure;

    /**
     * Runs a schedule.
     *
     * @param options    one for each round, below {@link #OPTION_COUNT}. The leaders are those of the turns.
     * @param seed       determines the lies.
     * @param turnLength rounds of a turn.
     * @param liarCount  members that are two nodes. If only one lies, it also sends wrong messages.
     * @param wrong      a bug.
     * @param factory    of the members.
     */
    public TwinsSchedule(
            final int[] options,
            final long seed,
            final int turnLength,
            final int liarCount,
            final Wrong wrong,
            final Factory factory) {
        this.options = options;
        this.wrong = wrong;
        this.seed = seed;
        this.liarCount = liarCount;
        committee = new Committee(wrong == Wrong.EPOCH ? FORMER : SCOPE, MEMBERS, turnLength) {
            @Override
            Digest leader(final long round) {
                final int turn = (int) ((round - 1) / turnLength);
                return turn < options.length ? MEMBERS.get(options[turn] % MEMBER_COUNT) : super.leader(round);
            }

            @Override
            Digest decided(final Ballot ballot) {
                return wrong == Wrong.GAP ? parents.getOrDefault(ballot.block(), Ballot.NONE) : super.decided(ballot);
            }

            @Override
            public int quorum() {
                return wrong == Wrong.QUORUM ? 2 : super.quorum();
            }

            @Override
            boolean isQuorum(final Collection<Digest> signers) {
                return wrong == Wrong.SIGNERS
                        ? members().containsAll(signers) && signers.size() >= quorum()
                        : super.isQuorum(signers);
            }
        };
        for (int i = 0; i < MEMBER_COUNT + liarCount; i++) {
            nodes.add(new Node(i, factory));
        }
        nodes.forEach(node -> node.consensus.onStart(null));
        for (int i = 0; i < options.length && (log.isEmpty() || log.getLast().round() < options.length); i++) {
            submit(nodes.get(MEMBER_COUNT - 1 - i % 2));
            if (liarCount == 1) {
                nodes.getFirst().replay();
            }
            run(CUT_MS);
        }
        final long endMs = timeMs + HEALED_LIMIT_MS;
        while (liarCount < 2 && failure == null && !isDone()) {
            run(CUT_MS);
            if (timeMs > endMs) {
                failure = "a command is not decided";
            }
        }
    }

    private void submit(final Node node) {
        final byte[] entry = ByteBuffer.allocate(Long.BYTES).putLong(order++).array();
        undecided.add(ByteBuffer.wrap(entry));
        node.consensus.submit(entry);
    }

    private boolean isDone() {
        return undecided.isEmpty() && nodes.stream().allMatch(node -> !node.isHonest() || node.height == log.size());
    }

    /** Returns whether a message arrives. Commands and requests always do, because otherwise members would only vote less often. */
    private boolean isConnected(final Node from, final Node to, final Message message) {
        final long round = switch (message) {
            case final Proposal proposal -> proposal.block().round();
            case final Vote vote -> vote.ballot().round();
            case final GiveUp giveUp -> giveUp.round();
            case final Progress progress -> progress.highest().round() + 1;
            default -> Long.MAX_VALUE;
        };
        final long index = Math.max(round - 1, timeMs / CUT_MS);
        final int cut = index < options.length ? options[(int) index] / MEMBER_COUNT : 0;
        return (cut >> from.index & 1) == (cut >> to.index & 1);
    }

    private void run(final long durationMs) {
        final long endMs = timeMs + durationMs;
        while (failure == null) {
            final Runnable next = ready.poll();
            if (next != null) {
                next.run();
            } else if (timers.peek().timeMs <= endMs) {
                timeMs = timers.peek().timeMs;
                timers.remove().action.run();
            } else {
                break;
            }
        }
        timeMs = endMs;
    }

    /** Returns whether the honest members have decided different blocks, because more than f members lie. */
    public boolean isForked() {
        return isForked;
    }

    /** Lets the members talk for some time. Returns how many lies each honest member can prove. */
    public List<Integer> provenCounts() {
        run(20_000);
        return nodes.stream()
                .filter(Node::isHonest)
                .map(node -> node.consensus.proven().size())
                .toList();
    }

    /** Returns whether the records of the last two members prove the lies of the first two, and no others. */
    public boolean isForkRecorded() {
        final List<List<String>> records = nodes.subList(2, MEMBER_COUNT).stream()
                .map(node -> node.certificates.stream().map(Branches::line).toList())
                .toList();
        return new Branches(committee, KEYS::isValid)
                .compare(records.getFirst(), records.getLast()).evidence().stream()
                        .map(Evidence::liar)
                        .collect(Collectors.toSet())
                        .equals(Set.copyOf(MEMBERS.subList(0, 2)));
    }

    /** Returns what is wrong, or null. */
    public String failure() {
        return failure;
    }

    public boolean isLiarProven() {
        return isLiarProven;
    }

    public int decidedCount() {
        return log.size();
    }
}
