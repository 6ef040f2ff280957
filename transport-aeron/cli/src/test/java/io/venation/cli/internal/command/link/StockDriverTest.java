package io.venation.cli.internal.command.link;

import io.aeron.Aeron;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the tests of one class a stock driver in its own process, and each test a stream and a journal. */
@Tag("slow")
@Timeout(180)
abstract class StockDriverTest {
    static final String IPC = "aeron:ipc?term-length=64k";

    private static BridgeProcesses shared;
    private static Path aeronDirectory;
    private static int lastStreamId;

    final BridgeProcesses processes = new BridgeProcesses();
    int streamId;
    Aeron aeron;
    Path journal;

    @TempDir
    Path folder;

    @BeforeAll
    static void startDriver(@TempDir final Path directory) throws Exception {
        aeronDirectory = directory.resolve("aeron");
        shared = new BridgeProcesses();
        shared.driver(aeronDirectory);
    }

    @AfterAll
    static void stopDriver() {
        shared.close();
    }

    @BeforeEach
    void connect() {
        streamId = ++lastStreamId;
        journal = folder.resolve("journal");
        aeron = client(aeronDirectory);
    }

    /** Aeron's default error handler would end the JVM. */
    static Aeron client(final Path directory) {
        return Aeron.connect(
                new Aeron.Context().aeronDirectoryName(directory.toString()).errorHandler(Throwable::printStackTrace));
    }

    @AfterEach
    void disconnect() {
        CloseHelper.closeAll(processes, aeron);
    }

    /** Returns the arguments of a bridge for the journal and the stream of the test. */
    String[] words(final String command, final String options) {
        return ("link " + command + " " + journal + " --stream-id " + streamId + " --aeron-dir " + aeronDirectory + " "
                        + options)
                .split(" ");
    }
}
