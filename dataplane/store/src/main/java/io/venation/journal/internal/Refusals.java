package io.venation.journal.internal;

import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;

/** Explains why a journal takes no writer. Each remedy keeps all frames that a site still has. */
public final class Refusals {
    /** The directory in a journal whose lock {@code link run} holds. */
    public static final String SERVICE = "run";

    private Refusals() {}

    /** Returns the error for a directory without a journal. */
    public static StoreException noJournal(final Path directory) throws IOException {
        return new StoreException(
                directory,
                JournalLock.hasWriter(directory.resolve(SERVICE))
                        ? "has no stream yet. Wait until its `venation link run` has fetched it from a peer, or has created it with --create"
                        : "contains no journal. Check the path. To copy a stream from another site, start `venation link run`."
                                + " To begin a new stream: venation link write " + directory);
    }

    /** Returns the error for a state that is not {@linkplain SiteState#isWritable writable}. */
    public static StoreException notWritable(final Path directory, final SiteState state) {
        if (state.role().fence() != null) {
            return new StoreException(
                    directory,
                    "another site has taken the stream over, in epoch "
                            + state.role().fence().text() + ". Write at that site");
        }
        if (state.role().successor() != null || state.role().grant() != null) {
            return new StoreException(
                    directory,
                    "`venation link promote` moves the stream to "
                            + (state.role().successor() == null
                                    ? "another site"
                                    : state.role().successor()) + ". Write at that site");
        }
        return new StoreException(
                directory,
                "is a copy of a stream from another site, where `venation link write` must run. To move the stream here: venation link promote "
                        + directory + ". If that site is lost, add --force");
    }

    /** Returns the error for durable frames that the disk has lost. */
    public static StoreException missing(final Path directory, final long first, final long end) {
        return new StoreException(
                directory,
                "frames " + first + " to " + (end - 1)
                        + " were durable and are missing. A running link fetches them from another site. For the next step, run: venation link verify "
                        + directory);
    }
}
