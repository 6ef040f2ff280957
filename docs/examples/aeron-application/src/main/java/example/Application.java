package example;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** An Aeron application that adds verified messages while its own stream runs. */
public final class Application {
    private static final String CHANNEL = "aeron:ipc?term-length=1m";
    private static final int MESSAGE_COUNT = 10_000;

    private Application() {}

    public static void main(final String[] args) throws TimeoutException {
        final MediaDriver.Context settings =
                new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true);
        try (MediaDriver driver = MediaDriver.launchEmbedded(settings);
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()))) {
            final Prices prices = new Prices(aeron, CHANNEL);
            runUntil(() -> prices.received() >= MESSAGE_COUNT, prices::doWork);

            final PlaneContext context = new PlaneContext().aeron(aeron).usesInvoker(true);
            final Orders orders;
            try (LatticePlane plane = LatticePlane.connect(context)) {
                orders = new Orders(plane, CHANNEL, MESSAGE_COUNT);
                runUntil(
                        () -> orders.received() == MESSAGE_COUNT,
                        () -> prices.doWork() + orders.doWork() + plane.doWork());
            } // closes the streams of the plane, but not the client

            final long end = prices.received() + MESSAGE_COUNT;
            runUntil(() -> prices.received() >= end, prices::doWork);
            System.out.println(orders.received() + " verified orders arrived, and the prices continued without a gap");
        }
    }

    private static void runUntil(final BooleanSupplier isDone, final IntSupplier dutyCycle) throws TimeoutException {
        final IdleStrategy idle = new BackoffIdleStrategy();
        final long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new TimeoutException("messages are missing after a minute");
            }
            idle.idle(dutyCycle.getAsInt());
        }
    }
}
