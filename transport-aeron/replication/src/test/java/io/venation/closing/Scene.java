package io.venation.closing;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LatticePlane;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Contains one open object of a closeable type, the objects that it needs, and the calls that an application makes. */
final class Scene {
    /** Makes a call of the object, or closes it. */
    @FunctionalInterface
    interface Call {
        void run() throws Exception;
    }

    /** Opens the objects of a scene. */
    @FunctionalInterface
    interface Opening {
        void open(Scene scene) throws Exception;
    }

    /** Aeron leaves two buffers of each driver to the garbage collector. */
    static final int DRIVER_LENGTH = 132 << 10;

    private static final int CALLS_BEFORE_CLOSE = 5;
    private static final int CALLS_BETWEEN_PAUSES = 200;

    final Path folder;

    /** The direct memory of parts that have no close. */
    int uncloseableLength;

    /** In the order of their start. */
    private final List<AutoCloseable> owners = new ArrayList<>();

    private final List<List<Call>> threads = new ArrayList<>();
    private AutoCloseable subject;
    private volatile Runnable inCallback = () -> {};

    Scene(final Path folder) {
        this.folder = folder;
    }

    /** Adds an object that an application closes after the subject. */
    <T extends AutoCloseable> T owner(final T owner) {
        owners.add(owner);
        return owner;
    }

    /** Sets the object under test. */
    <T extends AutoCloseable> T subject(final T opened) {
        subject = opened;
        return opened;
    }

    /** Adds calls that one thread makes in turn. They must succeed while the subject is open. */
    void thread(final Call... calls) {
        threads.add(List.of(calls));
    }

    /** Each callback of a subject calls this method first. It then reads the memory that it has got. */
    void callback() {
        inCallback.run();
    }

    void inCallback(final Runnable action) {
        inCallback = action;
    }

    List<Call> calls() {
        return threads.stream().flatMap(List::stream).toList();
    }

    void callAll() throws Exception {
        for (final Call call : calls()) {
            call.run();
        }
    }

    /** Repeats the calls until a callback has run an action. The calls may fail. */
    void callUntilCallback(final Runnable action) throws Exception {
        final AtomicBoolean hasBegun = new AtomicBoolean();
        inCallback(() -> {
            if (!hasBegun.getAndSet(true)) {
                action.run();
            }
        });
        Turns.until(() -> {
            calls().forEach(Scene::attempt);
            return hasBegun.get();
        });
    }

    /** Makes a call that may fail, but only with an error that a user can understand. */
    static void attempt(final Call call) {
        try {
            call.run();
        } catch (final IOException
                | UncheckedIOException
                | IllegalStateException
                | InterruptedException
                | CallbackFailure _) {
            // a clear error
        } catch (final Exception e) {
            if (e.getClass().getName().startsWith("java.")) { // not an exception of Venation, Aeron or Agrona
                throw new AssertionError(e);
            }
        }
    }

    void closeSubject() throws Exception {
        subject.close();
    }

    void closeOwners() {
        owners.reversed().forEach(owner -> attempt(owner::close));
    }

    void closeOwnersInTheWrongOrder() {
        owners.forEach(owner -> attempt(owner::close));
    }

    /** Runs a close while other threads repeat the calls. */
    void race(final Call close) throws Exception {
        final AtomicBoolean isRunning = new AtomicBoolean(true);
        final CountDownLatch busy = new CountDownLatch(threads.size());
        final List<FutureTask<Void>> tasks = new ArrayList<>();
        inCallback(() -> LockSupport.parkNanos(1)); // the close then often meets a callback
        for (final List<Call> calls : threads) {
            tasks.add(new FutureTask<>(() -> repeat(calls, isRunning, busy), null));
            Thread.ofPlatform().daemon().start(tasks.getLast());
        }
        try {
            busy.await();
            attempt(close);
        } finally {
            isRunning.set(false);
        }
        for (final FutureTask<Void> task : tasks) {
            task.get();
        }
    }

    private static void repeat(final List<Call> calls, final AtomicBoolean isRunning, final CountDownLatch busy) {
        try {
            for (int count = 0; count < CALLS_BEFORE_CLOSE; count++) {
                calls.forEach(Scene::attempt);
            }
        } finally {
            busy.countDown();
        }
        for (long count = 1; isRunning.get(); count++) {
            calls.forEach(Scene::attempt);
            if (count % CALLS_BETWEEN_PAUSES == 0) {
                LockSupport.parkNanos(1); // leaves the processor to the close
            }
        }
    }

    /** Stands for any error of an application's callback. */
    static final class CallbackFailure extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Returns the direct memory that the subject cannot free. */
    long foreignLength() {
        final long driverCount = Stream.concat(owners.stream(), Stream.of(subject))
                .filter(part -> part instanceof LatticePlane || part instanceof EmbeddedDriver)
                .count();
        return uncloseableLength + driverCount * DRIVER_LENGTH;
    }
}
