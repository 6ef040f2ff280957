package io.venation.journal.internal;

import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Limits the shared positions of a journal. A removed one stays until its room is needed, so that no other site brings it back. */
public record SharedRoom(Path directory, JournalView control) {
    /** Most shared consumers that are not removed. */
    public static final int CONSUMER_LIMIT = 256;

    /** Most files, with the removed consumers and those that other sites have added meanwhile. */
    public static final int FILE_LIMIT = 2 * CONSUMER_LIMIT;

    private List<String> names(final boolean isReserved) throws IOException {
        return Consumers.names(directory, isReserved ? Consumers::isReserved : Consumers::isName).stream()
                .filter(name -> file(name).exists())
                .toList();
    }

    private SharedFile file(final String name) {
        return new SharedFile(directory, control, name);
    }

    /** Returns whether this site refuses a further shared consumer. */
    public boolean isFull() throws IOException {
        final List<String> names = names(false);
        int count = 0;
        for (int i = 0; i < names.size() && names.size() >= CONSUMER_LIMIT; i++) {
            final SharedPosition position = file(names.get(i)).read();
            count += position == null || !position.isRemoved() ? 1 : 0;
        }
        return count >= CONSUMER_LIMIT;
    }

    /** Makes room for a new file, or throws. Its position is from this site if {@code isOwn} is true. */
    void require(final String name, final boolean isOwn) throws IOException {
        final boolean isReserved = Consumers.isReserved(name);
        if ((isOwn && !isReserved && isFull())
                || (names(isReserved).size() >= FILE_LIMIT
                        && (isReserved || !forgetOldest((_, position) -> position.isRemoved())))) {
            throw new StoreException(
                    directory,
                    "has " + CONSUMER_LIMIT + " shared consumers, so " + name
                            + " cannot be shared. Remove one: venation link consumer " + directory + " NAME --remove");
        }
    }

    /** If the files are at their limit, deletes the oldest one that passes a test. Returns whether it has. */
    public boolean forgetOldest(final BiPredicate<String, SharedPosition> isDispensable) throws IOException {
        final List<String> names = names(false);
        if (names.size() < FILE_LIMIT) {
            return false;
        }
        final Map<String, FileTime> times = new HashMap<>();
        for (final String name : names) {
            final Path path = Consumers.directoryOf(directory, name).resolve(SharedFile.NAME);
            times.put(name, Files.exists(path) ? Files.getLastModifiedTime(path) : FileTime.fromMillis(0));
        }
        for (final String name :
                names.stream().sorted(Comparator.comparing(times::get)).toList()) {
            if (file(name).forget(position -> isDispensable.test(name, position))) {
                return true;
            }
        }
        return false;
    }
}
