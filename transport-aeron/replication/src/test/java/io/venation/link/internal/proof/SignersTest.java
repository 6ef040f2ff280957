package io.venation.link.internal.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Turns;
import io.venation.link.internal.Worker;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SignersTest {
    private final List<JournalControl> controls = new ArrayList<>();
    private long nowNs;

    private static final class SameThread implements Worker, Turns {
        @Override
        public void execute(final Runnable task) {
            task.run();
        }

        @Override
        public long oldestTask() {
            return NO_TASK;
        }

        @Override
        public void finish() {}

        @Override
        public void close() {}

        @Override
        public void wake() {}

        @Override
        public void standIn(final BooleanSupplier step) {}
    }

    @Test
    void shouldShareTwentySignaturesASecondAmongAllStreams(@TempDir final Path folder) throws IOException {
        final SameThread thread = new SameThread();
        final KeyDirectory keys = new KeyDirectory(folder.resolve("keys"), new char[0]);
        final Environment env = new Environment(
                Kernels.select(), () -> nowNs, () -> 1, _ -> thread, thread, keys, null, null, () -> 0, 1, 1);
        try (Signers signers = new Signers(env, thread)) {
            final List<HeadSigner> all = new ArrayList<>();
            for (int i = 0; i < 25; i++) {
                final Path directory = folder.resolve("stream-" + i);
                try (LinkMessageWriter writer =
                        LinkMessageWriter.open(directory, new Acknowledgement.Written(), Retention.ALL)) {
                    writer.offer(new UnsafeBuffer(new byte[1]), 0, 1);
                }
                controls.add(JournalControl.open(directory));
                all.add(signers.add(directory, controls.getLast(), Assertions::fail));
            }
            for (final int[] step : new int[][] {{1_000, 20}, {100, 22}, {1_000, 25}}) {
                nowNs += TimeUnit.MILLISECONDS.toNanos(step[0]);
                for (int turn = 0; turn < 20; turn++) {
                    signers.doWork(nowNs);
                }
                assertEquals(
                        step[1], all.stream().mapToLong(HeadSigner::signedCount).sum());
            }
        } finally {
            CloseHelper.closeAll(controls);
        }
    }
}
