package io.venation.link.internal.aeron;

import io.venation.link.internal.Trust;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Answers from the list of trusted nodes. The directory is null if the sessions use no keys. */
record KeyTrust(KeyDirectory keys) implements Trust {
    @Override
    public boolean mayPromote(final String peer, final String stream) {
        final TrustedNode node = find(peer);
        return keys == null || (node != null && node.allows(Permission.Kind.PROMOTE, stream));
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
        return keys == null ? null : keys.trustedOrNone().find(peer);
    }

    private static long shorten(final NodeId id) {
        return ByteBuffer.wrap(id.digest().toBytes()).getLong();
    }
}
