package io.venation.aeron.internal.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.exceptions.DriverTimeoutException;
import io.venation.aeron.internal.TermMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * Reserves a directory in which other clients find a driver. Aeron deletes the directory at the start of a driver, so this class refuses
 * one with other files, or with a running driver.
 *
 * <p>A lock file beside the directory protects a paused driver. It contains a copy of the header of Aeron's control file, with process id
 * and start time. If the lock is free and the headers match, that driver is dead, and the next one need not wait for a timeout.
 */
final class NamedDirectory implements AutoCloseable {
    private static final String LOCK_SUFFIX = ".venation-lock";
    private static final Pattern DRIVER_FILE =
            Pattern.compile("|cnc\\.dat|loss-report\\.dat|(images|publications)(/[^/]+\\.logbuffer)?");
    /** A process loses a file lock if it closes any descriptor of the file. So it must not open its own lock files again. */
    private static final Set<Path> RESERVED = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final Path lockPath;
    private FileChannel lock;
    /** Null if the directory did not exist. */
    private PosixFileAttributes original;
    /** Null until the driver has started. */
    private byte[] ownHeader;

    private boolean isLocked;
    private boolean isFree;
    private boolean isClosed;

    private NamedDirectory(final Path path) {
        this.path = path;
        lockPath = Path.of(path + LOCK_SUFFIX);
    }

    /** Reserves the directory of {@code PlaneContext.aeronDirectoryName()}. Returns null if the driver gets a private one. */
    static NamedDirectory of(final DriverSettings.Plane plane) throws IOException {
        if (!plane.sharesDriver()) {
            return null;
        }
        final String name = Objects.requireNonNullElseGet(plane.directoryName(), CommonContext::getAeronDirectoryName);
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the driver's directory must not be empty");
        }
        return reserve(Path.of(name));
    }

    private static NamedDirectory reserve(final Path name) throws IOException {
        final NamedDirectory directory =
                new NamedDirectory(name.toFile().getCanonicalFile().toPath());
        if (!RESERVED.add(directory.path)) {
            throw directory.inUse("");
        }
        try {
            directory.requireFree();
            return directory;
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(directory);
            throw e;
        }
    }

    private void requireFree() throws IOException {
        if (Files.exists(path)) {
            original = Files.readAttributes(path, PosixFileAttributes.class);
            requireReplaceable();
        }
        Files.createDirectories(path.getParent());
        lock = FileChannel.open(
                lockPath,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        isLocked = lock.tryLock() != null && Files.exists(lockPath); // its last owner can just have deleted it
        if (!isLocked) {
            throw inUse("");
        }
        if (!Arrays.equals(header(lock), controlHeader()) && hasHeartbeat()) {
            throw inUse(", or was killed in the last seconds");
        }
        isFree = true;
    }

    private void requireReplaceable() throws IOException {
        if (!original.isDirectory()) {
            throw new IOException(path + ": is not a directory");
        }
        final String remedy =
                ", and a media driver replaces its directory. Name a new one, such as " + path.resolve("aeron");
        try (Stream<Path> entries = Files.walk(path, 2)) {
            final Optional<Path> other = entries.map(path::relativize)
                    .filter(entry -> !DRIVER_FILE.matcher(entry.toString()).matches())
                    .findFirst();
            if (other.isPresent()) {
                throw new IOException(path + ": contains " + other.get() + remedy);
            }
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
        if (!Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(path.getParent(), "unix:dev"))) {
            throw new IOException(path + ": is a mount point" + remedy);
        }
    }

    private boolean hasHeartbeat() throws IOException {
        try {
            return CommonContext.isDriverActive(path.toFile(), new CommonContext().driverTimeoutMs(), _ -> {});
        } catch (final DriverTimeoutException e) {
            return false; // a driver has died before it wrote the header
        } catch (final RuntimeException e) {
            throw new IOException(
                    path + ": has a damaged or unknown cnc.dat. If no driver runs, delete the directory", e);
        }
    }

    private IOException inUse(final String doubt) {
        return new IOException(
                path + ": another media driver runs there" + doubt + ". Connect to it, or name another directory");
    }

    /** Returns no bytes if there is no control file. */
    private byte[] controlHeader() throws IOException {
        try (FileChannel control = FileChannel.open(path.resolve(CncFileDescriptor.CNC_FILE))) {
            return header(control);
        } catch (final NoSuchFileException e) {
            return new byte[0];
        }
    }

    private static byte[] header(final FileChannel file) throws IOException {
        final ByteBuffer header = ByteBuffer.allocate(CncFileDescriptor.META_DATA_LENGTH);
        file.read(header, 0);
        return Arrays.copyOf(header.array(), header.position());
    }

    Path path() {
        return path;
    }

    /** Makes the directory private, because terms contain decrypted data. If this user had limited it to a group, it stays so. */
    void onStarted() throws IOException {
        restoreAccess();
        ownHeader = controlHeader();
        lock.write(ByteBuffer.wrap(ownHeader), 0);
    }

    private void restoreAccess() throws IOException {
        final PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        view.setPermissions(PosixFilePermissions.fromString("rwx------"));
        if (original != null
                && original.owner().equals(view.getOwner())
                && !original.permissions().contains(PosixFilePermission.OTHERS_EXECUTE)) {
            view.setGroup(original.group());
            view.setPermissions(original.permissions());
        }
    }

    /** Deletes the files of the driver, unless a stock driver has replaced them. Call this method after the driver has ended. */
    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (FileChannel _ = lock) {
            if (isFree && (ownHeader == null || Arrays.equals(ownHeader, controlHeader()))) {
                for (final String name : List.of(
                        CncFileDescriptor.CNC_FILE, "loss-report.dat", TermMemory.IMAGES, TermMemory.PUBLICATIONS)) {
                    IoUtil.delete(path.resolve(name).toFile(), true);
                }
                if (original == null) {
                    final boolean _ = path.toFile().delete(); // stays if the application has put files there
                }
            }
            if (isLocked) {
                Files.deleteIfExists(lockPath);
            }
        } finally {
            RESERVED.remove(path);
        }
    }
}
