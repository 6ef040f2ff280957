package io.venation.host.internal.request;

import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.security.internal.MessageOutput;
import io.venation.tree.TreeDamageException;
import java.io.IOException;
import java.util.concurrent.CompletionException;

/** Work that can wait for the ledger, the disk, other nodes or the user. So it needs a thread of its own. */
record Waiting(Runnable work) implements Runnable {
    /** The action of a request that already has its answer. */
    static final Runnable NOTHING = () -> {};

    /** Work that sends its own answer. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException;
    }

    /** The thread of the node must not wait for the ledger, the disk, other nodes or the user. */
    static Runnable onOtherThread(final Runnable action) {
        return new Waiting(action);
    }

    /** Does the same, and sends the message of a failure to the user. */
    static Runnable onOtherThread(final MessageOutput output, final Task task) {
        return onOtherThread(() -> {
            try {
                task.run();
            } catch (final IOException e) {
                AnswerSender.fail(output, e.getMessage());
            } catch (final TreeDamageException e) {
                AnswerSender.fail(output, AnswerSender.NO_STATE);
            }
        });
    }

    @Override
    public void run() {
        try {
            work.run();
        } catch (final CompletionException e) {
            if (!(e.getCause() instanceof NodeThread.ClosedException)) { // otherwise the connection ends too
                throw e;
            }
        }
    }
}
