package io.venation.closing;

import io.venation.Halves;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.Retention;
import io.venation.journal.internal.JournalCheck;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.link.LinkReader;
import io.venation.link.LinkWriter;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.aeron.SitePlan;
import io.venation.log.Cursor;
import io.venation.log.Log;
import io.venation.log.Position;
import io.venation.log.Site;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class LinkCloseTest extends CloseContract {
    private static final Acknowledgement DURABLE = new Acknowledgement.Durable();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final UnsafeBuffer DATA = new UnsafeBuffer(new byte[1 << 20]);
    private static final int SHORT_LENGTH = 100;
    private static final int MTU = 1_440;

    @Override
    List<Subject> subjects() {
        return List.of(
                Subject.of(LinkMessageWriter.class, LinkCloseTest::messageWriter)
                        .failingWith(scene -> LinkMessageWriter.open(bytes(scene), DURABLE, Retention.ALL)),
                Subject.of(LinkWriter.class, LinkCloseTest::writer)
                        .failingWith(
                                scene -> LinkWriter.open(messages(scene), Kernels.select(), DURABLE, Retention.ALL)),
                Subject.of(
                                LinkMessageReader.class,
                                scene -> read(scene, scene.subject(LinkMessageReader.open(messages(scene)))))
                        .withCallback()
                        .failingWith(scene -> LinkMessageReader.open(bytes(scene))),
                Subject.of(LinkReader.class, LinkCloseTest::reader)
                        .withCallback()
                        .failingWith(scene -> new LinkReader(scene.folder, 0, Kernels.select())),
                Subject.of(LinkConsumer.class, LinkCloseTest::consumer)
                        .withCallback()
                        .failingWith(scene -> {
                            final Path directory = messages(scene);
                            scene.owner(LinkConsumer.open(directory, "billing"));
                            LinkConsumer.open(directory, "billing");
                        }),
                Subject.of(FrameJournal.class, scene -> {
                            final FrameJournal journal = scene.subject(journal(bytes(scene)));
                            scene.thread(journal::force, journal::check, journal::checkpoint);
                        })
                        .failingWith(scene -> {
                            final Path directory = bytes(scene);
                            Files.writeString(directory.resolve("frames-0000000000000000"), "short");
                            journal(directory);
                        }),
                Subject.of(JournalControl.class, scene -> {
                    final JournalControl control = scene.subject(JournalControl.open(bytes(scene)));
                    scene.thread(control::durable, control::peers, () -> control.awaitReadable(Long.MAX_VALUE, 1_000));
                }),
                Subject.of(JournalReader.class, scene -> {
                    final Path directory = bytes(scene);
                    final JournalControl control = scene.owner(JournalControl.open(directory));
                    final JournalReader reader = scene.subject(new JournalReader(directory, control, Kernels.select()));
                    scene.thread(() -> reader.read(0, JournalReader.BATCH_LIMIT), () -> reader.chainHead(1));
                }),
                Subject.of(JournalCheck.class, scene -> {
                    final Path directory = bytes(scene);
                    final JournalControl control = scene.owner(JournalControl.open(directory));
                    final JournalCheck check = scene.subject(new JournalCheck(directory, control, Kernels.select()));
                    scene.thread(() -> check.findDamage(0));
                }),
                Subject.of(LinkAgent.class, scene -> agents(scene, true)).withCallback(),
                Subject.of(LinkAgent.class, scene -> agents(scene, false)).withCallback(),
                Subject.of(LinkAgent.class, LinkCloseTest::site),
                Subject.of(Site.class, scene -> {
                            scene.uncloseableLength = Scene.DRIVER_LENGTH; // of its own plane
                            log(scene, scene.subject(builder(scene).start()), scene::owner);
                        })
                        .withCallback()
                        .failingWith(scene ->
                                builder(scene).listen(usedAddress(scene)).start()),
                Subject.of(
                                Cursor.class,
                                scene -> log(
                                        scene,
                                        scene.owner(builder(scene)
                                                .plane(plane(scene))
                                                .start()),
                                        scene::subject))
                        .withCallback(),
                Subject.of(Site.class, LinkCloseTest::ends).failingWith(LinkCloseTest::listenAtUsedPort));
    }

    private static Path messages(final Scene scene) throws IOException {
        final Path directory = scene.folder.resolve("orders");
        try (LinkMessageWriter writer = LinkMessageWriter.open(directory, DURABLE, Retention.ALL)) {
            writer.offer(DATA, 0, DATA.capacity());
            writer.offer(DATA, 0, SHORT_LENGTH);
        }
        return directory;
    }

    private static Path bytes(final Scene scene) throws IOException {
        final Path directory = scene.folder.resolve("orders");
        try (LinkWriter writer = LinkWriter.open(directory, Kernels.select(), DURABLE, Retention.ALL)) {
            writer.offerBytes(DATA, 0, DATA.capacity());
        }
        return directory;
    }

    private static FrameJournal journal(final Path directory) throws IOException {
        return FrameJournal.open(directory, Kernels.select(), SystemEpochClock.INSTANCE, false);
    }

    private static void messageWriter(final Scene scene) throws IOException {
        final LinkMessageWriter writer = scene.subject(LinkMessageWriter.open(messages(scene), DURABLE, Retention.ALL));
        final long ticket = writer.offer(DATA, 0, DATA.capacity());
        final MessageClaim claim = new MessageClaim();
        scene.thread(() -> writer.offer(DATA, 0, SHORT_LENGTH), writer::diskState, writer::failure);
        scene.thread(() -> {
            if (writer.tryClaim(Long.BYTES, claim) > 0) {
                claim.buffer().putLong(0, 1);
                claim.commit();
            }
        });
        scene.thread(() -> writer.awaitAcknowledged(ticket, TIMEOUT), writer::acknowledgedCount);
    }

    private static void writer(final Scene scene) throws IOException {
        final LinkWriter writer =
                scene.subject(LinkWriter.open(bytes(scene), Kernels.select(), DURABLE, Retention.ALL));
        scene.thread(() -> writer.offer(DATA, 0, SHORT_LENGTH), writer::acknowledged);
        scene.thread(writer.commit()::doWork);
    }

    private static void read(final Scene scene, final LinkMessageReader reader) {
        final MessageHandler handler = (buffer, offset, _, _) -> {
            scene.callback();
            buffer.getLong(offset);
        };
        scene.thread(() -> reader.seek(0), () -> reader.poll(handler, 2), reader::end);
    }

    private static void reader(final Scene scene) throws IOException {
        final LinkReader reader = scene.subject(new LinkReader(bytes(scene), 0, Kernels.select()));
        scene.thread(
                () -> reader.seek(0),
                () -> reader.poll((_, buffer, offset, _) -> {
                    scene.callback();
                    buffer.getLong(offset);
                }));
    }

    private static void consumer(final Scene scene) throws IOException {
        final LinkConsumer consumer = scene.subject(LinkConsumer.open(messages(scene), "billing"));
        final LinkMessageReader reader = consumer.messages();
        scene.thread(
                () -> reader.seek(0),
                () -> reader.poll((_, _, _, _) -> scene.callback(), 1),
                consumer::commit,
                () -> consumer.commit(0),
                consumer::position);
    }

    /** The callbacks are the clocks of the agents, which they read in each turn. */
    private static SessionContext context(final Scene scene, final EmbeddedDriver driver) {
        final SessionContext plain = SessionContext.of(driver.aeron(), Kernels.select());
        return new SessionContext(
                plain.aeron(),
                plain.kernels(),
                () -> {
                    scene.callback();
                    return System.nanoTime();
                },
                plain.random(),
                null,
                false);
    }

    private static void agents(final Scene scene, final boolean closesSource) throws Exception {
        final Consumer<AutoCloseable> serving = closesSource ? scene::subject : scene::owner;
        final Consumer<AutoCloseable> following = closesSource ? scene::owner : scene::subject;
        final EmbeddedDriver driver = scene.owner(EmbeddedDriver.launch());
        final Path original = bytes(scene);
        final SessionEndpoint endpoint = SessionEndpoint.ipc();
        final LinkAgent source = Halves.source(
                context(scene, driver),
                endpoint,
                new Halves.Served(original, Retention.ALL, MTU, driver::lineStatus, _ -> {}));
        serving.accept(source);
        final Path copy = scene.folder.resolve("copy");
        final LinkAgent sink = Halves.sink(
                context(scene, driver),
                () -> endpoint,
                new Halves.Copied(copy, "b", false, false, Retention.ALL, _ -> {}));
        following.accept(sink);
        try (JournalControl control = JournalControl.open(original)) {
            Turns.until(() -> control.replicated(1) > 0, source, sink); // the sink has started its workers
        }
        // The callback of the subject runs first.
        scene.thread(closesSource ? source::doWork : sink::doWork);
        scene.thread(closesSource ? sink::doWork : source::doWork);
    }

    private static void site(final Scene scene) throws Exception {
        final EmbeddedDriver driver = scene.owner(EmbeddedDriver.launch());
        final List<Path> directories = List.of(messages(scene));
        final SitePlan plan = new SitePlan();
        plan.name = "a";
        plan.endpoint = SessionEndpoint.ipc();
        plan.mtu = MTU;
        plan.directories = () -> directories;
        final LinkAgent site = scene.subject(
                new LinkAgent(SessionContext.of(driver.aeron(), Kernels.select()), plan, driver::lineStatus));
        scene.thread(site::doWork);
    }

    private static LatticePlane plane(final Scene scene) throws IOException {
        return scene.owner(LatticePlane.launch(
                new PlaneContext().termLength(1 << 20).closeTimeoutNs(0).errorHandler(_ -> {})));
    }

    private static void ends(final Scene scene) throws Exception {
        final String address = FreePort.findAddress();
        final KeyDirectory a = new KeyDirectory(scene.folder.resolve("a"));
        final KeyDirectory b = new KeyDirectory(scene.folder.resolve("b"));
        a.trust("b", b.key().id(), "", "read:orders");
        b.trust("a", a.key().id(), address);
        scene.owner(Site.builder(messages(scene).getParent())
                .plane(plane(scene))
                .keys(a)
                .listen(address)
                .start());
        final Path home = scene.folder.resolve("copy");
        final Site sink =
                scene.subject(Site.builder(home).plane(plane(scene)).keys(b).peer("a").stream(home.resolve("orders"))
                        .start());
        sink.awaitCaughtUp(TIMEOUT);
        scene.thread(sink::requireOpen);
    }

    private static Site.Builder builder(final Scene scene) {
        return Site.builder(scene.folder)
                .keys(new KeyDirectory(scene.folder.resolve("keys")))
                .listen(FreePort.findAddress())
                .create(true);
    }

    private static void log(final Scene scene, final Site site, final Consumer<Cursor> reading) throws IOException {
        final Log log = site.log("orders");
        final Cursor cursor = log.read(Position.START);
        reading.accept(cursor);
        final MessageHandler handler = (buffer, offset, _, _) -> {
            scene.callback();
            buffer.getLong(offset);
        };
        scene.thread(
                () -> log.append(DATA, 0, SHORT_LENGTH).exceptionally(_ -> -1L).join(), log::status, log::end);
        scene.thread(() -> cursor.poll(handler, Duration.ofMillis(1)), cursor::position, cursor::skip);
        scene.thread(site::requireOpen, log::first, () -> log.read(log.end()).close());
    }

    private static String usedAddress(final Scene scene) throws IOException {
        return "127.0.0.1:"
                + scene.owner(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
                        .getLocalPort();
    }

    private static void listenAtUsedPort(final Scene scene) throws IOException {
        builder(scene).plane(plane(scene)).listen(usedAddress(scene)).start();
    }
}
