package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.message.MessageLimits;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures messages on streams, in journals and on links: {@code venation bench messages}. */
@Command(
        name = "messages",
        description =
                "Compare messages with plain Aeron, Chronicle Queue and Kafka, and measure their disk and memory.",
        footer = {
            "",
            "Parts:",
            "  ipc         rate between two threads, of plain Aeron, and of the seal",
            "  journal     rate with fsync, and that of Chronicle Queue without",
            "  replicated  rate to a second site (--mtu 1440), and that of Kafka",
            "  round-trip  time of a lone message over IPC, and that of a frame",
            "  disk        space of messages under load, and of lone ones",
            "  idle        memory and processor of many streams, and of one (Linux)",
            "  growth      opening, seeking and memory of a longer journal (Linux)",
            "  codec       packing, sealing and unpacking, with JMH",
            "  ipc-delay   delay over IPC at 100,000 messages per second",
            "  bridge-lan  a linked Aeron application, and Aeron Archive (Linux, root)",
            "  bridge-wan  the same at 100 Mbit/s, 80 ms and 0.1 %% loss",
            "  real-lan    rate of --input, compressed, plain and in Kafka (Linux, root)",
            "  real-wan    the same at 100 Mbit/s, 80 ms and 0.1 %% loss",
            "  delay-wan   delay at --rates on that WAN, and without loss (Linux, root)",
            "  kafka-lan   Kafka's client at a link and at Kafka, and memory (Linux, root)",
            "  kafka-wan   the same on that WAN with zstd, and the delay (Linux, root)",
            "  kafka-topic the rate of kafka-lan with --partitions (Linux, root)",
            "  kafka-idle  threads, memory and processor of --streams idle partitions",
            "",
            "To get Kafka, run this once in the checkout:",
            "  " + BenchMessagesCommand.KAFKA_BUILD
        })
public final class BenchMessagesCommand extends RoundsCommand {
    static final String KAFKA_BUILD = "mvn -Pkafka -pl bench -am -DskipTests package";

    /** With the headers of encryption, UDP and IP, such a datagram fills a packet of 1,500 bytes. */
    private static final int ETHERNET_MTU = 1_440;

    private enum Part {
        IPC,
        JOURNAL,
        REPLICATED,
        ROUND_TRIP,
        DISK,
        IDLE,
        GROWTH,
        CODEC,
        IPC_DELAY,
        BRIDGE_LAN,
        BRIDGE_WAN,
        REAL_LAN,
        REAL_WAN,
        DELAY_WAN,
        KAFKA_LAN,
        KAFKA_WAN,
        KAFKA_TOPIC,
        KAFKA_IDLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Option(
            names = "--parts",
            paramLabel = "PART",
            split = ",",
            defaultValue = "ipc,journal,replicated,round-trip,disk,idle,growth",
            description = "Parts to run (default: those from ipc to growth).")
    private List<Part> parts;

    @Option(
            names = "--sizes",
            paramLabel = "BYTES",
            split = ",",
            defaultValue = "32,100,1000,1048576",
            description = "Lengths of the messages under load (default ${DEFAULT-VALUE}).")
    private List<Integer> lengths;

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "400",
            description =
                    "Duration of a turn (default ${DEFAULT-VALUE} ms; replicated takes 2 times that, idle, real, delay and kafka 10, kafka-idle and the bridges 25).")
    private int millis;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "3",
            description =
                    "Warm-up of a part (default ${DEFAULT-VALUE} s; round-trip takes up to 3 times that, the bridges 3, idle and delay 5, real 10, replicated and kafka 15, kafka-idle 30).")
    private int warmUpSeconds;

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "512",
            description =
                    "Most payload that a turn stores (default ${DEFAULT-VALUE} MiB). The journals of growth have 0.25 and 2.5 times that. The bridges take 2 times that, after 4 for the warm-up.")
    private int mebibytes;

    @Option(
            names = "--lone",
            paramLabel = "N",
            defaultValue = "4096",
            description = "Lone messages of the part disk (default ${DEFAULT-VALUE}).")
    private int loneCount;

    @Option(
            names = "--streams",
            paramLabel = "N",
            defaultValue = "100",
            description = "Streams of the parts idle and kafka-idle (default ${DEFAULT-VALUE}).")
    private int streamCount;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "12",
            description = "Partitions of the part kafka-topic (default ${DEFAULT-VALUE}).")
    private int partitionCount;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description =
                    "Messages of the parts real, delay and kafka, one in each line. They repeat, so give 2 to 64 MiB (default: generated JSON).")
    private Path input;

    @Option(
            names = "--rates",
            paramLabel = "N",
            split = ",",
            defaultValue = "1000,10000",
            description = "Messages per second of the part delay-wan (default ${DEFAULT-VALUE}).")
    private List<Integer> rates;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            defaultValue = "0.1",
            description = "Lost packets of the part delay-wan, in each direction (default ${DEFAULT-VALUE}).")
    private double lossPercent;

    @Mixin
    private MtuOption mtu;

    @Option(
            names = "--other-build",
            paramLabel = "DIR",
            description =
                    "Also measure the round trip of a frame, ipc-delay, kafka-lan and kafka-wan with the jars in this folder, the lib of another build.")
    private Path otherLib;

    @Option(
            names = "--kafka",
            paramLabel = "DIR",
            description = "Folder with Kafka's jars (default: bench/target/kafka).")
    private Path kafkaLib;

    @Option(
            names = "--kafka-batch",
            paramLabel = "BYTES",
            defaultValue = "1048576",
            description =
                    "batch.size of Kafka's producer (default ${DEFAULT-VALUE}, and 16 MiB at Kafka's brokers in kafka-wan).")
    private int kafkaBatchLength;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "100",
            description = "Clients of the part kafka-lan (default ${DEFAULT-VALUE}).")
    private int clientCount;

    @Option(
            names = "--archive-window",
            paramLabel = "BYTES",
            description = "Receiver window of Aeron Archive's replication (default: one that suits the path).")
    private Integer archiveWindowLength;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    /** Called by picocli. */
    public BenchMessagesCommand() {
        super(6);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException, RunnerException {
        checkOptions();
        if (kafkaLib == null && ClassPath.hasJar(KafkaCluster.defaultLib(), KafkaCluster.JAR_PREFIX)) {
            kafkaLib = KafkaCluster.defaultLib();
        }
        if (kafkaLib == null
                && !Collections.disjoint(
                        parts,
                        List.of(
                                Part.REPLICATED,
                                Part.REAL_LAN,
                                Part.REAL_WAN,
                                Part.KAFKA_LAN,
                                Part.KAFKA_WAN,
                                Part.KAFKA_TOPIC,
                                Part.KAFKA_IDLE))) {
            Console.of(spec).error("this build has no Kafka. To get its rows, run in the checkout: " + KAFKA_BUILD);
        }
        output.line("%s, %s", Machine.describe(), Machine.kernels());
        Interruption.defer();
        for (final Part part : parts) {
            try (ProcessDirectory folder = ProcessDirectory.create(directory.toAbsolutePath())) {
                measure(
                        part,
                        new Plan(
                                lengths.stream().distinct().toList(),
                                rounds,
                                TimeUnit.MILLISECONDS.toNanos(millis),
                                TimeUnit.SECONDS.toNanos(warmUpSeconds),
                                (long) mebibytes << 20,
                                folder.path()));
            }
        }
    }

    private void measure(final Part part, final Plan plan)
            throws IOException, InterruptedException, ExecutionException, RunnerException {
        final String file = input == null ? "" : input.toAbsolutePath().toString();
        final BridgePath path =
                (part.toString().endsWith("-wan") ? BridgePath.WAN : BridgePath.LAN).named(part.toString());
        final int brokerBatchLength =
                path.wan() == null || spec.commandLine().getParseResult().hasMatchedOption("--kafka-batch")
                        ? kafkaBatchLength
                        : KafkaClients.WAN_BATCH_LENGTH;
        final KafkaClients clients =
                new KafkaClients(path, file, kafkaLib, otherLib, kafkaBatchLength, brokerBatchLength, clientCount);
        switch (part) {
            case REAL_LAN, REAL_WAN ->
                new RealRate(path, file, kafkaLib, kafkaBatchLength).measure(plan, output, Console.of(spec));
            case KAFKA_LAN, KAFKA_WAN -> clients.measure(plan, 1, output, Console.of(spec));
            case KAFKA_TOPIC -> clients.measure(plan, partitionCount, output, Console.of(spec));
            case KAFKA_IDLE -> clients.measureRest(plan, streamCount, output, Console.of(spec));
            case DELAY_WAN ->
                new SteadyDelay(path, file, rates, lossPercent / 100).measure(plan, output, Console.of(spec));
            case IPC -> IpcRate.measure(plan, output);
            case JOURNAL -> JournalRate.measure(plan, output);
            case REPLICATED ->
                new ReplicatedRate(mtu.bytes() == 0 ? ETHERNET_MTU : mtu.bytes(), kafkaLib, kafkaBatchLength)
                        .measure(plan, output);
            case ROUND_TRIP -> RoundTrip.measure(plan, output, otherLib);
            case IPC_DELAY -> IpcDelay.measure(plan, output, otherLib);
            case DISK -> DiskUse.measure(plan, output, loneCount);
            case IDLE -> IdleStreams.measure(plan, output, streamCount);
            case GROWTH -> JournalGrowth.measure(plan, output);
            case CODEC -> CodecRate.measure(plan, output);
            case BRIDGE_LAN ->
                new BridgeRate(BridgePath.LAN, archiveWindowLength, plan).measure(output, Console.of(spec));
            case BRIDGE_WAN ->
                new BridgeRate(BridgePath.WAN, archiveWindowLength, plan).measure(output, Console.of(spec));
        }
    }

    private void checkOptions() throws IOException {
        require(!lengths.isEmpty() && !parts.isEmpty(), "--sizes and --parts need at least one value");
        lengths.forEach(
                length -> requireRange("--sizes", length, Payload.MIN_LENGTH, MessageLimits.DEFAULT_MAX_LENGTH));
        rates.forEach(rate -> requireRange("--rates", rate, 1, 100_000));
        require(lossPercent >= 0 && lossPercent <= 20, "--loss=" + lossPercent + ": must be 0..20");
        if (input != null) {
            Lines.check(input, this::require);
        }
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--millis", millis, 1, 60_000);
        requireRange("--warm-up", warmUpSeconds, 0, 600);
        requireRange("--mib", mebibytes, 1, 1 << 20);
        requireRange("--lone", loneCount, 1, 1_000_000);
        requireRange("--streams", streamCount, 2, 256);
        requireRange("--partitions", partitionCount, 2, 256);
        requireRange("--clients", clientCount, 2, 1_000);
        requireRange("--kafka-batch", kafkaBatchLength, 1, 16 << 20);
        if (archiveWindowLength != null) {
            requireRange("--archive-window", archiveWindowLength, 16 << 10, 32 << 20);
        }
        require(Files.isDirectory(directory), "--dir=" + directory + ": must be an existing folder");
        require(
                otherLib == null || ClassPath.hasJar(otherLib, "venation"),
                "--other-build=" + otherLib
                        + ": has no venation.jar. Give lib of an installation, or transport-aeron/target/lib of a checkout");
        require(
                kafkaLib == null || ClassPath.hasJar(kafkaLib, KafkaCluster.JAR_PREFIX),
                "--kafka=" + kafkaLib + ": has no jar of Kafka. Omit the option, and run: " + KAFKA_BUILD);
    }
}
