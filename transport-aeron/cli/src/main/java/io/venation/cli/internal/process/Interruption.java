package io.venation.cli.internal.process;

/**
 * Lets a command clean up when a signal ends the process. The command calls {@link #defer} before it opens a store,
 * starts a media driver or makes temporary files. From then on a signal only wakes the main thread, and the JVM waits
 * until the command has ended. Meanwhile the command calls {@link #require} at least once a second.
 */
public final class Interruption {
    private Interruption() {}

    /**
     * Makes the JVM wait for the end of the command. Called on the main thread.
     *
     * @throws CommandFailure if the process is already ending.
     */
    public static void defer() {
        Signals.defer();
    }

    /**
     * Ends the command if the process is ending. Any thread.
     *
     * @throws CommandFailure if it is.
     */
    public static void require() {
        Signals.require();
    }
}
