package io.venation.cli.internal.command.link;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.CounterMetrics;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.ServeRunner;
import io.venation.cli.internal.process.Signals;
import io.venation.kafka.internal.KafkaEndpoint;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.log.Site;
import io.venation.security.internal.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.agrona.concurrent.Agent;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** Runs a {@link Site} until the process is interrupted, with the options that {@code link run}, {@code source} and {@code sink} share. */
abstract class SiteCommand extends StorageCommand {
    @Mixin
    private KeepOption keep;

    @Mixin
    @SuppressWarnings("UnusedVariable") // picocli takes its option
    private ConfigFile config;

    @Mixin
    private MtuOption mtu;

    @Mixin
    NetworkOption network;

    @Mixin
    PageOption pageOption;

    private final Site.Builder builder = Site.builder(Path.of(""));

    /** Fills in the streams, the addresses and the keys. */
    abstract void plan(SitePlan plan) throws IOException;

    /** Returns what the command does, for its greeting. */
    abstract String activity(SitePlan plan) throws IOException;

    LineOptions lineOptions() {
        return LineOptions.ofProperties();
    }

    PageServer openPage(final SitePlan plan, final CounterMetrics counters) throws IOException {
        final List<Path> directories = plan.directories.list();
        return pageOption.openLink(directories, plan.streamNames(directories), counters);
    }

    /** Returns the endpoint that {@link #prepare} has opened, or null. */
    KafkaEndpoint kafkaEndpoint() {
        return null;
    }

    /** Adds a peer, and returns its address. */
    final HostPort addPeer(final SitePlan plan, final String peer, final int receivePort) throws IOException {
        final HostPort address = network.peer(peer);
        plan.addPeer(peer, new NodeAddress(address.host(), address.port(), address.node()), receivePort);
        return address;
    }

    @Override
    protected final int run() throws IOException {
        final SitePlan plan = builder.plan();
        plan.retention = keep.retention();
        plan.mtu = mtu.bytes();
        plan.tcp = network.tcp();
        plan.log = console()::error;
        plan.countsFrames = true;
        // A service waits only for the sites that can take over. Other copies get the last frames after the next start.
        plan.context = new PlaneContext().closeTimeoutNs(0).errorHandler(ServeRunner::logUnlessFatal);
        plan(plan);
        network.refuseUnused();
        new OptionRules(spec())
                .unused("--json", true, "on a site, which prints only its log")
                .unused("--name", plan.keys != null, "with keys, because each peer uses the name in its trust list");
        final String activity = activity(plan);
        Signals.defer();
        try (EmbeddedDriver driver =
                        network.admitUsers(EmbeddedDriver.launch(lineOptions(), EmbeddedDriver.LOCAL_SILENCE_NS));
                PageServer page = openPage(plan, new CounterMetrics(driver.aeron()));
                Site site = start(plan, driver, page);
                KafkaEndpoint _ = kafkaEndpoint()) {
            return ServeRunner.await(
                    console(), activity + " until interrupted" + page.greeting(), () -> failureOf(site));
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec().commandLine(), e.getMessage(), e);
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private Site start(final SitePlan plan, final EmbeddedDriver driver, final PageServer page) throws IOException {
        plan.driver = driver;
        plan.preparation = link -> prepare(link, page);
        return builder.start();
    }

    Agent prepare(final LinkAgent link, final PageServer page) throws IOException {
        return page.watch(link, link.site() == null ? null : link.site()::view);
    }

    private static Optional<Throwable> failureOf(final Site site) {
        try {
            site.requireOpen();
            return Optional.empty();
        } catch (final IOException e) {
            return Optional.of(e.getCause());
        }
    }
}
