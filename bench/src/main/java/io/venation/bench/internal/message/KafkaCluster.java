package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.cli.internal.trial.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs two Kafka brokers and a client on loopback, each in its own JVM. Java runs the broker from its source in
 * {@code bench/src/kafka}, so the build does not need Kafka's server.
 */
final class KafkaCluster implements AutoCloseable {
    static final String JAR_PREFIX = "kafka_";

    private static final int CLIENT = 2;

    private final MemberProcesses processes;
    private final Path folder;

    KafkaCluster(final Path folder) throws IOException {
        this.folder = Files.createDirectory(folder);
        processes = new MemberProcesses(folder, "");
    }

    /** Returns the folder that the Maven profile fills. */
    static Path defaultLib() {
        return ClassPath.of(KafkaCluster.class).resolveSibling("kafka");
    }

    /** Starts the processes, and returns a description of the settings. */
    String start(final Path lib, final int batchLength) throws IOException, InterruptedException {
        final List<String> addresses;
        try (ReservedPorts first = new ReservedPorts(0, 0);
                ReservedPorts second = new ReservedPorts(0, 0);
                ReservedPorts controller = new ReservedPorts(0, 0)) {
            addresses = Stream.of(first, second, controller)
                    .map(ports -> "127.0.0.1:" + ports.first())
                    .toList();
        }
        for (int i = 0; i < CLIENT; i++) {
            processes.startCommand(
                    broker(lib, i, addresses.get(i), addresses.getLast(), folder.resolve("broker-" + i)));
        }
        processes.awaitLine(0);
        final String version = processes.awaitLine(1);
        processes.startCommand(client(KafkaLog.arguments(
                addresses.getFirst(), false, new KafkaSites.Client("all", "none", batchLength, 1, null))));
        processes.awaitLine(CLIENT);
        return "Kafka " + version + ": two brokers, acks=all, batch.size=" + batchLength + ", no TLS, no fsync";
    }

    static List<String> broker(
            final Path lib, final int id, final String address, final String controller, final Path directory) {
        final Path source =
                ClassPath.of(KafkaCluster.class).getParent().resolveSibling("src/kafka/java/KafkaBroker.java");
        return command(
                List.of(System.getProperty("java.class.path"), lib + "/*"),
                source.toString(),
                Integer.toString(id),
                address,
                controller,
                directory.toString());
    }

    static List<String> client(final String... arguments) {
        return command(List.of(System.getProperty("java.class.path")), KafkaLog.class.getName(), arguments);
    }

    private static List<String> command(final List<String> classPath, final String main, final String... arguments) {
        final List<String> command = ClassPath.command(classPath, main, arguments);
        // the heap of Kafka's own start script
        command.addAll(1, List.of("-Xms1g", "-Xmx1g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"));
        return command;
    }

    /** Calls {@link MessageLog#turn} in the client. */
    double turn(final int length, final long durationNs, final long byteLimit)
            throws IOException, InterruptedException {
        processes.requireAlive();
        return Double.parseDouble(processes.ask(CLIENT, "turn " + length + " " + durationNs + " " + byteLimit));
    }

    @Override
    public void close() {
        processes.close();
    }
}
