package io.venation.cli.internal.process;

import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.VenationMain;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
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
        final AtomicReference<Throwable> fatal = new AtomicReference<>(new AgentTerminationException());
        try (AgentRunner runner = new AgentRunner(idle, error -> onError(error, fatal), null, agent)) {
            AgentRunner.startOnThread(
                    runner,
                    Thread.ofPlatform()
                            .daemon()
                            .uncaughtExceptionHandler((thread, error) -> {}) // onError has already received it
                            .factory());
            return await(console, greeting, () -> {
                if (!runner.isClosed()) {
                    return Optional.empty();
                }
                agent.onClose(); // the runner does not close an agent that threw an Error
                return Optional.of(fatal.get());
            });
        }
    }

    /** Prints the greeting, and waits until the process is interrupted, or its agent has ended with a failure. Returns the exit code. */
    public static int await(final Console console, final String greeting, final Supplier<Optional<Throwable>> failure) {
        console.error(greeting);
        while (Signals.pause(PAUSE_NS)) {
            if (ParentProcess.isOrphan()) {
                throw new CommandFailure("the process that has started this one is gone");
            }
            failure.get().ifPresent(ServeRunner::fail);
        }
        return VenationMain.EXIT_OK;
    }

    private static void fail(final Throwable failure) {
        final Throwable cause = failure instanceof AgentTerminationException ? failure.getCause() : failure;
        switch (cause) {
            case null ->
                throw new CommandFailure("the media driver of this process has stopped: start the command again");
            case final Error e -> throw e;
            default -> throw new CommandFailure(cause.getMessage(), cause);
        }
    }

    /** Logs an error of an agent. One that ends the agent becomes the result of the command instead. */
    public static void logUnlessFatal(final Throwable error) {
        if (!isFatal(error)) {
            EmbeddedDriver.logError(error);
        }
    }

    private static boolean isFatal(final Throwable error) {
        return error instanceof Error || error instanceof AgentTerminationException;
    }

    private static void onError(final Throwable error, final AtomicReference<Throwable> fatal) {
        if (isFatal(error)) {
            fatal.set(error);
        } else {
            EmbeddedDriver.logError(error);
        }
    }
}
