package io.venation.aeron;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.venation.aeron.internal.stream.FrameRun;
import io.venation.aeron.internal.stream.KernelTask;
import io.venation.aeron.internal.stream.KernelWorkers;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * Tests that a stream's thread sees everything that a worker wrote before it finished a task. {@code StressTest} runs
 * this class.
 */
public final class KernelWorkersStress {
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    private KernelWorkersStress() {}

    /** Copies its input to the first and the last element of its output. */
    private static final class CopyTask extends KernelTask {
        int input;
        boolean fails;
        final int[] output = new int[1_024];

        @Override
        protected void call() {
            output[0] = input;
            if (fails) {
                throw new IllegalStateException("planted");
            }
            output[output.length - 1] = input;
        }

        void reportTo(final II_Result seen) {
            if (isDone()) {
                seen.r1 = output[0];
                seen.r2 = output[output.length - 1];
            }
        }
    }

    /** Uses one worker for the life of the JVM. Each test waits until its task is finished. */
    public abstract static class HandedOver {
        private static final KernelWorkers WORKERS = new KernelWorkers("stress", 1);
        /** The last tasks. They are fewer than the places in the queue of the worker. */
        private static final KernelTask[] SUBMITTED = new KernelTask[32];

        private static int next;

        /** Never fills the queue. Otherwise this thread would run the task, with the kernels that the worker is using. */
        static void submit(final KernelTask task) {
            while (SUBMITTED[next] != null && !SUBMITTED[next].isDone()) {
                Thread.yield();
            }
            SUBMITTED[next] = task;
            next = (next + 1) % SUBMITTED.length;
            WORKERS.submit(task);
        }

        abstract KernelTask task();

        @Arbiter
        public final void await() {
            while (!task().isDone()) {
                Thread.onSpinWait();
            }
        }
    }

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "The worker has not finished.")
    @Outcome(id = "7, 7", expect = ACCEPTABLE, desc = "The owner sees that the task is finished, and the whole output.")
    @Outcome(expect = FORBIDDEN, desc = "The task counts as finished before the whole output is visible.")
    @State
    public static class ATaskThatIsDoneIsSeenWhole {
        private final CopyTask task = new CopyTask();

        public ATaskThatIsDoneIsSeenWhole() {
            task.input = 7;
        }

        @Actor
        public void worker() {
            task.execute();
        }

        @Actor
        public void owner(final II_Result seen) {
            task.reportTo(seen);
        }
    }

    @JCStressTest
    @Outcome(id = "0", expect = ACCEPTABLE, desc = "The worker has not finished.")
    @Outcome(
            id = "1",
            expect = ACCEPTABLE,
            desc = "The owner sees that the task is finished, that it failed, and the exception.")
    @Outcome(expect = FORBIDDEN, desc = "The failed task looks successful.")
    @State
    public static class AFailureIsSeen {
        private final CopyTask task = new CopyTask();

        public AFailureIsSeen() {
            task.fails = true;
        }

        @Actor
        public void worker() {
            task.execute();
        }

        @Actor
        public void owner(final I_Result seen) {
            if (task.isDone()) {
                try {
                    task.requireSuccess();
                    seen.r1 = 2;
                } catch (final IllegalStateException e) {
                    seen.r1 = task.isFailed() ? 1 : 3;
                }
            }
        }
    }

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "The worker has not finished.")
    @Outcome(id = "8, 8", expect = ACCEPTABLE, desc = "The worker has the new input and has written the whole output.")
    @Outcome(
            expect = FORBIDDEN,
            desc = "The reader sees the output of the previous run, or only a part of the new output.")
    @State
    public static class ATaskThatIsUsedAgainIsNotDone extends HandedOver {
        private final CopyTask task = new CopyTask();

        public ATaskThatIsUsedAgainIsNotDone() {
            task.input = 7;
            task.execute();
            task.reset();
        }

        @Override
        KernelTask task() {
            return task;
        }

        @Actor
        public void owner() {
            task.input = 8;
            submit(task);
        }

        @Actor
        public void reader(final II_Result seen) {
            task.reportTo(seen);
        }
    }

    @JCStressTest
    @Outcome(
            id = "2, 2",
            expect = ACCEPTABLE,
            desc = "After close() all submitted tasks are finished. So the other thread sees them.")
    @Outcome(
            id = "2, 0",
            expect = ACCEPTABLE,
            desc = "The same, but the other thread looked before both tasks were finished.")
    @Outcome(
            id = "2, 1",
            expect = ACCEPTABLE,
            desc = "The same, but the other thread looked when one task was finished.")
    @Outcome(
            expect = FORBIDDEN,
            desc = "A task is lost, so its stream would wait for ever, or its output is incomplete.")
    @State
    public static class WorkersThatCloseLeaveNoTask {
        private final KernelWorkers workers = new KernelWorkers("stress", 2);
        private final CopyTask[] tasks = {new CopyTask(), new CopyTask()};

        private int doneCount() {
            int count = 0;
            for (final CopyTask task : tasks) {
                if (task.isDone()) { // only one reading, because the task can finish between two
                    count += task.output[task.output.length - 1] == 7 ? 1 : 9;
                }
            }
            return count;
        }

        @Actor
        public void owner(final II_Result seen) {
            for (final CopyTask task : tasks) {
                task.input = 7;
                workers.submit(task);
            }
            workers.close();
            seen.r1 = doneCount();
        }

        @Actor
        public void other(final II_Result seen) {
            seen.r2 = doneCount();
        }
    }

    @JCStressTest
    @Outcome(id = "0", expect = ACCEPTABLE, desc = "The worker has not finished.")
    @Outcome(
            id = "1",
            expect = ACCEPTABLE,
            desc = "The reader sees that the task is finished, and every byte of the sealed frame.")
    @Outcome(expect = FORBIDDEN, desc = "The publication would publish a frame before it is sealed.")
    @State
    public static class ASealedBatchIsSeenWhole extends HandedOver {
        private static final FrameSealer SEALER = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
        private static final UnsafeBuffer EXPECTED = sealed();

        private final UnsafeBuffer memory = memory(1);
        private final SealPool.SealTask task = new SealPool.SealTask(SEALER);

        private static UnsafeBuffer memory(final int frameCount) {
            return new UnsafeBuffer(BufferUtil.allocateDirectAligned(frameCount * STRIDE, 64));
        }

        private static UnsafeBuffer sealed() {
            final UnsafeBuffer memory = memory(1);
            final FrameBatch batch = new FrameBatch(1);
            batch.add(memory, 0);
            fill(batch);
            batch.seal(new FrameSealer(Kernels.select(), Suite.DEFAULT, false), 3);
            return memory;
        }

        private static void fill(final FrameBatch batch) {
            batch.frame(0).buffer().putLong(0, 7);
        }

        @Override
        KernelTask task() {
            return task;
        }

        @Actor
        public void owner() {
            task.batch.add(memory, 0);
            fill(task.batch);
            task.firstSequence = 3;
            submit(task);
        }

        @Actor
        public void reader(final I_Result seen) {
            if (task.isDone()) {
                seen.r1 = memory.equals(EXPECTED) ? 1 : 9;
            }
        }
    }

    @JCStressTest
    @Outcome(id = "0", expect = ACCEPTABLE, desc = "The worker has not finished.")
    @Outcome(
            id = "1",
            expect = ACCEPTABLE,
            desc = "The reader sees that the task is finished, and which frame is valid.")
    @Outcome(expect = FORBIDDEN, desc = "The subscription would deliver an invalid frame or reject a valid one.")
    @State
    public static class AVerifiedRunIsSeenWhole extends HandedOver {
        private static final FrameVerifier VERIFIER = new FrameVerifier(Kernels.select(), Suite.DEFAULT);
        private static final UnsafeBuffer GOOD = ASealedBatchIsSeenWhole.sealed();

        private final UnsafeBuffer memory = ASealedBatchIsSeenWhole.memory(2);
        private final FrameRun run = new FrameRun(VERIFIER);

        public AVerifiedRunIsSeenWhole() {
            run.good = 0b11; // the result of a previous run
        }

        @Override
        KernelTask task() {
            return run;
        }

        @Actor
        public void owner() {
            memory.putBytes(0, GOOD, 0, STRIDE);
            memory.putBytes(STRIDE, GOOD, 0, STRIDE);
            memory.putLong(STRIDE + SealedFrameLayout.HEADER_LENGTH + SealedFrameLayout.FRAME_OFFSET, 8);
            run.begin(memory, 0, 2, STRIDE);
            run.expect(FrameVerifier.ANY_SEQUENCE, false);
            submit(run);
        }

        @Actor
        public void reader(final I_Result seen) {
            if (run.isDone()) {
                seen.r1 = run.good == 0b01 && !run.isFailed() ? 1 : 9;
            }
        }
    }
}
