package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the positions of consumers. A consumer with a local position stays local, even if another site shares its name. */
public final class ConsumerPositions {
    private ConsumerPositions() {}

    /** Returns whether a consumer is shared at this site. Its position can be damaged. */
    public static boolean isShared(final Path directory, final JournalView control, final String name)
            throws IOException {
        final SharedFile file = new SharedFile(directory, control, name);
        if (Consumers.isLocal(directory, name) || !file.exists()) {
            return false;
        }
        final SharedPosition position = file.read();
        return position == null || !position.isRemoved();
    }

    /** Returns whether a local consumer hides one that another site shares. */
    public static boolean hidesShared(final Path directory, final JournalView control, final String name)
            throws IOException {
        final boolean hasBoth = Consumers.isLocal(directory, name)
                && Files.isReadable(Consumers.directoryOf(directory, name).resolve(SharedFile.NAME));
        final SharedPosition shared = hasBoth ? new SharedFile(directory, control, name).read() : null;
        return shared != null && !shared.isRemoved();
    }

    /** Returns the position of a consumer, or null if it is missing or damaged. A local one can lie beyond a fork. */
    public static ReadPosition position(final Path directory, final JournalView control, final String name)
            throws IOException {
        if (Consumers.isLocal(directory, name)) {
            return new ConsumerFile(
                            Consumers.directoryOf(directory, name),
                            control.header().streamId())
                    .position();
        }
        final SharedPosition shared = new SharedFile(directory, control, name).read();
        return shared == null || shared.isRemoved() ? null : new ReadPosition(shared.next(), shared.generation());
    }
}
