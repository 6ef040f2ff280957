package io.venation.closing;

import io.aeron.Aeron;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.EncryptedSender;
import io.venation.aeron.ExclusiveMessagePublication;
import io.venation.aeron.FrameBatch;
import io.venation.aeron.FrameHandler;
import io.venation.aeron.FramePublication;
import io.venation.aeron.FrameSubscription;
import io.venation.aeron.FrameView;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.VerifyPool;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.metrics.Metrics;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.security.KeyDirectory;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class StreamCloseTest extends CloseContract {
    private static final String IPC = "aeron:ipc";
    private static final UnsafeBuffer DATA = new UnsafeBuffer(new byte[1 << 20]);
    private static final int SHORT_LENGTH = 100;

    @Override
    List<Subject> subjects() {
        return List.of(
                Subject.of(LatticePlane.class, scene -> allStreams(scene, scene.subject(launch(context(scene)))))
                        .withCallback()
                        .failingWith(scene -> launch(context(scene)
                                .aeronDirectoryName(Files.createFile(scene.folder.resolve("file"))
                                        .resolve("driver")
                                        .toString()))),
                Subject.of(
                                MessagePublication.class,
                                scene -> messages(scene, plane(scene), scene::subject, scene::owner))
                        .failingWith(scene -> plane(scene).addMessagePublication(IPC + "?term-length=3", 1)),
                Subject.of(ExclusiveMessagePublication.class, scene -> exclusive(scene, plane(scene), scene::subject)),
                Subject.of(
                                MessageSubscription.class,
                                scene -> messages(scene, plane(scene), scene::owner, scene::subject))
                        .withCallback()
                        .failingWith(scene -> plane(scene).addMessageSubscription("aeron:udp?endpoint=127.0.0.1", 1)),
                Subject.of(FramePublication.class, scene -> frames(scene, plane(scene), scene::subject, scene::owner))
                        .failingWith(scene -> plane(scene).addPublication(IPC + "?term-length=64k", 1)),
                Subject.of(FrameSubscription.class, scene -> frames(scene, plane(scene), scene::owner, scene::subject))
                        .withCallback()
                        .failingWith(scene -> plane(scene).addSubscription("aeron:udp?endpoint=127.0.0.1", 1)),
                Subject.of(EncryptedSender.class, scene -> encrypted(scene, scene::subject, scene::owner))
                        .failingWith(StreamCloseTest::connectToStranger),
                Subject.of(EncryptedReceiver.class, scene -> encrypted(scene, scene::owner, scene::subject))
                        .withCallback()
                        .failingWith(StreamCloseTest::listenAtUsedPort),
                Subject.of(EmbeddedDriver.class, scene -> {
                    final LatticePlane plane = plane(scene);
                    scene.subject(plane.driver());
                    messages(scene, plane, _ -> {}, _ -> {});
                }),
                Subject.of(Aeron.class, StreamCloseTest::planeOnOwnClient),
                Subject.of(
                        Metrics.class,
                        scene -> scene.thread(scene.subject(plane(scene).metrics())::read)),
                Subject.of(VerifyPool.class, scene -> scene.subject(new VerifyPool(2))));
    }

    private static PlaneContext context(final Scene scene) {
        return new PlaneContext()
                .termLength(1 << 20)
                .sealWorkers(1)
                .verifyWorkers(1)
                .closeTimeoutNs(0)
                .errorHandler(_ -> scene.callback());
    }

    private static LatticePlane launch(final PlaneContext context) throws IOException {
        return LatticePlane.launch(context);
    }

    private static LatticePlane plane(final Scene scene) throws IOException {
        return scene.owner(launch(context(scene)));
    }

    private static void allStreams(final Scene scene, final LatticePlane plane) throws Exception {
        messages(scene, plane, _ -> {}, _ -> {});
        exclusive(scene, plane, _ -> {});
        frames(scene, plane, _ -> {}, _ -> {});
        scene.thread(plane::doWork, plane.metrics()::read, plane::isClosed);
    }

    private static void planeOnOwnClient(final Scene scene) throws Exception {
        final EmbeddedDriver driver = scene.owner(EmbeddedDriver.launch());
        final Aeron client = scene.subject(Aeron.connect(driver.newClient().errorHandler(_ -> {})));
        allStreams(scene, scene.owner(LatticePlane.connect(context(scene).aeron(client))));
    }

    private static void messages(
            final Scene scene,
            final LatticePlane plane,
            final Consumer<AutoCloseable> publishing,
            final Consumer<AutoCloseable> subscribing)
            throws Exception {
        final MessageSubscription in = plane.addMessageSubscription(IPC, 1);
        final MessagePublication out = plane.addMessagePublication(IPC, 1);
        subscribing.accept(in);
        publishing.accept(out);
        exchange(scene, out, in);
    }

    private static void exclusive(final Scene scene, final LatticePlane plane, final Consumer<AutoCloseable> publishing)
            throws Exception {
        final MessageSubscription in = plane.addMessageSubscription(IPC, 3);
        final ExclusiveMessagePublication out = plane.addExclusiveMessagePublication(IPC, 3);
        publishing.accept(out);
        Turns.until(() -> out.offer(DATA, 0, 20_000) > 0);
        scene.thread(
                () -> out.offer(DATA, 0, SHORT_LENGTH),
                out::flush,
                out::isConnected,
                () -> in.poll((_, _, _, _) -> {}, 9));
    }

    private static void exchange(final Scene scene, final MessagePublication out, final MessageSubscription in)
            throws Exception {
        final MessageHandler handler = (buffer, offset, _, _) -> {
            scene.callback();
            buffer.getLong(offset);
        };
        Turns.until(() -> out.offer(DATA, 0, DATA.capacity()) > 0);
        Turns.until(() -> in.poll(handler, 1) == 1);
        final MessageClaim claim = new MessageClaim();
        scene.thread(() -> out.offer(DATA, 0, SHORT_LENGTH), out::isConnected, out.counters()::framesSealed);
        scene.thread(() -> {
            if (out.tryClaim(Long.BYTES, claim) > 0) {
                claim.buffer().putLong(0, 1);
                claim.commit();
            }
            out.doWork();
        });
        scene.thread(() -> in.poll(handler, SHORT_LENGTH), in::isConnected, in::imageCount, in::resolvedChannel);
    }

    private static void frames(
            final Scene scene,
            final LatticePlane plane,
            final Consumer<AutoCloseable> publishing,
            final Consumer<AutoCloseable> subscribing)
            throws Exception {
        final FrameSubscription in = plane.addSubscription(IPC, 2);
        final FramePublication out = plane.addPublication(IPC, 2);
        subscribing.accept(in);
        publishing.accept(out);
        Turns.until(() -> out.offer(DATA, 0, SHORT_LENGTH) > 0);
        final FrameBatch batch = new FrameBatch();
        scene.thread(() -> out.offer(DATA, 0, SHORT_LENGTH), out::flush, () -> {
            if (out.tryClaim(batch, 2) > 0) {
                batch.commit();
            }
        });
        scene.thread(out::position, out::isConnected);
        final FrameHandler handler = new FrameHandler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                scene.callback();
                frame.buffer().getLong(0);
            }

            @Override
            public void onRejected(final long position, final RejectReason reason) {
                throw new AssertionError(reason);
            }
        };
        scene.thread(() -> in.poll(handler, FrameBatch.LIMIT));
    }

    private static void encrypted(
            final Scene scene, final Consumer<AutoCloseable> sending, final Consumer<AutoCloseable> receiving)
            throws Exception {
        final String address = FreePort.findAddress();
        final KeyDirectory a = new KeyDirectory(scene.folder.resolve("a"));
        final KeyDirectory b = new KeyDirectory(scene.folder.resolve("b"));
        a.trust("b", b.key().id(), address);
        b.trust("a", a.key().id(), "", "publish:1");
        final LatticePlane sendingPlane = plane(scene);
        final EncryptedReceiver receiver = EncryptedReceiver.listen(plane(scene), b, address);
        receiving.accept(receiver);
        final MessageSubscription in = receiver.addMessageSubscription(1);
        final EncryptedSender sender = EncryptedSender.connect(sendingPlane, a, "b");
        sending.accept(() -> Scene.attempt(sender::close)); // reports the messages that nobody has polled
        exchange(scene, sender.addMessagePublication(1), in);
        scene.thread(sender::requireOpen);
    }

    private static void connectToStranger(final Scene scene) throws IOException {
        final String address = FreePort.findAddress();
        final KeyDirectory a = new KeyDirectory(scene.folder.resolve("a"));
        final KeyDirectory b = new KeyDirectory(scene.folder.resolve("b"));
        a.trust("b", b.key().id(), address);
        scene.owner(EncryptedReceiver.listen(plane(scene), b, address));
        EncryptedSender.connect(plane(scene), a, "b");
    }

    private static void listenAtUsedPort(final Scene scene) throws IOException {
        final ServerSocket used = scene.owner(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        EncryptedReceiver.listen(
                plane(scene), new KeyDirectory(scene.folder.resolve("b")), "127.0.0.1:" + used.getLocalPort());
    }
}
