package io.venation.bench.internal.hosts;

import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.EncryptedSender;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.ReceiverHandler;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.agrona.DirectBuffer;

/** Sends and receives encrypted and verified messages with the default settings. It also runs on the jars of another build. */
final class VenationEnd implements End {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    private final Waiting waiting;
    private final KeyDirectory keys;
    private final LatticePlane plane;
    private MessageSubscription subscription;
    private MessageHandler handler;
    private MessagePublication publication;
    private CountDownLatch absentReceivers;

    VenationEnd(final Waiting waiting, final KeyDirectory keys) throws IOException {
        this.waiting = waiting;
        this.keys = keys;
        plane = LatticePlane.launch(new PlaneContext().usesInvoker(waiting == Waiting.INVOKE));
    }

    @Override
    public void listen(final String address, final Handler target) throws IOException {
        subscribe(EncryptedReceiver.listen(plane, keys, address), target);
    }

    @Override
    public void join(final String address, final Handler target) throws IOException {
        subscribe(EncryptedReceiver.connect(plane, keys, address), target);
    }

    private void subscribe(final EncryptedReceiver receiver, final Handler target) throws IOException {
        handler = (buffer, offset, length, _) -> target.onMessage(buffer, offset, length);
        subscription = receiver.addMessageSubscription(STREAM_ID);
    }

    @Override
    public void connect(final String address) throws IOException {
        publication = EncryptedSender.connect(plane, keys, address).addMessagePublication(STREAM_ID);
    }

    @Override
    public void serve(final String address, final int receiverCount) throws IOException {
        absentReceivers = new CountDownLatch(receiverCount);
        final EncryptedSender sender = EncryptedSender.listen(plane, keys, address);
        sender.onReceiver((_, _, _, change) -> {
            if (change == ReceiverHandler.Change.JOINED) {
                absentReceivers.countDown();
            }
        });
        publication = sender.addMessagePublication(STREAM_ID);
    }

    @Override
    public void awaitReceivers() throws InterruptedException {
        absentReceivers.await();
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return publication.offer(buffer, offset, length);
    }

    @Override
    public int poll() throws InterruptedException {
        return waiting == Waiting.SLEEP
                ? subscription.poll(handler, POLL_LIMIT, POLL_TIMEOUT)
                : subscription.poll(handler, POLL_LIMIT);
    }

    @Override
    public void invoke() {
        if (waiting == Waiting.INVOKE) {
            plane.doWork();
        }
    }
}
