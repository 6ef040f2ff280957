package io.venation.cli.internal.command.transfer;

import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.transfer.DeleteOptions;
import io.venation.transfer.SendAgent;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

/** Runs a {@link SendAgent} until its transfer ends. */
public final class SendRunner {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private SendRunner() {}

    /**
     * Runs an agent on a thread of its own.
     *
     * @param agent    the agent; the method closes it.
     * @param deletion controls {@code --delete}.
     * @param idle     of its thread.
     * @param progress receives the number of bytes sent.
     * @param console  prints the warnings.
     * @return the result of the transfer, a failure if the process was interrupted.
     */
    public static TransferReport run(
            final SendAgent agent,
            final DeleteOptions deletion,
            final IdleStrategy idle,
            final Progress progress,
            final Console console) {
        agent.onWarning(console::error);
        agent.deleteOptions(deletion);
        try (AgentRunner runner = new AgentRunner(idle, EmbeddedDriver::logError, null, agent)) {
            AgentRunner.startOnThread(runner, Thread.ofPlatform().daemon().factory());
            while (agent.summary() == null && Signals.pause(POLL_NS)) {
                progress.show(agent.sentBytes());
            }
        }
        return new TransferReport(agent.summary(), agent.details());
    }
}
