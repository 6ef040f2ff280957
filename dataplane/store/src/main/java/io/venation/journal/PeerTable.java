package io.venation.journal;

import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.JournalView;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.control.ControlMap;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Manages the entries of the peers in the control file. Any thread. */
final class PeerTable {
    private static final int PEER_LIMIT = ControlMap.PEER_LIMIT;
    private static final int PEERS_OFFSET = ControlMap.PEERS_OFFSET;

    private static final int PEER_LENGTH = PeerEntryEncoder.BLOCK_LENGTH;

    static final int SITES_WORD_OFFSET = ControlMap.SITES_WORD_OFFSET;

    private final ControlMap hints;
    private final MemorySegment memory;
    private final JournalView control;

    PeerTable(final ControlMap hints, final JournalView control) {
        this.hints = hints;
        memory = hints.memory;
        this.control = control;
    }

    PeerStatus findOrAdd(final String name) {
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        final String stored =
                new String(bytes, 0, Math.min(bytes.length, PeerStatus.NAME_LIMIT), StandardCharsets.UTF_8);
        int free = -1;
        int unreachable = -1;
        for (int i = 0; i < PEER_LIMIT; i++) {
            final PeerStatus entry = entry(i);
            if (entry.name().equals(stored)) {
                return entry;
            }
            free = free < 0 && entry.name().isEmpty() ? i : free;
            unreachable = unreachable < 0 && !entry.isStreaming() ? i : unreachable;
        }
        final PeerStatus entry = entry(free >= 0 ? free : Math.max(unreachable, 0));
        entry.begin(name);
        return entry;
    }

    List<PeerStatus> list() {
        final List<PeerStatus> peers = new ArrayList<>();
        for (int i = 0; i < PEER_LIMIT; i++) {
            if (PeerStatus.hasName(memory, PEERS_OFFSET + (long) i * PEER_LENGTH)) {
                peers.add(entry(i));
            }
        }
        return peers;
    }

    long replicated(final int count, final UUID epochId) {
        // the highest position that at least `count` peers have reached
        long replicated = 0;
        for (int i = 0; i < PEER_LIMIT; i++) {
            final long candidate = confirmedAt(i, epochId);
            if (candidate <= replicated) {
                continue;
            }
            int reached = 1;
            for (int j = 0; j < PEER_LIMIT && reached < count; j++) {
                reached += j != i && confirmedAt(j, epochId) >= candidate ? 1 : 0;
            }
            if (reached >= count) {
                replicated = candidate;
            }
        }
        return replicated;
    }

    /** Returns what a directory has confirmed. Its entry can get another identity meanwhile, so that is read twice. */
    long confirmedBy(final long directoryTag, final UUID epochId) {
        for (int i = 0; i < PEER_LIMIT; i++) {
            final long entry = PEERS_OFFSET + (long) i * PEER_LENGTH;
            if (PeerStatus.directoryTag(memory, entry) == directoryTag) {
                final long confirmed = confirmedAt(i, epochId);
                return PeerStatus.directoryTag(memory, entry) == directoryTag ? confirmed : 0;
            }
        }
        return 0;
    }

    /** Forgets the positions of the peers beyond a frame, because new frames will have their sequences. */
    void resetBeyond(final long next) {
        for (int i = 0; i < PEER_LIMIT; i++) {
            if (durableAt(i) > next) {
                entry(i).hint(0);
                entry(i).streaming(false);
            }
        }
    }

    private PeerStatus entry(final int index) {
        return new PeerStatus(
                memory.asSlice(PEERS_OFFSET + (long) index * PEER_LENGTH, PEER_LENGTH),
                memory.address() + SITES_WORD_OFFSET,
                control);
    }

    private long durableAt(final int index) {
        return hints.get(PEERS_OFFSET + (long) index * PEER_LENGTH + PeerEntryEncoder.durableEncodingOffset());
    }

    private long confirmedAt(final int index, final UUID epochId) {
        return PeerStatus.confirmed(memory, PEERS_OFFSET + (long) index * PEER_LENGTH, epochId);
    }
}
