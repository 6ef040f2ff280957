package io.venation.log;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.ErrorHandler;

/** Passes each role to the listeners of a log, in order, and on virtual threads. So a slow listener delays only itself. Any thread. */
final class RoleListeners {
    private final ErrorHandler errorHandler;
    private final List<Listener> listeners = new ArrayList<>();
    private volatile Role role = Role.OTHER;

    private final class Listener {
        private final Consumer<Role> target;
        private CompletableFuture<Void> lastCall = CompletableFuture.completedFuture(null);

        Listener(final Consumer<Role> target) {
            this.target = target;
        }

        void call(final Role next) {
            lastCall = lastCall.handleAsync(
                    (_, _) -> {
                        try {
                            target.accept(next);
                        } catch (final RuntimeException | Error e) {
                            errorHandler.onError(e);
                        }
                        return null;
                    },
                    Thread::startVirtualThread);
        }
    }

    RoleListeners(final ErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    Role role() {
        return role;
    }

    synchronized void add(final Consumer<Role> target) {
        listeners.add(new Listener(target));
        listeners.getLast().call(role);
    }

    synchronized void publish(final Role next) {
        if (!next.equals(role)) {
            role = next;
            listeners.forEach(listener -> listener.call(next));
        }
    }
}
