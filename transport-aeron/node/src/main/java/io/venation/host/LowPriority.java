package io.venation.host;

import io.venation.store.internal.LibC;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Lowers the priority of threads, so that they leave busy processors to the other threads. The JVM ignores the priorities of Java on
 * Linux. On other systems, this class does nothing, because the whole process would get the priority.
 */
public final class LowPriority {
    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
    private static final int PRIO_PROCESS = 0;
    /** On Linux, this is the calling thread. */
    private static final int SELF = 0;

    private static final int LOWEST = 19;
    /** Added to the niceness. The compiler then gets about a tenth of a core that it shares with one busy thread. */
    private static final int COMPILER_STEP = 10;
    /** Index of the niceness among the fields of {@code stat} that follow the name. */
    private static final int NICENESS_INDEX = 16;

    private LowPriority() {}

    /** Gives the calling platform thread the lowest priority until it ends. */
    static void begin() {
        if (IS_LINUX) {
            final int result = set(SELF, LOWEST);
            assert result == 0;
        }
    }

    /**
     * Lowers the priority of the JVM's optimising compiler until the process ends. That compiler takes about two seconds of
     * processor time at the start of a transfer, and much more in a new member of a ledger. If the machine has no free core, it would
     * otherwise delay the datagrams.
     *
     * <p>With four or more cores, the JVM can start more compiler threads later. These can have the normal priority.
     */
    public static void lowerCompiler() {
        if (!IS_LINUX) {
            return;
        }
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            final int niceness = Math.min(LOWEST, niceness(Path.of("/proc/thread-self")) + COMPILER_STEP);
            for (final Path thread : threads) {
                if (isCompiler(thread)) {
                    set(Integer.parseInt(thread.getFileName().toString()), niceness);
                }
            }
        } catch (final IOException | DirectoryIteratorException _) {
            // Without /proc, the compiler keeps its priority. Only the speed differs.
        }
    }

    /** Reads the niceness from the directory of a thread in {@code /proc}. */
    static int niceness(final Path thread) throws IOException {
        final String status = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
        return Integer.parseInt(status.substring(status.lastIndexOf(')') + 2).split(" ")[NICENESS_INDEX]);
    }

    static boolean isCompiler(final Path thread) {
        try {
            return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .startsWith("C2 Compiler");
        } catch (final IOException _) {
            return false; // the thread has ended
        }
    }

    /** Returns 0, or −errno if the thread has ended or the system does not allow the call. */
    private static int set(final int threadId, final int niceness) {
        return LibC.call("setpriority", PRIO_PROCESS, threadId, niceness);
    }
}
