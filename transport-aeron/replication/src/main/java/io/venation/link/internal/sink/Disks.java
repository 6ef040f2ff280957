package io.venation.link.internal.sink;

import io.venation.link.internal.Environment;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Assigns the journals of a sink to a {@link Disk} for each file system. One thread: that of the sink. */
final class Disks implements AutoCloseable {
    private final Environment env;
    private final List<Disk> disks = new ArrayList<>();
    private int usedCount;

    Disks(final Environment env) {
        this.env = env;
        disks.add(new Disk(env));
    }

    /** Returns the disk of a journal. The caller must {@link #leave} it. */
    Disk join(final Path directory) {
        final Object id = deviceOf(directory);
        Disk disk =
                disks.stream().filter(each -> id.equals(each.id)).findFirst().orElse(null);
        if (disk == null) {
            disk = disks.stream()
                    .filter(each -> each.journalCount == 0)
                    .findFirst()
                    .orElse(null);
        }
        if (disk == null) {
            disk = new Disk(env);
            disks.add(disk);
        }
        disk.id = id;
        usedCount += disk.journalCount++ == 0 ? 1 : 0;
        return disk;
    }

    /** Returns 0 if the file system does not tell. */
    private static Object deviceOf(final Path directory) {
        try {
            return directory.getFileSystem().equals(FileSystems.getDefault())
                    ? Files.getAttribute(directory, "unix:dev")
                    : 0;
        } catch (final IOException _) { // the next write reports it
            return 0;
        }
    }

    void leave(final Disk disk) {
        usedCount -= --disk.journalCount == 0 ? 1 : 0;
    }

    boolean areSeveral() {
        return usedCount > 1;
    }

    /** Returns whether the sink must leave a disk alone, so that the streams on the others continue. */
    boolean avoids(final Disk disk) {
        return disk.hangs() && areSeveral();
    }

    int doWork(final long nowNs) {
        int work = 0;
        for (int i = 0; i < disks.size(); i++) {
            final Disk disk = disks.get(i);
            work += disk.collect() + (avoids(disk) ? 0 : disk.signers.doWork(nowNs));
        }
        return work;
    }

    void check() {
        disks.forEach(Disk::check);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(disks);
    }
}
