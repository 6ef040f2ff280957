package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import tools.jackson.jr.ob.JSON;

/** Runs {@code link run} on the journals of an archive. Its two sites have their keys in {@code a/keys} and {@code b/keys}. */
final class StoredSites implements AutoCloseable {
    /** Fields of a status that depend on the time or the path, or are sentences. */
    private static final Set<String> VARYING =
            Set.of("metrics", "directory", "warnings", "error", "ms", "lag_ms", "time_ahead_ms");

    /** Offsets in {@code site-0} and {@code site-1}, as in release 0.3.0. */
    private static final int CHECKSUM_OFFSET = 8;

    private static final int BINDING_OFFSET = 12;

    private final CommandFolder folder;
    private final List<RunningCommand> running = new ArrayList<>();
    private final Map<String, String> addresses = new HashMap<>();

    StoredSites(final CommandFolder folder) {
        this.folder = folder;
    }

    /**
     * Lets the unpacked directories pass for the recorded ones, as after an upgrade in place. Otherwise the sites would find other
     * inodes than their identities name, and behave as after a restore from a backup.
     */
    static StoredSites inPlace(final CommandFolder folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder.path())) {
            for (final Path file : files.toList()) {
                if (file.getFileName().toString().matches("site-[01]")) {
                    bind(file);
                }
            }
        }
        return new StoredSites(folder);
    }

    private static void bind(final Path file) throws IOException {
        final Path state = file.resolveSibling(file.getFileName().toString().replace("site", "state"));
        final FileTime birth =
                Files.readAttributes(file, BasicFileAttributes.class).creationTime();
        final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file))
                .position(BINDING_OFFSET)
                .putLong((Long) Files.getAttribute(file, "unix:ino"))
                .putLong(birth.to(TimeUnit.NANOSECONDS))
                .putLong((Long) Files.getAttribute(state, "unix:ino"));
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, CHECKSUM_OFFSET);
        crc.update(bytes.position(BINDING_OFFSET));
        Files.write(file, bytes.putInt(CHECKSUM_OFFSET, (int) crc.getValue()).array());
        Files.setLastModifiedTime(file, birth); // a file system without birth times reports this time
    }

    /** Starts site a or b, with the other one as its peer. */
    void run(final String site, final String arguments) throws Exception {
        running.add(Threaded.start(folder.words("link run " + arguments + " --page 0 --keys ./" + site
                + "/keys --listen " + address(site) + " --peer " + address(site.equals("a") ? "b" : "a"))));
    }

    /** Returns a free address, the same at each call with that name. */
    String address(final String name) {
        return addresses.computeIfAbsent(name, _ -> FreePort.findAddress());
    }

    CommandRun write(final String arguments, final String lines) {
        return CommandRun.withInput(lines.getBytes(UTF_8), folder.words("link write --lines " + arguments));
    }

    /** Writes a message, and waits until the other site has it too. */
    void replicate(final String journal, final String message) {
        CommandFolder.outputOf(write("./" + journal + " --acknowledge replicated=1", message + "\n"));
    }

    Map<String, Object> status(final String journal) throws IOException {
        return JSON.std.mapFrom(folder.output("link status --json ./" + journal));
    }

    /** Waits until a journal is the original. */
    void awaitOriginal(final String journal) throws Exception {
        running.getLast().waitFor(() -> "original".equals(status(journal).get("role")));
    }

    Map<String, Object> recorded(final String name) throws IOException {
        return JSON.std.mapFrom(Files.readString(folder.path().resolve(name)));
    }

    void assertRecordedStatus(final String journal) throws IOException {
        assertContains(recorded(journal.replace('/', '-') + ".status.json"), status(journal), journal);
    }

    /** Compares two JSON values. The actual one can have more fields. */
    private static void assertContains(final Object recorded, final Object actual, final String place) {
        switch (recorded) {
            case Map<?, ?> fields -> {
                final Map<?, ?> found = assertInstanceOf(Map.class, actual, place);
                fields.forEach((name, value) -> {
                    if (!VARYING.contains(name)) {
                        assertContains(value, found.get(name), place + "." + name);
                    }
                });
            }
            case List<?> elements -> {
                final List<?> found = assertInstanceOf(List.class, actual, place);
                assertEquals(elements.size(), found.size(), place);
                for (int i = 0; i < elements.size(); i++) {
                    assertContains(elements.get(i), found.get(i), place + "[" + i + "]");
                }
            }
            case null, default -> assertEquals(recorded, actual, place);
        }
    }

    /** Ends all sites. They can run again afterwards. */
    @Override
    public void close() {
        CloseHelper.closeAll(running.reversed());
        running.clear();
    }
}
