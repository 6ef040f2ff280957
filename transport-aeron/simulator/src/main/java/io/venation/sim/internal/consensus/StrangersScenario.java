package io.venation.sim.internal.consensus;

import io.venation.consensus.internal.BlockLog;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusCodec;
import io.venation.consensus.internal.DecidedBlock;
import io.venation.consensus.internal.Evidence;
import io.venation.consensus.internal.ReceiptConsensus;
import io.venation.consensus.internal.Scope;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lets 4, 7 or 10 members order commands, of which f lie. Each {@linkplain Liars liar} is two nodes with one key. They send different
 * messages to different members, and sign wrong ones.
 *
 * <p>All honest members decide the same blocks in the same order. None of them is ever accused. After the faults, they decide all
 * commands, although the liars continue.
 */
public class StrangersScenario implements Scenario {
    private static final int[] SIZES = {4, 4, 7, 10};
    private static final int[] TURN_LENGTHS = {1, 2, 10, Committee.TURN_LENGTH};
    private static final long FAULTY_MS = 60_000;
    private static final int BURST_COUNT = 20;
    private static final int MOST_IN_BURST = 4;
    private static final long REPEAT_MS = 3_000;
    private static final long LONGEST_FORCE_MS = 20;
    private static final long CLOCK_LIMIT_MS = 1_000;
    private static final double HIGHEST_KILL_RATE = 0.02;

    /** A command of an honest member. */
    private record Command(Digest node, ByteBuffer entry) {}

    /** The ledger of an honest member, which only counts blocks. */
    private final class Member implements Protocol, BlockLog {
        private final Host host;
        private final ReceiptConsensus consensus;
        private int height;
        private int checkedHeight;

        Member(final Host host) {
            this.host = host;
            consensus = consensus(host, committee, this);
        }

        @Override
        public void onStart(final Message persisted) {
            consensus.onStart(persisted);
            repeat();
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            liars.learn(message);
            consensus.onMessage(liars.member(from), message);
        }

        /** Submits the commands without a decision again, as a client does. A member that no longer advances copies a state. */
        private void repeat() {
            host.after(REPEAT_MS, this::repeat);
            for (final Command command : commands) {
                if (command.node.equals(host.self()) && !decided.contains(command)) {
                    consensus.submit(command.entry.array());
                }
            }
            final int certified = certifiedHeight();
            if (height == checkedHeight && certified > height) {
                height = certified;
                consensus.save(log.get(certified - 1), state(certified));
            }
            checkedHeight = height;
        }

        @Override
        public void open(final DecidedBlock saved, final byte[] state) {
            height = state.length == 0 ? 0 : ByteBuffer.wrap(state).getInt();
            checkedHeight = height;
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> nodes, final List<byte[]> entries) {
            if (height == log.size()) {
                log.add(position);
                contents.add(digestOf(entries));
            } else if (!log.get(height).equals(position) || contents.get(height) != digestOf(entries)) {
                violation = "two members have decided different blocks at height " + (height + 1);
            }
            height++;
            if (position.timeMs() > liars.latestClockMs() + CLOCK_LIMIT_MS) {
                violation = "a block has a time that no honest member has reached";
            }
            for (int i = 0; i < nodes.size(); i++) {
                final Command command = new Command(nodes.get(i), ByteBuffer.wrap(entries.get(i)));
                if (!liars.isLiar(command.node) && !commands.contains(command)) {
                    violation = "a forged command was decided";
                }
                decided.add(command);
            }
            final int saved = height;
            host.after(random(LONGEST_FORCE_MS), () -> consensus.save(position, state(saved)));
            return true;
        }

        @Override
        public void onEvidence(final Evidence evidence) {
            if (!liars.isLiar(evidence.liar())) {
                violation = "there is evidence against an honest member";
            } else if (!evidence.isValid(world::isValid)) {
                violation = "the evidence against a liar is wrong";
            }
        }
    }

    private World world;
    private Committee committee;
    private Liars liars;
    private List<Digest> honest = List.of();
    private final Set<Command> commands = new HashSet<>();
    private final Set<Command> decided = new HashSet<>();
    /** The blocks that the fastest member has decided. */
    private final List<DecidedBlock> log = new ArrayList<>();

    private final List<Integer> contents = new ArrayList<>();
    /** By honest member: the greatest height that it has reached. */
    private final Map<Digest, Integer> heights = new HashMap<>();

    private double killRate;
    private String violation;

    /** Creates the scenario for one run. */
    public StrangersScenario() {}

    /** Creates the consensus of an honest member. Tests plant bugs here. */
    protected ReceiptConsensus consensus(final Host host, final Committee members, final BlockLog target) {
        return new ReceiptConsensus(host, members, node -> true, target);
    }

    /** Creates the committee. Tests plant bugs here. */
    Committee committee(final Scope scope, final List<Digest> members, final int turnLength) {
        return new Committee(scope, members, turnLength);
    }

    private static byte[] state(final int height) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(height).array();
    }

    private static int digestOf(final List<byte[]> entries) {
        return entries.stream().mapToInt(Arrays::hashCode).reduce(1, (one, other) -> 31 * one + other);
    }

    private long random(final long bound) {
        return world.random().nextLong(bound);
    }

    @Override
    public MessageCodec codec() {
        return new ConsensusCodec();
    }

    @Override
    public void start(final World created) {
        world = created;
        final List<Digest> members = new ArrayList<>();
        for (int i = SIZES[world.random().nextInt(SIZES.length)]; i > 0; i--) {
            members.add(world.newId());
        }
        final Scope scope = new Scope(members.getFirst(), 1, world.newId());
        committee = committee(scope, members, TURN_LENGTHS[world.random().nextInt(TURN_LENGTHS.length)]);
        killRate = Math.max(0, world.random().nextDouble(-HIGHEST_KILL_RATE, HIGHEST_KILL_RATE));
        liars = new Liars(world, committee, liarCount(committee));
        honest = members.stream().filter(node -> !liars.isLiar(node)).toList();
        for (final Digest member : members) {
            if (liars.isLiar(member)) {
                liars.add(member);
            } else {
                world.add(member, null, host -> new Member(liars.host(host, this::mayKill)));
            }
        }
        for (int i = 0; i < BURST_COUNT; i++) {
            world.after(random(FAULTY_MS), () -> {
                final Digest node = honest.get(world.random().nextInt(honest.size()));
                for (long k = random(MOST_IN_BURST); k >= 0; k--) {
                    submit(node);
                }
            });
        }
    }

    /** Returns how many members lie. */
    private int liarCount(final Committee members) {
        return world.random().nextInt(4) == 0 ? 0 : members.faultLimit();
    }

    /** Returns whether a node dies between a write and the message that follows. */
    private boolean mayKill() {
        return world.nanoTime() < FAULTY_MS * 1_000_000 && world.random().nextDouble() < killRate;
    }

    private void submit(final Digest node) {
        final byte[] entry =
                ByteBuffer.allocate(Long.BYTES).putLong(commands.size()).array();
        commands.add(new Command(node, ByteBuffer.wrap(entry)));
        final Member member = world.protocol(node, Member.class);
        if (member != null) {
            member.consensus.submit(entry);
        }
    }

    /** Returns the height that f + 1 members have reached. One of them is honest. */
    private int certifiedHeight() {
        return heights.values().stream()
                .sorted((one, other) -> other - one)
                .skip(committee.faultLimit())
                .findFirst()
                .orElse(0);
    }

    @Override
    public String violation(final World checked) {
        for (final Digest node : honest) {
            final Member member = world.protocol(node, Member.class);
            if (member != null) {
                heights.merge(node, member.height, Math::max);
            }
        }
        return violation;
    }

    @Override
    public String missing(final World checked) {
        final long missingCount =
                commands.stream().filter(command -> !decided.contains(command)).count();
        if (missingCount > 0) {
            return missingCount + " commands are not decided";
        }
        return honest.stream()
                        .map(node -> world.protocol(node, Member.class))
                        .allMatch(member -> member != null && member.height == log.size())
                ? null
                : "a member has not decided all blocks";
    }
}
