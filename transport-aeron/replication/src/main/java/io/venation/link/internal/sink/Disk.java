package io.venation.link.internal.sink;

import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import io.venation.link.internal.proof.Signers;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * Contains the workers and the memory for the journals on one file system. No other disk shares them, so one that hangs holds up only its
 * own streams. A thread starts with its first task.
 *
 * <p>One thread: that of the sink.
 */
final class Disk implements AutoCloseable {
    private static final int CREW_COUNT = 4;
    private static final int RUN_LIMIT = 16;
    /** A task hangs if so many checks have found it unfinished. */
    private static final int HANG_CHECK_COUNT = 10;

    /** The workers for the stages of some streams. */
    record Crew(Worker verifier, Worker writer, Worker forcer) {}

    final Signers signers;
    /** Identifies the file system; null before the first journal. */
    Object id;

    int journalCount;

    private final Environment env;
    private final List<Crew> crews = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Run> freeRuns = new ArrayList<>();
    /** In the order of their frames. */
    private final List<Run> busyRuns = new ArrayList<>();

    private final long[] seenTasks;
    private final int[] seenCounts;
    private int crewIndex;
    private boolean hangs;

    Disk(final Environment env) {
        this.env = env;
        for (int i = 0; i < CREW_COUNT; i++) {
            crews.add(new Crew(
                    worker("venation-check" + i), worker("venation-write" + i), worker("venation-link-force")));
        }
        signers = new Signers(env, worker(Signers.WORKER_NAME));
        seenTasks = new long[workers.size()];
        seenCounts = new int[workers.size()];
    }

    private Worker worker(final String name) {
        workers.add(env.workers().apply(name));
        return workers.getLast();
    }

    Crew nextCrew() {
        crewIndex = (crewIndex + 1) % CREW_COUNT;
        return crews.get(crewIndex);
    }

    /** Returns a run for a pipeline, or null if all are in use. */
    Run take(final Pipeline pipeline) {
        if (busyRuns.size() == RUN_LIMIT) {
            return null;
        }
        final Run run = freeRuns.isEmpty() ? new Run(env.newKernels(), env.turns()) : freeRuns.removeLast();
        run.pipeline = pipeline;
        busyRuns.add(run);
        return run;
    }

    /** Passes the finished runs to their pipelines. Returns their number. */
    int collect() {
        int count = 0;
        for (int i = 0; i < busyRuns.size(); ) {
            final Run run = busyRuns.get(i);
            if (run.isDone() && run.pipeline.tryEnd(run)) {
                run.pipeline = null;
                freeRuns.add(busyRuns.remove(i));
                count++;
            } else {
                i++;
            }
        }
        return count;
    }

    /** Looks for a task that hangs. */
    void check() {
        hangs = false;
        for (int i = 0; i < workers.size(); i++) {
            final long task = workers.get(i).oldestTask();
            seenCounts[i] =
                    task != Worker.NO_TASK && task == seenTasks[i] ? Math.min(seenCounts[i] + 1, HANG_CHECK_COUNT) : 0;
            seenTasks[i] = task;
            hangs |= seenCounts[i] == HANG_CHECK_COUNT;
        }
    }

    boolean hangs() {
        return hangs;
    }

    /** Finishes all tasks, and frees the memory. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(workers);
        collect();
        CloseHelper.quietClose(signers);
        freeRuns.forEach(Run::close);
        freeRuns.clear();
    }
}
