package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.seal.ResultCode;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes frames that contain its number and their own until it is killed, and notes the acknowledged position in a file. It writes
 * until the copy is {@value #LEAD} frames behind, so the sink always has work and still catches up soon.
 */
final class WriterProcess {
    private static final long PAUSE_NS = 100_000;
    private static final long WAIT_MS = 20;
    private static final int LEAD = 4_096;

    private WriterProcess() {}

    /** Arguments: journal, its copy, number of this process, file for the acknowledged positions. */
    public static void main(final String[] arguments) throws Exception {
        final long number = Long.parseLong(arguments[2]);
        final Path copy = Path.of(arguments[1]);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[5_000]);
        payload.putLong(0, number);
        try (LinkWriter writer = LinkWriter.open(
                        Path.of(arguments[0]), Kernels.select(), new Acknowledgement.Durable(), Retention.ALL);
                AgentRunner commit = new AgentRunner(
                        new SleepingMillisIdleStrategy(1), Throwable::printStackTrace, null, writer.commit());
                DataOutputStream notes = new DataOutputStream(new FileOutputStream(arguments[3], true))) {
            AgentRunner.startOnThread(commit);
            long noted = 0;
            long count = 0;
            long next = 0;
            long limit = 0;
            while (true) {
                if (next < limit) {
                    payload.putLong(Long.BYTES, count);
                    final long result = writer.offer(payload, 0, payload.capacity());
                    if (result >= 0) {
                        count++;
                        next = result;
                    } else if (result != ResultCode.DISK_FULL) {
                        throw new AssertionError("result=" + result);
                    }
                } else {
                    limit = KilledLinkTest.durable(copy) + LEAD;
                    if (next >= limit) {
                        Thread.sleep(WAIT_MS); // each look at the copy maps a file
                    }
                }
                final long acknowledged = writer.acknowledged();
                if (acknowledged != noted) {
                    notes.writeLong(acknowledged);
                    noted = acknowledged;
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }
}
