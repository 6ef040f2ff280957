package io.venation.transfer;

import io.venation.security.Permission;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.transfer.internal.TransferFeature;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Decides which features a receiver grants, and receives their results.
 *
 * @param permitted     the features that need a permission, for senders without keys. A sender with keys has those of its node.
 * @param isPreviewOnly whether the receiver accepts only dry runs. It then also leaves abandoned temporary files in place.
 * @param onEnd         called after {@link ReceiveOptions#onEnd}, on the receiving thread.
 */
public record ReceivePolicy(
        Set<TransferFeature> permitted, boolean isPreviewOnly, BiConsumer<TransferSummary, TransferDetails> onEnd) {
    /** Gives senders without keys no permission. */
    public static final ReceivePolicy DEFAULT = new ReceivePolicy(Set.of(), false, (_, _) -> {});

    /** Copies the features. */
    public ReceivePolicy {
        permitted = Set.copyOf(permitted);
    }

    /** Refuses a sender that may not write {@code copy} with these features. */
    void require(final Session session, final Set<TransferFeature> features, final Path copy) {
        session.requireAllowed(Permission.Kind.SEND, copy.toString());
        for (final TransferFeature feature : features) {
            if (feature.permission() == null) {
                continue;
            }
            if (session.node() == null && !permitted.contains(feature)) {
                throw new SessionException(feature.option() + " is not allowed: start `venation receive` with --allow-"
                        + feature.option().substring("--".length()));
            }
            session.requireAllowed(feature.permission(), copy.toString());
        }
    }
}
