package io.venation.ledger;

import io.venation.internal.codec.ledger.EpochDecoder;
import io.venation.internal.codec.ledger.EpochEncoder;
import io.venation.ledger.internal.Bytes;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Names the members of the ledger for some time. The next epoch has other members or the same ones, and continues the
 * heights.
 *
 * @param number  1 for the first epoch. After a {@link Recovery}, the numbers are much higher.
 * @param attempt distinguishes the attempts to begin this epoch. Only one of them can succeed. If the epoch begins with a {@link
 *                Recovery}, this is the number with which the recovery before it began, or 0.
 * @param members nodes that keep the ledger. It works as long as enough of them do.
 * @param trust   whether the members trust each other.
 */
public record Epoch(long number, long attempt, List<Digest> members, Trust trust) {
    /** Most members that trust each other. */
    public static final int MEMBER_LIMIT = 7;
    /** Most members that do not trust each other. */
    public static final int STRANGER_LIMIT = 13;

    /** The numbers between two recoveries. No ledger has so many epochs. */
    private static final long GENERATION_LENGTH = 1_000_000_000;

    /** Determines how the members order the commands, and how many of them must sign a state. */
    public enum Trust {
        /** The members can fail, but do not lie. A majority of 1 to 7 members must sign a state. */
        MEMBERS("1 to " + MEMBER_LIMIT),
        /** Of 4, 7, 10 or 13 members, f = 1, 2, 3 or 4 can lie. f + 1 must sign a state, so one of the signers is honest. */
        NOBODY("4, 7, 10 or 13");

        private final String sizes;

        Trust(final String sizes) {
            this.sizes = sizes;
        }

        /** Returns the possible numbers of members, for messages. */
        public String sizes() {
            return sizes;
        }

        /** Returns whether a ledger can have this number of members. */
        public boolean allows(final int size) {
            return this == MEMBERS
                    ? size >= 1 && size <= MEMBER_LIMIT
                    : size >= 4 && size <= STRANGER_LIMIT && size % 3 == 1;
        }
    }

    /** Copies the members, and checks them. */
    public Epoch {
        members = List.copyOf(members);
        if (number < 1 || !trust.allows(members.size()) || new HashSet<>(members).size() < members.size()) {
            throw new IllegalArgumentException("number=" + number + " members=" + members
                    + ": number must be at least 1, with " + trust.sizes + " different members");
        }
    }

    /**
     * Creates an epoch whose members trust each other.
     *
     * @param number  as above.
     * @param attempt as above.
     * @param members 1 to 7 nodes.
     */
    public Epoch(final long number, final long attempt, final List<Digest> members) {
        this(number, attempt, members, Trust.MEMBERS);
    }

    /**
     * Returns an epoch that begins with a {@link Recovery}. Its number is higher than that of all epochs that the old members can
     * still begin. Two members that recover the ledger at the same time get different numbers.
     */
    public static Epoch recovered(
            final EpochHistory history, final List<Digest> members, final RandomGenerator random) {
        return recovered(history, members, random.nextLong(GENERATION_LENGTH / 2), Trust.MEMBERS);
    }

    /** Does the same for members that do not trust each other. All that confirm the same members and state get the same number. */
    public static Epoch confirmed(final EpochHistory history, final List<Digest> members, final LedgerState state) {
        final Digest hash = Digest.of(Bytes.concat(new Epoch(1, 0, members, Trust.NOBODY).toBytes(), state.toBytes()));
        return recovered(history, members, Math.floorMod(hash.word0(), GENERATION_LENGTH / 2), Trust.NOBODY);
    }

    private static Epoch recovered(
            final EpochHistory history, final List<Digest> members, final long offset, final Trust trust) {
        final long first = (history.latest().generation() + 1) * GENERATION_LENGTH;
        return new Epoch(first + offset, history.lastRecovery(), members, trust);
    }

    /** Returns the members that are among some nodes. */
    public List<Digest> remainingIn(final List<Digest> nodes) {
        return members.stream().filter(nodes::contains).toList();
    }

    /** Returns how many members must remain for a {@link Recovery}: one, or f + 1 if f can lie. */
    public int survivorCount() {
        return liarLimit() + 1;
    }

    /** Returns the first epoch of a network. Its founder keeps the ledger alone. */
    public static Epoch ofFounder(final Digest founder) {
        return new Epoch(1, 0, List.of(founder));
    }

    /** Fails if no ledger can begin with this epoch. */
    public void requireFirst() {
        if (number != 1 || attempt != 0) {
            throw new IllegalArgumentException("number=" + number + " attempt=" + attempt + ": must be 1 and 0");
        }
    }

    /** Returns the first member. */
    public Digest founder() {
        return members.getFirst();
    }

    /** Encodes a first epoch at the end of a message that contains its {@link #founder}. If that is the only member, this adds no bytes. */
    public byte[] appendTo(final byte... message) {
        return Bytes.concat(message, members.size() == 1 ? new byte[0] : toBytes());
    }

    /**
     * Decodes what {@link #appendTo} has added.
     *
     * @param offset length of the message before.
     * @throws IllegalArgumentException if it is no first epoch with this founder.
     */
    public static Epoch parseAppended(final Digest founder, final DirectBuffer message, final int offset) {
        if (offset >= message.capacity()) {
            return ofFounder(founder);
        }
        final byte[] rest = new byte[message.capacity() - offset];
        message.getBytes(offset, rest);
        final Epoch first = parse(rest);
        first.requireFirst();
        if (!first.founder().equals(founder)) {
            throw new IllegalArgumentException("the first epoch has another founder");
        }
        return first;
    }

    /** Returns how often the ledger was recovered before this epoch, or with it. */
    public long generation() {
        return generation(number);
    }

    /** Returns how often the ledger was recovered before the epoch with this number, or with it. */
    public static long generation(final long number) {
        return number / GENERATION_LENGTH;
    }

    /** Returns how many members can lie. */
    private int liarLimit() {
        return trust == Trust.MEMBERS ? 0 : (members.size() - 1) / 3;
    }

    /** Returns how many members must sign a change of the members: one, or 2f + 1 if f can lie. */
    public int approvalCount() {
        return 2 * liarLimit() + 1;
    }

    /** Returns whether a node makes the receipts of its own commands. Otherwise a member sends them. */
    public boolean makesReceipts(final Digest node) {
        return trust == Trust.NOBODY && members.contains(node);
    }

    /** Returns how many members must sign the end of the epoch: one of them is honest, so the next members run. */
    public int closeCount() {
        return liarLimit() + 1;
    }

    /** Returns whether only members have signed, and enough of them. Does not check the signatures. */
    public boolean isCertified(final Certificate certificate) {
        final int count = trust == Trust.MEMBERS ? members.size() / 2 + 1 : liarLimit() + 1;
        return certificate.signatures().size() >= count
                && certificate.signatures().stream().allMatch(vote -> members.contains(vote.node()));
    }

    /** Returns whether enough members have signed a state. This epoch must be the first one with these members. */
    boolean hasSigned(
            final Digest network,
            final LedgerState state,
            final Certificate certificate,
            final Predicate<Certificate> signatures) {
        return state.membersSince() == number
                && certificate.statement().equals(state.statement(network))
                && isCertified(certificate)
                && signatures.test(certificate);
    }

    /**
     * Returns what a member of the epoch before signs to begin this epoch.
     *
     * @param network id of the network.
     * @param kind    {@link Statement.Kind#CANDIDATE} or {@link Statement.Kind#CLOSE}.
     * @param timeMs  of a {@code LogCommand.Candidate}; otherwise 0.
     */
    public Statement statement(final Digest network, final Statement.Kind kind, final long timeMs) {
        return new Statement(network, number, kind, new Digest(attempt, timeMs, 0, 0), Digest.of(toBytes()));
    }

    /** Returns whether another epoch only replaces members with a property, with others that do not have it. */
    public boolean isRepairedBy(final Epoch next, final Predicate<Digest> isLost) {
        return next.trust == trust
                && next.members.size() == members.size()
                && !members.equals(next.members)
                && members.stream().allMatch(member -> next.members.contains(member) || isLost.test(member))
                && next.members.stream().allMatch(member -> members.contains(member) || !isLost.test(member));
    }

    /** Returns the encoded epoch, for {@link #parse}. */
    public byte[] toBytes() {
        final byte[] bytes = new byte
                [EpochEncoder.BLOCK_LENGTH
                        + EpochEncoder.MembersEncoder.HEADER_SIZE
                        + members.size() * EpochEncoder.MembersEncoder.sbeBlockLength()
                        + trust.ordinal()];
        final EpochEncoder.MembersEncoder group = new EpochEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .number(number)
                .attempt(attempt)
                .membersCount(members.size());
        members.forEach(member -> NodeTypes.put(group.next().node(), member));
        return bytes; // members that do not trust each other have a zero at the end
    }

    /**
     * Decodes an epoch.
     *
     * @param bytes from anywhere.
     * @return the epoch.
     * @throws IllegalArgumentException if the bytes are not an epoch.
     */
    public static Epoch parse(final byte... bytes) {
        try {
            final EpochDecoder decoder = new EpochDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, EpochDecoder.BLOCK_LENGTH, EpochDecoder.SCHEMA_VERSION);
            final EpochDecoder.MembersDecoder group = decoder.members();
            final List<Digest> members =
                    NodeTypes.list(group, group.count(), STRANGER_LIMIT, entry -> NodeTypes.digest(entry.node()));
            final Trust trust = bytes.length > decoder.limit() ? Trust.NOBODY : Trust.MEMBERS;
            return new Epoch(decoder.number(), decoder.attempt(), members, trust);
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the epoch is cut off", e);
        }
    }
}
