package io.venation.kafka.internal;

import io.venation.journal.internal.CommitNote;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.SharedCommit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;

/** Changes the shared positions of partitions, and waits for the other sites if the link requires that. Any thread. */
final class Commits {
    /** Kafka's default for a commit. */
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /** A new stream needs time to reach another site. */
    private static final long SETTINGS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Acknowledgement acknowledgement;

    Commits(final Acknowledgement acknowledgement) {
        this.acknowledgement = acknowledgement;
    }

    /** See {@link SharedCommit#SharedCommit}. */
    SharedCommit begin(final Topic topic, final SharedFile file, final UnaryOperator<SharedPosition> change)
            throws IOException {
        return new SharedCommit(file, topic.control, acknowledgement, change);
    }

    SharedCommit beginRemoval(final Topic topic, final SharedFile file) throws IOException {
        return SharedCommit.removal(file, topic.control, acknowledgement);
    }

    /** Returns whether a commit is acknowledged in time. */
    static boolean await(final SharedCommit commit, final long deadlineNs, final Client client) throws IOException {
        Outcome outcome = commit.poll();
        for (; outcome == Outcome.PENDING && !client.isGone(); outcome = commit.poll()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return outcome == Outcome.ACKNOWLEDGED;
    }

    /** Changes the settings of some partitions at all sites that {@code acks=all} needs, or throws the error for the client. */
    void changeSettings(final List<Topic> partitions, final UnaryOperator<StreamSettings> change, final Client client) {
        if (!partitions.stream().allMatch(topic -> topic.control.invitesWriters())) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception("this site is not the original of the stream");
        }
        final List<SharedCommit> commits = storeSettings(partitions, change);
        try {
            final long deadlineNs = System.nanoTime() + SETTINGS_TIMEOUT_NS;
            for (final SharedCommit commit : commits) {
                if (!await(commit, deadlineNs, client)) {
                    throw Errors.REQUEST_TIMED_OUT.exception("this site has the change, but no other has confirmed it");
                }
            }
        } catch (final IOException e) {
            throw partitions.getFirst().storageError(e);
        }
    }

    /** Changes the settings of some partitions at this site, and waits for no other. */
    List<SharedCommit> storeSettings(final List<Topic> partitions, final UnaryOperator<StreamSettings> change) {
        final List<SharedCommit> commits = new ArrayList<>();
        for (final Topic topic : partitions) {
            try {
                final SharedFile file = new SharedFile(topic.directory, topic.control, StreamSettings.NAME);
                commits.add(begin(topic, file, former -> position(topic, former, change)));
            } catch (final IOException e) {
                throw topic.storageError(e);
            }
        }
        return commits;
    }

    private static SharedPosition position(
            final Topic topic, final SharedPosition former, final UnaryOperator<StreamSettings> change) {
        final StreamSettings settings =
                change.apply(former == null || former.note() == null ? StreamSettings.NONE : StreamSettings.of(former));
        final long nowMs = System.currentTimeMillis();
        return SharedPosition.of(settings.start(), topic.control.state().epoch().id(), topic.control.generation())
                .with(new CommitNote(StreamSettings.NAME, settings.text(), nowMs, nowMs, true));
    }
}
