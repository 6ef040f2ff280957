package io.venation.bench.internal.hosts;

import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Compilers;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.message.ClassPath;
import io.venation.bench.internal.message.RatioTable;
import io.venation.bench.internal.message.Requests;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.bench.internal.wan.SiteKeys;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs a sender and a receiver for each variant of a part, and gives the variants turns. One thread. */
public final class Hosts implements AutoCloseable {
    private static final String AERON = "peer:aeron";
    private static final int PORT_COUNT = 6;
    private static final int FAN_OUT_RECEIVERS = 4;

    /** Names a figure of each variant. */
    record Row(String what, int length, String unit) {}

    private record Variant(String name, Command sender, Command receiver) {}

    private final Part part;
    private final boolean hasNamespaces = EmulatedLine.ethernetUnavailabilityCause() == null;
    private final SiteKeys keys;
    private final EmulatedLine line;
    private final List<Variant> variants = new ArrayList<>();
    private final Map<Command, Integer> lineCounts = new HashMap<>();
    private int nextPort;

    /** Opens the line in an empty folder. Without root, that is loopback. */
    Hosts(final Part part, final Path folder) throws IOException, InterruptedException {
        this.part = part;
        // An older build ignores a node with a permission that it does not know.
        keys = new SiteKeys(
                folder, "publish:" + End.STREAM_ID + (part == Part.FAN_OUT ? ",subscribe:" + End.STREAM_ID : ""));
        try (ReservedPorts ports = new ReservedPorts(0, PORT_COUNT)) {
            nextPort = ports.first();
        }
        line = hasNamespaces
                ? EmulatedLine.startEthernet(EmulatedLine.compile(folder), folder, true)
                : EmulatedLine.startLoopback(folder);
    }

    static ProcessDirectory newFolder() throws IOException {
        return ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** Starts the variants, and connects their hosts. The folder contains the jars of another build, or is null. */
    void start(final Path otherLib) throws IOException, InterruptedException {
        final int receiverCount = part == Part.FAN_OUT ? FAN_OUT_RECEIVERS : 1;
        add(RatioTable.VENATION, null, receiverCount);
        add(AERON, null, receiverCount);
        if (part == Part.FAN_OUT) {
            add("one receiver", null, 1);
        }
        if (otherLib != null) {
            add("other build", otherLib, receiverCount);
        }
        for (final Variant variant : variants) {
            final String senderAddress = line.address(Site.A) + ":" + nextPort++;
            if (part == Part.FAN_OUT) {
                ask(variant.sender, "serve " + senderAddress);
                ask(variant.receiver, "join " + senderAddress);
                ask(variant.sender, "await");
            } else {
                final String receiverAddress = line.address(Site.B) + ":" + nextPort++;
                ask(variant.sender, "listen " + senderAddress);
                ask(variant.receiver, "listen " + receiverAddress);
                ask(variant.sender, "connect " + receiverAddress);
                ask(variant.receiver, "connect " + senderAddress);
            }
        }
    }

    private void add(final String name, final Path lib, final int receiverCount) throws IOException {
        variants.add(new Variant(
                name, startHost(name, lib, Site.A, receiverCount), startHost(name, lib, Site.B, receiverCount)));
    }

    private Command startHost(final String name, final Path lib, final Site site, final int receiverCount)
            throws IOException {
        final boolean isAeron = name.equals(AERON);
        final String role = site == Site.A ? HostProcess.SENDER : "receiver";
        final String[] arguments = {
            isAeron ? HostProcess.AERON : RatioTable.VENATION,
            part.waiting(isAeron).name(),
            role,
            keys.keys(site).path().toString(),
            Integer.toString(receiverCount)
        };
        final List<String> command = new ArrayList<>(
                lib == null
                        ? ChildJvm.command(HostProcess.class.getName(), arguments)
                        : ClassPath.ofOtherBuild(lib, HostProcess.class, arguments));
        if (!hasNamespaces) {
            command.add(1, "-D" + PlaneContext.MTU_LENGTH_PROPERTY + "=" + ChannelProfile.NETWORK_MTU);
        }
        return line.start(site, "the " + role + " of " + name, command);
    }

    private String ask(final Command host, final String request) throws IOException, InterruptedException {
        host.tell(request);
        return nextLine(host);
    }

    private String nextLine(final Command host) throws IOException, InterruptedException {
        return host.awaitLines(lineCounts.merge(host, 1, Integer::sum)).getLast();
    }

    /** Returns the figures of each variant. The loads of the part share the time that a variant has in a round. */
    Figures<Row> measure(final int warmUpRounds, final int rounds, final long variantNs)
            throws IOException, InterruptedException {
        final Figures<Row> figures = new Figures<>();
        figures.measure(warmUpRounds, rounds, round -> {
            final boolean isEven = round % 2 == 0;
            for (final Load load : part.loads()) {
                for (final Variant variant : isEven ? variants : variants.reversed()) {
                    turn(
                            figures,
                            variant,
                            round < 0 && isEven ? load.hurried() : load,
                            variantNs / part.loads().size());
                }
            }
        });
        return figures;
    }

    private void turn(final Figures<Row> figures, final Variant variant, final Load load, final long durationNs)
            throws IOException, InterruptedException {
        ask(variant.receiver, load.request(durationNs));
        variant.sender.tell(load.request(durationNs));
        TimeUnit.NANOSECONDS.sleep(durationNs); // a poll of the answer would disturb the turn
        variant.sender.requireAlive();
        final double[] received = Requests.numbers(nextLine(variant.receiver));
        final double[] sent = Requests.numbers(nextLine(variant.sender));
        Check.that(sent[0] == received[0], variant.name + " has not delivered each message once");
        if (part == Part.FAN_OUT) { // the driver has continued after the last offer
            final double processorNs = Double.parseDouble(ask(variant.sender, "time"));
            figures.add(new Row(part + "-cpu", load.length(), "ns"), variant.name, processorNs / sent[0]);
        } else if (load.kind() == Load.Kind.FULL) {
            figures.add(new Row(part.toString(), load.length(), "messages/s"), variant.name, received[1]);
        } else {
            final boolean isEcho = load.kind() == Load.Kind.ECHO;
            final String what = isEcho ? part.toString() : part + "-" + 1_000_000_000 / load.stepNs() + "/s";
            final double[] timed = isEcho ? sent : received;
            figures.add(new Row(what + "-p50", load.length(), "us"), variant.name, timed[2] / 1e3);
            figures.add(new Row(what + "-p99", load.length(), "us"), variant.name, timed[3] / 1e3);
        }
    }

    /**
     * Returns Aeron's median round trip divided by Venation's, for the best turns of each round. The warm-up has at least two rounds.
     *
     * @param awaitsCompilers whether the warm-up lasts until the JIT compilers are quiet.
     */
    public static double[] roundTripRatios(
            final int rounds, final int turnCount, final long turnNs, final boolean awaitsCompilers)
            throws IOException, InterruptedException {
        try (ProcessDirectory folder = newFolder();
                Hosts hosts = new Hosts(Part.ROUND_TRIP, folder.path())) {
            hosts.start(null);
            if (awaitsCompilers) {
                Compilers.warmUp(() -> hosts.measure(turnCount, 0, turnNs));
            }
            final Map<String, Figure> medians = hosts.measure(2 * turnCount, rounds * turnCount, turnNs)
                    .row(new Row(Part.ROUND_TRIP + "-p50", Load.LONE.length(), "us"));
            return IntStream.range(0, rounds)
                    .mapToDouble(round -> best(medians.get(AERON), round, turnCount)
                            / best(medians.get(RatioTable.VENATION), round, turnCount))
                    .toArray();
        }
    }

    private static double best(final Figure times, final int round, final int turnCount) {
        return new Figure(Arrays.copyOfRange(times.values(), round * turnCount, (round + 1) * turnCount)).min();
    }

    /** Describes the network and the part. */
    @Override
    public String toString() {
        return (hasNamespaces ? "Two namespaces, veth with MTU " + EmulatedLine.ETHERNET_MTU : "Loopback") + ", "
                + part.setting + ". Only Venation encrypts and verifies";
    }

    @Override
    public void close() {
        line.close();
        ProcessDirectory.deleteDead(Path.of("/dev/shm"));
    }
}
