package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Subscription;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The receiver reports why a sender has failed. */
final class FailedSenderTest {
    @TempDir
    private Path folder;

    /** The reason follows many messages without frames, so the receiver sees the end of the frames before it. */
    @Test
    void shouldReportTheReasonIfTheFramesEndFirst() throws Exception {
        final Path source = folder.resolve("source");
        for (int i = 100; i < 300; i++) { // more than one turn of the sender, less than its window
            Files.createDirectories(source.resolve("a" + i));
        }
        final Path last = Files.createDirectory(source.resolve("last"));
        try (TestLink link = new TestLink(TestLink.Channel.IPC, folder.resolve("target"));
                Subscription frames = link.aeron()
                        .addSubscription(link.receiving.frameChannel(), TransferProtocol.PROTOCOL.framesStreamId());
                SendAgent sender = link.sender(source)) {
            Turns.until(() -> Files.exists(link.target.resolve("a100")), sender, link.receiver);
            Turns.until(frames::isConnected);
            Files.delete(last);
            Turns.until(frames::hasNoImages, sender);
            Turns.until(() -> !link.received.isEmpty(), link.receiver);
            assertEquals(
                    last + ": No such file or directory", link.lastReceived().failure());
        }
    }
}
