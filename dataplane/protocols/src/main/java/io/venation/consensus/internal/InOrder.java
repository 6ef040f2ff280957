package io.venation.consensus.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Runs callbacks in the order of their calls, although the results come in another one. The ledger applies the commands of a client only
 * in their order. One thread.
 */
final class InOrder {
    /** A callback, which has its result if {@code action} is not null. */
    private static final class Call {
        private Runnable action;
    }

    private final Queue<Call> calls = new ArrayDeque<>();

    /** Returns the callback of the next call, which must receive a result. */
    <T> Consumer<T> next(final Consumer<T> then) {
        final Call call = new Call();
        calls.add(call);
        return result -> {
            call.action = () -> then.accept(result);
            while (!calls.isEmpty() && calls.peek().action != null) {
                calls.remove().action.run();
            }
        };
    }

    /** Returns the number of callbacks that have not run. */
    int size() {
        return calls.size();
    }
}
