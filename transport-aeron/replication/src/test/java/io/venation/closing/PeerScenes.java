package io.venation.closing;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.VerifyPool;
import io.venation.hashing.Kernels;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.peer.StoreClient;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.SendAgent;
import io.venation.transfer.TransferSource;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SleepingIdleStrategy;

/** Opens the agents and the client that move stores and files. The thread that calls the subject also drives its peer. */
final class PeerScenes {
    private static final SessionEndpoint ENDPOINT = SessionEndpoint.ipc();

    private final Scene scene;
    private final SessionContext context;
    private final AtomicBoolean isOpen = new AtomicBoolean();

    private PeerScenes(final Scene scene) throws IOException {
        this.scene = scene;
        final EmbeddedDriver driver = scene.owner(EmbeddedDriver.launch());
        context = SessionContext.of(driver.aeron(), Kernels.select());
    }

    private <T extends AutoCloseable> T subject(final T opened) {
        isOpen.set(true);
        return scene.subject(opened);
    }

    /** Returns a context whose clock runs the callback in each turn, and during the close. */
    private SessionContext calling() {
        final NanoClock clock = () -> {
            if (isOpen.get()) {
                scene.callback();
            }
            return System.nanoTime();
        };
        return new SessionContext(context.aeron(), Kernels.select(), clock, context.random(), null, false);
    }

    private static ServeAgent serve(final Scene scene, final SessionContext context) {
        return new ServeAgent(
                context, ENDPOINT, new ServeOptions(scene.folder, Suite.DEFAULT, 0, 2, _ -> {}, _ -> scene.callback()));
    }

    /** Returns a strategy that runs an action while the client waits. */
    private static IdleStrategy idling(final Runnable action) {
        final IdleStrategy pause = new SleepingIdleStrategy();
        return new IdleStrategy() {
            @Override
            public void idle(final int workCount) {
                action.run();
                pause.idle(workCount);
            }

            @Override
            public void idle() {
                idle(0);
            }

            @Override
            public void reset() {}
        };
    }

    static void server(final Scene scene) throws IOException {
        final StoreContent content = StoreContent.put(scene.folder);
        final PeerScenes peers = new PeerScenes(scene);
        final ServeAgent server = peers.subject(serve(scene, peers.calling()));
        final StoreClient client = scene.owner(new StoreClient(peers.context, ENDPOINT, idling(server::doWork)));
        scene.thread(server::doWork, client::roots, content.readFile(client));
    }

    static void client(final Scene scene) throws IOException {
        final StoreContent content = StoreContent.put(scene.folder);
        final PeerScenes peers = new PeerScenes(scene);
        final ServeAgent server = scene.owner(serve(scene, peers.context));
        final StoreClient client = peers.subject(new StoreClient(peers.context, ENDPOINT, idling(server::doWork)));
        scene.thread(
                content.fetch(scene, client),
                content.readFile(client),
                client::position,
                client::roots,
                client::wireBytes);
    }

    static void failInHandshake(final Scene scene) throws IOException {
        new StoreClient(new PeerScenes(scene).context, ENDPOINT, idling(() -> {
                    throw new Scene.CallbackFailure();
                }))
                .close();
    }

    private static ReceiveAgent receive(final Scene scene, final SessionContext context) throws IOException {
        final ReceiveOptions.Target target =
                new ReceiveOptions.Folder(Files.createDirectory(scene.folder.resolve("target")), null);
        return new ReceiveAgent(
                context,
                ENDPOINT,
                new ReceiveOptions(target, _ -> true, "", null, _ -> scene.callback()),
                new VerifyPool(1));
    }

    /** Sends a file that outlasts the test. */
    private static SendAgent send(final Scene scene, final SessionContext context) throws IOException {
        final byte[] bytes = new byte[32 << 20];
        new SplittableRandom(1).nextBytes(bytes);
        final Path source = Files.createDirectory(scene.folder.resolve("source"));
        Files.write(source.resolve("file"), bytes);
        return new SendAgent(context, ENDPOINT, new TransferSource.Files(source), Suite.DEFAULT);
    }

    static void sender(final Scene scene) throws Exception {
        final PeerScenes peers = new PeerScenes(scene);
        final ReceiveAgent receiver = scene.owner(receive(scene, peers.context));
        transfer(scene, peers.subject(send(scene, peers.calling())), receiver);
    }

    static void receiver(final Scene scene) throws Exception {
        final PeerScenes peers = new PeerScenes(scene);
        final ReceiveAgent receiver = peers.subject(receive(scene, peers.calling()));
        transfer(scene, scene.owner(send(scene, peers.context)), receiver);
    }

    private static void transfer(final Scene scene, final SendAgent sender, final ReceiveAgent receiver)
            throws Exception {
        scene.uncloseableLength = 120 << 10; // the hasher and the walk of the files
        Turns.until(() -> sender.sentBytes() > 0, sender, receiver);
        assertNull(sender.summary());
        scene.thread(sender::doWork, receiver::doWork, sender::sentBytes);
    }
}
