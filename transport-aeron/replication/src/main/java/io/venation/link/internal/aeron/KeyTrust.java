package io.venation.link.internal.aeron;

import io.venation.link.internal.Trust;
import io.venation.link.internal.site.StreamList;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Answers from the list of trusted nodes. The directory is null if the sessions use no keys. */
final class KeyTrust implements Trust {
    /** A round of decisions asks for each stream, and must not read the file each time. */
    private static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Reading(TrustedNodes nodes, long timeNs) {}

    private final KeyDirectory keys;
    private final Supplier<List<String>> group;
    private volatile Reading last;

    /** The supplier returns the streams that fail over together, and none without an arbiter. */
    KeyTrust(final KeyDirectory keys, final Supplier<List<String>> group) {
        this.keys = keys;
        this.group = group;
    }

    @Override
    public boolean mayPromote(final String peer, final String stream) {
        final TrustedNode node = find(peer);
        return keys == null
                || (node != null && node.allows(Permission.Kind.PROMOTE, stream))
                || isImplied(Permission.Kind.PROMOTE, peer, stream);
    }

    @Override
    public boolean mayReadImplicitly(final String peer, final String stream) {
        return isImplied(Permission.Kind.READ, peer, stream);
    }

    /** A permission for each stream of the group also holds for their list. */
    private boolean isImplied(final Permission.Kind kind, final String peer, final String stream) {
        final TrustedNode node = stream.equals(StreamList.NAME) ? find(peer) : null;
        if (node == null) {
            return false;
        }
        final List<String> others =
                group.get().stream().filter(name -> !name.equals(stream)).toList();
        return !others.isEmpty() && others.stream().allMatch(name -> node.allows(kind, name));
    }

    @Override
    public long key(final String peer) {
        final TrustedNode node = find(peer);
        return node == null ? NO_KEY : shorten(node.id());
    }

    @Override
    public long ownKey() {
        try {
            return keys == null ? NO_KEY : shorten(keys.key().id());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TrustedNode find(final String peer) {
        if (keys == null) {
            return null;
        }
        final long nowNs = System.nanoTime();
        if (last == null || nowNs - last.timeNs() >= READ_NS) {
            last = new Reading(keys.trustedOrNone(), nowNs);
        }
        return last.nodes().find(peer);
    }

    private static long shorten(final NodeId id) {
        return ByteBuffer.wrap(id.digest().toBytes()).getLong();
    }
}
