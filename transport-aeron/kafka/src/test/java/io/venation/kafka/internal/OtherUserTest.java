package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.internal.socket.FakeOwners;
import java.nio.file.Path;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a site without logins from sockets that appear to belong to another user. */
@Timeout(60)
final class OtherUserTest {
    @Test
    void shouldRefuseAnotherUserUnlessTheSiteIsOpen(@TempDir final Path folder) throws Exception {
        final FakeOwners owners = new FakeOwners(FakeOwners.SELF);
        owners.giveRest(FakeOwners.OTHER);
        try (Broker broker = new Broker(folder).create(64)) {
            broker.endpoint.localUsers.owners(owners);
            try (KafkaConsumer<String, String> consumer = broker.consumer()) {
                assertThrows(TopicAuthorizationException.class, () -> consumer.partitionsFor(Broker.TOPIC));
            }
            assertTrue(broker.hasLogged("--kafka-users"), broker.log::toString);

            broker.endpoint.localUsers.isOpen(true);
            try (KafkaConsumer<String, String> consumer = broker.consumer()) {
                assertEquals(1, consumer.partitionsFor(Broker.TOPIC).size());
            }
        }
    }
}
