package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/**
 * Opens and continues the sites of {@code link run} that a release has written, as after a restore from a backup. Only commands and
 * Kafka's requests touch them.
 *
 * <pre>
 * epoch  original         messages
 * 0      a                0 tea, without compression; 1 to 999 short ones; a note; 1000 in two frames; a note; 1001 and 1002 batch 0
 * 1      b, switchover    1003 and 1004 batch 1; 1005 lost, which is now in b/orders/tail-1
 * 2      a, failover      1005 rice; 1006 salt
 * </pre>
 *
 * <p>The batches are from one idempotent producer. The shared consumers are shipping at 500, Kafka's group billing at 1003, and ahead,
 * which has passed the lost message. A fourth one was removed. The sites {@code alone} and {@code diverged} are a and b after the
 * failover, before they met again. The journal {@code gapped} has another stream, which has given up its message 1.
 */
@ParameterizedClass
@ValueSource(strings = {"sites-c0dc29a5", "sites-5fcc8497"})
@Timeout(300)
final class StoredSitesTest {
    @Parameter
    private String archive;

    @TempDir
    private Path path;

    private final List<RunningCommand> running = new ArrayList<>();
    private final Map<String, Integer> kafkaPorts = new HashMap<>();
    private CommandFolder folder;
    private StoredSites sites;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack(archive, path);
        sites = new StoredSites(folder);
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(running.reversed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/orders", "b/orders", "b/orders/tail-1", "diverged/orders", "alone/orders"})
    void shouldReadAllMessagesAndTheStatus(final String journal) throws IOException {
        folder.assertPrints(journal.replace('/', '-') + ".read.json", "link read ./" + journal);
        sites.assertRecordedStatus(journal);
        folder.output("link verify ./" + journal);
    }

    @Test
    void shouldKeepTheSettingOfTheRetention() throws IOException {
        folder.assertPrints("retain.json", "link retain ./a/orders");
    }

    @Test
    void shouldReportTheNotesToAReader() {
        final CommandRun run = folder.run("link read ./b/orders");

        assertTrue(run.err().contains("1000: the input has lost messages"), run::err);
        assertTrue(run.err().contains("1001: the input has restarted"), run::err);
    }

    @Test
    void shouldContinueAfterTheRecordedGap() throws IOException {
        sites.assertRecordedStatus("gapped");

        CommandFolder.outputOf(sites.write("./gapped", "salt\n"));

        final CommandRun stopped = folder.run("link read ./gapped");
        assertEquals(1, stopped.exitCode(), stopped::toString);
        assertEquals("tea\n", stopped.out());
        assertEquals("milk\nrice\nsalt\n", folder.output("link read ./gapped --from 2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"block.proof", "record.proof"})
    void shouldCheckTheProofAndMakeItAgain(final String name) throws IOException {
        folder.assertPrints(name + ".json", "inspect ./" + name);
        final Map<String, Object> recorded = sites.recorded(name + ".json");

        Files.write(
                path.resolve("new.proof"),
                folder.run("link prove --disclose ./a/orders " + recorded.get("number"))
                        .outBytes());

        final Map<String, Object> proven = JSON.std.mapFrom(folder.output("inspect ./new.proof --json"));
        for (final String field : List.of("stream", "number", "time_ms", "data")) {
            assertEquals(recorded.get(field), proven.get(field), field);
        }
    }

    @Test
    void shouldKeepTheRolesAndContinueTheConsumersAfterASwitchover() throws Exception {
        assertEquals(1, sites.write("./b/orders", "early\n").exitCode());
        connect("a", "b");
        assertEquals("batch 1\n\nrice\nsalt\noil\n", folder.output("link read ./a/orders --consumer billing"));
        folder.awaitConsumer("./b/orders", "billing", 1008);

        folder.output("link promote ./b/orders");
        CommandFolder.outputOf(sites.write("./b/orders --acknowledge replicated=1", "flour\n"));

        assertEquals(3, sites.status("a/orders").get("epoch"));
        assertEquals("flour\n", folder.output("link read ./b/orders --consumer billing"));
        assertEquals(
                folder.output("link read ./a/orders --from 500"),
                folder.output("link read ./b/orders --consumer shipping"));
    }

    @Test
    void shouldRecogniseTheBatchesOfTheProducerAtBothSites() throws Exception {
        connect("a", "b");
        assertEquals(List.of(1001L, 1003L), List.of(produce("a", 0), produce("a", 1)));

        folder.output("link promote ./b/orders");
        CommandFolder.outputOf(sites.write("./b/orders --acknowledge replicated=1", "flour\n"));

        assertEquals(List.of(1001L, 1003L, 1009L), List.of(produce("b", 0), produce("b", 1), produce("b", 2)));
        assertEquals("oil\nflour\nbatch 2\n\n", folder.output("link read ./a/orders --from 1007"));
    }

    @Test
    void shouldAcknowledgeWithoutAPeerIfTheOriginalWasAlone() throws Exception {
        run("alone", "diverged", "");

        assertEquals(1006, produce("alone", 2));
    }

    @Test
    void shouldRewindTheFormerOriginalAndItsConsumer() throws Exception {
        run("alone", "diverged", "");
        run("diverged", "alone", " --rewind");

        CommandFolder.outputOf(sites.write("./alone/orders --acknowledge replicated=1", "oil\n"));

        assertEquals("lost\n", folder.output("link read ./diverged/orders/tail-1"));
        assertEquals("rice\noil\n", folder.output("link read ./diverged/orders --consumer ahead"));
    }

    @Test
    void shouldCopyAllEpochsToANewDirectory() throws Exception {
        Files.move(path.resolve("b/orders"), path.resolve("replaced"));

        run("a", "b", "");
        run("b", "a", "");

        folder.await("link read ./b/orders", text -> text.endsWith("salt\n"));
        folder.assertPrints("a-orders.read.json", "link read ./b/orders");
        folder.awaitConsumer("./b/orders", "shipping", 500);
        assertEquals(
                sites.recorded("a-orders.status.json").get("epoch_id"),
                sites.status("b/orders").get("epoch_id"));
    }

    /** Starts two sites, and replicates the message "oil". */
    private void connect(final String original, final String copy) throws Exception {
        run(original, copy, "");
        run(copy, original, "");
        CommandFolder.outputOf(sites.write("./" + original + "/orders --acknowledge replicated=1", "oil\n"));
    }

    private void run(final String site, final String peer, final String options) throws Exception {
        kafkaPorts.put(site, FreePort.find(1));
        running.add(Threaded.start(folder.words(
                "link run ./" + site + "/orders --page 0 --keys ./" + site + "/keys --listen " + sites.address(site)
                        + " --peer " + sites.address(peer) + " --kafka 127.0.0.1:" + kafkaPorts.get(site)
                        + options)));
    }

    /** Sends a recorded request with {@code acks=all}, and returns the offset of its batch. Batch 2 is not in the journals. */
    private long produce(final String site, final int batch) throws IOException {
        final byte[] request = Files.readAllBytes(path.resolve("batch-" + batch + ".request"));
        final RequestHeader header =
                RequestHeader.parse(ByteBuffer.wrap(request).position(Integer.BYTES));
        try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), kafkaPorts.get(site))) {
            socket.getOutputStream().write(request);
            final DataInputStream in = new DataInputStream(socket.getInputStream());
            final ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            final ProduceResponseData response = (ProduceResponseData)
                    AbstractResponse.parseResponse(bytes, header).data();
            final ProduceResponseData.PartitionProduceResponse answer =
                    response.responses().iterator().next().partitionResponses().getFirst();
            assertEquals(Errors.NONE, Errors.forCode(answer.errorCode()));
            return answer.baseOffset();
        }
    }
}
