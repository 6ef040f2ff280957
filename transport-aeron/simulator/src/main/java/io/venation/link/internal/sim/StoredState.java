package io.venation.link.internal.sim;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.sim.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** Reads the state files of a site from its disk, so that the audit can also see what a loss of power would leave. */
final class StoredState {
    static final List<String> FILES = List.of(Host.DIRECTORY + "/state-0", Host.DIRECTORY + "/state-1");

    private static final int VERSION_OFFSET = 7;
    private static final int CHECKSUM_OFFSET = 8;
    private static final int LENGTH_OFFSET = 12;
    private static final int COMMIT_OFFSET = 16;
    private static final int STATE_OFFSET = 24;

    private StoredState() {}

    /** Returns the state that a process would read, or null. */
    static SiteState read(final SimulatedDisk disk) {
        return read(disk, Host.DIRECTORY);
    }

    /** Does the same for another stream. */
    static SiteState read(final SimulatedDisk disk, final String directory) {
        return later(file -> {
            final String other = file.replace(Host.DIRECTORY, directory);
            return disk.exists(other) ? disk.read(other) : null;
        });
    }

    static SiteState readDurable(final SimulatedDisk disk) {
        return readDurable(disk, Host.DIRECTORY);
    }

    static SiteState readDurable(final SimulatedDisk disk, final String directory) {
        return later(file -> disk.readDurable(file.replace(Host.DIRECTORY, directory)));
    }

    private static SiteState later(final Function<String, byte[]> contents) {
        return FILES.stream()
                .map(contents)
                .map(StoredState::decode)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(state -> state.commit))
                .orElse(null);
    }

    /** Returns the unchecked commit of a file, or -1. */
    static long commit(final SimulatedDisk disk, final String file) {
        final byte[] content = disk.exists(file) ? disk.read(file) : new byte[0];
        return content.length < STATE_OFFSET ? -1 : ByteBuffer.wrap(content).getLong(COMMIT_OFFSET);
    }

    static SiteState decode(final byte[] file) {
        final ByteBuffer bytes = ByteBuffer.wrap(file == null ? new byte[0] : file);
        final int length = bytes.limit() < STATE_OFFSET ? -1 : bytes.getInt(LENGTH_OFFSET);
        if (length < 0 || length > bytes.limit() - STATE_OFFSET) {
            return null;
        }
        final CRC32C crc = new CRC32C();
        crc.update(file[VERSION_OFFSET]);
        crc.update(file, LENGTH_OFFSET, STATE_OFFSET - LENGTH_OFFSET + length);
        try {
            return bytes.getInt(CHECKSUM_OFFSET) == (int) crc.getValue()
                    ? SiteState.read(
                            Fields.decoder(Arrays.copyOfRange(file, STATE_OFFSET, STATE_OFFSET + length)),
                            bytes.getLong(COMMIT_OFFSET))
                    : null;
        } catch (final IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
