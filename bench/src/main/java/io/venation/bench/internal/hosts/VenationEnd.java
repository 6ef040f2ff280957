package io.venation.bench.internal.hosts;

import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.EncryptedSender;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.aeron.PlaneContext;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.util.List;
import org.agrona.DirectBuffer;

/** Sends and receives encrypted and verified messages with the default settings. It also runs on the jars of another build. */
final class VenationEnd implements End {
    private final Waiting waiting;
    private final KeyDirectory keys;
    private final LatticePlane plane;
    private MessageSubscription subscription;
    private MessageHandler handler;
    private MessagePublication publication;

    VenationEnd(final Waiting waiting, final KeyDirectory keys) throws IOException {
        this.waiting = waiting;
        this.keys = keys;
        plane = LatticePlane.launch(new PlaneContext().usesInvoker(waiting == Waiting.INVOKE));
    }

    @Override
    public void listen(final String address, final Handler target) throws IOException {
        handler = (buffer, offset, length, _) -> target.onMessage(buffer, offset, length);
        subscription = EncryptedReceiver.listen(plane, keys, address).addMessageSubscription(STREAM_ID);
    }

    @Override
    public void connect(final List<String> receivers) throws IOException {
        publication = EncryptedSender.connect(plane, keys, receivers.getFirst()).addMessagePublication(STREAM_ID);
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return publication.offer(buffer, offset, length);
    }

    @Override
    public int poll() {
        return subscription.poll(handler, POLL_LIMIT);
    }

    @Override
    public void invoke() {
        if (waiting == Waiting.INVOKE) {
            plane.doWork();
        }
    }
}
