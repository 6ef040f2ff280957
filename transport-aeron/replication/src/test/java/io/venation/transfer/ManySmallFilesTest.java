package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.MemoryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends 20,000 files, more than any window contains. */
final class ManySmallFilesTest {
    private static final int COUNT = 20_000;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @Test
    @Tag("nightly")
    void shouldCarryTwentyThousandFiles(@TempDir final Path disk) throws Exception {
        carry(TestLink.Channel.IPC, disk.resolve("target"));
    }

    @Test
    @Tag("nightly")
    void shouldCarryTwentyThousandFilesOverUdp() throws Exception {
        carry(TestLink.Channel.UDP_62400, folder.resolve("target"));
    }

    private void carry(final TestLink.Channel channel, final Path target) throws Exception {
        final Path source = Files.createDirectory(folder.resolve("source"));
        for (int i = 0; i < COUNT; i++) {
            if (i % 200 == 0) {
                Files.createDirectory(source.resolve("directory" + i / 200));
            }
            Files.writeString(source.resolve("directory" + i / 200 + "/file" + i), "content of " + i);
        }
        try (TestLink link = new TestLink(channel, target, true)) {
            final TransferSummary sent = link.send(source);
            assertNull(sent.failure());
            assertEquals(COUNT, sent.files());
            assertEquals(COUNT, sent.frames());
            TreeComparison.assertSame(source, link.target, channel.toString());
        }
    }
}
