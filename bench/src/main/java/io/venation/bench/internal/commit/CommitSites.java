package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Compilers;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.message.Lines;
import io.venation.bench.internal.message.Requests;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.LineSettings;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the systems of some variants at the two ends of a line, with keys and their defaults. One thread. */
public final class CommitSites implements AutoCloseable {
    private static final long BYTES_PER_SECOND = 125_000_000;
    private static final long QUEUE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Each site has a port for each of these. */
    private enum Port {
        EMBEDDED,
        SERVICE,
        KAFKA,
        POSTGRES,
        FLOOR
    }

    private final Path folder;
    private final String input;
    private final EmulatedLine line;
    private final int firstPort;
    private final List<String> facts = new ArrayList<>();
    private final Map<Variant, Command> clients = new EnumMap<>(Variant.class);
    private final Map<Variant, Integer> lineCounts = new EnumMap<>(Variant.class);

    /** Opens the line in an empty folder. Without root, that is loopback. See {@link Lines#of} for the input. */
    CommitSites(final Path folder, final long roundTripNs, final String input)
            throws IOException, InterruptedException {
        this.folder = folder;
        this.input = input;
        try (ReservedPorts ports = new ReservedPorts(0, 2 * Port.values().length)) {
            firstPort = ports.first();
        }
        if (roundTripNs > 0) {
            final LineSettings settings = new LineSettings(BYTES_PER_SECOND, roundTripNs, QUEUE_NS, 0, 1, 0, 0, 0);
            line = EmulatedLine.start(EmulatedLine.compile(folder), folder, settings, 1);
            facts.add("two namespaces, " + settings);
        } else if (hasNamespaces()) {
            line = EmulatedLine.startEthernet(EmulatedLine.compile(folder), folder, true);
            facts.add("two namespaces, veth with MTU " + EmulatedLine.ETHERNET_MTU);
        } else {
            line = EmulatedLine.startLoopback(folder);
            facts.add("loopback");
        }
    }

    static boolean hasNamespaces() {
        return EmulatedLine.ethernetUnavailabilityCause() == null;
    }

    static KeyDirectory keys(final Path folder, final Site site) {
        return new KeyDirectory(folder.resolve("keys-" + site), new char[0]);
    }

    /** An embedded site runs all journals of its home, so it has its own. */
    static Path journal(final Path folder, final Site site, final Variant variant) {
        final Path home = folder.resolve(site.name());
        return (variant == Variant.EMBEDDED ? home.resolve("application") : home).resolve(variant.toString());
    }

    @SuppressWarnings("EnumOrdinal") // any order gives different ports
    private int port(final Site site, final Port port) {
        return firstPort + 2 * port.ordinal() + site.ordinal();
    }

    private String address(final Site site, final Port port) {
        return line.address(site) + ":" + port(site, port);
    }

    /** Starts the systems, and waits until their clients are ready. The folder of PostgreSQL's programs is needed only for that variant. */
    void start(final List<Variant> variants, final Path postgres) throws IOException, InterruptedException {
        for (final Site site : Site.values()) {
            Files.createDirectory(folder.resolve(site.name()));
            final String[] permissions = Stream.of(Variant.EMBEDDED, Variant.SERVICE, Variant.KAFKA)
                    .flatMap(variant -> Stream.of("read:" + variant, "promote:" + variant))
                    .toArray(String[]::new);
            final Site other = other(site);
            keys(folder, site)
                    .trust(other.name(), keys(folder, other).key().id(), address(other, Port.EMBEDDED), permissions);
        }
        if (variants.contains(Variant.SERVICE) || variants.contains(Variant.KAFKA)) {
            startServices();
        }
        if (variants.contains(Variant.POSTGRES)) {
            facts.add(Postgres.start(line, postgres, folder, port(Site.A, Port.POSTGRES), port(Site.B, Port.POSTGRES)));
        }
        for (final Variant variant : variants) {
            if (variant == Variant.EMBEDDED || variant == Variant.FLOOR) {
                startClient(variant, Site.B).awaitOutput();
            }
            clients.put(variant, startClient(variant, Site.A));
        }
        for (final Variant variant : variants) {
            nextLine(variant);
        }
        Machine.settle();
    }

    static Site other(final Site site) {
        return site == Site.A ? Site.B : Site.A;
    }

    private void startServices() throws IOException, InterruptedException {
        final List<Command> services = new ArrayList<>();
        for (final Site site : Site.values()) {
            final List<String> words = new ArrayList<>(List.of(
                    "link",
                    "run",
                    journal(folder, site, Variant.SERVICE).toString(),
                    journal(folder, site, Variant.KAFKA).toString(),
                    "--keys=" + keys(folder, site).path(),
                    "--listen=" + address(site, Port.SERVICE),
                    "--peer=" + other(site) + ":" + port(other(site), Port.SERVICE),
                    "--page=0"));
            if (site == Site.A) {
                words.addAll(List.of("--create", "--kafka=" + kafkaAddress()));
            }
            services.add(line.startVenation(site, words.toArray(String[]::new)));
        }
        for (final Variant variant : List.of(Variant.SERVICE, Variant.KAFKA)) {
            services.getLast().awaitGreeting("connected to the stream " + variant);
        }
    }

    private String kafkaAddress() {
        return "127.0.0.1:" + port(Site.A, Port.KAFKA);
    }

    private Command startClient(final Variant variant, final Site site) throws IOException {
        final String address = switch (variant) {
            case EMBEDDED, SERVICE, FSYNC -> address(site, Port.EMBEDDED);
            case KAFKA -> kafkaAddress();
            case POSTGRES -> address(site, Port.POSTGRES);
            case FLOOR -> address(Site.B, Port.FLOOR);
        };
        return line.start(
                site,
                "the client of " + variant,
                ChildJvm.command(
                        CommitClient.class.getName(), variant.name(), site.name(), folder.toString(), address, input));
    }

    private String nextLine(final Variant variant) throws IOException, InterruptedException {
        return clients.get(variant)
                .awaitLines(lineCounts.merge(variant, 1, Integer::sum))
                .getLast();
    }

    /** Gives a variant a turn. The others are idle meanwhile. */
    Load.Result turn(final Variant variant, final Load load, final long durationNs)
            throws IOException, InterruptedException {
        clients.get(variant).tell(load.clientCount() + " " + load.perSecond() + " " + durationNs);
        for (long leftNs = durationNs; leftNs > 0; leftNs -= SLEEP_NS) { // a poll of the answer would disturb the turn
            Interruption.require();
            TimeUnit.NANOSECONDS.sleep(Math.min(leftNs, SLEEP_NS));
        }
        final double[] numbers = Requests.numbers(nextLine(variant));
        return new Load.Result(numbers[0], numbers[1], numbers[2]);
    }

    /**
     * Returns the median commits of the floor and of an embedded link in each round, in µs.
     *
     * @param awaitsCompilers whether the warm-up lasts until the JIT compilers are quiet.
     */
    public static Figures<String> againstFloor(final int rounds, final long turnNs, final boolean awaitsCompilers)
            throws IOException, InterruptedException {
        final List<Variant> variants = List.of(Variant.FLOOR, Variant.EMBEDDED);
        final Figures<String> times = new Figures<>();
        try (ProcessDirectory folder = ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
                CommitSites sites = new CommitSites(folder.path(), 0, "")) {
            sites.start(variants, null);
            sites.turn(Variant.EMBEDDED, Load.closed(1), 2L * rounds * turnNs);
            if (awaitsCompilers) {
                Compilers.warmUp(() -> sites.turn(Variant.EMBEDDED, Load.closed(1), turnNs));
            }
            times.measure(0, rounds, _ -> {
                for (final Variant variant : variants) {
                    times.add(
                            variant.label,
                            sites.turn(variant, Load.closed(1), turnNs).p50Us());
                }
            });
        }
        return times;
    }

    /** Describes the network and the rival. */
    @Override
    public String toString() {
        return String.join(", ", facts);
    }

    @Override
    public void close() {
        for (final Command client : clients.values()) { // PostgreSQL waits for its connections
            client.process().destroyForcibly().onExit().join();
        }
        line.close();
        ProcessDirectory.deleteDead(Path.of("/dev/shm"));
    }
}
