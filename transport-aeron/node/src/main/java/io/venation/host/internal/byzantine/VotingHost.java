package io.venation.host.internal.byzantine;

import io.venation.host.internal.runtime.NodeFiles;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.io.IOException;
import org.agrona.ErrorHandler;

/**
 * Runs the consensus of a ledger, and records beside the key that it has a durable state. So a node notices at its start if it has lost
 * its votes. One thread, that of the ledger.
 */
final class VotingHost extends HostDecorator {
    private final NodeFiles directory;
    private final Digest ledger;
    private final ErrorHandler errors;
    private boolean isRecorded;

    VotingHost(final Host host, final NodeFiles directory, final Digest ledger, final ErrorHandler errors) {
        super(host);
        this.directory = directory;
        this.ledger = ledger;
        this.errors = errors;
    }

    @Override
    public void persist(final Message state, final Runnable onDurable) {
        super.persist(state, () -> {
            if (!isRecorded) {
                try {
                    directory.voted(ledger);
                    isRecorded = true;
                } catch (final IOException e) {
                    errors.onError(e); // the next vote tries again
                }
            }
            onDurable.run();
        });
    }
}
