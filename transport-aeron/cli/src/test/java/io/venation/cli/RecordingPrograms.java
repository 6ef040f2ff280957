package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.hashing.Kernels;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentHeader;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import io.venation.log.Cursor;
import io.venation.log.Log;
import io.venation.log.Position;
import io.venation.log.Site;
import io.venation.message.MessageAttributes;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * The steps of {@code src/test/sh/record-data} for which no command exists. The script runs this source file on the libraries of a
 * checkout, so it must use no other class of the tests. The build compiles it only to keep it up to date.
 */
final class RecordingPrograms {
    private RecordingPrograms() {}

    public static void main(final String[] words) throws Exception {
        switch (words[0]) {
            case "short-segments" -> createWithShortSegments(Path.of(words[1]));
            case "bridge" -> endBridgeDuringSession(words[1], words[2]);
            case "requests" -> writeKafkaRequests();
            case "notes" -> writeNotes(Path.of(words[1]));
            case "topics" -> fillTopics(words[1]);
            case "positions" -> writePositions(words[1], words[2]);
            case "receipt" -> writeReceipt(Path.of(words[1]), words[2]);
            default -> throw new IllegalArgumentException(words[0] + " is no step");
        }
    }

    /** Creates a journal whose segments have four frames. */
    private static void createWithShortSegments(final Path journal) throws IOException {
        final SegmentHeader header = new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, 4, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(journal, header, Kernels.select(), System::currentTimeMillis, false)
                .close();
    }

    private static void endBridgeDuringSession(final String launcher, final String directory) throws Exception {
        try (MediaDriver _ = MediaDriver.launch(
                        new MediaDriver.Context().aeronDirectoryName(directory).threadingMode(ThreadingMode.SHARED));
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory))) {
            final ProcessBuilder command = new ProcessBuilder(launcher, "link", "write", "bridged");
            command.command().addAll(List.of("--print-acknowledged", "--from-aeron", "aeron:ipc"));
            command.command().addAll(List.of("--stream-id", "10", "--aeron-dir", directory));
            final Process bridge =
                    command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
            final Publication publication = aeron.addPublication("aeron:ipc?term-length=64k", 10);
            for (final String message : List.of("tea", "milk")) {
                while (publication.offer(new UnsafeBuffer(bytes(message))) < 0 && bridge.isAlive()) {
                    Thread.sleep(10);
                }
            }
            if (bridge.inputReader().lines().noneMatch(line -> line.startsWith("acknowledged 2"))) {
                throw new IllegalStateException("the bridge has ended early");
            }
            bridge.toHandle().destroy();
            bridge.waitFor();
            Files.writeString(
                    Path.of("bridged.json"),
                    "{\"session\":%d,\"from\":%d}".formatted(publication.sessionId(), publication.position()));
        }
    }

    /** Writes three requests of one idempotent producer, with two records each, so that a test can send the same bytes. */
    private static void writeKafkaRequests() throws IOException {
        for (int i = 0; i < 3; i++) {
            final Header[] headers = {new RecordHeader("shop", bytes("paris"))};
            final MemoryRecords records = MemoryRecords.withIdempotentRecords(
                    Compression.NONE,
                    7,
                    (short) 0,
                    2 * i,
                    new SimpleRecord(1_000L + i, bytes("key"), bytes("batch " + i), headers),
                    new SimpleRecord(2_000L + i, (byte[]) null, null));
            final ProduceRequestData request =
                    new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
            request.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName("orders")
                            .setPartitionData(
                                    List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
            final RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, (short) 9, "recorder", 0);
            final byte[] bytes = Utils.toArray(
                    RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion()));
            Files.write(
                    Path.of("batch-" + i + ".request"),
                    ByteBuffer.allocate(Integer.BYTES + bytes.length)
                            .putInt(bytes.length)
                            .put(bytes)
                            .array());
        }
    }

    /** Writes two notes of gaps. The block of the message between them spans frames. */
    private static void writeNotes(final Path journal) throws Exception {
        final String text =
                new Random(1).ints(8_000, 0, 10_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        try (LinkMessageWriter writer = LinkMessageWriter.open(journal, new Acknowledgement.Durable(), Retention.ALL)) {
            if (writer.offerGap(true, "the input has lost messages") < 0
                    || writer.offer(new UnsafeBuffer(bytes(text)), 0, text.length()) < 0
                    || writer.offerGap(false, "the input has restarted") < 0) {
                throw new IllegalStateException("the writer has refused an offer");
            }
        }
    }

    private static void fillTopics(final String address) throws Exception {
        final Map<String, Object> settings = Map.of("bootstrap.servers", address);
        try (Admin admin = Admin.create(settings);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("orders", 2, (short) 1)
                                    .configs(Map.of("retention.bytes", "1000000000", "max.message.bytes", "10000")),
                            new NewTopic("stock", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            final List<Header> headers = List.of(new RecordHeader("shop", bytes("paris")));
            for (int i = 0; i < 6; i++) {
                producer.send(new ProducerRecord<>("orders", i % 2, 1_000L + i, "key " + i, "order " + i, headers))
                        .get();
            }
            producer.send(new ProducerRecord<>("stock", "tea", "7")).get();
            final TopicPartition second = new TopicPartition("orders", 1);
            admin.deleteRecords(Map.of(second, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets(
                            "shop/billing",
                            Map.of(
                                    new TopicPartition("orders", 0),
                                    new OffsetAndMetadata(1, "monday"),
                                    second,
                                    new OffsetAndMetadata(2, "tuesday")))
                    .all()
                    .get();
        }
    }

    /** A switchover from site a to site b, a failover to a, and the return of b. {@code StoredLogTest} describes the result. */
    private static void writePositions(final String addressOfA, final String addressOfB) throws Exception {
        save("start", Position.START);
        try (Site b = site("b", addressOfB, "a").start()) {
            final Log atB = b.log("orders");
            try (Site a = site("a", addressOfA, "b").create(true).start()) {
                final Log atA = a.log("orders");
                final MessageAttributes.Header shop =
                        new MessageAttributes.Header("shop", ByteBuffer.wrap(bytes("paris")));
                atA.append(bytes("key"), bytes("tea"), shop).get();
                save("created", after(atA, 1));
                atA.append(bytes("milk")).get();
                atB.promote();
                atB.append(bytes("rice")).get();
                save("promoted", after(atB, 3));
                atB.keepFrom("snapshot", after(atB, 3));
            }
            atB.continueAlone();
            atB.append(bytes("lost")).get();
            save("lost", after(atB, 4));
        }
        try (Site a = site("a", addressOfA, "b").start()) {
            final Log atA = a.log("orders");
            System.out.println(atA.failOver());
            try (Site _ = site("b", addressOfB, "a").rewind(true).start()) {
                atA.append(bytes("salt")).get();
                save("end", after(atA, 4));
            }
        }
    }

    private static Site.Builder site(final String name, final String address, final String peer) {
        return Site.builder(Path.of(name, "streams"))
                .keys(new KeyDirectory(Path.of(name, "keys"), new char[0]))
                .listen(address)
                .peer(peer);
    }

    /** Returns the position of a cursor that has read some messages. */
    private static Position after(final Log log, final int count) throws IOException, InterruptedException {
        try (Cursor cursor = log.read(Position.START)) {
            while (cursor.position().number() < count) {
                if (cursor.poll((_, _, _, _) -> {}, 1, Duration.ofMinutes(1)) != 1) {
                    throw new IllegalStateException("no message at " + cursor.position());
                }
            }
            return cursor.position();
        }
    }

    private static void save(final String name, final Position position) throws IOException {
        Files.writeString(Path.of(name + ".text"), position.toString());
        Files.write(Path.of(name + ".bytes"), position.toBytes());
    }

    private static void writeReceipt(final Path directory, final String address) throws Exception {
        final NodeContext context = new NodeContext(NodeDirectory.withoutPassword(directory))
                .listen(address)
                .ledger();
        try (VenationNode node = VenationNode.launch(context)) {
            final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            final UnsafeBuffer command = new UnsafeBuffer(OrderedMap.put(new byte[] {1}, new byte[] {2}));
            node.ledger().submit(command, 0, command.capacity(), true, outcome::complete);
            Files.write(
                    Path.of("command.receipt"),
                    outcome.get(1, TimeUnit.MINUTES).receipt().toBytes());
            Files.writeString(Path.of("command.members"), node.id().toString());
        }
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(UTF_8);
    }
}
