package io.venation.link.internal.peer;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.FollowRequest;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Records which frames a peer has confirmed in one lane, and decides whether they count. One thread. */
public final class Follower {
    private static final long LATE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private enum State {
        /** It lacks frames for which a writer can still wait. Acknowledgements are cumulative, so none of its frames count. */
        LATE,
        COUNTING,
        /** The same site has opened another lane. */
        REPLACED
    }

    public final Peer peer;

    final Identity identity;
    final long process;

    private final Peers all;
    private final long first;
    private State state;
    private long checkedNs;

    Follower(final Peers all, final Peer peer, final FollowRequest request, final long next) throws IOException {
        this.all = all;
        this.peer = peer;
        identity = peer.identity(request.site());
        process = request.process();
        final long start = request.isEmpty() || next != request.next()
                ? next
                : request.site().first();
        checkedNs = all.env.clock().nanoTime();
        final PeerStatus entry = peer.entry();
        // An entry has no identity if it is damaged, or was stored before release 0.3.0.
        final boolean continues = (entry.hasIdentity(identity.directory(), identity.key()) || !entry.isIdentified())
                && entry.confirmed() >= start;
        first = continues ? Math.min(start, entry.first()) : start;
        state = continues || hasAwaitedFrames() ? State.COUNTING : State.LATE;
    }

    /** A message can begin before the first frame that is awaited. */
    private boolean hasAwaitedFrames() throws IOException {
        final JournalControl control = all.control;
        if (first <= control.first()) {
            return true;
        }
        final long awaited = Watermark.firstAwaited(control);
        if (first > awaited || awaited >= control.durable() || control.content() == StreamContent.BYTES) {
            return first <= awaited;
        }
        try (MessageSearch search = new MessageSearch(all.directory, control, all.env.kernels())) {
            return first <= search.startOf(search.endBefore(awaited).number());
        }
    }

    void replace() {
        state = State.REPLACED;
    }

    public boolean isReplaced() {
        return state == State.REPLACED;
    }

    /** Takes back a confirmation that the request contradicts. A request confirms nothing, so another directory starts at 0. */
    public void lower(final long end, final UUID epochId) throws IOException {
        confirm(peer.entry().hasIdentity(identity.directory(), identity.key()) ? end : 0, epochId);
    }

    /** Stores that the peer has the frames before a sequence, and returns the position that counts. Allocates nothing while they count. */
    public long confirm(final long end, final UUID epochId) throws IOException {
        final PeerStatus entry = peer.entry();
        if (!entry.hasIdentity(identity.directory(), identity.key())) {
            all.identify(peer, identity);
        }
        if (state == State.LATE && all.env.clock().nanoTime() - checkedNs >= LATE_CHECK_NS) {
            checkedNs = all.env.clock().nanoTime();
            state = hasAwaitedFrames() ? State.COUNTING : State.LATE;
            peer.alert(state == State.LATE ? Alert.BEGAN_LATE : null);
        }
        // Such a site has skipped frames that this one keeps, and has received none.
        final boolean isEmpty = end <= first && first > all.control.first();
        final long counted = state == State.COUNTING && !isEmpty ? end : Math.min(end, entry.confirmed());
        entry.first(first);
        entry.confirm(counted, epochId, entry.heardMs()); // the source also calls this while the peer is silent
        return counted;
    }
}
