package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests TLS, the login and the permissions. */
final class LoginTest extends SingleSite {
    private final Map<String, KafkaOptions.User> users = new ConcurrentHashMap<>(Map.of(
            "shop", new KafkaOptions.User("shop", "secret-1", Set.of("write:orders")),
            "billing", new KafkaOptions.User("billing", "secret-2", Set.of("read:*")),
            "other", new KafkaOptions.User("other", "secret-3", Set.of("read:prices"))));

    @BeforeEach
    void requireLogin() throws IOException {
        broker.users = users::get;
        broker.restart();
    }

    private Path pem(final String name, final String label, final byte[] content) throws IOException {
        return Files.writeString(
                folder.resolve(name),
                "-----BEGIN " + label + "-----\r\n" + Base64.getMimeEncoder().encodeToString(content) + "\r\n-----END "
                        + label + "-----\r\n");
    }

    private Path certificate() throws Exception {
        final Path store = folder.resolve("store");
        final List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(
                "-genkeypair -alias a -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass secret -keystore"
                        .split(" ")));
        command.add(store.toString());
        assertEquals(0, new ProcessBuilder(command).start().waitFor());
        final KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
        pem("key.pem", "PRIVATE KEY", keys.getKey("a", "secret".toCharArray()).getEncoded());
        return pem("cert.pem", "CERTIFICATE", keys.getCertificate("a").getEncoded());
    }

    private static Object[] login(final Path certificate, final String name, final String password) {
        return new Object[] {
            "security.protocol", "SASL_SSL",
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", certificate.toString(),
            "sasl.mechanism", "PLAIN",
            "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username='" + name
                            + "' password='" + password + "';"
        };
    }

    private Class<?> failureOfSend(final Object... settings) {
        try (KafkaProducer<String, String> producer = broker.producer(settings)) {
            return assertThrows(
                            ExecutionException.class,
                            () -> producer.send(new ProducerRecord<>(Broker.TOPIC, "no"))
                                    .get())
                    .getCause()
                    .getClass();
        }
    }

    @Test
    void shouldServeStockClientsOverTls() throws Exception {
        final Path certificate = certificate();
        broker.tls =
                PemFiles.watch(certificate, folder.resolve("key.pem"), null).get()::context;
        broker.restart();
        try (KafkaProducer<String, String> producer = broker.producer(login(certificate, "shop", "secret-1"));
                KafkaConsumer<String, String> reader = broker.consumer(login(certificate, "billing", "secret-2"));
                KafkaConsumer<String, String> writer = broker.consumer(login(certificate, "shop", "secret-1"))) {
            producer.send(new ProducerRecord<>(Broker.TOPIC, "tea")).get();
            reader.assign(List.of(Broker.PARTITION));
            assertEquals("tea", Broker.poll(reader, 1).getFirst().value());
            writer.assign(List.of(Broker.PARTITION));
            assertThrows(TopicAuthorizationException.class, () -> Broker.poll(writer, 1));
        }
        assertEquals(TopicAuthorizationException.class, failureOfSend(login(certificate, "billing", "secret-2")));
        assertEquals(SaslAuthenticationException.class, failureOfSend(login(certificate, "shop", "secret-2")));
        assertEquals(List.of("tea"), broker.read());
        assertFalse(broker.hasLogged("secret"));
        try (Wire plain = broker.connect()) {
            plain.send(new ApiVersionsRequestData(), 0);
            Broker.await(() -> broker.hasLogged("TLS handshake has failed"));
        }

        final Path foreign = pem(
                "foreign.pem",
                "PRIVATE KEY",
                KeyPairGenerator.getInstance("EC")
                        .generateKeyPair()
                        .getPrivate()
                        .getEncoded());
        assertTrue(assertThrows(IOException.class, () -> PemFiles.watch(certificate, foreign, null))
                .getMessage()
                .contains("is not the key"));
        assertTrue(assertThrows(IOException.class, () -> PemFiles.watch(certificate, null, null))
                .getMessage()
                .contains("openssl pkey"));
    }

    /** Uses version 0 of the handshake, whose token has no header. */
    private Wire logIn(final String token) throws IOException {
        final Wire wire = broker.connect();
        wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
        wire.send(token.getBytes(StandardCharsets.UTF_8));
        return wire;
    }

    @Test
    void shouldServeNothingBeforeALogin() throws Exception {
        try (Wire early = broker.connect();
                Wire wrong = logIn("\0shop\0secret-");
                Wire disguised = logIn("billing\0shop\0secret-1")) {
            early.send(Wire.produceRequest(1, Wire.plain("no")), 9);
            assertTrue(early.isEnded() && wrong.isEnded() && disguised.isEnded());
        }
        assertEquals(List.of(), broker.read());
    }

    @Test
    void shouldCheckThePresentPermissionsOfEachRequest() throws Exception {
        try (Wire billing = logIn("\0billing\0secret-2");
                Wire other = logIn("\0other\0secret-3")) {
            billing.receiveBytes();
            other.receiveBytes();
            assertEquals(Errors.NONE, billing.commit(Wire.commitRequest("billing", 0, -1)));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, other.commit(Wire.commitRequest("billing", 9, -1)));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, other.committed("billing"));
            assertEquals(
                    0,
                    ((MetadataResponseData) other.call(new MetadataRequestData().setTopics(null), 12))
                            .topics()
                            .size());

            final JoinGroupRequestData join = new JoinGroupRequestData()
                    .setGroupId("billing")
                    .setProtocolType("consumer")
                    .setSessionTimeoutMs(600_000);
            join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
            assertEquals(0, ((JoinGroupResponseData) billing.call(join, 3)).errorCode());
            assertEquals(
                    Errors.GROUP_AUTHORIZATION_FAILED.code(),
                    ((JoinGroupResponseData) other.call(join, 3)).errorCode());

            assertEquals(List.of(), billing.fetch(0, 0));
            users.put("billing", new KafkaOptions.User("billing", "changed", Set.of("read:*")));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, billing.fetch(0, 0));
        }
    }
}
