package io.venation.link.internal.sim;

import io.venation.link.internal.request.Order;
import io.venation.link.internal.site.OrderWait;
import java.io.IOException;

/** Runs what {@code venation link rewind} and {@code venation link restart} run. */
final class OrderProgram extends Program {
    final Order order;

    private OrderWait wait;

    OrderProgram(final LinkWorld world, final Host host, final Order order) {
        super(world, host, order.command());
        this.order = order;
    }

    @Override
    void open() throws IOException {
        wait = own(new OrderWait(directory, order, caller()));
    }

    @Override
    int turn() throws IOException {
        final String outcome = wait.poll();
        if (outcome == null) {
            return 0;
        }
        world.trace(this + ": " + outcome);
        return -1;
    }
}
