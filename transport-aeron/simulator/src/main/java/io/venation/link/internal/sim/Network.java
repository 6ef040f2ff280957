package io.venation.link.internal.sim;

import io.venation.link.internal.wire.Channel;
import io.venation.session.internal.SessionHandler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Connects the processes. Each direction of a channel is reliable and ordered, and stands still while its sites are cut apart. */
final class Network {
    private record Listener(Program program, Function<Channel, SessionHandler> handlers) {}

    private final LinkWorld world;
    private final Map<Host, Listener> listeners = new LinkedHashMap<>();

    /** The end of each cut, by the names of its sender and its receiver. */
    private final Map<List<Host>, Long> cuts = new LinkedHashMap<>();

    private long digest;

    Network(final LinkWorld world) {
        this.world = world;
    }

    void listen(final Program program, final Function<Channel, SessionHandler> handlers) {
        listeners.put(program.host, new Listener(program, handlers));
    }

    void forget(final Program program) {
        listeners.values().removeIf(listener -> listener.program.equals(program));
    }

    Channel.Dialer dialer(final Program program, final Host target) {
        return handler -> {
            program.dialed.removeIf(MemoryChannel::isEnded);
            program.dialed.add(new MemoryChannel(program, target, _ -> handler, null));
            return program.dialed.getLast();
        };
    }

    /** Returns the other end of a new channel, or null if no process is reachable there. */
    MemoryChannel accept(final MemoryChannel client, final Host from, final Host to) {
        final Listener listener = listeners.get(to);
        if (listener == null || isCut(from, to) || isCut(to, from)) {
            return null;
        }
        listener.program.channels.add(new MemoryChannel(listener.program, from, listener.handlers, client));
        return listener.program.channels.getLast();
    }

    /** Gives a turn to the channels that a process has accepted. */
    static int serve(final Program program) {
        int work = 0;
        for (int i = 0; i < program.channels.size(); i++) {
            work += program.channels.get(i).doWork();
        }
        program.channels.removeIf(MemoryChannel::isEnded);
        return work;
    }

    void cut(final Host from, final Host to, final long endMs) {
        cuts.put(List.of(from, to), endMs);
    }

    boolean isCut(final Host from, final Host to) {
        return !cuts.isEmpty() && cuts.getOrDefault(List.of(from, to), 0L) > world.nowMs();
    }

    void heal() {
        cuts.clear();
    }

    void count(final int length) {
        digest = 31 * (31 * digest + world.nowMs()) + length;
    }

    long digest() {
        return digest;
    }
}
