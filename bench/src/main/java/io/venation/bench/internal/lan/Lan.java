package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.RandomFile;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Contains what the transfers of one comparison share: the line, the keys and the data. One thread. */
final class Lan {
    private static final int FIRST_PORT = 20_000;

    private final EmulatedLine line;
    private final Path folder;
    private final long byteCount;
    private final SiteKeys keys;
    private int nextPort = FIRST_PORT;

    Lan(final EmulatedLine line, final Path folder, final long byteCount) throws IOException {
        this.line = line;
        this.folder = folder;
        this.byteCount = byteCount;
        keys = new SiteKeys(folder, false);
    }

    EmulatedLine line() {
        return line;
    }

    long byteCount() {
        return byteCount;
    }

    /** Returns the file to send. The first call writes it. */
    Path file() throws IOException {
        final Path file = folder.resolve("file");
        return Files.exists(file) ? file : RandomFile.write(file, byteCount);
    }

    Path newFolder() throws IOException {
        return Files.createTempDirectory(folder, "transfer");
    }

    String newAddress(final Site site) {
        return site.address() + ":" + nextPort++;
    }

    /** Starts a {@code venation} command with the keys of its site. */
    Command start(final Build build, final Site site, final String... arguments) throws IOException {
        final List<String> command = new ArrayList<>(build.venation(arguments));
        command.add(keys.option(site));
        return line.start(site, String.join(" ", arguments), command);
    }

    /** Starts a command, and waits until it listens. */
    Command serve(final Build build, final Site site, final String... arguments)
            throws IOException, InterruptedException {
        final Command server = start(build, site, arguments);
        server.awaitGreeting("until interrupted");
        return server;
    }

    /** Fails unless a file has the data. */
    void checkFile(final Path copy) throws IOException {
        try (InputStream in = Files.newInputStream(copy)) {
            Check.that(RandomFile.matches(in, byteCount), "the received file differs");
        }
    }

    /** Fails unless a {@code venation} command prints the data. */
    void checkOutput(final Build build, final String... arguments) throws IOException, InterruptedException {
        final Path errors = folder.resolve("check.err");
        final Process process = new ProcessBuilder(build.venation(arguments))
                .redirectError(errors.toFile())
                .start();
        try (InputStream in = process.getInputStream()) {
            final boolean isEqual = RandomFile.matches(in, byteCount) && process.waitFor() == 0;
            Interruption.require();
            Check.that(
                    isEqual, (String.join(" ", arguments) + ": the copy differs\n" + Files.readString(errors)).strip());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
