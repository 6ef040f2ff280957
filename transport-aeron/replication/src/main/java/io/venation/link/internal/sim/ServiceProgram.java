package io.venation.link.internal.sim;

import io.venation.link.internal.site.Site;
import io.venation.link.internal.source.SourceStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs what {@code venation link run} runs. */
final class ServiceProgram extends Program {
    final boolean rewinds;
    final boolean restarts;
    final List<Host> peers;

    private Site site;

    ServiceProgram(final World world, final Host host, final boolean rewinds, final boolean restarts) {
        super(world, host, "run" + (rewinds ? " --rewind" : "") + (restarts ? " --restart" : ""));
        this.rewinds = rewinds;
        this.restarts = restarts;
        peers = world.listed(host);
    }

    @Override
    void open() throws IOException {
        own(() -> {
            if (site != null) {
                final CompletableFuture<?> _ = site.depart();
            }
        });
        site = own(new Site(
                env,
                new Site.Options(
                        host.name,
                        () -> List.of(directory),
                        host.creates,
                        rewinds,
                        restarts,
                        host.retention,
                        Host.SEGMENT_FRAMES,
                        world.arbiter == null ? null : world.arbiter.settingsFor(this),
                        this::log),
                peers.stream()
                        .map(peer -> new Site.Peer(
                                world.hasKeys ? peer.name : peer.address, world.network.dialer(this, peer)))
                        .toList()));
        world.network.listen(this, site.source()::accept);
    }

    @Override
    void betweenTurns() {
        standIn(() -> site.source().streams().stream().allMatch(SourceStream::sendNow));
    }

    @Override
    int turn() {
        final int work = Network.serve(this);
        return mount.isKilled() ? work : site.doWork(work);
    }
}
