package example;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.MessagePublication;
import io.venation.aeron.MessageSubscription;
import io.venation.message.MessageHandler;
import io.venation.message.MessageHeader;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Both ends of the added stream of verified messages. */
final class Orders implements MessageHandler {
    private static final int STREAM_ID = 2;

    private final UnsafeBuffer order = new UnsafeBuffer(new byte[64]);
    private final MessageSubscription subscription;
    private final MessagePublication publication;
    private final long count;
    private long sent;
    private long received;

    Orders(final LatticePlane plane, final String channel, final long count) {
        subscription = plane.addMessageSubscription(channel, STREAM_ID);
        publication = plane.addMessagePublication(channel, STREAM_ID);
        this.count = count;
    }

    int doWork() {
        return (sent < count ? send() : 0) + subscription.poll(this, 256);
    }

    private int send() {
        final int length = order.putStringWithoutLengthAscii(0, "order " + sent);
        if (publication.offer(order, 0, length) < 0) {
            return 0; // no subscriber yet, or back-pressure: the next cycle tries again
        }
        sent++;
        return 1;
    }

    /** Gets only whole, verified messages. The buffer is valid until this method returns. */
    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        if (!buffer.getStringWithoutLengthAscii(offset, length).equals("order " + received)) {
            throw new IllegalStateException("order " + received + " is missing");
        }
        received++;
    }

    long received() {
        return received;
    }
}
