package io.venation.journal.internal;

import static io.venation.journal.internal.control.ControlPosition.mix;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.nativehash.internal.Futex;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Shows the state of the stream at another site, in the control file. One thread writes: the agent that is connected to
 * that site. Any thread of any process may read.
 */
public final class PeerStatus {
    /** Longest name of a peer, in bytes of UTF-8. */
    public static final int NAME_LIMIT = PeerEntryEncoder.nameEncodingLength();

    /** Value of a figure that is unknown. */
    public static final long UNKNOWN = -1;

    /** A connected peer answers every second, or later if it waits for its disk. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(15);

    /** All processes of a machine read the same time from it. */
    private static final NanoClock CLOCK = SystemNanoClock.INSTANCE;

    private static final long KEY_MASK = -1L << 24;
    private static final int FIRST_CHECK_BITS = 10;
    private static final int FIRST_MODULUS = 1_021;

    private static final String CUT = "... (the log has the rest)";

    private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

    /**
     * Contains the result of a check of the connection. The link defines the codes, and its {@code SiteStatus} interprets them.
     *
     * @param stallCause      code, 0 if the link is not stalled.
     * @param waitingSinceMs  start of a stall, in ms since 1970.
     * @param path            code of the network path, 0 if it is unknown.
     * @param pathRoundTripNs of the last probe of the path, 0 if there is none.
     */
    public record Check(long stallCause, long waitingSinceMs, long path, long pathRoundTripNs) {}

    private final MemorySegment memory;
    /** Address of the futex for {@code JournalControl.awaitReplicated}. */
    private final long sitesWord;

    private final JournalView control;

    /** Of the name that the entry had when it was looked up. */
    private long nameHash;

    public PeerStatus(final MemorySegment memory, final long sitesWord, final JournalView control) {
        this.control = control;
        nameHash = nameHash(memory, 0);
        this.sitesWord = sitesWord;
        this.memory = memory;
    }

    /**
     * Returns whether a text can be the name of a peer.
     *
     * @param name any text.
     * @return true if it has 1..64 bytes of UTF-8 and is printable.
     */
    public static boolean isName(final String name) {
        final int length = name.getBytes(StandardCharsets.UTF_8).length;
        return length > 0 && length <= NAME_LIMIT && PrintableText.of(name).equals(name);
    }

    public void begin(final String name) {
        memory.fill((byte) 0);
        line(UNKNOWN, UNKNOWN, 0, UNKNOWN);
        putText(memory, PeerEntryEncoder.nameEncodingOffset(), NAME_LIMIT, name);
        nameHash = nameHash(memory, 0);
    }

    private static long nameHash(final MemorySegment memory, final long entry) {
        long hash = 0;
        for (int i = 0; i < NAME_LIMIT; i += Long.BYTES) {
            hash = mix(hash, (long) LONG.get(memory, entry + i));
        }
        return hash;
    }

    private static long tag(final UUID epochId) {
        return epochId.getMostSignificantBits() ^ epochId.getLeastSignificantBits();
    }

    private static long proof(final long nameHash, final long sequence, final UUID epochId) {
        return mix(mix(nameHash, sequence), tag(epochId));
    }

    /** Returns the position that the site of an entry has confirmed in an epoch, or 0. Allocates nothing. */
    public static long confirmed(final MemorySegment memory, final long entry, final UUID epochId) {
        if ((long) LONG.getAcquire(memory, entry + PeerEntryEncoder.heardNsEncodingOffset()) == 0) {
            return 0;
        }
        final long sequence = (long) LONG.getAcquire(memory, entry + PeerEntryEncoder.confirmedEncodingOffset());
        final long proof = (long) LONG.getAcquire(memory, entry + PeerEntryEncoder.proofEncodingOffset());
        return proof == proof(nameHash(memory, entry), sequence, epochId) ? sequence : 0;
    }

    /** Returns the end of the frames that the peer has confirmed as a sink in the current epoch. Only they count as replicated. */
    public long confirmed() {
        return confirmed(memory, 0, control.state().epoch().id());
    }

    /** Returns false if damage or another peer has changed the name in this entry. Look the peer up again then. */
    public boolean isIntact() {
        return nameHash == nameHash(memory, 0);
    }

    public boolean isSameEntry(final PeerStatus other) {
        return memory.address() == other.memory.address();
    }

    /** Records the identity of the peer, for the link's own classes. A tag is 0 if the peer lacks that part. */
    public void identify(final long directoryTag, final long keyTag) {
        set(PeerEntryEncoder.directoryTagEncodingOffset(), directoryTag);
        set(PeerEntryEncoder.keyTagEncodingOffset(), checkedKey(directoryTag, keyTag));
    }

    private long checkedKey(final long directoryTag, final long keyTag) {
        return checkedKey(nameHash, directoryTag, keyTag);
    }

    private static long checkedKey(final long nameHash, final long directoryTag, final long keyTag) {
        return (keyTag & KEY_MASK) | (mix(mix(nameHash, directoryTag), keyTag & KEY_MASK) & ~KEY_MASK);
    }

    /** Returns the tag of the peer's directory, for the link's own classes; 0 if it is unknown or damaged. */
    public long directoryTag() {
        return directoryTag(memory, 0);
    }

    public static long directoryTag(final MemorySegment memory, final long entry) {
        final long tag = (long) LONG.getAcquire(memory, entry + PeerEntryEncoder.directoryTagEncodingOffset());
        final long key = (long) LONG.getAcquire(memory, entry + PeerEntryEncoder.keyTagEncodingOffset());
        return tag != 0 && key == checkedKey(nameHash(memory, entry), tag, key) ? tag : 0;
    }

    /** Returns whether the entry has exactly this identity. */
    public boolean hasIdentity(final long directoryTag, final long keyTag) {
        return get(PeerEntryEncoder.directoryTagEncodingOffset()) == directoryTag
                && get(PeerEntryEncoder.keyTagEncodingOffset()) == checkedKey(directoryTag, keyTag);
    }

    /** Returns false if the identity is damaged, or the entry has none yet. */
    public boolean isIdentified() {
        return hasIdentity(
                get(PeerEntryEncoder.directoryTagEncodingOffset()), get(PeerEntryEncoder.keyTagEncodingOffset()));
    }

    /** Returns whether the entry has this directory or this key. */
    public boolean sharesIdentity(final long directoryTag, final long keyTag) {
        return (directoryTag != 0 && get(PeerEntryEncoder.directoryTagEncodingOffset()) == directoryTag)
                || (keyTag != 0 && ((get(PeerEntryEncoder.keyTagEncodingOffset()) ^ keyTag) & KEY_MASK) == 0);
    }

    /** Frees the entry, because the peer has another name now. */
    public void remove() {
        memory.fill((byte) 0);
    }

    /** Returns the frame from which on the peer has received all frames: 0 if it has not reported that, its end if the value is damaged. */
    public long first() {
        final long word = get(PeerEntryEncoder.firstEncodingOffset());
        return word == checkedFirst(word >>> FIRST_CHECK_BITS) ? word >>> FIRST_CHECK_BITS : confirmed();
    }

    private static long checkedFirst(final long sequence) {
        return (sequence << FIRST_CHECK_BITS) | Long.remainderUnsigned(sequence, FIRST_MODULUS);
    }

    /** Sets the value of {@link #first()}. */
    public void first(final long sequence) {
        set(PeerEntryEncoder.firstEncodingOffset(), checkedFirst(sequence));
    }

    private void heard() {
        set(PeerEntryEncoder.heardNsEncodingOffset(), CLOCK.nanoTime());
    }

    private long get(final int offset) {
        return (long) LONG.getAcquire(memory, (long) offset);
    }

    private void set(final int offset, final long value) {
        LONG.setRelease(memory, (long) offset, value);
    }

    /** Copies text into a fixed field, and cuts it off at its limit. */
    private static void putText(final MemorySegment memory, final int offset, final int length, final String text) {
        final byte[] bytes = Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), length);
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, offset, length);
    }

    private static String text(final MemorySegment memory, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        int end = 0;
        while (end < length && bytes[end] != 0) {
            end++;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    /** Returns whether an entry is in use. Allocates nothing. */
    public static boolean hasName(final MemorySegment memory, final long entry) {
        return memory.get(ValueLayout.JAVA_BYTE, entry + PeerEntryEncoder.nameEncodingOffset()) != 0;
    }

    /** Returns the name of the peer. */
    public String name() {
        return text(memory, PeerEntryEncoder.nameEncodingOffset(), NAME_LIMIT);
    }

    /** Returns whether the peer is connected. False if the process that is connected to it was killed. */
    public boolean isStreaming() {
        return isRecent(PeerEntryEncoder.heardNsEncodingOffset()) && get(PeerEntryEncoder.stateEncodingOffset()) != 0;
    }

    private boolean isRecent(final int timeOffset) {
        final long timeNs = get(timeOffset); // before the clock, because the writer can set a later time
        final long ageNs = CLOCK.nanoTime() - timeNs;
        return ageNs >= 0 && ageNs <= SILENCE_NS;
    }

    /**
     * Sets whether the peer is connected.
     *
     * @param isStreaming true after a successful request.
     */
    public void streaming(final boolean isStreaming) {
        heard();
        set(PeerEntryEncoder.stateEncodingOffset(), isStreaming ? 1 : 0);
        if (!isStreaming) {
            checked(0, 0, 0, 0);
        }
    }

    /** Returns the last check of the connection. All its values are 0 if no process has checked the connection recently. */
    public Check lastCheck() {
        return isRecent(PeerEntryEncoder.checkedNsEncodingOffset())
                ? new Check(
                        get(PeerEntryEncoder.stallCauseEncodingOffset()),
                        get(PeerEntryEncoder.waitingSinceMsEncodingOffset()),
                        get(PeerEntryEncoder.pathEncodingOffset()),
                        get(PeerEntryEncoder.pathRoundTripNsEncodingOffset()))
                : new Check(0, 0, 0, 0);
    }

    /** Sets the values of {@link #lastCheck()}. Allocates nothing. */
    public void checked(final long stallCause, final long waitingSinceMs, final long path, final long pathRoundTripNs) {
        set(PeerEntryEncoder.pathRoundTripNsEncodingOffset(), pathRoundTripNs);
        set(PeerEntryEncoder.pathEncodingOffset(), path);
        set(PeerEntryEncoder.waitingSinceMsEncodingOffset(), waitingSinceMs);
        set(PeerEntryEncoder.stallCauseEncodingOffset(), stallCause);
        set(PeerEntryEncoder.checkedNsEncodingOffset(), CLOCK.nanoTime());
    }

    /** Returns the last end that the peer has reported, as a sink or as a source. Unlike {@link #confirmed()}, it has no proof. */
    public long durable() {
        return get(PeerEntryEncoder.durableEncodingOffset());
    }

    /**
     * Sets the durable position, and when the peer reported it.
     *
     * @param sequence all frames before it are on disk there.
     * @param nowMs    ms since 1970.
     */
    public void durable(final long sequence, final long nowMs) {
        confirm(sequence, control.state().epoch().id(), nowMs);
    }

    /** Does the same for a report that the peer has made in an epoch. */
    public void confirm(final long sequence, final UUID epochId, final long nowMs) {
        set(PeerEntryEncoder.proofEncodingOffset(), proof(nameHash, sequence, epochId));
        set(PeerEntryEncoder.confirmedEncodingOffset(), sequence);
        set(PeerEntryEncoder.isSourceEncodingOffset(), 0);
        hint(sequence);
        heard(nowMs);
        signal();
    }

    /** Sets the end of the frames and messages that the peer has as a source. They do not count as replicated. */
    public void announce(final long sequence, final long messageCount, final long nowMs) {
        set(PeerEntryEncoder.messageCountEncodingOffset(), messageCount);
        set(PeerEntryEncoder.isSourceEncodingOffset(), 1);
        hint(sequence);
        heard(nowMs);
        signal();
    }

    /** Notes a sign of life. */
    public void heard(final long nowMs) {
        set(PeerEntryEncoder.heardMsEncodingOffset(), nowMs);
        heard();
    }

    /** Sets the value of {@link #durable()}. */
    public void hint(final long sequence) {
        if (sequence != durable()) {
            set(PeerEntryEncoder.durableEncodingOffset(), sequence);
            set(
                    PeerEntryEncoder.isSourceEncodingOffset(),
                    sequence == 0 ? 0 : get(PeerEntryEncoder.isSourceEncodingOffset()));
        }
    }

    /** Wakes the threads that wait for a position. It must come last, because a position counts only after the sign of life. */
    private void signal() {
        control.add(Gauge.CONFIRMATIONS, 1);
        Futex.wake(sitesWord);
        control.signal().send(ControlSignal.Change.CONFIRMED);
    }

    /** Returns whether {@link #durable()} is the end that the peer has announced as a source. */
    public boolean isSource() {
        return get(PeerEntryEncoder.isSourceEncodingOffset()) == 1;
    }

    /** Returns how many messages the peer has announced as a source, or {@link #UNKNOWN}. */
    public long messageCount() {
        return isSource() ? get(PeerEntryEncoder.messageCountEncodingOffset()) : UNKNOWN;
    }

    /** Records the epoch of the peer. */
    public void met(final UUID epochId) {
        set(PeerEntryEncoder.epochTagEncodingOffset(), tag(epochId));
    }

    /** Returns false if the epoch of the peer was never recorded, as in a journal of a release before 0.2.0. */
    public boolean hasEpoch() {
        return get(PeerEntryEncoder.epochTagEncodingOffset()) != 0;
    }

    /** Returns whether the peer was in an epoch when it was last heard. */
    public boolean isIn(final UUID epochId) {
        return get(PeerEntryEncoder.epochTagEncodingOffset()) == tag(epochId);
    }

    /** Returns the disagreement with this peer, or null. */
    public Alert alert() {
        final long code = get(PeerEntryEncoder.alertEncodingOffset());
        return code == 0
                ? null
                : Stream.of(Alert.values())
                        .filter(alert -> alert.code == code)
                        .findAny()
                        .orElse(null);
    }

    /** Sets the disagreement with this peer, or removes it with null. */
    public void alert(final Alert alert) {
        set(PeerEntryEncoder.alertEncodingOffset(), alert == null ? 0 : alert.code);
    }

    /** Returns when the peer was last heard, in ms since 1970; 0 if never. */
    public long heardMs() {
        return get(PeerEntryEncoder.heardMsEncodingOffset());
    }

    /** Returns the round trip in ns, or {@link #UNKNOWN}. */
    public long roundTripNs() {
        return get(PeerEntryEncoder.roundTripNsEncodingOffset());
    }

    /** Returns the lost datagrams in a million, or {@link #UNKNOWN}. */
    public long lossPpm() {
        return get(PeerEntryEncoder.lossPpmEncodingOffset());
    }

    /** Returns the rate of the last second, in bytes per second. */
    public long bytesPerSecond() {
        return get(PeerEntryEncoder.bytesPerSecondEncodingOffset());
    }

    /** Returns the capacity of the line in bytes per second, or {@link #UNKNOWN}. */
    public long lineBytesPerSecond() {
        return get(PeerEntryEncoder.lineBytesPerSecondEncodingOffset());
    }

    /**
     * Sets the figures of the line.
     *
     * @param roundTripNs        or {@link #UNKNOWN}.
     * @param lossPpm            lost datagrams in a million, or {@link #UNKNOWN}.
     * @param bytesPerSecond     of the last second.
     * @param lineBytesPerSecond capacity, or {@link #UNKNOWN}.
     */
    public void line(
            final long roundTripNs, final long lossPpm, final long bytesPerSecond, final long lineBytesPerSecond) {
        set(PeerEntryEncoder.roundTripNsEncodingOffset(), roundTripNs);
        set(PeerEntryEncoder.lossPpmEncodingOffset(), lossPpm);
        set(PeerEntryEncoder.bytesPerSecondEncodingOffset(), bytesPerSecond);
        set(PeerEntryEncoder.lineBytesPerSecondEncodingOffset(), lineBytesPerSecond);
    }

    /** Returns the last failure, or an empty text. */
    public String failure() {
        return text(memory, PeerEntryEncoder.failureEncodingOffset(), PeerEntryEncoder.failureEncodingLength());
    }

    /**
     * Sets the last failure.
     *
     * @param failure one line, or an empty text. A line of more than 256 bytes is cut, and then refers to the log.
     */
    public void failure(final String failure) {
        final int length = PeerEntryEncoder.failureEncodingLength();
        putText(memory, PeerEntryEncoder.failureEncodingOffset(), length, shorten(failure, length));
    }

    /** Marks the end of a text that does not fit, so that nobody runs half of a command in it. */
    private static String shorten(final String text, final int length) {
        if (text.getBytes(StandardCharsets.UTF_8).length <= length) {
            return text;
        }
        final CharBuffer characters = CharBuffer.wrap(text);
        StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(length - CUT.length()), true);
        return characters.flip() + CUT;
    }
}
