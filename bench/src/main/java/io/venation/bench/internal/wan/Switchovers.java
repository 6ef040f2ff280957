package io.venation.bench.internal.wan;

import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Is the application at two running sites, and moves the original back and forth. Each message contains its number. One thread. */
final class Switchovers implements AutoCloseable {
    static final int MESSAGES_PER_SECOND = 10_000;

    private static final int MESSAGE_LENGTH = 100;
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /** A site acknowledges so many messages before the next switchover. */
    private static final int TERM_COUNT = 3 * MESSAGES_PER_SECOND;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private final MovingSites sites;
    private Term current;

    /** Null before the first switchover. */
    private Term former;

    /** A writer, and the times of its acknowledgements. */
    private static final class Term implements AutoCloseable {
        final LinkMessageWriter writer;
        final long startNs;
        long offeredCount;
        long acknowledgedCount;
        long firstNs;
        long lastNs;

        Term(final Path journal) throws IOException {
            writer = LinkMessageWriter.open(journal, Acknowledgement.IN_SYNC, Retention.ALL);
            startNs = System.nanoTime();
        }

        void observe() {
            final long count = writer.acknowledgedCount() - writer.recoveredCount();
            if (count > acknowledgedCount) {
                lastNs = System.nanoTime();
                firstNs = acknowledgedCount == 0 ? lastNs : firstNs;
                acknowledgedCount = count;
            }
        }

        long acknowledgedEnd() {
            return writer.recoveredCount() + acknowledgedCount;
        }

        @Override
        public void close() {
            CloseHelper.quietClose(writer); // reports that another site is the original
        }
    }

    Switchovers(final MovingSites sites) throws IOException {
        this.sites = sites;
        current = new Term(sites.journal(Site.A));
    }

    /** Returns for each switchover the milliseconds from the last acknowledgement at one site until the first at the other. */
    double[] measure(final int count) throws IOException, InterruptedException {
        final double[] pausesMs = new double[count];
        writeUntil(() -> current.acknowledgedCount >= TERM_COUNT);
        Site copy = Site.B;
        for (int i = 0; i < count; i++, copy = MovingSites.other(copy)) {
            switchTo(copy);
            writeUntil(() -> current.acknowledgedCount >= TERM_COUNT);
            if (former.acknowledgedEnd() > current.writer.recoveredCount()) {
                throw lost(current.writer.recoveredCount(), sites.journal(copy));
            }
            pausesMs[i] = (current.firstNs - former.lastNs) / 1e6;
            former.close();
            sites.revive(MovingSites.other(copy));
        }
        sites.settle(copy);
        for (final Site site : Site.values()) {
            check(sites.journal(site));
        }
        return pausesMs;
    }

    private void switchTo(final Site copy) throws InterruptedException {
        final FutureTask<Term> promotion = new FutureTask<>(() -> {
            sites.moveTo(copy);
            return new Term(sites.journal(copy));
        });
        Thread.ofPlatform().daemon().start(promotion);
        writeUntil(promotion::isDone);
        try {
            former = current;
            current = promotion.get();
        } catch (final ExecutionException e) {
            throw new CommandFailure(e.getCause().getMessage(), e);
        }
    }

    private void writeUntil(final BooleanSupplier condition) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            final long nowNs = System.nanoTime();
            if (nowNs - startNs > MovingSites.TIMEOUT.toNanos()) {
                throw new CommandFailure("the link has stalled for a minute. Stop other programs, and try again");
            }
            final long dueCount = (nowNs - current.startNs) * MESSAGES_PER_SECOND / TimeUnit.SECONDS.toNanos(1);
            while (current.offeredCount <= dueCount && offer()) {
                current.offeredCount++;
            }
            current.observe();
            if (former != null) {
                former.observe();
            }
            Interruption.require();
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private boolean offer() {
        message.putLong(0, current.writer.recoveredCount() + current.offeredCount);
        return current.writer.offer(message, 0, MESSAGE_LENGTH) >= 0;
    }

    /** Fails unless a journal has all acknowledged messages. */
    private void check(final Path journal) throws IOException {
        final long[] foundCount = {0};
        try (LinkMessageReader reader = LinkMessageReader.open(journal).readUnacknowledged()) {
            int count = 1;
            while (count > 0) {
                count = reader.poll(
                        (buffer, offset, _, _) -> foundCount[0] += buffer.getLong(offset) == foundCount[0] ? 1 : 0,
                        TERM_COUNT);
            }
        }
        if (foundCount[0] < current.acknowledgedEnd()) {
            throw lost(foundCount[0], journal);
        }
    }

    private static CommandFailure lost(final long number, final Path journal) {
        return new CommandFailure(journal + " lacks the acknowledged message " + number + ". Report this as a bug");
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(current, former);
    }
}
