package io.venation.link.internal.proof;

import io.venation.journal.JournalControl;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Runs the {@link HeadSigner}s of several streams, with one worker. One thread: that of the agent. */
public final class Signers implements AutoCloseable {
    public static final String WORKER_NAME = "venation-signer";

    /** All streams together sign up to 20 unfinished segments in a second. Each costs both sites a millisecond and an fsync. */
    private static final long SHARE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long BURST_NS = TimeUnit.SECONDS.toNanos(1);

    private final Environment env;
    private final List<HeadSigner> signers = new ArrayList<>();
    private final Worker worker;

    /** The end of the time that the past signatures have used up. */
    private long paidNs;

    /** The streams take turns. */
    private int nextIndex;

    /** Creates a list without signers, which closes the worker. */
    public Signers(final Environment env, final Worker worker) {
        this.env = env;
        this.worker = worker;
        paidNs = env.clock().nanoTime();
    }

    /** Returns a new signer, or null if the sessions use no keys. */
    public HeadSigner add(final Path directory, final JournalControl control, final Consumer<String> log) {
        if (env.keys() == null) {
            return null;
        }
        signers.add(new HeadSigner(env.keys(), env.kernels(), env.clock(), directory, control, log, this::execute));
        return signers.getLast();
    }

    /** A confirmation can be waiting behind the next statement of its site. */
    private void execute(final Runnable task) {
        worker.execute(() -> {
            task.run();
            env.turns().wake();
        });
    }

    /** Waits until the worker has written the signatures of a signer, and closes it. Ignores null. */
    public void remove(final HeadSigner signer) {
        if (signers.remove(signer)) {
            worker.finish();
            signer.close();
        }
    }

    public int doWork(final long nowNs) {
        final int first = nextIndex;
        int work = 0;
        for (int i = 0; i < signers.size(); i++) {
            final int index = (first + i) % signers.size();
            final HeadSigner signer = signers.get(index);
            final boolean begins = !signer.isSigning();
            if (!signer.isDue(nowNs) || (begins && paidNs - nowNs >= BURST_NS)) {
                continue;
            }
            // The check of an idle journal is no work, or many of them would keep the process awake.
            if (signer.doWork() > 0 && signer.isSigning()) {
                work++;
                if (begins && !signer.completesSegment()) {
                    paidNs = nowNs + Math.max(0, paidNs - nowNs) + SHARE_NS;
                    nextIndex = index + 1;
                }
            }
        }
        return work;
    }

    /** Waits until the worker has written all signatures. */
    @Override
    public void close() {
        worker.close();
        CloseHelper.quietCloseAll(signers);
        signers.clear();
    }
}
