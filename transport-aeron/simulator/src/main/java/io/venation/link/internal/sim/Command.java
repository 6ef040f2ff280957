package io.venation.link.internal.sim;

import io.venation.link.internal.scrub.Verification;
import java.io.IOException;
import java.util.List;

/** A process that makes one call, and ends. */
final class Command extends Program {
    interface Call {
        void run(Program process) throws IOException;
    }

    private final Call call;
    private boolean hasSucceeded;

    private Command(final LinkWorld world, final Host host, final String name, final Call call) {
        super(world, host, name);
        this.call = call;
    }

    /** Returns whether the call has ended without an error. */
    static boolean run(final LinkWorld world, final Host host, final String name, final Call call) {
        final Command command = new Command(world, host, name, call);
        command.start();
        command.stop();
        return command.hasSucceeded;
    }

    /** Runs {@code venation link verify}. Returns whether it has ended and has found no damage. */
    static boolean verify(final LinkWorld world, final Host host) {
        return run(world, host, "verify", process -> {
            final List<Long> damaged = Verification.run(process.directory, world.kernels, process.env.epochClock())
                    .damaged();
            if (!damaged.isEmpty()) {
                throw new IOException("damaged: frames " + damaged);
            }
        });
    }

    @Override
    void open() throws IOException {
        call.run(this);
        hasSucceeded = !mount.isKilled();
    }

    @Override
    int turn() {
        return -1;
    }
}
