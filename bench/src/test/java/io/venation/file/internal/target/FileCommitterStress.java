package io.venation.file.internal.target;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.venation.file.FileTreeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * Tests that a receiving agent learns of a file that another thread could not commit. {@code StressTest} runs this
 * class.
 */
public final class FileCommitterStress {
    private FileCommitterStress() {}

    @JCStressTest
    @Outcome(id = "1", expect = ACCEPTABLE, desc = "The agent gets the exception of the failed commit.")
    @Outcome(expect = FORBIDDEN, desc = "The committer reports that it is done, although a file failed.")
    @State
    public static class AFailureIsToldBeforeAllIsDone {
        private static final FileSink GONE = gone();
        private static final FileTime EPOCH = FileTime.fromMillis(0);

        private final FileCommitter committer = new FileCommitter();

        /** Returns a file whose temporary file and folder are deleted, so that its commit fails. */
        private static FileSink gone() {
            try {
                final Path folder = Files.createTempDirectory("venation-stress-");
                final byte[] name = {'f'};
                final FileSink sink =
                        new FileSink(new CopiedEntries(folder, name, true, TargetOptions.refusing().settings), name, 0);
                try (DirectoryHandle directory = DirectoryHandle.at(folder)) {
                    sink.open(new TargetEntry(directory, Path.of("f")), null, Path.of("temporary"), null, null);
                }
                sink.discard();
                Files.delete(folder);
                return sink;
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Actor
        public void agent(final I_Result seen) {
            committer.commit(GONE, 0_600, EPOCH);
            try {
                while (!committer.isDone()) {
                    Thread.onSpinWait();
                }
                seen.r1 = 9;
            } catch (final FileTreeException e) {
                seen.r1 = 1;
            }
        }

        @Arbiter
        public void close() {
            committer.close();
        }
    }
}
