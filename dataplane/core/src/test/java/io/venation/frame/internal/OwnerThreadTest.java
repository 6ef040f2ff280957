package io.venation.frame.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class OwnerThreadTest {
    @Test
    void shouldNameBothThreads() {
        final OwnerThread owner = new OwnerThread();
        assertTrue(owner.check());
        final FutureTask<Boolean> use = new FutureTask<>(owner::check);
        new Thread(use, "second").start();
        final String first = Thread.currentThread().getName();
        assertEquals(
                "thread \"second\" uses an object of thread \"" + first + "\". Use the object in one thread only",
                assertThrows(ExecutionException.class, use::get).getCause().getMessage());
    }
}
