package io.venation.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.nativehash.internal.NativeLibrary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemLockTest {
    @TempDir
    private Path folder;

    private FileChannel open() throws IOException {
        return FileChannel.open(
                folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** The JDK's lock stands for that of an earlier release. */
    @Test
    void shouldHoldAfterTheProcessHasReadTheFile() throws IOException {
        assumeTrue(NativeLibrary.isAvailable());
        try (FileChannel first = open();
                FileChannel second = open()) {
            try (SystemLock _ = SystemLock.take(first)) {
                assertEquals(0, Files.readAllBytes(folder.resolve("lock")).length);
                assertNull(SystemLock.tryTake(second, true));
                assertNull(second.tryLock());
            }
            try (FileLock released = second.tryLock()) {
                assertNotNull(released);
                assertNull(SystemLock.tryTake(first, false));
            }
        }
    }

    @Test
    void shouldShareALockOnlyAmongReaders() throws IOException {
        assumeTrue(NativeLibrary.isAvailable());
        try (FileChannel first = open();
                FileChannel second = open();
                FileChannel third = open();
                SystemLock one = SystemLock.tryTake(first, true);
                SystemLock two = SystemLock.tryTake(second, true)) {
            assertNotNull(one);
            assertNotNull(two);
            assertNull(SystemLock.tryTake(third, false));
        }
    }

    @Test
    void shouldKeepTheChannelOfAnInterruptedThreadOpen() throws IOException {
        try (FileChannel channel = FileChannels.uninterruptible(open())) {
            Thread.currentThread().interrupt();
            try {
                FileChannels.write(channel, ByteBuffer.allocate(3), 0);
                channel.force(false);
            } finally {
                assertTrue(Thread.interrupted());
            }
            assertEquals(3, channel.size());
        }
    }
}
