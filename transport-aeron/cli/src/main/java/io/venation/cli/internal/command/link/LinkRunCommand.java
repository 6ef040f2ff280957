package io.venation.cli.internal.command.link;

import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.CounterMetrics;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.OptionRules;
import io.venation.kafka.internal.KafkaEndpoint;
import io.venation.kafka.internal.KafkaOptions;
import io.venation.link.Failover;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.PeerList;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.tuning.internal.Units;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.Agent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link run}, which serves and follows the streams of a site until it is interrupted. */
@Command(
        name = "run",
        description =
                "Run the streams of this site: serve those whose original is here, and follow the peers for the others. Roles change without a restart.",
        footer = {
            "",
            "Examples:",
            "  venation link run /srv/orders --listen 10.0.0.1:40914 --peer site-b --create",
            "  venation link run --all-in /srv/streams --listen 10.0.0.2:40914 --peer site-a"
        })
public final class LinkRunCommand extends SiteCommand {
    @Parameters(
            index = "0..*",
            arity = "0..*",
            paramLabel = "DIR",
            description = "Directory of a journal. Its last part is the name of the stream.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--all-in",
            paramLabel = "PARENT",
            description =
                    "Also run each subdirectory of PARENT as a stream. To add a stream without a restart, run `link create PARENT/NAME`.")
    private Path parent;

    @Option(
            names = "--together",
            description =
                    "With --all-in: give all streams one original, and create and delete them at all sites. Give it to each site. --arbiter implies it.")
    private boolean isTogether;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:40914",
            converter = HostPort.Converter.class,
            description = "Address to listen at (default ${DEFAULT-VALUE}).")
    private HostPort listen;

    @Option(
            names = "--peer",
            paramLabel = "NAME",
            description =
                    "Another site: the name of a trusted node that has an address, or HOST:PORT. Repeat it for each site.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--create",
            description =
                    "Create a missing stream here, if each peer has answered that it lacks it and does not want to create it too.")
    private boolean creates;

    @Option(
            names = "--rewind",
            description =
                    "If a peer has taken a stream over and lacks frames of this site, move them to the journal DIR/tail-N, and follow the peer. `link rewind` does that for one stream.")
    private boolean rewinds;

    @Option(
            names = "--restart",
            description =
                    "If the peers no longer have the next frames, move the frames of this site to the journal DIR/before-N, and begin at the first that they have. `link restart` does that for one stream.")
    private boolean restarts;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of this site at peers without keys (default: the address of --listen, with the host name for 0.0.0.0).")
    private String name;

    @Option(
            names = "--arbiter",
            split = ",",
            paramLabel = "URL",
            description =
                    "Fail over automatically, with all streams. The URL names a member of etcd at a third place and a key, such as https://10.0.0.3:2379/shop. For several members of one etcd, repeat it or use commas. Give all sites the same key.")
    private List<String> arbiter;

    @Option(
            names = "--min-in-sync",
            paramLabel = "N",
            description =
                    "With --arbiter: acknowledge nothing as in-sync while fewer sites are, this one included (default: 2 with three or more sites). Two sites must choose what happens while one is down: 2 stops the writers, and 1 lets them continue on one disk.")
    private Integer minInSync;

    @Option(
            names = "--failover-after",
            paramLabel = "TIME",
            description = "With --arbiter: the silence after which a site counts as lost (default 3s).")
    private String silence;

    @Mixin
    private ArbiterLogin login;

    @Mixin
    private LineOption line;

    @Mixin
    private KafkaOption kafka;

    /** Both are null without {@code --kafka}. */
    private KafkaOptions kafkaOptions;

    private KafkaEndpoint kafkaEndpoint;

    private Failover failover() {
        login.requireArbiter();
        new OptionRules(spec()).needs("--min-in-sync --failover-after", "--arbiter");
        if (arbiter == null) {
            return null;
        }
        final Duration time = Units.duration(Objects.requireNonNullElse(silence, "3s"))
                .orElseThrow(() -> new ParameterException(
                        spec().commandLine(), "--failover-after=" + silence + ": must be a time like 3s"));
        final Failover failover = login.failover(arbiter).withSilence(time);
        return minInSync == null ? failover : failover.withMinInSync(minInSync);
    }

    @Override
    PageServer openPage(final SitePlan plan, final CounterMetrics counters) throws IOException {
        if (parent == null) {
            return super.openPage(plan, counters);
        }
        return pageOption.openLinks(
                () -> {
                    final Map<String, Path> byName = new LinkedHashMap<>();
                    plan.directories
                            .list()
                            .forEach(directory -> byName.putIfAbsent(LinkProtocol.streamName(directory), directory));
                    return byName;
                },
                parent,
                counters);
    }

    @Override
    void plan(final SitePlan plan) throws IOException {
        if (directories.isEmpty() && parent == null) {
            throw new ParameterException(spec().commandLine(), "give the directory of a stream, or --all-in PARENT");
        }
        if (isTogether && arbiter == null && (parent == null || !directories.isEmpty())) {
            throw new ParameterException(
                    spec().commandLine(), "--together: needs --all-in PARENT, and no other directory");
        }
        new OptionRules(spec()).unused("--restart", peers.isEmpty(), "without --peer");
        try {
            planSite(plan);
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec().commandLine(), e.getMessage(), e);
        }
    }

    private void planSite(final SitePlan plan) throws IOException {
        plan.failover = failover();
        listen.awaitAddress(plan.log);
        plan.keys = network.keys(listen, "read and change the streams");
        for (final String peer : peers) {
            final HostPort address = addPeer(plan, peer, 0);
            plan.keys = plan.keys == null ? network.keys(address, "read and change the streams") : plan.keys;
        }
        plan.endpoint = listen.toListen();
        final PeerList sites = new PeerList(plan);
        if (plan.failover != null) {
            plan.failover = plan.failover.withMinInSync(sites.minInSync());
        }
        final SiteDirectories streams = new SiteDirectories(
                directories, parent, isTogether || plan.failover != null ? parent : null, kafka.isGiven());
        plan.directories = streams;
        plan.name = name;
        plan.creates = creates;
        plan.rewinds = rewinds;
        plan.restarts = restarts;
        kafkaOptions = kafka.options(streams, plan, sites.siteCount() - 1, plan.failover, plan.log);
    }

    @Override
    LineOptions lineOptions() {
        return line.options();
    }

    @Override
    Agent prepare(final LinkAgent link, final PageServer page) throws IOException {
        kafka.addTo(link.credentials());
        kafkaEndpoint = kafka.open(kafkaOptions); // a proxy sends clients as soon as the site runs
        page.whileEmpty(() -> parent != null && kafka.isGiven() && link.site().mayCreateFirstStream());
        page.addDetails(() -> Map.of("unconnected_peers", link.site().unconnectedPeers()));
        return super.prepare(link, page);
    }

    @Override
    KafkaEndpoint kafkaEndpoint() {
        return kafkaEndpoint;
    }

    @Override
    String activity(final SitePlan plan) throws IOException {
        final List<Path> first = plan.directories.list();
        return "running " + (first.size() == 1 ? first.getFirst() : first.size() + " streams") + " at " + listen.text()
                + NetworkOption.trusted("for", plan.keys) + kafka.greeting();
    }
}
