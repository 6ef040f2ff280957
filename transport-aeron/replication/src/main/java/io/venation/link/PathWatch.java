package io.venation.link;

import io.venation.session.PathStatus;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Follows the network path of a session and the silence of its peer, and logs a change between UDP and TCP. One thread: that of the session. */
final class PathWatch {
    /** A peer sends a message in each beat. It is silent after so many beats without one. */
    private static final int SILENT_BEATS = 3;

    private final Supplier<PathStatus> paths;
    private final Consumer<String> log;
    /** Null before the first call that reads it, and if the session has no probed path. */
    private PathStatus path;

    private long silentBeats;

    PathWatch(final Supplier<PathStatus> paths, final Consumer<String> log) {
        this.paths = paths;
        this.log = log;
    }

    /** Returns the path at the last beat, or null. */
    PathStatus path() {
        return path;
    }

    /** Reads the path again, and returns the end of the log line for a new lane. */
    String describe() {
        refresh();
        return path == null ? "" : ", over " + path.text();
    }

    void onHeard() {
        silentBeats = 0;
    }

    void onBeat() {
        silentBeats++;
        refresh();
    }

    private void refresh() {
        final PathStatus former = path;
        path = paths.get();
        if (former != null && path != null && former.usesTcp() != path.usesTcp()) {
            log.accept("now over "
                    + (path.usesTcp() ? "TCP" : path.text())); // the driver's warning has the reason for TCP
        }
    }

    /** Returns the cause of a stall if the path or the peer does not answer, otherwise null. */
    StallCause fault() {
        if (path != null && !path.isAnswering()) {
            return StallCause.NETWORK_PATH;
        }
        return silentBeats > SILENT_BEATS ? StallCause.NO_ANSWER : null;
    }
}
