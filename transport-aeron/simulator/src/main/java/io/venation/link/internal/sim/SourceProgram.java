package io.venation.link.internal.sim;

import io.venation.link.internal.source.Source;
import io.venation.link.internal.source.SourceStream;
import java.io.IOException;
import java.util.List;

/** Runs what {@code venation link source} runs. */
final class SourceProgram extends Program {
    private Source source;

    SourceProgram(final LinkWorld world, final Host host) {
        super(world, host, "source");
    }

    @Override
    void open() throws IOException {
        source = own(new Source(env, List.of(new SourceStream.Options(directory, host.retention, this::log))));
        world.network.listen(this, source::accept);
    }

    @Override
    void betweenTurns() {
        standIn(() -> source.streams().stream().allMatch(SourceStream::sendNow));
    }

    @Override
    int turn() {
        return Network.serve(this) + source.doWork();
    }
}
