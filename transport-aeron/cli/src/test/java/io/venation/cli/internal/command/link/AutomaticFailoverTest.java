package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.host.Polling;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.link.Failover;
import io.venation.link.internal.arbiter.Arbiter;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.EtcdArbiter;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.log.Log;
import io.venation.log.NotStoredException;
import io.venation.log.Site;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs two sites with two streams and a real etcd. The simulator has the rare orders of events. */
@Timeout(180)
@Tag("slow")
final class AutomaticFailoverTest {
    private static final String SAFE = "write --lines --acknowledge in-sync";
    private static final List<String> STREAMS = List.of("orders", "prices");

    @TempDir
    private Path folder;

    private final Map<String, String> addresses = Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress());

    private JournalCommands at(final String path) {
        return new JournalCommands(folder.resolve(path));
    }

    private Forked start(final String site, final Etcd etcd) throws Exception {
        return start(site, " --min-in-sync 1 --arbiter " + etcd.url() + etcd.login());
    }

    private Forked start(final String site, final String options) throws Exception {
        final String peer = addresses.get(site.equals("a") ? "b" : "a");
        return Forked.start(
                List.of(),
                Map.of(),
                ("link run --all-in " + Files.createDirectories(folder.resolve(site)) + " --listen "
                                + addresses.get(site) + " --peer " + peer + " --page 0" + options)
                        .split(" "));
    }

    private boolean allStreams(final String site, final Predicate<SiteState> condition) {
        return STREAMS.stream().allMatch(name -> {
            try (JournalControl control =
                    JournalControl.open(folder.resolve(site).resolve(name))) {
                return control.state().members != null && condition.test(control.state());
            } catch (final IOException _) {
                return false;
            }
        });
    }

    private boolean leads(final String site, final int setSize) {
        return allStreams(site, state -> state.invitesWriters() && state.members.size() == setSize);
    }

    private boolean leadsOrders(final String site, final int setSize) throws IOException {
        try (JournalControl control = JournalControl.open(folder.resolve(site).resolve("orders"))) {
            return control.state().members != null
                    && control.state().invitesWriters()
                    && control.state().members.size() == setSize;
        }
    }

    private boolean isMember(final String site) {
        return allStreams(site, state -> state.members.health().isMember());
    }

    private void write(final String site, final String line) {
        STREAMS.forEach(name -> at(site + "/" + name).write(SAFE, line));
    }

    private static CommandRun arbiter(final String words) {
        return CommandRun.of(("link arbiter " + words).split(" "));
    }

    private void createStreams(final Forked a, final Forked b) throws Exception {
        a.waitFor(() -> a.err().contains("until interrupted") && b.err().contains("until interrupted"));
        STREAMS.forEach(name -> at("a/" + name).out("create"));
        a.waitFor(() -> leads("a", 2) && isMember("b"));
    }

    @Test
    void shouldMoveAllStreamsAfterAKillAndInASwitchover() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), true);
                Forked b = start("b", etcd)) {
            try (Forked a = start("a", etcd)) {
                createStreams(a, b);
                write("a", "one");
                a.process().destroyForcibly().waitFor();
            }
            at("a/orders").write("write --lines --acknowledge durable", "unreplicated");
            b.waitFor(() -> leads("b", 1));
            write("b", "two");
            assertContains("only this site is in sync", at("b/orders").out("status"));

            try (Forked a = start("a", etcd)) {
                a.waitFor(() -> leads("b", 2) && isMember("a"));
                assertEquals("unreplicated\n", at("a/orders/tail-1").out("read"));
                at("a/prices").out("promote");
                a.waitFor(() -> leads("a", 2));
                write("a", "three");
                assertContains("orders: this site is now the original", at("b").out("promote"));
                write("b", "four");
                STREAMS.forEach(name ->
                        assertEquals("one\ntwo\nthree\nfour\n", at("a/" + name).out("read")));
                assertContains(
                        "all streams: 2 sites are in sync",
                        arbiter(etcd.url() + etcd.login()).out());

                assertContains("delete it at its original", at("a/prices").error("delete --yes"));
                a.process().destroyForcibly().waitFor();
            }
            at("b/prices").out("delete --yes");
            at("b/orders").write(SAFE, "five");
            assertEquals(
                    "all streams: only the original is in sync\nautomatic failover is on\n",
                    arbiter(etcd.url() + etcd.login()).out());
            assertFalse(Files.exists(folder.resolve("b/prices")));
            at("b/prices").out("create");
            at("b/prices").write(SAFE, "new");
            try (Forked a = start("a", etcd)) {
                a.waitFor(() -> a.err().contains("deleted the stream") && leads("b", 2) && isMember("a"));
                assertEquals("new\n", at("a/prices").out("read"));
            }
            assertEquals(1, arbiter(etcd.url()).exitCode(), "the JDK does not trust this arbiter");
        }
    }

    @Test
    void shouldContinueWithoutTheArbiterAndNotPromoteASiteThatHasLeft() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                Arbiter arbiter = new EtcdArbiter(Failover.of(URI.create(etcd.url()), null))) {
            try (Forked a = start("a", etcd)) {
                try (Forked b = start("b", etcd)) {
                    createStreams(a, b);
                    assertEquals(104, arbiter.read().join().length, "the record has nothing for each stream");
                    etcd.stop();
                    a.waitFor(() -> at("a/orders").out("status").contains("the arbiter cannot be used"));
                    write("a", "one");
                    etcd.start();
                    a.waitFor(() -> a.err().contains("the arbiter works again"));

                    final ArbiterRecord older =
                            ArbiterRecord.decode(arbiter.read().join(), arbiter.cluster());
                    final long generation = generation();
                    etcd.control("del /shop");
                    a.waitFor(() -> generation() > generation && leads("a", 2) && isMember("b"));

                    final long current = generation();
                    RecordClient.change(arbiter, _ -> older).join();
                    a.waitFor(() -> generation() > current && leads("a", 2) && isMember("b"));

                    assertContains("is paused", arbiter(etcd.url() + " --pause").out());
                    a.waitFor(() -> at("b/orders").out("status").contains("failover is paused"));
                    assertContains("is on", arbiter(etcd.url() + " --resume").out());
                    b.process().destroy();
                    b.process().waitFor();
                }
                assertContains(
                        "all streams: only the original", arbiter(etcd.url()).out());
                write("a", "two");
                a.process().destroyForcibly().waitFor();
            }
            try (Forked b = start("b", etcd)) {
                b.waitFor(() -> b.err().contains("does not take over"));
                assertContains("not in the in-sync set", at("b/orders").out("status"));
                at("b").out("promote --force");
                write("b", "three");
                assertEquals("one\nthree\n", at("b/orders").out("read"));
            }
        }
    }

    @Test
    void shouldNotLetAReplacedOriginalContinueAloneBelowTheMinimum() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            try (Forked b = start("b", etcd)) {
                try (Forked a = start("a", etcd)) {
                    createStreams(a, b);
                    a.process().destroyForcibly().waitFor();
                }
                b.waitFor(() -> leads("b", 1));
                write("b", "acknowledged");
                b.process().destroyForcibly().waitFor();
            }
            try (Forked a = start("a", " --min-in-sync 2 --arbiter " + etcd.url())) {
                a.waitFor(() -> a.err().contains("does not take over"));
                assertContains("can have acknowledged messages", at("a/orders").out("status"));
                assertContains("It names another original", at("a").error("promote --force --alone"));
                try (Forked b = start("b", etcd)) {
                    b.waitFor(() -> leads("b", 2) && isMember("a"));
                    a.waitFor(() -> at("a/orders").out("read").equals("acknowledged\n"));
                }
            }
        }
    }

    @Test
    void shouldRemoveARestoredRecordThatNamesADroppedMember() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                Arbiter arbiter = new EtcdArbiter(Failover.of(URI.create(etcd.url()), null));
                Forked a = start("a", etcd)) {
            final ArbiterRecord older;
            try (Forked b = start("b", etcd)) {
                createStreams(a, b);
                older = ArbiterRecord.decode(arbiter.read().join(), arbiter.cluster());
            }
            write("a", "one");
            RecordClient.change(arbiter, _ -> older).join();
            a.waitFor(() -> arbiter(etcd.url()).out().contains("records no stream"));
            write("a", "two");
            assertContains("has lost the record", at("a/orders").out("status"));
            try (Forked b = start("b", etcd)) {
                b.waitFor(() -> leads("a", 2) && isMember("b"));
                assertContains("this site is a copy", at("b/stocks").error("create"));
                assertEquals("one\ntwo\n", at("b/orders").out("read"));
            }
        }
    }

    /** The silence outlasts the test, so no timer causes a step. */
    @Test
    void shouldFormANewSetHandOverAndAwaitAConfirmation() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            final String options = " --min-in-sync 1 --failover-after 1h --arbiter " + etcd.url();
            try (Forked a = start("a", options);
                    Forked b = start("b", options)) {
                createStreams(a, b);
                b.signal("STOP");
                final CompletableFuture<String> creation =
                        CompletableFuture.supplyAsync(() -> at("a/stocks").out("create"));
                a.waitFor(() -> a.err().contains("stocks: created the stream"));
                b.signal("CONT");
                creation.get();
                try (JournalControl stocks = JournalControl.open(folder.resolve("a/stocks"))) {
                    assertEquals(2, stocks.state().members.size());
                }

                b.signal("STOP");
                at("a/orders").write("write --lines --acknowledge durable", "one");
                a.process().destroy();
                b.signal("CONT");
                b.waitFor(() -> leads("b", 1));
                assertEquals("one\n", at("b/orders").out("read --unacknowledged"));
                a.process().waitFor();
            }
            etcd.stop();
            try (Forked a = start("a", options)) {
                a.waitFor(() -> a.err().contains("until interrupted"));
                assertTrue(allStreams("a", state -> state.isWritable() && !state.invitesWriters()));
            }
        }
    }

    @Test
    @Tag("nightly")
    void shouldNotTakeOverByTheRecordOfAFormerArbiter() throws Exception {
        try (Etcd former = new Etcd(folder.resolve("former"), false);
                Etcd next = new Etcd(folder.resolve("next"), false)) {
            try (Forked b = start("b", former)) {
                try (Forked a = start("a", former)) {
                    createStreams(a, b);
                    assertContains(
                            "is paused", arbiter(former.url() + " --pause").out());
                }
                try (Forked a = start("a", next)) {
                    a.waitFor(() -> arbiter(next.url()).out().contains("all streams: 2 sites"));
                    assertContains("is on", arbiter(former.url() + " --resume").out());
                    b.waitFor(() -> at("b/orders").out("status").contains("Give all sites the same --arbiter"));
                    b.process().destroyForcibly().waitFor();
                    write("a", "one");
                }
            }
            try (Forked b = start("b", former)) {
                b.waitFor(() -> b.err().contains("does not take over") || leads("b", 1));
                assertTrue(allStreams("b", state -> state.role().isCopy()));
            }
            Files.move(folder.resolve("a"), folder.resolve("old-a"));
            Files.move(folder.resolve("b"), folder.resolve("old-b"));
            try (Forked a = start("a", next);
                    Forked _ = start("b", next)) {
                a.waitFor(() -> a.err().contains("belongs to another link"));
            }
        }
    }

    @Test
    @Tag("nightly")
    void shouldKeepTheBackupOfADeletedStreamAndForgetALostOne() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            try (Forked a = start("a", etcd)) {
                try (Forked b = start("b", etcd)) {
                    createStreams(a, b);
                    write("a", "one");
                }
                etcd.run("cp -a " + folder.resolve("b/prices") + " " + folder.resolve("backup"));
                at("a/prices").out("delete --yes");
                Files.move(folder.resolve("backup"), folder.resolve("a/prices"));
                a.waitFor(() -> a.err().contains("is a copy or a backup"));
                try (DirectoryStream<Path> kept = Files.newDirectoryStream(folder.resolve("a"), ".restored-*")) {
                    assertEquals("one\n", new JournalCommands(kept.iterator().next()).out("read --unacknowledged"));
                }
                try (Forked b = start("b", etcd)) {
                    b.waitFor(() -> b.err().contains("deleted the stream") && leadsOrders("a", 2));
                    at("a/stocks").out("create");
                    a.process().destroyForcibly().waitFor();
                    b.process().destroyForcibly().waitFor();
                }
            }
            Files.move(folder.resolve("b/stocks"), folder.resolve("lost"));
            try (Forked b = start("b", etcd)) {
                b.waitFor(() -> b.err().contains("does not take over"));
                at("b/orders").out("promote --force");
                at("b/orders").write(SAFE, "two");
                assertEquals(
                        "all streams: only the original is in sync\nautomatic failover is on\n",
                        arbiter(etcd.url()).out());
            }
        }
    }

    @Test
    void shouldRefuseWritersBelowTheMinimumAndDropAForgottenMember() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            final String options = " --arbiter " + etcd.url() + " --min-in-sync 2";
            try (Forked a = start("a", options)) {
                try (Forked b = start("b", options)) {
                    createStreams(a, b);
                    b.process().destroyForcibly().waitFor();
                }
                at("a/orders").write("write --lines --acknowledge durable", "one");
                a.waitFor(() -> at("a/orders").out("status").contains("has 1 of the 2 sites"));
                assertContains("all streams: 2 sites", arbiter(etcd.url()).out());
                try (Forked b = start("b", options)) {
                    a.waitFor(() -> leads("a", 2));
                    write("a", "two");
                    b.process().destroyForcibly().waitFor();
                }
            }
            try (Forked a = start("a", etcd)) {
                a.waitFor(() -> at("a").run("forget " + addresses.get("b"), "").exitCode() == 0);
                a.waitFor(() -> leads("a", 1));
                write("a", "three");
            }
        }
    }

    @Test
    @Tag("nightly")
    void shouldCreateAStreamOnlyWithTheMemberThatTheMinimumKeeps() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            final String options = " --arbiter " + etcd.url() + " --min-in-sync 2";
            try (Forked a = start("a", options);
                    Forked b = start("b", options)) {
                createStreams(a, b);
                b.signal("STOP");
                at("a/orders").write("write --lines --acknowledge durable", "one");
                a.waitFor(() -> at("a/orders").out("status").contains("has 1 of the 2 sites"));

                final CompletableFuture<Boolean> hasCopy = CompletableFuture.supplyAsync(() -> {
                    at("a/stocks").out("create");
                    return Files.exists(folder.resolve("b/stocks"));
                });
                a.waitFor(() -> a.err().contains("stocks: created the stream")
                        && at("a/stocks").out("status").contains("has not confirmed this new stream"));
                b.signal("CONT");
                assertTrue(hasCopy.get(), "the command has ended before the member had the stream");
            }
        }
    }

    private Forked startNamed(final String site, final Etcd etcd) throws Exception {
        return Forked.start(
                List.of(),
                Map.of(),
                ("link run " + folder.resolve(site + "/orders") + " " + folder.resolve(site + "-other/prices")
                                + " --listen " + addresses.get(site) + " --peer "
                                + addresses.get(site.equals("a") ? "b" : "a") + " --page 0 --min-in-sync 1 --arbiter "
                                + etcd.url())
                        .split(" "));
    }

    @Test
    void shouldMoveNamedDirectoriesInDifferentParents() throws Exception {
        at("a/orders").write("write --lines", "one");
        at("a-other/prices").write("write --lines", "one");
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            try (Forked b = startNamed("b", etcd)) {
                try (Forked a = startNamed("a", etcd)) {
                    a.waitFor(() -> leadsOrders("a", 2));
                    at("a-other/prices").write(SAFE, "two");
                    a.process().destroyForcibly().waitFor();
                }
                b.waitFor(() -> b.err().contains("prices: took the stream over"));
                at("b-other/prices").write(SAFE, "three");
                assertEquals("one\ntwo\nthree\n", at("b-other/prices").out("read"));
                try (Forked a = startNamed("a", etcd)) {
                    a.waitFor(() -> leadsOrders("b", 2));
                    a.process().destroyForcibly().waitFor();
                }
                at("b-other/prices").write(SAFE, "lost");
                b.process().destroyForcibly().waitFor();
            }

            // These commands do not find the list, so the site must promote it.
            at("a/orders").out("promote --force");
            at("a-other/prices").out("promote --force");
            try (Forked a = startNamed("a", etcd)) {
                a.waitFor(() -> leadsOrders("a", 1));
                at("a-other/prices").write(SAFE, "four");
                assertEquals("one\ntwo\nthree\nfour\n", at("a-other/prices").out("read"));
            }
        }
    }

    @Test
    void shouldRefuseAnAppendBelowTheMinimum() throws Exception {
        at("a/orders").write("write --lines", "one");
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                LatticePlane plane = LatticePlane.launch(new PlaneContext().closeTimeoutNs(0));
                Forked b = start("b", " --min-in-sync 2 --arbiter " + etcd.url())) {
            b.waitFor(() -> b.err().contains("until interrupted"));
            try (Site site = Site.builder(folder.resolve("a"))
                    .plane(plane)
                    .withoutKeys("a")
                    .peer(addresses.get("b"))
                    .listen(addresses.get("a"))
                    .failover(Failover.of(URI.create(etcd.url()), null).withMinInSync(2))
                    .timeout(Duration.ofSeconds(2))
                    .start()) {
                final Log log = site.log("orders");
                b.waitFor(() ->
                        log.role().isOriginal() && arbiter(etcd.url()).out().contains("all streams: 2 sites"));
                b.process().destroyForcibly().waitFor();
                assertThrows(ExecutionException.class, log.append(new byte[2])::get); // the lost copy misses it
                Turns.until(() -> at("a/orders").out("status").contains("has 1 of the 2 sites"));
                final ExecutionException refusal = assertThrows(ExecutionException.class, log.append(new byte[1])::get);
                assertInstanceOf(NotStoredException.class, refusal.getCause());
                assertContains("only 1 of the 2 required sites", refusal.getMessage());
            }
        }
        assertEquals(
                2, at("a/orders").out("read --json --unacknowledged").lines().count());
    }

    @Test
    void shouldPassATrialAndRemoveItsKey() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            etcd.control("put /shop other");
            final CommandRun run = Forked.run(("try link --port 0 --faults 2 --arbiter " + etcd.url()).split(" "));
            assertEquals(0, run.exitCode(), run::toString);
            assertContains("site B is the original, and all sites are in sync", run.out());
            assertEquals("/shop\nother\n", etcd.control("get --prefix /"));
        }
    }

    @Test
    void shouldGatherExistingStreamsAndNameASiteWithoutTheArbiter() throws Exception {
        at("a/orders").write("write --lines", "one");
        at("b/prices").write("write --lines", "one");
        Files.createDirectory(folder.resolve("a/prices"));
        Files.createDirectory(folder.resolve("b/orders"));
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                Forked a = start("a", etcd)) {
            try (Forked _ = start("b", "")) {
                a.waitFor(() -> at("a/orders").out("status").contains("does not have the same arbiter"));
            }
            try (Forked b = start("b", etcd)) {
                b.waitFor(() -> leads("a", 2) || leads("b", 2));
                write(allStreams("a", SiteState::isWritable) ? "a" : "b", "two");
                STREAMS.forEach(
                        name -> assertEquals("one\ntwo\n", at("a/" + name).out("read")));
            }
        }
    }

    @Test
    void shouldLetKafkasClientContinueBehindTheProxy() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/sbin/haproxy")) && Etcd.isInstalled("kcat"),
                "skipped: needs haproxy and kcat");
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                ProxiedSites sites = new ProxiedSites()) {
            sites.options = "--min-in-sync 1 --arbiter " + etcd.url();
            sites.start(folder, "orders");
            produce(sites, "one");
            sites.kill(0);
            produce(sites, "two");
            assertEquals("one\ntwo\n", sites.journals.get(1).out("read"));
        }
    }

    /** No topic exists when the client comes, and no record waits when the copy is killed. */
    @Test
    void shouldCreateTheFirstTopicBehindTheProxyAndChangeItAfterTheLossOfACopy() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/haproxy")), "skipped: needs haproxy");
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                ProxiedSites sites = new ProxiedSites()) {
            sites.isAllIn = true;
            sites.options = "--min-in-sync 1 --arbiter " + etcd.url();
            sites.start(folder, "orders");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", sites.address))) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 2)))
                        .all()
                        .get();
                Polling.until(() -> arbiter(etcd.url()).out().contains("all streams: 2 sites"));
                final int original =
                        sites.journals.getFirst().status().get("role").equals("original") ? 0 : 1;
                sites.kill(1 - original);
                admin.alterConsumerGroupOffsets(
                                "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
                assertContains(
                        "all streams: only the original", arbiter(etcd.url()).out());
            }
        }
    }

    private void produce(final ProxiedSites sites, final String text) throws Exception {
        final Path file = Files.writeString(folder.resolve(text), text);
        final Process producer = new ProcessBuilder(
                        "kcat",
                        "-P",
                        "-E",
                        "-b",
                        sites.address,
                        "-t",
                        "orders",
                        "-X",
                        "enable.idempotence=true",
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("kcat.log").toFile())
                .start();
        try {
            assertEquals(0, producer.waitFor(), Files.readString(folder.resolve("kcat.log")));
        } finally {
            producer.destroyForcibly();
        }
    }

    private long generation() throws IOException {
        try (JournalControl control = JournalControl.open(folder.resolve("a/.streams"))) {
            return control.state().members.generation();
        }
    }

    @Test
    void shouldLogInAndLeaveTheKeyOfAnotherProgramAlone() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            etcd.control("put /shop/other text");
            etcd.control("user add root:se:cret");
            etcd.control("auth enable");
            final Path file = folder.resolve("login");
            final String login = " --arbiter-login " + file;
            assertContains("user name", arbiter(etcd.url()).err());
            Files.writeString(file, "root:wrong\n");
            assertContains("authentication failed", arbiter(etcd.url() + login).err());
            Files.writeString(file, "root:se:cret\r\n");
            assertEquals(
                    "the arbiter records no stream\n",
                    arbiter(etcd.url() + login).out());
            assertContains(
                    "Check the path", arbiter(etcd.url() + login + " --pause").err());
            assertContains(
                    "has not written", arbiter(etcd.url() + "/other" + login).err());
        }
    }

    @Test
    void shouldRefuseUnsafeAndIncompleteSettings() {
        final String run = "link run " + folder.resolve("a") + " --peer " + addresses.get("b");
        Map.of(
                        " --arbiter http://arbiter.invalid:2379/shop", "needs https",
                        " --arbiter https://127.0.0.1:2379", "with a path",
                        " --arbiter https://user:secret@127.0.0.1:2379/shop", "without a password",
                        " --arbiter https://127.0.0.1:2379/shop --min-in-sync 3", "enough of them",
                        " --arbiter https://127.0.0.1:2379/shop --failover-after 1s", "from 2 s",
                        " --arbiter https://127.0.0.1:2379/shop", "With --min-in-sync 1, writes continue on one disk",
                        " --arbiter https://127.0.0.1:1/shop,https://127.0.0.1:2/bank", "the same path",
                        " --arbiter http://127.0.0.1:1/shop --arbiter-ca ca.pem", "certificates need https",
                        " --min-in-sync 2", "needs --arbiter")
                .forEach((options, problem) -> {
                    final CommandRun refused = CommandRun.of((run + options).split(" "));
                    assertEquals(2, refused.exitCode(), refused::toString);
                    assertContains(problem, refused.err());
                });
    }
}
