package io.venation.link.internal.sim;

import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.site.Deletion;
import io.venation.link.internal.site.OrderWait;
import io.venation.link.internal.site.Promotion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** Runs what {@code venation link create}, {@code delete} or {@code promote} runs, for a stream beside the main one. */
abstract class StreamProgram extends Program {
    final Path stream;

    private StreamProgram(final LinkWorld world, final Host host, final String command, final String stream) {
        super(world, host, command + " " + stream);
        this.stream = mount.path(stream);
    }

    static final class Create extends StreamProgram {
        private OrderWait wait;

        Create(final LinkWorld world, final Host host) {
            super(world, host, "create", SecondStream.DIRECTORY);
        }

        @Override
        void open() throws IOException {
            wait = own(new OrderWait(stream, Order.CREATE, caller()));
        }

        @Override
        int turn() throws IOException {
            if (wait.poll() == null) {
                return 0;
            }
            world.secondStream.onCreated(this);
            return -1;
        }
    }

    static final class Delete extends StreamProgram {
        private Deletion deletion;
        private OrderWait wait;
        private UUID streamId;
        private boolean hasBegun;

        Delete(final LinkWorld world, final Host host) {
            super(world, host, "delete", SecondStream.DIRECTORY);
        }

        @Override
        void open() throws IOException {
            deletion = new Deletion(stream, env.clock());
            wait = deletion.needsOrder() ? own(new OrderWait(stream, Order.DELETE, caller())) : null;
            streamId = world.secondStream.onDeletionAsked(host, wait != null);
        }

        @Override
        int turn() throws IOException {
            if (!hasBegun && (wait == null || wait.poll() != null)) {
                if (wait != null) {
                    world.secondStream.onDeletedEverywhere(this, streamId);
                }
                deletion.begin();
                hasBegun = true;
                if (wait != null) {
                    wait.close();
                }
            }
            return hasBegun && deletion.tryFinish() ? -1 : 0;
        }
    }

    static final class Promote extends StreamProgram {
        private final boolean isForced;
        private Promotion promotion;

        Promote(final LinkWorld world, final Host host, final String stream, final boolean isForced) {
            super(world, host, isForced ? "promote --force" : "promote", stream);
            this.isForced = isForced;
        }

        @Override
        void open() throws IOException {
            promotion = own(new Promotion(stream, Request.Promote.of(isForced), caller()));
        }

        @Override
        int turn() throws IOException {
            return promotion.poll() == null ? 0 : -1;
        }
    }
}
