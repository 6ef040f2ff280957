package io.venation.link.internal.sim;

import io.venation.link.internal.sink.Sink;
import io.venation.link.internal.sink.SinkStream;
import java.io.IOException;
import java.util.List;

/** Runs what {@code venation link sink} runs. */
final class SinkProgram extends Program {
    final Host source;

    private final boolean rewinds;
    private final boolean restarts;
    private Sink sink;

    SinkProgram(
            final LinkWorld world, final Host host, final Host source, final boolean rewinds, final boolean restarts) {
        super(world, host, "sink of " + source + (rewinds ? " --rewind" : "") + (restarts ? " --restart" : ""));
        this.source = source;
        this.rewinds = rewinds;
        this.restarts = restarts;
    }

    @Override
    void open() throws IOException {
        final SinkStream.Options options = new SinkStream.Options(
                Host.STREAM, rewinds, directory, host.name, restarts, world.chance(20), host.retention, this::log);
        sink = own(new Sink(env, world.network.dialer(this, source), List.of(options)));
    }

    @Override
    int turn() {
        return sink.doWork();
    }
}
