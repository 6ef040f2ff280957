package io.venation.cli.internal.command.link;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Amount;
import io.venation.link.internal.write.SessionMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Subscribes to an Aeron stream for {@code link write --from-aeron}, and copies its images in turns. One thread. */
final class AeronSource implements MessageSource {
    /** A live session has an image within this time after the subscription. */
    private static final long JOIN_NS = TimeUnit.SECONDS.toNanos(2);

    private final Console console;
    private final Path directory;
    private final AeronStream stream;
    private final GapReporter gaps;
    private final BridgePace pace = new BridgePace();
    private final List<Image> arrivals = new ArrayList<>();
    private final List<ImageCopy> copies = new ArrayList<>();
    private MessageWriting journal;
    private SessionFile sessions;
    private int firstIndex;

    AeronSource(final StorageCommand command, final Path directory, final AeronStream stream, final GapReporter gaps) {
        console = command.console();
        this.directory = directory;
        this.stream = stream;
        this.gaps = gaps;
    }

    @Override
    public void copyTo(final MessageWriting journal) throws IOException {
        this.journal = journal;
        try (SessionFile file = SessionFile.open(directory, journal.next(), gaps);
                DriverConnection driver = new DriverConnection(stream, console, arrivals::add)) {
            sessions = file;
            boolean wasAway = !file.isFirst() || journal.next() > 0;
            while (!pace.isStopping() && driver.add(this::subscribe) != null) {
                if (wasAway) { // this note also stands for those that a killed bridge has not written
                    gaps.absence(journal.next(), file.furtherCount());
                }
                wasAway = true;
                console.error("writing " + stream.name() + " to " + directory + " until interrupted");
                try {
                    copy(driver);
                } catch (final CommandFailure e) {
                    pace.stop();
                    leaveAll(driver);
                    throw e;
                }
                leaveAll(driver);
            }
        }
    }

    private Subscription subscribe(final Aeron aeron) {
        arrivals.clear();
        return ChannelKeys.addSubscription(aeron, stream.channel(), stream.id());
    }

    /** Returns after a signal, or if the driver is lost or the writer has ended. */
    private void copy(final DriverConnection driver) throws IOException {
        final long joinedNs = System.nanoTime() + JOIN_NS;
        boolean awaitsSessions = true;
        while (!pace.isOverdue()) {
            if (journal.hasEnded()) {
                pace.stop();
                return;
            }
            final boolean isStopping = pace.isStopping();
            if (!driver.service()) {
                return;
            }
            if (removeClosed() && !arrivals.isEmpty()) {
                join(driver.driverStartMs());
            } else if (awaitsSessions && arrivals.isEmpty() && System.nanoTime() - joinedNs >= 0) {
                awaitsSessions = false;
                reportAbsent();
                sessions.confirmSessions();
            }
            gaps.flush();
            boolean hasWorked = false;
            boolean isIdle = arrivals.isEmpty();
            firstIndex = firstIndex + 1 < copies.size() ? firstIndex + 1 : 0;
            for (int i = 0; i < copies.size(); i++) {
                final ImageCopy copy = copies.get((firstIndex + i) % copies.size());
                hasWorked |= copy.copy();
                isIdle &= copy.isIdle();
            }
            if (!isIdle) {
                journal.endBatch();
            } else if (isStopping && !hasWorked) {
                return;
            }
            pace.idle(hasWorked);
        }
    }

    /** Returns false while a closed image waits for the disk. A new image can need its mark. */
    private boolean removeClosed() throws IOException {
        boolean isComplete = true;
        for (int i = copies.size() - 1; i >= 0; i--) {
            if (copies.get(i).isClosed()) {
                if (copies.get(i).settle()) {
                    copies.remove(i).leave(false);
                } else {
                    isComplete = false;
                }
            }
        }
        return isComplete;
    }

    private void join(final long driverStartMs) throws IOException {
        final Image image = arrivals.removeFirst();
        copies.add(new ImageCopy(
                image, stream.usesNetwork(), sessions.join(image, stream, driverStartMs), sessions, journal, gaps));
        if (arrivals.isEmpty()) {
            sessions.force(); // after a loss of power, the next bridge must know that these sessions existed
        }
    }

    private void reportAbsent() throws IOException {
        for (final SessionMark mark : sessions.absent()) {
            gaps.possibleGap(
                    mark.sessionId,
                    mark.position,
                    journal.next(),
                    "the session ended while the bridge or the driver was down");
            mark.state = SessionMark.LOST;
            sessions.store(mark);
        }
    }

    /** An image that has only just arrived gets a mark too, so that its loss is reported. */
    private void leaveAll(final DriverConnection driver) throws IOException {
        leaveCopies();
        while (!arrivals.isEmpty() && journal.writtenCount() == journal.next()) {
            join(driver.driverStartMs());
            leaveCopies();
        }
    }

    private void leaveCopies() throws IOException {
        for (final ImageCopy copy : copies) {
            while (!copy.settle() && !pace.isOverdue()) {
                journal.endBatch();
                pace.idle(false);
            }
            copy.leave(true);
        }
        copies.clear();
    }

    @Override
    public String remark() {
        return gaps.count() == 0 ? "" : "; " + Amount.count(gaps.count(), "gap") + " reported";
    }

    @Override
    public Record details() {
        record Details(long gaps) {}
        return new Details(gaps.count());
    }
}
