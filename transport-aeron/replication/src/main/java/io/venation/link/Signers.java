package io.venation.link;

import io.venation.journal.JournalControl;
import io.venation.session.SessionContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Runs the {@link HeadSigner}s of all streams of a source or a sink, with one worker. One thread: that of the agent. */
final class Signers implements AutoCloseable {
    private final SessionContext context;
    private final List<HeadSigner> signers = new ArrayList<>();
    private final ExecutorService worker = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("venation-signer").factory());

    Signers(final SessionContext context) {
        this.context = context;
    }

    /** Returns a new signer, or null if the sessions use no keys. */
    HeadSigner add(final Path directory, final JournalControl control, final Consumer<String> log) {
        if (context.nodes() == null) {
            return null;
        }
        signers.add(new HeadSigner(
                context.nodes().keys(), context.kernels(), context.clock(), directory, control, log, worker));
        return signers.getLast();
    }

    /** Waits until the worker has written the signatures of a signer, and closes it. Ignores null. */
    void remove(final HeadSigner signer) {
        if (signers.remove(signer)) {
            CompletableFuture.runAsync(() -> {}, worker).join();
            signer.close();
        }
    }

    int doWork(final long nowNs) {
        int work = 0;
        for (int i = 0; i < signers.size(); i++) {
            final HeadSigner signer = signers.get(i);
            // The check of an idle journal is no work, or many of them would keep the process awake.
            if (signer.isDue(nowNs) && signer.doWork() > 0 && signer.isSigning()) {
                work++;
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
