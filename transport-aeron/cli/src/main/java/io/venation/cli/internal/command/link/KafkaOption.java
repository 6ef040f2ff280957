package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.kafka.internal.KafkaEndpoint;
import io.venation.kafka.internal.KafkaOptions;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.Failover;
import io.venation.link.internal.CredentialWatch;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.link.internal.write.Originals;
import io.venation.security.internal.PemFiles;
import io.venation.security.internal.WatchedFiles;
import io.venation.store.internal.HostName;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines the options with which {@code link run} serves Kafka's clients. Without {@code --kafka}, no class of Kafka is loaded. */
final class KafkaOption {
    private static final String NAME = "--kafka";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = NAME,
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description =
                    "Serve Kafka's clients at this address. Each stream is a partition. With --all-in, clients can create topics. Outside loopback, this needs"
                            + " --kafka-cert and --kafka-users.")
    private HostPort address;

    @Option(
            names = "--kafka-advertise",
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description =
                    "Address that clients get for their further connections, such as that of a proxy (default: that of --kafka, with the"
                            + " host name for 0.0.0.0).")
    private HostPort advertised;

    @Option(
            names = "--kafka-cert",
            paramLabel = "FILE",
            description = "Use TLS with this certificate and those of its issuers, in PEM.")
    private Path certificate;

    @Option(
            names = "--kafka-key",
            paramLabel = "FILE",
            description =
                    "Key of the certificate, in PEM with PKCS #8 and no password (default: it is in the file of --kafka-cert).")
    private Path key;

    @Option(
            names = "--kafka-users",
            paramLabel = "FILE",
            description =
                    "Require a login with SASL/PLAIN. Each line has a name, a password, and permissions such as read:orders,write:orders,manage:*."
                            + " Without it, only this user and root can connect.")
    private Path users;

    @Option(
            names = "--acknowledge",
            paramLabel = "LEVEL",
            converter = AcknowledgementName.class,
            description =
                    "What Kafka's acks=all means: durable, in-sync or replicated=K (default: in-sync if the stream has a peer, otherwise durable).")
    private Acknowledgement acknowledgement;

    @Option(
            names = "--compress",
            paramLabel = "none|zstd[:LEVEL]",
            converter = LinkWriteCommand.CompressionName.class,
            description =
                    "Compression of the records of Kafka's producers in the journal (default: as before; zstd for a stream that has had neither keys nor compression).")
    private Compression compression;

    // Each is null without its option.
    private WatchedFiles<PemFiles.Tls> tls;
    private WatchedFiles<Map<String, KafkaOptions.User>> logins;

    boolean isGiven() {
        return address != null;
    }

    /** Checks the options, and reads their files. Returns null without {@code --kafka}. The failover can be null. */
    KafkaOptions options(
            final SiteDirectories directories,
            final SitePlan site,
            final int peerCount,
            final Failover failover,
            final Consumer<String> log)
            throws IOException {
        new OptionRules(spec)
                .needs("--kafka-advertise --kafka-cert --kafka-key --kafka-users --compress", NAME)
                .needs("--kafka-key", "--kafka-cert");
        if (address == null) {
            require(
                    acknowledgement == null,
                    "--acknowledge: applies only to the producers of --kafka. Each other writer chooses its own level: give it to `link write`");
            return null;
        }
        final InetAddress host = address.awaitAddress(log);
        require(
                host.isLoopbackAddress() || (certificate != null && users != null),
                NAME + "=" + address.text() + ": is not loopback, so it needs --kafka-cert and --kafka-users");
        require(
                !(acknowledgement instanceof Acknowledgement.Written),
                "--acknowledge=written: must be durable, in-sync or replicated=K with " + NAME);
        final HostPort named = advertised == null && host.isAnyLocalAddress()
                ? new HostPort(HostName.get(), address.port(), null)
                : Objects.requireNonNullElse(advertised, address);
        final Acknowledgement level = Objects.requireNonNullElse(
                acknowledgement, site.peers.isEmpty() ? Acknowledgement.DEFAULT : Acknowledgement.IN_SYNC);
        tls = certificate == null ? null : PemFiles.watch(certificate, key, null);
        logins = users == null ? null : KafkaUsers.watch(users);
        return new KafkaOptions(
                new InetSocketAddress(host, address.port()),
                InetSocketAddress.createUnresolved(named.host(), named.port()),
                tls == null ? null : () -> tls.get().context(),
                logins == null ? null : name -> logins.get().get(name),
                directories,
                new KafkaOptions.Layout(
                        directories.parent(),
                        peerCount == 0 || failover != null || directories.together() != null,
                        directories.parent() != null && site.creates,
                        1 + peerCount,
                        safeCount(level, failover),
                        site.retention),
                new KafkaOptions.Writing(level, compression),
                log);
    }

    private static int safeCount(final Acknowledgement level, final Failover failover) {
        final int counted = 1 + Originals.siteCount(level);
        if (failover == null || !(level instanceof Acknowledgement.Replicated)) {
            return counted;
        }
        return Math.max(failover.minInSync(), level.equals(Acknowledgement.IN_SYNC) ? 1 : counted);
    }

    private void require(final boolean holds, final String problem) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    /** Lets a watch read the files again. */
    void addTo(final CredentialWatch watch) {
        Stream.of(tls, logins).filter(Objects::nonNull).forEach(files -> watch.add(files::poll));
    }

    /** Starts to listen. Returns null without options. */
    KafkaEndpoint open(final KafkaOptions options) throws IOException {
        try {
            return options == null ? null : new KafkaEndpoint(options, NetworkOption.isOpen(spec));
        } catch (final BindException e) {
            throw new CommandFailure(
                    "cannot listen at " + address.text() + ": " + e.getMessage() + ". Choose another address with "
                            + NAME + ", or find the process that uses the port: ss -ltnp 'sport = :" + address.port()
                            + "'",
                    e);
        } catch (final NoClassDefFoundError e) {
            throw new CommandFailure(
                    NAME + " needs the jars in lib/kafka on the class path. Start it with the launcher `venation`", e);
        }
    }

    String greeting() {
        return address == null ? "" : ", and for Kafka's clients at " + address.text() + ",";
    }
}
