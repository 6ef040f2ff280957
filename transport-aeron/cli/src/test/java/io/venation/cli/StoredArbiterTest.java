package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cli.internal.command.link.Etcd;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/**
 * Continues two sites of release 0.3.0 with the record of their arbiter.
 *
 * <p>Site b is the original of the stream prices, with the messages tea, milk and rice, and a is in sync. The automatic failover is
 * paused. The stream gone is deleted, and {@code stale} is site b before that.
 */
@Tag("slow")
@Timeout(300)
final class StoredArbiterTest {
    @TempDir
    private Path path;

    private CommandFolder folder;
    private StoredSites sites;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack("arbiter-5fcc8497", path);
        sites = StoredSites.inPlace(folder);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    private Etcd restoreArbiter() throws Exception {
        return restoreArbiter(UnaryOperator.identity());
    }

    /** Starts an etcd that has the recorded keys, and their values after a change. */
    private Etcd restoreArbiter(final UnaryOperator<byte[]> change) throws Exception {
        final Etcd etcd = new Etcd(path.resolve("etcd"), false);
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (final Object entry : (List<?>) sites.recorded("record.json").get("kvs")) {
                final Map<?, ?> fields = (Map<?, ?>) entry;
                final byte[] value = change.apply(Base64.getDecoder().decode((String) fields.get("value")));
                final String body = JSON.std.asString(Map.of(
                        "key", fields.get("key"), "value", Base64.getEncoder().encodeToString(value)));
                final HttpRequest put = HttpRequest.newBuilder(
                                URI.create(etcd.url()).resolve("/v3/kv/put"))
                        .version(HttpClient.Version.HTTP_1_1)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
                assertEquals(
                        200,
                        client.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());
            }
        } catch (final Exception | AssertionError e) {
            etcd.close();
            throw e;
        }
        return etcd;
    }

    /** Only a directory that the record names can take over, so this also needs the recorded identity. */
    @Test
    void shouldFailOverToTheRecordedMemberAndTakeTheOriginalBack() throws Exception {
        try (Etcd etcd = restoreArbiter()) {
            folder.assertPrints("arbiter.json", "link arbiter " + etcd.url());
            sites.run("a", "--all-in ./a/streams --min-in-sync 1 --arbiter " + etcd.url());

            folder.output("link arbiter " + etcd.url() + " --resume");

            sites.awaitOriginal("a/streams/prices");
            sites.run("b", "--all-in ./b/streams --min-in-sync 1 --arbiter " + etcd.url());
            sites.replicate("a/streams/prices", "salt");
            assertEquals("tea\nmilk\nrice\nsalt\n", folder.output("link read ./b/streams/prices"));
            assertEquals(2, sites.status("b/streams/prices").get("epoch"));
            sites.close();
        }
    }

    /** The set of the only row ends the record, apart from one deleted stream. */
    private static byte[] withoutCopy(final byte[] record) {
        final int deletedOffset = record.length - 18;
        final ByteBuffer bytes = ByteBuffer.allocate(record.length - Long.BYTES)
                .put(record, 0, deletedOffset - Long.BYTES)
                .put(record, deletedOffset, 18)
                .put(deletedOffset - 2 * Long.BYTES - 1, (byte) 1);
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 12, bytes.capacity() - 12);
        return bytes.putInt(Long.BYTES, (int) crc.getValue()).array();
    }

    @Test
    void shouldLeaveTheRecordToTheOriginalIfTheCopyIsNoMember() throws Exception {
        try (Etcd etcd = restoreArbiter(StoredArbiterTest::withoutCopy)) {
            final String unconverted = "prices: only the original is in sync\nautomatic failover is on\n";
            assertEquals(unconverted, folder.output("link arbiter " + etcd.url() + " --resume"));
            sites.run("a", "--all-in ./a/streams --min-in-sync 1 --arbiter " + etcd.url());
            // A member would take over as soon as it shows this warning.
            Polling.until(() -> folder.output("link status ./a/streams/prices").contains("from an earlier release"));

            sites.run("b", "--all-in ./b/streams --min-in-sync 1 --arbiter " + etcd.url());
            Polling.until(() -> folder.output("link arbiter " + etcd.url()).contains("all streams: 2 sites"));
            assertEquals("original", sites.status("b/streams/prices").get("role"));
            assertEquals(1, sites.status("a/streams/prices").get("epoch"));
            sites.close();
        }
    }

    @Test
    void shouldKeepTheOriginalAndRememberTheDeletedStream() throws Exception {
        try (Etcd etcd = restoreArbiter()) {
            assertEquals("deleted\n", folder.output("link read ./stale/streams/gone --unacknowledged"));
            Files.move(path.resolve("stale/streams/gone"), path.resolve("a/streams/gone"));
            sites.run("a", "--all-in ./a/streams --min-in-sync 1 --arbiter " + etcd.url());
            sites.run("b", "--all-in ./b/streams --min-in-sync 1 --arbiter " + etcd.url());

            CommandFolder.outputOf(sites.write("./b/streams/prices --acknowledge in-sync", "salt\n"));

            assertEquals("tea\nmilk\nrice\nsalt\n", folder.output("link read ./a/streams/prices"));
            assertEquals(1, sites.status("a/streams/prices").get("epoch"));
            Polling.until(() -> !Files.exists(path.resolve("a/streams/gone")));
            Polling.until(() -> folder.output("link arbiter " + etcd.url())
                    .equals("all streams: 2 sites are in sync\nautomatic failover is paused\n"));
            sites.close();
        }
    }
}
