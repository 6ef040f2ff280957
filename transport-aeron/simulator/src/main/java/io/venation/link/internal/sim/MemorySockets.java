package io.venation.link.internal.sim;

import io.venation.journal.internal.Refusals;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.LocalCall;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.request.Requests;
import io.venation.link.internal.sim.disk.Mount;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The sockets of one machine. As a real one, each belongs to its directory {@code run}, and moves with it. */
final class MemorySockets {
    /** By the key of that directory. */
    private final Map<Object, Consumer<Call>> receivers = new HashMap<>();

    /** Returns the sockets as the process with a mount sees them. */
    Requests of(final Mount process) {
        return new Requests() {
            @Override
            public Listener listen(final Path directory, final Consumer<Call> receiver) throws IOException {
                final Object key = keyOf(directory);
                final Consumer<Call> own = call -> receiver.accept(new Mortal(call, process));
                receivers.put(key, own);
                return new Listener() {
                    @Override
                    public boolean isInPlace() {
                        return own.equals(receivers.get(key));
                    }

                    @Override
                    public void close() {
                        receivers.remove(key, own);
                    }
                };
            }

            @Override
            public Optional<Reply> trySend(final Path directory, final Request request) throws IOException {
                final Consumer<Call> receiver = receivers.get(keyOf(directory));
                if (receiver == null || process.isKilled()) {
                    return Optional.empty();
                }
                final LocalCall call = new LocalCall(request);
                receiver.accept(call);
                return Optional.of(call.reply());
            }
        };
    }

    private static Object keyOf(final Path directory) throws IOException {
        return StoreFiles.fileKey(directory.resolve(Refusals.SERVICE));
    }

    /** A process that is killed within a turn finishes that turn, but must not answer any more. */
    private record Mortal(Call call, Mount process) implements Call {
        @Override
        public Request request() {
            return call.request();
        }

        @Override
        public boolean isWithdrawn() {
            return call.isWithdrawn();
        }

        @Override
        public void answer(final Answer answer) {
            if (!process.isKilled()) {
                call.answer(answer);
            }
        }

        @Override
        public void close() {
            call.close();
        }
    }
}
