package io.venation.cli.internal.process;

import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.CommandFailure;
import io.venation.cli.Console;
import io.venation.cli.VenationMain;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;

/** Runs an agent that serves peers until the process is interrupted. */
public final class ServeRunner {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private ServeRunner() {}

    /**
     * Runs an agent on a thread of its own. If that thread ends because of an error, the call ends too, so that the
     * command does not appear to serve.
     *
     * @param agent    the agent; the method closes it.
     * @param idle     of its thread.
     * @param console  prints the greeting on standard error.
     * @param greeting a line that tells the user what the command serves.
     * @return the exit code.
     * @throws CommandFailure if the media driver has stopped, or the agent has ended for a reason that it names.
     */
    public static int run(final Agent agent, final IdleStrategy idle, final Console console, final String greeting) {
        final AtomicReference<Throwable> fatal = new AtomicReference<>();
        try (AgentRunner runner = new AgentRunner(idle, error -> onError(error, fatal), null, agent)) {
            AgentRunner.startOnThread(
                    runner,
                    Thread.ofPlatform()
                            .daemon()
                            .uncaughtExceptionHandler((thread, error) -> {}) // onError has already received it
                            .factory());
            console.error(greeting);
            while (Signals.pause(PAUSE_NS)) {
                if (ParentProcess.isOrphan()) {
                    throw new CommandFailure("the process that has started this one is gone");
                }
                if (runner.isClosed()) {
                    agent.onClose(); // the runner does not close an agent that threw an Error
                    if (fatal.get() instanceof final Error e) {
                        throw e;
                    }
                    if (fatal.get() instanceof final Exception e) {
                        throw new CommandFailure(e.getMessage(), e);
                    }
                    throw new CommandFailure("the media driver of this process has stopped: start the command again");
                }
            }
            return VenationMain.EXIT_OK;
        }
    }

    private static void onError(final Throwable error, final AtomicReference<Throwable> fatal) {
        if (error instanceof Error) {
            fatal.set(error);
        } else if (error instanceof AgentTerminationException) {
            fatal.set(error.getCause());
        } else {
            EmbeddedDriver.logError(error);
        }
    }
}
