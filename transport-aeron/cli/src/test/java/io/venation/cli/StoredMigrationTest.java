package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.state.StateFiles;
import io.venation.link.internal.sim.disk.Mount;
import io.venation.link.internal.sim.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Migrates the journals of all releases on a simulated disk, with a fault at each operation. The other tests of stored data compare what
 * a reader finds in these journals with what their release has reported.
 */
final class StoredMigrationTest {
    private static final String DIRECTORY = "/orders";
    private static final int VERSION_OFFSET = 7;

    /** The one recorded journal with a hole continues at this frame. */
    private static final long HOLE_END = 12;

    private enum Fault {
        KILL,
        POWER_LOSS
    }

    @TempDir
    private Path path;

    private final FrameKernels kernels = Kernels.select();

    @ParameterizedTest
    @CsvSource({
        "files-853a9eef, orders",
        "files-853a9eef, sink",
        "messages-a1c51b39, a/orders",
        "messages-a1c51b39, diverged/orders",
        "sites-c0dc29a5, a/orders",
        "sites-c0dc29a5, b/orders",
        "sites-5fcc8497, gapped",
        "arbiter-5fcc8497, a/streams/prices",
        "interrupted-5fcc8497, pending/orders",
        "interrupted-5fcc8497, granted/a/orders",
        "interrupted-5fcc8497, restart/b/orders",
        "interrupted-5fcc8497, rewind/committed/orders"
    })
    void shouldKeepTheJournalAfterAFaultAtEachStep(final String archive, final String name) throws Exception {
        CommandFolder.unpack(archive, path);
        final Path recorded = path.resolve(name);
        final List<Object> expected;
        try (SimulatedDisk disk = load(recorded, 0)) {
            Files.setPosixFilePermissions(
                    disk.mount().path(DIRECTORY + "/control"), Set.of(PosixFilePermission.OWNER_READ));
            disk.die(); // both together are a read-only file system
            expected = read(disk);
        }
        try (SimulatedDisk disk = load(recorded, 0)) {
            disk.full(true);
            tryMigrate(disk.mount());
            assertEquals(expected, read(disk), "with a full disk");
            disk.full(false);
            finish(disk, expected, "after a full disk");
        }
        for (final Fault fault : Fault.values()) {
            boolean isInterrupted = true;
            for (int step = 1; isInterrupted; step++) {
                try (SimulatedDisk disk = load(recorded, step)) {
                    final Mount mount = disk.mount();
                    mount.killAfter(step);
                    tryMigrate(mount);
                    isInterrupted = mount.isKilled();
                    mount.bury();
                    if (fault == Fault.POWER_LOSS) {
                        disk.losePower();
                    }
                    assertEquals(expected, read(disk), fault + " at step " + step);
                    finish(disk, expected, "after " + fault + " at step " + step);
                }
            }
        }
    }

    private static SimulatedDisk load(final Path journal, final long seed) throws IOException {
        final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed), SystemEpochClock.INSTANCE);
        try (Stream<Path> files = Files.walk(journal)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                disk.replace(DIRECTORY + "/" + journal.relativize(file), Files.readAllBytes(file));
            }
        }
        return disk;
    }

    private void migrate(final Mount mount) throws IOException {
        FrameJournal.recover(mount.path(DIRECTORY), kernels, SystemEpochClock.INSTANCE);
    }

    private void tryMigrate(final Mount mount) {
        try {
            migrate(mount);
        } catch (final IOException _) {
            // the fault has interrupted it
        }
    }

    private void finish(final SimulatedDisk disk, final List<Object> expected, final String context)
            throws IOException {
        migrate(disk.mount());
        assertEquals(expected, read(disk), context);
        for (final String name : StateFiles.NAMES) {
            assertEquals(4, disk.read(DIRECTORY + "/" + name)[VERSION_OFFSET], context);
        }
        assertFalse(disk.exists(DIRECTORY + "/history"), context);
        assertEquals(
                List.of(),
                disk.files(DIRECTORY).stream()
                        .filter(file -> file.matches(".*/(gap|restarting)-.*"))
                        .toList(),
                context);
        final long operationCount = disk.operationCount();
        migrate(disk.mount());
        assertEquals(operationCount, disk.operationCount(), "it migrates once, " + context);
    }

    /** Returns the state without its lazy end, the positions of the journal and its peers, and its intact frames, also those before a restart. */
    private List<Object> read(final SimulatedDisk disk) throws IOException {
        final Path directory = disk.mount().path(DIRECTORY);
        try (JournalControl control = JournalControl.open(directory)) {
            final SiteState state = SiteState.read(Fields.decoder(Fields.encode(control.state()::write)), 0);
            state.end = state.epoch().start();
            state.watermark = 0;
            state.first = Math.max(state.first, SegmentFiles.list(directory, "gap-").length > 0 ? HOLE_END : 0);
            return List.of(
                    HexFormat.of().formatHex(Fields.encode(state::write)),
                    control.writtenPosition(),
                    Watermark.of(control),
                    control.peers().stream()
                            .map(peer -> peer.name() + " " + peer.confirmed())
                            .toList(),
                    intactFrames(directory, control));
        }
    }

    private Set<Long> intactFrames(final Path directory, final JournalControl control) throws IOException {
        final Set<Long> intact = new TreeSet<>();
        for (final Path place : List.of(
                directory,
                SegmentFiles.path(directory, "restarting-", HOLE_END),
                SavedTail.list(directory).stream()
                        .filter(SavedTail::isBeforeRestart)
                        .findAny()
                        .orElse(directory))) {
            try (JournalReader reader = new JournalReader(place, control, kernels)) {
                for (long sequence = 0; sequence < control.written(); sequence++) {
                    if (reader.readIntact(sequence)) {
                        intact.add(sequence);
                    }
                }
            }
        }
        return intact;
    }
}
