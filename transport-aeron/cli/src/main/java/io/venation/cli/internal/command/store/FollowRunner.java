package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.command.store.StoreSources.Traffic;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.replica.FetchResult;
import io.venation.replica.FollowListener;
import io.venation.replica.FollowOptions;
import io.venation.replica.FollowResult;
import io.venation.replica.StoreFollower;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.store.FollowedStore;
import io.venation.store.MappedFrameStore;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Runs {@code snapshot sync --follow}: copies the changes of one store to another until the command is interrupted or,
 * with {@code --until-current}, until the target is up to date. Prints a report at most once a second.
 */
final class FollowRunner implements FollowListener {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final StorageCommand command;
    private final String source;
    private final FollowOptions options;
    private final boolean isUntilCurrent;
    private final Supplier<Traffic> traffic;
    private final long startNs = System.nanoTime();
    private long reportedNs = startNs;
    private FollowResult reported;

    /** Takes the name of the source as the user typed it. The traffic is null if the source is a directory. */
    FollowRunner(
            final StorageCommand command,
            final String source,
            final FollowOptions options,
            final boolean isUntilCurrent,
            final Supplier<Traffic> traffic) {
        this.command = command;
        this.source = source;
        this.options = options;
        this.isUntilCurrent = isUntilCurrent;
        this.traffic = traffic;
    }

    /**
     * Follows the log from the position of a snapshot. Without one, continues at the saved position of the target, or
     * starts with all roots if there is none.
     */
    int run(
            final FollowedStore followed,
            final MappedFrameStore target,
            final Suite suite,
            final Optional<Digest> snapshot)
            throws IOException {
        if (options.isMirror() && isOtherStore(followed, target)) {
            throw new CommandFailure(
                    source
                            + ": TARGET has never followed this store, and could lose its roots. Run the command once without --mirror");
        }
        try (StoreFollower follower = follower(followed, target, suite, snapshot)) {
            while (true) {
                final int work = follower.doWork();
                if (work == 0 && isUntilCurrent || !Signals.pause(work == 0 ? PAUSE_NS : 0)) {
                    break;
                }
                if (System.nanoTime() - reportedNs >= REPORT_INTERVAL_NS) {
                    report(follower.result(), false);
                }
            }
            follower.remember();
            report(follower.result(), true);
            return follower.result().incompleteRoots() == 0 ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
        }
    }

    /** Returns whether the source seems to have replaced the store that the target has copied, for example after the loss of a disk. */
    private static boolean isOtherStore(final FollowedStore followed, final MappedFrameStore target)
            throws IOException {
        return target.followsOnlyOthers(followed.storeId())
                || target.followed(followed.storeId()).isEmpty()
                        && !target.roots().isEmpty()
                        && followed.roots().isEmpty();
    }

    private StoreFollower follower(
            final FollowedStore followed,
            final MappedFrameStore target,
            final Suite suite,
            final Optional<Digest> digest)
            throws IOException {
        if (digest.isEmpty()) {
            return StoreFollower.resume(
                    target,
                    followed,
                    command.kernels(),
                    suite.digestAlgorithm(),
                    options,
                    SystemNanoClock.INSTANCE,
                    this);
        }
        final Snapshot snapshot = Snapshots.read(followed, command.kernels(), suite.digestAlgorithm(), digest.get());
        if (snapshot == null) {
            throw new CommandFailure(
                    digest.get() + ": not a snapshot. List the snapshots: venation snapshot list --store DIR");
        }
        return StoreFollower.from(
                snapshot.digest(),
                snapshot.sequence(),
                target,
                followed,
                command.kernels(),
                suite.digestAlgorithm(),
                options,
                SystemNanoClock.INSTANCE,
                this);
    }

    /** Prints a line if the result has changed, and always at the end. */
    private void report(final FollowResult result, final boolean isLast) {
        reportedNs = System.nanoTime();
        if (result.equals(reported) && !isLast) {
            return;
        }
        reported = result;
        final FetchResult frames = result.frames();
        final double seconds = (reportedNs - startNs) / 1e9;
        if (command.json()) {
            record Log(long sequence, long end, @Json.Inline FetchedFrames frames) {}
            record Roots(long pins, long unpins, long restarts, long incomplete) {}
            record Progress(boolean isDone, double seconds) {}
            command.console()
                    .line(Json.merged(
                            new Log(result.sequence(), result.end(), FetchedFrames.of(frames)),
                            new Roots(result.pins(), result.unpins(), result.restarts(), result.incompleteRoots()),
                            traffic.get(),
                            new Progress(isLast, seconds)));
        } else {
            command.console()
                    .line(String.format(
                            Locale.ROOT,
                            "log position %,d of %,d: %s fetched (%s), %,d shared, %,d roots pinned, %,d unpinned,"
                                    + " %,d incomplete, %.3f s%s",
                            result.sequence(),
                            result.end(),
                            Amount.frames(frames.fetched()),
                            Amount.of(frames.fetchedBytes()),
                            frames.shared(),
                            result.pins(),
                            result.unpins(),
                            result.incompleteRoots(),
                            seconds,
                            Traffic.pathText(traffic.get())));
        }
    }

    @Override
    public void onRejected(final Digest digest, final int index) {
        command.console().error("frame " + digest + ": damaged in " + source);
    }

    @Override
    public void onMissing(final Digest digest) {
        command.console().error("frame " + digest + ": missing");
    }

    @Override
    public void onMalformed(final Digest digest, final FrameFault fault) {
        command.console().error("frame " + digest + ": " + fault.sentence());
    }

    @Override
    public void onIncomplete(final Digest root) {
        command.console()
                .error("root " + root + ": incomplete, because frames are missing. The command retries regularly");
    }

    @Override
    public void onRestarted(final String why) {
        command.console().error(source + ": " + why + ". The command copies all current roots instead");
    }
}
