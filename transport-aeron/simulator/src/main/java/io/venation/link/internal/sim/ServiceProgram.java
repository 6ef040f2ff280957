package io.venation.link.internal.sim;

import io.venation.internal.PrivateFiles;
import io.venation.journal.JournalControl;
import io.venation.link.internal.site.SiteOptions;
import io.venation.link.internal.site.SiteStreams;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.link.internal.source.SourceStream;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs what {@code venation link run} runs. */
final class ServiceProgram extends Program {
    final boolean rewinds;
    final boolean restarts;
    final boolean listens;
    final List<Host> peers;

    private SiteStreams site;

    ServiceProgram(final LinkWorld world, final Host host, final boolean rewinds, final boolean restarts) {
        super(world, host, "run" + (rewinds ? " --rewind" : "") + (restarts ? " --restart" : ""));
        this.rewinds = rewinds;
        this.restarts = restarts;
        listens = host.listens;

        peers = world.listed(host);
    }

    @Override
    void open() throws IOException {
        own(() -> {
            if (site != null) {
                final CompletableFuture<?> _ = site.depart();
            }
        });
        site = own(new SiteStreams(
                env,
                new SiteOptions(
                        host.name,
                        new AllIn(),
                        caller().requests(),
                        listens,
                        host.creates,
                        rewinds,
                        restarts,
                        host.retention,
                        Host.SEGMENT_FRAMES,
                        world.arbiter == null ? null : world.arbiter.settingsFor(this),
                        this::log),
                peers.stream()
                        .map(peer -> new SiteStreams.Peer(
                                world.hasKeys ? peer.name : peer.address, world.network.dialer(this, peer)))
                        .toList()));
        own(site::prepareDeparture);
        if (listens) {
            world.network.listen(this, site.source()::accept);
        }
    }

    private final class AllIn implements StreamDirectories {
        @Override
        public List<Path> list() {
            final Path second = mount.path(SecondStream.DIRECTORY);
            return world.has(LinkFault.SECOND_STREAM) && Files.exists(second)
                    ? List.of(directory, second)
                    : List.of(directory);
        }

        @Override
        public boolean isRequired(final Path listed) {
            return listed.equals(directory);
        }

        @Override
        public void add(final String name) throws IOException {
            PrivateFiles.claim(directory.resolveSibling(name), StoreFiles.PLAIN::forceDirectory);
        }

        @Override
        public Path together() {
            return world.has(LinkFault.TOGETHER) || world.arbiter != null ? directory.getParent() : null;
        }
    }

    @Override
    void betweenTurns() {
        standIn(() -> site.source().streams().stream().allMatch(SourceStream::sendNow));
    }

    @Override
    int turn() {
        final int work = Network.serve(this);
        if (mount.isKilled()) {
            return work;
        }
        final boolean hasAwaited = awaitsPeers();
        final int all = site.doWork(work);
        if (hasAwaited && !mount.isKilled()) {
            control()
                    .filter(JournalControl::invitesWriters)
                    .ifPresent(own -> world.siteAudit.onResumed(this, Math.max(own.durable(), own.expectedEnd())));
        }
        return all;
    }

    private Optional<JournalControl> control() {
        return site.source().streams().stream()
                .filter(stream -> stream.name.equals(Host.STREAM))
                .map(stream -> stream.control)
                .findAny();
    }

    boolean awaitsPeers() {
        return control().filter(JournalControl::awaitsPeers).isPresent();
    }
}
