package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.host.Polling;
import io.venation.link.Failover;
import io.venation.link.internal.CredentialWatch;
import io.venation.link.internal.arbiter.EtcdArbiter;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.log.Site;
import io.venation.security.internal.PemFiles;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a site reaches a real etcd: through several members, and with files that change. */
@Timeout(120)
@Tag("slow")
final class ArbiterAccessTest {
    private static final Failover.Files NO_FILES = new Failover.Files(null, null, null, null);

    @TempDir
    private Path folder;

    private static Failover settings(final Failover.Files files, final String... urls) {
        return Failover.ofMembers(Stream.of(urls).map(URI::create).toList(), files);
    }

    /** Returns the error of a read, or an empty text. */
    private static String problemOf(final EtcdArbiter arbiter) {
        return arbiter.read()
                .handle((_, error) -> error == null ? "" : RecordClient.describe(error))
                .join();
    }

    @Test
    void shouldNotWaitForAMemberThatHangsAndRefuseSeparateServers() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("one"), false);
                ServerSocket hanging = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            final String hangs = "http://127.0.0.1:" + hanging.getLocalPort() + "/shop";
            final String dead = "http://" + FreePort.findAddress() + "/shop";
            final String again = etcd.url().replace("127.0.0.1", "localhost");
            assertEquals(
                    "the arbiter records no stream\n",
                    CommandRun.of("link", "arbiter", hangs + ", " + dead, etcd.url())
                            .out());
            try (EtcdArbiter arbiter = new EtcdArbiter(settings(NO_FILES, hangs, dead, etcd.url(), again))) {
                byte[] value = {};
                for (int i = 0; i < 5; i++) {
                    final byte[] next = UUID.randomUUID().toString().getBytes(UTF_8);
                    assertArrayEquals(next, arbiter.compareAndSet(value, next).get(4, TimeUnit.SECONDS));
                    value = next;
                }
            }
            try (Etcd other = new Etcd(folder.resolve("other"), false);
                    EtcdArbiter arbiter = new EtcdArbiter(settings(NO_FILES, etcd.url(), other.url()))) {
                Polling.until(() -> problemOf(arbiter).contains("not members of one etcd"));
            }
        }
    }

    @Test
    void shouldUseANewPassword() throws Exception {
        final Path login = Files.writeString(folder.resolve("login"), "root:old");
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                EtcdArbiter arbiter =
                        new EtcdArbiter(settings(new Failover.Files(null, null, null, login), etcd.url()));
                CredentialWatch watch = new CredentialWatch(List::of, _ -> {})) {
            arbiter.addTo(watch);
            etcd.control("user add root:new");
            etcd.control("auth enable");
            assertContains("authentication failed", problemOf(arbiter));
            Files.writeString(login, "root:new");
            Polling.until(() -> problemOf(arbiter).isEmpty());
        }
    }

    @Test
    void shouldStopTrustingAnIssuerThatIsGoneFromAnInvalidFile() throws Exception {
        try (Etcd etcd = new Etcd(folder, true)) {
            final Path issuer = Files.copy(folder.resolve("ca.pem"), folder.resolve("issuers.pem"));
            final Failover.Files files =
                    new Failover.Files(issuer, folder.resolve("site.pem"), folder.resolve("site.key"), null);
            try (EtcdArbiter arbiter = new EtcdArbiter(settings(files, etcd.url()));
                    CredentialWatch watch = new CredentialWatch(List::of, _ -> {})) {
                arbiter.addTo(watch);
                assertEquals("", problemOf(arbiter));
                Files.writeString(issuer, "removed\n");
                Polling.until(() -> !problemOf(arbiter).isEmpty());
                assertContains("an issuer of --arbiter-ca", problemOf(arbiter));
                Files.write(issuer, Files.readAllBytes(folder.resolve("ca.pem")));
                Polling.until(() -> problemOf(arbiter).isEmpty());
            }
        }
    }

    @Test
    void shouldNameADemandedCertificateAndUseANewOne() throws Exception {
        try (Etcd etcd = new Etcd(folder, true)) {
            final Path issuer = folder.resolve("ca.pem");
            assertContains(
                    "it demands a client certificate",
                    CommandRun.of("link", "arbiter", etcd.url(), "--arbiter-ca=" + issuer)
                            .err());

            etcd.run("openssl req -x509 -newkey ed25519 -nodes -days 6 -keyout own.key -out own.pem -subj /O=foreign");
            final Path certificate = folder.resolve("own.pem");
            final Path key = folder.resolve("own.key");
            final PemFiles.Tls tls = PemFiles.watch(certificate, key, issuer).get();
            final Instant now = Instant.now();
            assertEquals(List.of(), tls.warnings(now.plus(Duration.ofDays(4))));
            assertContains(
                    certificate + ": the certificate 'O=foreign' expires at",
                    tls.warnings(now.plus(Duration.ofHours(130))).getFirst());
            assertContains(
                    "has expired", tls.warnings(now.plus(Duration.ofDays(7))).getFirst());

            final Path home = folder.resolve("site");
            final Failover failover = settings(new Failover.Files(issuer, certificate, key, null), etcd.url());
            final Site.Builder builder =
                    Site.builder(home)
                            .withoutKeys("a")
                            .listen(FreePort.findAddress())
                            .peer(FreePort.findAddress())
                            .stream(home.resolve("orders"));
            final JournalCommands orders = new JournalCommands(home.resolve("orders"));
            orders.write("write --lines", "one");
            assertContains(
                    "withMinInSync",
                    assertThrows(IllegalArgumentException.class, builder.failover(failover)::start)
                            .getMessage());
            try (Site _ = builder.failover(failover.withMinInSync(2).withSilence(Duration.ofSeconds(2)))
                    .start()) {
                Polling.until(() -> orders.out("status").contains("etcd trusts the certificate " + certificate));
                Files.write(certificate, Files.readAllBytes(folder.resolve("site.pem")));
                Polling.until(() -> orders.out("status").contains(key + ": is not the key"));
                Files.write(key, Files.readAllBytes(folder.resolve("site.key")));
                Polling.until(() -> !orders.out("status").contains(folder + "/own."));
            }
        }
    }
}
