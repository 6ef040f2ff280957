package io.venation.aeron.internal.idle;

import java.util.function.IntSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Adds work to each turn of one of the driver's threads. Aeron has no other place for it.
 *
 * @param work     returns the work done.
 * @param strategy waits if neither Aeron nor this work has done anything.
 */
public record WorkingIdleStrategy(IntSupplier work, IdleStrategy strategy) implements IdleStrategy {
    @Override
    public void idle(final int workCount) {
        strategy.idle(workCount + work.getAsInt());
    }

    @Override
    public void idle() {
        idle(0);
    }

    @Override
    public void reset() {
        strategy.reset();
    }
}
